# METADATA
# title: Pull request pipelines do not publish artifacts or change production
# description: |
#   - Packages, Helm charts and releases are artifacts too. semantic-release skips pull requests.
#   - A secret is a production secret if a step uses it to change production, or if it matches
#     `scope.production.secrets`. The cloud role of such a step is treated the same way. A pull request must
#     not use this role, even for `terraform plan`. `secrets: inherit` passes a production secret too.
#   - The result is unknown if a job with an open question has the same key or role, or if both the job and
#     an unread production workflow inherit all secrets. It is also unknown for the key that publishes an
#     image which a job with an open question may deploy.
#   - Every role of a chain counts, as with `role-chaining` at AWS.
#   - A token that opens pull requests for production counts unless their branch requires a review. The
#     result is unknown if the branch rules were not read.
#   - An API key that a deployment only passes to the application does not count. `credentials.scoped`
#     reports it. The result is unknown if an unread command gets such a key beside a role.
#   - In gocdnext, the plugins `buildx`, `docker` and `kaniko` push images unless `push: "false"` is set.
#     The control fails for `cache: registry`, because this setting writes to a shared build cache even with
#     `push: "false"`.
#   - In gocdnext, the control also evaluates pipelines that run on both pushes and pull requests. It makes no
#     difference whether `when` or a Git material starts the pipeline.
#   - In GitHub Actions, each job is evaluated separately. For `pull_request` and review events, GitHub gives
#     no secrets to pull requests from forks. It does give secrets to pull requests from the repository's own
#     branches. A job also counts if it checks out a pull request that a dispatch or a manual start selects.
#   - The control fails if a job uses any secret in a production environment. Environments whose names
#     indicate read access, such as `production-plan`, are allowed.
#   - The control fails if a job has the labels of a self-hosted runner whose access a production job uses.
#     The result is unknown if one of the two jobs has additional labels. It is also unknown if the production
#     job uses a key or role on a runner with the label `self-hosted`, because a pull request can leave a
#     process there that reads the key.
#   - People without write access can trigger `pull_request_target` and `workflow_run`, as well as events for
#     issues, discussions and comments. The control fails if a privileged job runs code, text or an artifact
#     from these people. A job is privileged if it has a secret or a token with write access. A job is also
#     privileged if it can write to a cache that is later used by a job with credentials, or by a build for
#     production.
#   - Current versions of `actions/checkout`, including the tag `v4`, refuse the commit of a fork for
#     `pull_request_target` and `workflow_run`, unless `allow-unsafe-pr-checkout` is set.
#   - The result is unknown if such a job passes a secret to an action that `auditor` could not read.
#     This also applies after a label, if the job has checked out the fork.
#     It also applies to an unread workflow whose token may do more than read and comment.
#     Actions for labels, assignees and team membership may receive a token for GitHub.
#   - With `workflow_run`, a job with a production credential must not extract an artifact of the pull request
#     into its workspace. The artifact could replace scripts and configuration files.
#   - The control accepts a job that runs no code from the pull request, or that waits for an environment with
#     required reviewers. An approval does not count if the job checks out the branch of a fork, because that
#     branch can change after the approval. With `pull_request`, an earlier job's approval does not count
#     either, because authors can remove `needs`.
#   - If production is a branch for GitHub Pages, jobs that build, test or run unread commands must not have
#     `contents: write`. The result is unknown if production pushes with a stored key, because rules can then
#     protect the branch. Default permissions count only if production pushes with them. The result is also
#     unknown if it is an open question whether `git push` to `gh-pages` changes production.
#     A branch with any name counts if a production job pushes it and has no known deployment. The result is
#     unknown if another command of this job may deploy instead.
#   - The result is unknown if a job changes an unnamed target with a key for staging.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
#   - ref: https://docs.github.com/actions/reference/security/secure-use
#     description: Secure use of GitHub Actions
# custom:
#   risk: Unreviewed code can publish, deploy or use production secrets
#   summary: >-
#     Pipelines for pull requests run unreviewed code. They must not push images or packages, write to shared
#     build caches, or create tags. They also must not deploy to staging or production, or use production
#     secrets.
#   severity: critical
#   step: 1
#   aspects: [design]
#   subjects: [pipeline.starts, pipeline.product, job.pipeline, job.inputs.outsiders]
#   subjects_description: pipelines that run for pull requests, and GitHub Actions jobs that outsiders start
#   reads:
#     - job.pipeline
#     - job.publishes
#     - job.builds
#     - job.uploads
#     - job.tag_creations.what
#     - job.touches
#     - job.touches.production
#     - job.secrets
#     - job.environment
#     - job.inputs.outsiders
#     - absent job.production_credentials.same
#     - absent job.gates
#     - absent job.approved
#     - absent job.runs_request_code
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.8, CC8.1]
#     pci-4.0.1: [6.5.3]
#     osps-baseline: [OSPS-BR-01.03]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.8.31]
#     nis2-2024-2690: [6.2.2(c)]
#   remediation: |
#     Build the image without pushing it. Move jobs that deploy or need a production secret to a pipeline that
#     does not run for pull requests.
#   remediation_examples:
#     gocdnext: |
#       jobs:
#         build:
#           with:
#             push: "false"
#     GitHub Actions: |
#       on: pull_request    # not pull_request_target
#       permissions:
#         contents: read
#       jobs:
#         build:
#           runs-on: ubuntu-latest
#           steps:
#             - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
#             - run: docker build .
#   examples:
#     passes: |
#       with: {image: ghcr.io/my-org/my-app, push: "false"}
#     fails: |
#       with: {image: ghcr.io/my-org/my-app}    # the plugin pushes by default
#   added_in: "0.1.0"
package controls.pipelines.pr_never_publishes

import future.keywords.not

# --- Rule ---

# A job that runs unreviewed code from a pull request must not publish artifacts, change staging or
# production, or have access to production. A job that people without write access can start must not run
# their code or text with secrets or write access.
#
# The resources are the jobs in GitHub Actions, and the whole pipelines in other CI systems.
subjects contains id if {
	some id, pipeline in data.lib.pipelines.pr
	not data.lib.ci.is_github(pipeline)
}

subjects contains id if {
	some pipeline, _ in data.lib.pipelines.requests
	some id, job in data.lib.pipelines.jobs(pipeline)
	data.lib.ci.is_github(job)
}

subjects contains id if {
	some pipeline in data.lib.pipelines.open_to_outsiders
	not _only_follows_members(pipeline)
	some id, _ in data.lib.pipelines.jobs(pipeline)
}

subjects contains id if some id, _ in _outsider_inputs

subjects contains id if some id, _ in data.lib.pipelines.dispatched_requests

# A job for pull requests must not publish an image.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	job.publishes != []
	is_array(job.publishes)
	some publish in job.publishes
	finding := _image_finding(id, job, publish)
}

# The job must not push an image from a build either, even if it publishes no known tag.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	job.builds != []
	job.publishes == []
	is_array(job.builds)
	some build in job.builds
	build.pushes == true
	finding := _push_finding(id, job, build)
}

# The job must not publish a package or a chart, or write to a shared build cache.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	job.uploads != []
	is_array(job.uploads)
	some upload in job.uploads
	finding := _upload_finding(id, job, upload)
}

# The job must not create a tag or a release.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	job.tag_creations != []
	is_array(job.tag_creations)
	some creation in job.tag_creations
	finding := _tag_finding(id, job, creation)
}

# The job must not change staging or production.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	job.touches != []
	is_array(job.touches)
	some touch in job.touches
	is_string(touch.verb)
	touch.verb != "observe"
	environment := _environment_of(touch)
	finding := _change_finding(id, job, touch, environment)
}

# The result is unknown if the job changes an unnamed target with a key for staging.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	is_array(job.touches)
	some touch in job.touches
	touch.verb != "observe"
	_may_change_staging(touch)
	finding := _staging_key_finding(id, job, touch)
}

# The job must not receive a secret that matches `scope.production.secrets`.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	job.secrets != []
	is_array(job.secrets)
	some secret in job.secrets
	data.lib.credentials.is_production(secret)
	finding := _secret_finding(id, job, secret)
}

# The job must not receive a secret or role with which another job changes production.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	some credential in data.lib.credentials.of(job)
	credential.used_by != id # its change of production is a failure already
	not _is_production_secret(job, credential.name) # the rule above reports it
	not credential.for_application
	finding := _credential_finding(id, job, credential)
}

# The job must not receive other secrets in a production environment, because they often have the same name
# in all environments.
failures contains finding if {
	some id, job in data.lib.pipelines.unreviewed
	job.secrets != []
	_has_production_environment(job)
	secrets := _other_secrets(job)
	count(secrets) > 0
	finding := _environment_finding(id, job, secrets)
}

# The result is unknown if the job receives all secrets, and an unread production workflow inherits them too.
failures contains finding if {
	some repository, users in _inheriting_deployments
	some id, job in data.lib.pipelines.unreviewed
	is_object(job.all_secrets)
	data.lib.scope.repository_of(id) == repository
	not id in users # its change of production is a failure already
	finding := _all_secrets_finding(id, job, users)
}

# The token of the job must not be able to push to a branch that is deployed, such as that of GitHub Pages.
failures contains finding if {
	some repository, pushes in _site_pushes
	some id, job in data.lib.pipelines.unreviewed
	data.lib.scope.repository_of(id) == repository
	not data.lib.jobs.production[id] # its change of production is a failure already
	_can_push_site(id, job, min(pushes))
	finding := _site_finding(id, job, min(pushes))
}

# The job must not share a self-hosted runner with a production job, because both have its access.
failures contains finding if {
	some [repository, labels], users in _production_runners
	some id, job in data.lib.pipelines.unreviewed
	data.lib.scope.repository_of(id) == repository
	not id in users # its change of production is a failure already
	doubts := array.concat(_runner_doubts(_runner_labels(job), labels), _machine_doubts(users))
	finding := _runner_finding(id, job, users, labels, doubts)
}

# After `workflow_run`, a job with a production credential must not extract files from a pull request.
failures contains finding if {
	some pipeline, events in data.lib.pipelines.requests
	"workflow_run" in events
	some id, job in data.lib.pipelines.jobs(pipeline)
	job.has_upstream_files == true
	_can_run_extracted_files(id, job)
	some credential in data.lib.credentials.of(job)
	credential.used_by != id
	finding := _extracted_files_finding(id, job, credential)
}

# A privileged job must not run code, files or text from people without write access. With other events than
# `pull_request`, GitHub also gives the secrets and the token to their runs.
failures contains finding if {
	some id, entries in _outsider_inputs
	job := input.job[id]
	privilege := _privilege(id, job)
	some entry in entries
	finding := _outsider_finding(id, job, entry, privilege)
}

# --- Conditions ---

# `job.touches` lists the actions of a job on external systems, such as deployments. A doubt names evidence
# that could disprove a finding. It goes into `absent`, where a gap makes the result unknown.

# Changes of staging and production

# Undefined for other environments, such as previews.
_environment_of(touch) := "production" if data.lib.jobs.on_production(touch)

_environment_of(touch) := "staging" if {
	data.lib.jobs.on_stage(touch)
	not data.lib.jobs.on_production(touch)
}

# A key for staging can also deploy previews in the same account.
_may_change_staging(touch) if {
	[touch.environment, touch.namespace] == ["", ""]
	not _environment_of(touch)
	some word in split(lower(touch.credential), "_")
	data.lib.scope.stage_environment(word)
}

# Secrets and credentials

_is_production_secret(job, name) if {
	some secret in job.secrets
	secret.name == name
	data.lib.credentials.is_production(secret)
}

_other_secrets(job) := [secret |
	is_array(job.secrets)
	some secret in job.secrets
	not _is_production_secret(job, secret.name)
]

_has_production_environment(job) if {
	data.lib.ci.is_github(job)
	data.lib.scope.production_environment(job.environment)
	not _is_read_only(job.environment)
}

_is_read_only(name) if {
	regex.match(`(^|[^a-z])(plan|read|reader|readonly|ro|view|viewer|audit|drift)($|[^a-z])`, lower(name))
}

# Repository -> its production jobs that pass all secrets to an unread workflow. No file names these secrets.
_inheriting_deployments[repository] contains id if {
	some id, job in data.lib.jobs.production
	job.all_secrets.name == "secrets: inherit"
	job.unknown_environment == true
	repository := data.lib.scope.repository_of(id)
}

# An unread command may only pass the key to the application, instead of logging in with it.
_doubts_about_key(credential) := ["unread commands"] if {
	[credential.authenticates, credential.same] == [false, true]
	not credential.indirect
	is_array(input.job[credential.used_by].touches)
	platforms := {key.platform |
		some touch in input.job[credential.used_by].touches
		some key in touch.access
		key.name == credential.name
	}
	platforms == {"possibly application"}
} else := data.lib.credentials.undecided(credential)

# Deployed branches

# Branch rules cannot distinguish the `GITHUB_TOKEN` of one job from that of another. Default permissions
# count only if the production job is known to push with them.
_can_push_site(id, job, push) if {
	[job.checks, job.unread, object.get(job, "unread_tasks", [])] != [[], [], []]
	[doubts, user, _] := push
	user != id
	defaults := {"default" | doubts == 0; "default" in input.job[user].token_writes}
	some scope in job.token_writes
	scope in ({"*", "contents"} | defaults)
}

# Repository -> [number of doubts, ID of the job that pushes the site, branch]. A stored key is a doubt,
# because rules can then protect the branch. `min` selects the most certain push.
_site_pushes[repository] contains [keys, id, "the GitHub Pages branch"] if {
	some id, job in data.lib.jobs.production
	some touch in job.touches
	touch.tool in {"docusaurus", "gh-pages", "github-pages", "mkdocs"}
	data.lib.ci.is_github(job)
	data.lib.jobs.on_production(touch)
	keys := count([key | some key in touch.access; key.kind == "key"])
	_pushes_own_branch(touch, keys)
	repository := data.lib.scope.repository_of(id)
}

# A job pushes to `gh-pages` with Git.
_site_pushes[repository] contains [doubts, id, "the GitHub Pages branch"] if {
	some id, job in input.job
	some push in job.unread
	push.command == "git push to gh-pages"
	data.lib.ci.is_github(job)
	keys := [use | some use in object.get(job, "accounts", []); use.at == push.at; use.secret != ""]
	doubts := count(keys) + _doubts_about_site(id, job)
	repository := data.lib.scope.repository_of(id)
}

# A production job without a known deployment can deploy with its push, whatever the name of the branch.
_site_pushes[repository] contains [doubts, id, sprintf("branch `%v`", [push.branch])] if {
	some id, job in data.lib.jobs.production
	some push in job.accounts
	push.action == "push"
	push.repository == ""
	push.branch != ""
	not startswith(push.branch, "(")
	push.branch != "gh-pages" # the rule above reports it
	is_array(job.tag_creations)
	not push.at in {tag.at | some tag in job.tag_creations}
	changes := [touch | some touch in job.touches; touch.verb != "observe"; data.lib.jobs.on_production(touch)]
	every touch in changes { touch.unread == true }
	others := {touch.tool | some touch in changes} - {"git", "job"}
	_may_be_site(job, push.branch, others)
	doubts := count(others) + count({push.secret} - {""})
	repository := data.lib.scope.repository_of(id)
}

# Beside other commands that may deploy, a push to the source branch only records the release.
_may_be_site(job, branch, others) if {
	count(others) == 0
} else if {
	not contains(branch, "$")
	is_array(input.pipeline[job.pipeline].starts)
	not branch in {name | some start in input.pipeline[job.pipeline].starts; some name in start.branches}
	not branch in {"main", "master"}
}

# 0 if the push is known to change production, 1 if this is unknown, and otherwise undefined.
_doubts_about_site(id, job) := 0 if {
	data.lib.jobs.production[id]
	some touch in job.touches
	touch.tool == "git"
	touch.commits == []
	data.lib.jobs.on_production(touch)
} else := 1 if {
	job.touches == null
}

_pushes_own_branch(touch, _) if touch.command == "push branch"

_pushes_own_branch(touch, keys) if {
	keys == 0
	touch.tool != "github-pages"
}

# Self-hosted runners

# [repository, labels] -> the production jobs whose access other jobs on this runner can use.
_production_runners[key] contains id if {
	some id, job in data.lib.jobs.production
	_exposes_access(job)
	key := [data.lib.scope.repository_of(id), _runner_labels(job)]
}

_exposes_access(job) if job.runner_access == true

# A process of an earlier job can read the key or token, unless the machine is new for each job.
_exposes_access(job) if {
	"self-hosted" in _runner_labels(job)
	not "ephemeral" in _runner_labels(job)
}

# What could show that two jobs get different runners.  Undefined if their labels or groups already do.
_runner_doubts(own, other) := ["unread runners" | count(unclear) > 0] if {
	count(own) > 0
	(own & other) in {own, other}
	additional := ((own | other) - (own & other)) - {"self-hosted"}
	not contains(concat(" ", additional), "group:")
	unclear := additional | {label | some label in own; contains(label, "$")}
}

# The files do not show whether a machine is new for each job.
_machine_doubts(users) := ["unread runners" | not true in {input.job[id].runner_access | some id in users}]

_runner_labels(job) := {lower(label) | some label in job.runner}

# People without write access

# No pull request starts the workflows that a pipeline follows. A fork can add one with such a name, which
# matters only for the jobs in `_outsider_inputs`, and for those with a gap in their inputs.
_only_follows_members(pipeline) if {
	not data.lib.pipelines.requests[pipeline]
	events := {start.event | some start in input.pipeline[pipeline].starts}
	events & data.lib.pipelines.outsider_events == {"workflow_run"}
}

# No approval precedes the job, and no other rule reports that it runs code from pull requests.
_can_run_extracted_files(id, job) if {
	not data.lib.pipelines.unreviewed[id]
	count(data.lib.pipelines.entries(job)) == 0
	not data.lib.gates.approved(job)
}

# Job ID -> its inputs that people without write access choose, and that no reviewer sees.
_outsider_inputs[id] contains entry if {
	some id, job in data.lib.pipelines.with_outsider_inputs
	some entry in data.lib.pipelines.entries(job)
	data.lib.pipelines.judged[job.pipeline]
}

# The most valuable access that code in a job can use, as text. Undefined if the job is not privileged.
_privilege(id, job) := data.lib.credentials.title(data.lib.credentials.of(job)[0]) if {
	data.lib.credentials.of(job)[0].same == true
} else := sprintf("the secret `%v`", [min(names)]) if {
	names := {secret.name | some secret in job.secrets; upper(secret.name) != "GITHUB_TOKEN"}
	count(names) > 0
} else := "every secret" if {
	job.all_secrets
} else := sprintf("a token that has %v", [_token_access({scope | some scope in job.token_writes})]) if {
	count(job.token_writes) > 0
} else := "access to production" if {
	data.lib.jobs.production[id]
} else := sprintf("write access to the caches that `%v` restores", [min(readers)]) if {
	job.writes_cache == true
	readers := {regex.replace(other, `^[^#]*#`, "") |
		some other in _cache_readers
		data.lib.scope.repository_of(other) == data.lib.scope.repository_of(id)
	}
	count(readers) > 0
}

# Jobs that restore a cache and have credentials.
_cache_readers contains id if {
	some id, job in input.job
	some item in job.inputs
	item.origin == "cache"
	count(job.secrets) + count(job.token_writes) > 0
}

# Jobs that restore a cache and build for production, for which they need no credentials.
_cache_readers contains id if {
	some id in _production_builds
	some item in input.job[id].inputs
	item.origin == "cache"
}

# The jobs whose output is used by a production job, or by a job before it.
_production_builds contains item.source if {
	some user in {other |
		some id, job in data.lib.jobs.production
		some other in array.concat([id], array.concat(job.after, object.get(job, "ignored_failures", [])))
	}
	some item in input.job[user].inputs
	item.origin == "job"
}

# --- Messages ---

_subject(id, job) := id if data.lib.ci.is_github(job)

_subject(_, job) := job.pipeline if not data.lib.ci.is_github(job)

# The start of a message that would not name the trigger otherwise.
_for_requests(id, job) := sprintf("For pull requests, job `%v`", [data.lib.fixes.name(id)]) if {
	data.lib.ci.is_github(job)
} else := sprintf("For pull requests, pipeline `%v`", [data.lib.pipelines.name(job.pipeline)])

# Artifacts

_image_finding(id, job, publish) := {
	"subject": _subject(id, job), "message": message, "at": publish.at, "absent": absent,
	"fix": advice.fix, "example": advice.example,
	"values": ["image", data.lib.releases.reference(publish), publish.defaulted == true], "items": items,
} if {
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v publishes %v%v.%v", [
		_for_requests(id, job), data.lib.releases.describe(publish), _default_tag_note(publish),
		_production_note(job, publish.image),
	])
	advice := data.lib.ci.build_only(id, job)
	items := data.lib.items.named("image", [publish.image, publish.tag_kind])
}

_default_tag_note(publish) := ", which is the default tag" if publish.defaulted == true

_default_tag_note(publish) := "" if publish.defaulted != true

_production_note(job, name) := " Production pulls its image from the same repository." if {
	some image in job.production_images
	image.image == name
} else := ""

_push_finding(id, job, build) := {
	"subject": _subject(id, job), "message": message, "at": build.at, "absent": absent,
	"fix": advice.fix, "example": advice.example,
	"values": ["push"], "items": items,
} if {
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v pushes image `%v`.%v", [
		_for_requests(id, job), data.lib.releases.shown(build.image), _production_note(job, build.image),
	])
	advice := data.lib.ci.build_only(id, job)
	items := data.lib.items.named("image", [data.lib.items.image(build.image)])
}

_upload_finding(id, job, upload) := {
	"subject": _subject(id, job), "message": message, "at": upload.at,
	"absent": absent, "fix": fix, "items": items,
} if {
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v %v%v with %v.", [
		_for_requests(id, job), _upload_verbs[upload.what], _upload_target(upload), upload.tool,
	])
	fix := _upload_fix(id, upload)
	items := data.lib.items.named("upload", [upload.what, upload.name])
}

_upload_verbs := {
	"package": "publishes a package",
	"chart": "publishes a chart",
	"layers": "writes to a shared build cache",
}

_upload_target(upload) := sprintf(" (`%v`)", [upload.name]) if upload.name != ""

_upload_target(upload) := "" if upload.name == ""

_tag_finding(id, job, creation) := {
	"subject": _subject(id, job), "message": message, "at": creation.at,
	"absent": absent, "fix": fix,
	"values": ["tag", creation.what], "items": items,
} if {
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v creates a %v.", [_for_requests(id, job), creation.what])
	fix := _move_fix(id, "release")
	items := data.lib.items.named("creates", [creation.what])
}

# Changes of staging and production

_change_finding(id, job, touch, environment) := {
	"subject": _subject(id, job), "message": message, "at": touch.at,
	"absent": absent, "fix": fix,
	"values": ["change", environment, data.lib.platforms.program_name(touch)], "items": items,
} if {
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v changes %v with %v.", [
		_for_requests(id, job), environment, data.lib.platforms.program(touch),
	])
	fix := _change_fix(id, job, environment)
	items := data.lib.items.named(environment, [touch.verb, data.lib.platforms.program_name(touch)])
}

_staging_key_finding(id, job, touch) := {
	"subject": _subject(id, job), "message": message, "at": touch.at, "absent": ["unread targets"],
	"fix": _change_fix(id, job, "staging"),
	"values": ["staging"], "items": items,
} if {
	message := sprintf("%v may change staging with `%v`.", [_for_requests(id, job), touch.credential])
	items := data.lib.items.named("staging", [touch.credential])
}

# Access to production

_secret_finding(id, job, secret) := {
	"subject": _subject(id, job), "message": message, "at": secret.at,
	"absent": absent, "fix": fix,
	"values": ["secret"], "items": items,
} if {
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v has access to the production secret `%v`.", [_for_requests(id, job), secret.name])
	fix := _secret_fix(id, job, secret.name)
	items := data.lib.items.named("secret", [secret.name])
}

_credential_finding(id, job, credential) := {
	"subject": _subject(id, job), "message": message, "at": credential.at, "absent": absent,
	"fix": data.lib.credentials.withhold(id, job, credential), "items": items,
} if {
	absent := array.concat(data.lib.pipelines.unreviewed_unless(job), _doubts_about_key(credential))
	message := sprintf("%v %v %v.%v", [
		_for_requests(id, job), _access_verbs[credential.through == "inherit"],
		data.lib.credentials.title(credential), data.lib.credentials.origin(id, credential),
	])
	items := data.lib.items.named("secret", [credential.name])
}

# By whether the job has `secrets: inherit`.
_access_verbs := {true: "passes all secrets to another workflow, including", false: "has access to"}

_environment_finding(id, job, secrets) := {
	"subject": id, "message": message, "at": secrets[0].at, "absent": absent, "fix": fix,
	"needs": "environments",
	"values": ["environment"], "items": items,
} if {
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf(
		"Job `%v` runs code from pull requests with secrets in the production environment `%v`.",
		[data.lib.fixes.name(id), job.environment],
	)
	fix := _environment_fix(id, job.environment)
	items := data.lib.items.each("secret-in-the-environment", {secret.name | some secret in secrets})
}

_all_secrets_finding(id, job, users) := {
	"subject": id, "message": message, "at": job.all_secrets.at, "absent": ["unread commands"],
	"fix": _all_secrets_fix,
	"values": ["all-secrets"], "items": ["secret"],
} if {
	message := sprintf("%v receives all secrets, which may include those of production job `%v`.", [
		_for_requests(id, job), regex.replace(min(users), `^[^#]*#`, ""),
	])
}

_site_finding(id, job, push) := {
	"subject": id, "message": message, "at": job.at, "absent": absent, "fix": fix,
	"values": ["site"], "items": ["push-to-the-deployed-branch"],
} if {
	[doubts, user, branch] := push
	absent := array.concat(data.lib.pipelines.unreviewed_unless(job), ["unread targets" | doubts > 0])
	message := sprintf("%v has a token that can push to %v, which job `%v` deploys.", [
		_for_requests(id, job), branch, regex.replace(user, `^[^#]*#`, ""),
	])
	fix := _site_fix(id)
}

_runner_finding(id, job, users, labels, doubts) := {
	"subject": id, "message": message, "at": job.at, "absent": absent, "fix": fix,
	"values": ["runner"], "items": items,
} if {
	absent := array.concat(data.lib.pipelines.unreviewed_unless(job), doubts)
	message := sprintf("%v can run unreviewed code on runner `%v`. Job `%v` changes production from there.", [
		_for_requests(id, job), concat(", ", input.job[min(users)].runner),
		regex.replace(min(users), `^[^#]*#`, ""),
	])
	fix := _runner_fix(id)
	items := data.lib.items.named("runner", sort(labels))
}

# People without write access

_extracted_files_finding(id, job, credential) := {
	"subject": id, "message": message, "at": credential.at, "absent": absent,
	"fix": data.lib.credentials.withhold(id, job, credential), "items": items,
} if {
	absent := array.concat(data.lib.gates.undecided(job), data.lib.credentials.undecided(credential))
	title := data.lib.credentials.title(credential)
	message := sprintf(
		"Job `%v` extracts files from pull requests into its workspace, and has access to %v.%v",
		[data.lib.fixes.name(id), title, data.lib.credentials.origin(id, credential)],
	)
	items := data.lib.items.named("upstream-files-with-secret", [credential.name])
}

_outsider_finding(id, job, entry, privilege) := {
	"subject": id, "message": message, "at": entry.at, "absent": absent,
	"risk": "People without write access can use the secrets or token of a workflow",
	"fix": _input_fix(id, kind), "example": _input_advice[kind].example, "items": items,
} if {
	kind := _input_kind(entry)
	absent := [field | entry.fixed == true; some field in data.lib.gates.undecided(job)]
	wording := _input_texts[kind]
	action := replace(wording.text, "%v", trim_prefix(entry.name, wording.prefix))
	message := sprintf("Job `%v` %v. The job has %v.", [data.lib.fixes.name(id), action, privilege])
	items := array.concat(data.lib.items.named("input", [kind, entry.name]), _privilege_items(job))
}

_input_kind(entry) := entry.type if {
	entry.type in {"code", "file"}
} else := "prompt" if {
	startswith(entry.name, "prompt of ")
} else := "content" if {
	startswith(entry.name, "file ")
} else := "variable" if {
	entry.used_as
} else := "text"

# `%v` stands for the name of the input without `prefix`.
_input_texts := {
	"code": {"text": "runs code from pull requests, also from forks (`%v`)", "prefix": ""},
	"file": {"text": "runs or deploys the artifact `%v`, which a fork can produce", "prefix": "artifact "},
	"content": {"text": "runs the content of the file `%v`, which a fork can write, as code", "prefix": "file "},
	"prompt": {"text": "lets people without write access instruct the agent `%v`", "prefix": "prompt of "},
	"variable": {"text": "lets people without write access inject commands through `%v`", "prefix": ""},
	"text": {"text": "lets people without write access inject commands through `%v`", "prefix": ""},
}

_token_access(writes) := "write access to everything" if "*" in writes

_token_access(writes) := "the default permissions, because the workflow does not define `permissions`" if {
	not "*" in writes
	"default" in writes
}

_token_access(writes) := sprintf("write access (%v)", [data.lib.words.code(writes)]) if {
	count(writes & {"*", "default"}) == 0
}

# The secrets and permissions that an outsider can use in a job.
_privilege_items(job) := array.concat(secrets, scopes) if {
	names := {secret.name | some secret in job.secrets; upper(secret.name) != "GITHUB_TOKEN"}
	secrets := data.lib.items.each("secret", names | {"*" | job.all_secrets})
	scopes := data.lib.items.each("token", {scope | some scope in job.token_writes})
}

# --- Fixes ---

# Artifacts

_move_fix(id, role) := sprintf(
	"Move job `%v` to the %v pipeline, which no pull request starts.",
	[data.lib.fixes.name(id), role],
)

_upload_fix(id, upload) := _move_fix(id, "release") if upload.what != "layers"

_upload_fix(id, upload) := sprintf(
	"Let job `%v` only read the cache (`cache-from`). Write to it in a pipeline that no pull request starts.",
	[data.lib.fixes.name(id)],
) if {
	upload.what == "layers"
}

# Changes of staging and production

# A workflow deploys pull requests to staging on purpose, so moving the job would defeat its purpose.
_change_fix(id, job, environment) := concat(" ", [
	sprintf("Let job `%v` deploy each pull request to its own preview, with a credential that", [
		data.lib.fixes.name(id),
	]),
	concat("", ["cannot change staging or production.", _keep_staging(id, job)]),
	"If pull requests need no deployment, remove their trigger or add",
	"`if: github.event_name == 'push'` to the job.",
]) if {
	environment == "staging"
	data.lib.ci.is_github(job)
} else := _move_fix(id, _target_pipelines[environment])

_target_pipelines := {"production": "production", "staging": "release"}

_keep_staging(id, job) := sprintf(" To keep using staging, %v %v", [
	_review_staging(job), data.lib.settings.reviewers_plan,
]) if {
	not data.lib.services.reviewed(id)
} else := ""

_review_staging(job) := sprintf("add required reviewers to environment `%v`.", [job.environment]) if {
	not job.environment in {"", null}
} else := "give the job an environment with required reviewers, and move its secrets there."

# Access to production

_secret_fix(id, job, name) := sprintf(
	"%v Move steps that need the secret to a pipeline that no pull request starts.",
	[_remove_secret(id, job, name)],
)

_remove_secret(id, job, name) := sprintf("Remove `%v` from job `%v` and from `env` of the workflow.", [
	name, data.lib.fixes.name(id),
]) if {
	data.lib.ci.is_github(job)
} else := sprintf("Remove `%v` from the secrets of job `%v`.", [name, data.lib.fixes.name(id)])

_environment_fix(id, environment) := sprintf(
	"%v an environment with read-only credentials, such as `%v-plan`.",
	[_protect_environment(id, environment), environment],
)

_protect_environment(id, environment) := text if {
	data.lib.services.reviewed(id)
	text := sprintf("Allow only production branches in `%v`, and give the job", [environment])
} else := sprintf("Add required reviewers to environment `%v` (%v), or use", [
	environment, "in private repositories, only with GitHub Enterprise",
])

_all_secrets_fix := "Pass only the secrets that this job needs, each by its name."

_site_fix(id) := concat(" ", [
	sprintf("Set `contents: read` in the `permissions` of job `%v`,", [data.lib.fixes.name(id)]),
	"or publish the site with `actions/deploy-pages`, which needs no branch.",
])

_runner_fix(id) := concat(" ", [
	sprintf("Run job `%v` on a runner that GitHub hosts, or on a separate machine.", [data.lib.fixes.name(id)]),
	"Move the production runner to a group with \"Selected workflows\", and name it in `runs-on.group`.",
])

# People without write access

_input_fix(id, kind) := "Run this code without secrets, in a workflow that `pull_request` starts." if {
	kind == "code"
	data.lib.services.reviewed(id)
} else := _input_advice[kind].fix

_input_advice := {
	"code": {
		"fix": concat(" ", [
			"Run this code in a workflow that `pull_request` starts. If it needs secrets, require reviewers in",
			"an environment, and check out `github.event.pull_request.head.sha`, which cannot move afterward.",
			data.lib.settings.reviewers_plan,
		]),
		"example": "on: pull_request",
	},
	"file": {
		"fix": concat(" ", [
			"Extract the artifact to `runner.temp` and only read it, or accept only the runs of pushes.",
			"After `workflow_run`, add this condition to the job.",
		]),
		"example": "if: github.event.workflow_run.event == 'push'",
	},
	"content": {
		"fix": "Check the content before you use it, as in this example for a number.",
		"example": "NUMBER=$(cat number)\n[[ \"$NUMBER\" =~ ^[0-9]+$ ]] || exit 1",
	},
	"prompt": {
		"fix": "Start the agent only for members: check `author_association` in the `if` of the job.",
		"example": "",
	},
	"variable": {
		"fix": concat(" ", [
			"Use the text only as data: as a quoted variable of the shell, such as `\"$TEXT\"`, that no program",
			"runs as code. Write it to `GITHUB_ENV` only with a random delimiter.",
		]),
		"example": "",
	},
	"text": {
		"fix": concat(" ", [
			"Pass the text in `env`, and use it only as a quoted argument, such as `\"$TEXT\"`, or as",
			"`process.env.TEXT`. Do not pass it to `eval`. Write it to `GITHUB_ENV` only with a random delimiter.",
		]),
		"example": "",
	},
}
