package lib.digest_fixes

import future.keywords.not

# How a deployment gets the digest of its image.

# `setting` is the image setting to replace.
deploy(id, touch, setting) := data.lib.starter.sign_or(input.job[id], _by_hand(id, touch, setting))

# The chart must use the digest before a job sets it.
_by_hand(id, touch, setting) := {"fix": kamal, "example": ""} if {
	touch.tool == "kamal"
} else := {"fix": _pulled, "example": ""} if {
	is_only_pushed(touch)
} else := {"fix": fix, "example": _template(_value(setting))} if {
	chart := _tagged_by_job[id][0]
	fix := sprintf("First, make the chart `%v` use the digest if one is set. %v", [chart, _keep])
} else := data.lib.general_fixes.deployment(input.job[id], _instead(touch, setting))

# No command deploys the image, so a platform is assumed to pull it.
is_only_pushed(touch) if touch.tool == "an image that a platform pulls"

# No option of the deployment shows the tag, so the key is the name of the pushed image.
is_implied(touch, setting) if {
	setting.form == "tag"
	regex.match(`^\$|/`, setting.key)
	setting.at == touch.at
}

_pulled := "Turn off automatic deployments at the platform, and add a step that deploys the pushed digest."

_keep := "Keep your own expressions for the repository and the tag."

kamal := concat(" ", [
	"Kamal deploys tags, so make them immutable in the registry, and add waivers for",
	"`digests.deploy_by_digest` and `digests.preflight_match`.",
])

# The value that contains the tag: `web.image` for `web.image.tag`.
_value(setting) := found[0][1] if {
	found := regex.find_all_string_submatch_n(`^([A-Za-z0-9_.]+)\.(tag|version|digest)$`, setting.key, 1)
	count(found) > 0
} else := "image"

_template(value) := data.lib.examples.slots.fill(data.lib.examples.workloads.image, {"value": value})

_instead(touch, setting) := "Pass it to the Compose file in a variable, as in `image: ${IMAGE}`." if {
	setting.in_compose_file == true
} else := "Pass it as a configuration value, and use this value as the whole `image` in the program." if {
	touch.tool == "pulumi"
} else := "Write it to the manifests in place of the tag." if {
	data.lib.jobs.is_commit(touch)
} else := "Set it in place of the tag."

is_base(name) := strings.any_suffix_match(sprintf("%v", [name]), _base_suffixes)

_base_suffixes := ["/base", "_base", "-base", "/builder", "_builder", "-builder"]

_tagged_by_job := {id: _tagged(id) | input.chart != {}; some id, job in input.job; job.releases != []}

# The charts that the job deploys and that ignore the digest.
_tagged(id) := [chart |
	is_array(input.job[id].releases)
	some release in input.job[id].releases
	some chart in data.lib.rollouts.charts(release)
	is_array(input.chart[chart].containers)
	digests := {container.digest | some container in input.chart[chart].containers}
	_left_out(input.chart[chart].given_digest, digests)
]

_left_out("", digests) if "" in digests

_left_out(given, digests) if {
	given != ""
	not given in digests
}
