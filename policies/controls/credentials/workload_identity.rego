# METADATA
# title: Production deployments do not use stored keys or kubeconfigs
# description: |
#   - The control passes if a job authenticates with an identity token. In gocdnext, the job needs
#     `id_tokens`. In GitHub Actions, it needs `id-token: write` and an action that receives a role,
#     or `ARM_USE_OIDC`.
#   - In gocdnext, the control also accepts a registered cluster that uses its own token or no token.
#   - The control fails if a job receives a kubeconfig or key as a secret, even through a template. An
#     additional, unused identity token does not change this.
#   - In GitHub Actions, the control evaluates every deployment tool. The finding names the secret that the
#     tool reads. If `auditor` cannot tell which secret that is, it names the most likely one. It ignores host
#     names, user names, and the secrets of chat and error tracking services.
#   - A token that fetches the deployment key from a secret manager is a stored key. So are the provider keys
#     in a saved Terraform plan. The result is unknown if an unread command gets both a role and a key.
#   - A key does not count if both its name and its target show another stage, such as staging.
#   - The key of any login, connection (VPN, tunnel) or decryption (git-crypt, SOPS, KMS) before the
#     deployment counts too. Values that a job only passes to the application do not count.
#   - A job that only sets `cluster` has an unknown result, because only the gocdnext server knows whether the
#     cluster uses a kubeconfig.
#   - The database password of a migration and the token or App key of a push are stored keys too. The key
#     that only opens a pull request passes if the branch requires a review.
#   - The findings name every stored key with which a job logs in, deploys, calls a deploy hook, pushes
#     manifests or publishes the production image. The result is unknown if the key may only publish a mirror.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/id-tokens/
#     description: Identity tokens
# custom:
#   risk: A leaked deployment secret gives long-term access to production
#   summary: >-
#     Jobs that deploy to production must authenticate with short-lived identity tokens (OIDC), not with a
#     stored kubeconfig or key. Clusters that are registered in gocdnext with their own token also pass.
#   severity: medium
#   aspects: [design]
#   subjects: [job.touches]
#   subjects_description: jobs that deploy to production
#   reads: [job.touches, job.authentication]
#   looks_up: [absent job.gates]
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.1]
#     iso27001-2022: [A.5.17, A.8.5]
#     nis2-2024-2690: [11.6.1]
#   remediation: |
#     Log in with an identity token (OIDC) instead of the secret. Your cloud must trust the tokens of your CI
#     system. You do not need to change your deployment command or its image digest.
#   remediation_examples:
#     gocdnext on Google Cloud: |
#       jobs:
#         deploy-prod:
#           id_tokens:
#             CLOUD_TOKEN:
#               aud: https://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci/providers/gocdnext
#           image: ghcr.io/my-org/release-tools:v1
#           script:
#             - printf '%s' "$CLOUD_TOKEN" > /tmp/token
#             - >-
#               gcloud iam workload-identity-pools create-cred-config
#               projects/1/locations/global/workloadIdentityPools/ci/providers/gocdnext
#               --service-account=deployer@my-prod.iam.gserviceaccount.com
#               --credential-source-file=/tmp/token --output-file=/tmp/cloud.json
#             - gcloud auth login --cred-file=/tmp/cloud.json
#             - gcloud container clusters get-credentials prod --region europe-west1 --project my-prod
#             - helm upgrade --install my-app charts/my-app --namespace prod    # your deployment command
#     GitHub Actions: |
#       jobs:
#         deploy:
#           permissions:
#             contents: read
#             id-token: write
#           steps:
#             - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
#               with:
#                 role-to-assume: arn:aws:iam::123456789012:role/deploy-my-app
#                 aws-region: eu-west-1
#             - run: aws eks update-kubeconfig --name prod
#   examples:
#     passes: |
#       deploy-prod:
#         id_tokens: {CLOUD_TOKEN: {aud: https://gocdnext.example.com}}
#     fails: |
#       deploy-prod:
#         secrets: [PROD_KUBECONFIG]    # remains valid until someone replaces it
#   added_in: "0.1.0"
package controls.credentials.workload_identity

import future.keywords.not

subjects contains id if some id, _ in data.lib.jobs.deploys_directly

# Jobs that change production in other ways, for example with `terraform apply`, a migration or a push.
subjects contains id if {
	some id, job in data.lib.jobs.production
	some touch in job.touches
	data.lib.jobs.on_production(touch)
	some credential in _access(touch)
	credential.kind != "secret"
}

# Infrastructure cannot be changed without a login, even if the workflow shows none.
subjects contains id if {
	some id, job in data.lib.jobs.production
	job.authentication == null
	some touch in job.touches
	touch.tool in {"pulumi", "terraform"}
	touch.verb != "observe"
}

# The OIDC login at Pulumi Cloud names no role.
subjects contains id if {
	some id, job in data.lib.jobs.production
	job.authentication == "identity"
	some touch in job.touches
	touch.tool == "pulumi"
	touch.verb != "observe"
}

subjects contains id if some id, _ in _image_keys

subjects contains id if some id, _ in _request_keys

failures contains {"subject": id, "message": message, "at": touch.at, "absent": absent, "fix": fix} if {
	some id, keys in _request_keys
	some [touch, name] in keys
	not touch.commits[0].needs_review == true
	absent := ["job.gates" | not touch.commits[0].needs_review == false]
	message := sprintf("Job `%v` uses the long-lived secret `%v` for a pull request that needs no review.", [
		data.lib.fixes.name(id), name,
	])
	fix := "Require a review on the target branch, and remove any step that approves or bypasses it."
}

# The stored keys of jobs that change production only by opening pull requests.
_request_keys[id] contains [touch, name] if {
	some id, job in data.lib.jobs.production
	changes := [one | some one in job.touches; one.verb != "observe"; data.lib.jobs.on_production(one)]
	requests := [one | some one in changes; one.commits[0].way == "pull request"; _access(one) == []]
	requests == changes
	some touch in changes
	_can_decide(job, object.get(touch.commits[0], "needs_review", null))
	pushing := {use.secret |
		some use in job.accounts
		use.action in {"open", "push"}
		lower(object.get(use, "repository", "")) == lower(touch.commits[0].repository)
	}
	some name in ((pushing | {touch.credential}) - {"", "GITHUB_TOKEN"})
}

failures contains {
	"subject": id, "message": message, "at": key.at, "absent": absent,
	"fix": fix, "edit": sprintf("key:%v", [key.name]), "items": [key.name], "values": ["image-key"],
} if {
	some id, keys in _image_keys
	some key in keys
	absent := ["unread commands" | _may_be_mirror(data.lib.jobs.production[id])]
	not key.name in {login.name | some logins in _login_keys[id]; some login in logins}
	fix := data.lib.stored_keys.fix({"name": key.name, "platform": "registry"})
	message := sprintf("Job `%v` publishes an image for production with the long-lived secret `%v`.%v", [
		data.lib.fixes.name(id), key.name,
		_undecided_keys(input.job[id], {one | some one in _request_keys[id]}),
	])
}

failures contains {"subject": id, "message": message, "at": key.at, "fix": fix, "items": [key.name]} if {
	some id, logins in _login_keys
	some touch in input.job[id].touches
	some key in touch.vpn_keys
	data.lib.jobs.on_production(touch)
	not key.name in {login.name | some keys in logins; some login in keys}
	fix := data.lib.stored_keys.fix({"name": key.name, "platform": "other"})
	message := sprintf("Job `%v` logs in, connects or decrypts with the long-lived secret `%v`.", [
		data.lib.fixes.name(id), key.name,
	])
}

# A failed result omits its uncertain findings, so this sentence names their keys.
_undecided_keys(job, keys) := sentence if {
	names := {name |
		some [touch, name] in keys
		object.get(touch.commits[0], "needs_review", null) == null
		some use in job.accounts
		use.secret == name
	}
	count(names) > 0
	sentence := sprintf(" It also uses %v for a pull request that may need no review.", [
		data.lib.words.code(names),
	])
} else := ""

# A known review must not give an unknown result, and unread rules need the gap for the gates.
_can_decide(_, false) := true

_can_decide(job, true) if job.authentication != null

_can_decide(job, null) if job.gates == null

_login_keys[id] := _keys(job) if {
	some id, job in data.lib.jobs.production
	id in subjects
	not _request_keys[id]
}

failures contains {
	"subject": id, "message": message, "at": key.at,
	"fix": advice.fix, "example": advice.example, "edit": sprintf("key:%v", [key.name]),
	"items": items,
} if {
	some id, logins in _login_keys
	some keys in logins
	key := keys[0]
	advice := data.lib.stored_keys.advice(id, input.job[id], key)
	message := sprintf("Job `%v` authenticates with %v.", [data.lib.fixes.name(id), _title(keys)])
	items := sort({each.name | some each in keys})
}

failures contains {"subject": id, "message": message, "at": touch.at, "items": [touch.credential]} if {
	some id, job in data.lib.jobs.deploys_directly
	job.authentication == "secret"
	count(_keys(job)) == 0
	some touch in job.touches
	touch.verb != "observe"
	is_string(touch.credential)
	touch.credential != ""
	message := sprintf(
		"Job `%v` authenticates with the long-lived secret `%v`.",
		[data.lib.fixes.name(id), touch.credential],
	)
}

failures contains {"subject": id, "message": message, "at": job.at, "fix": fix} if {
	some id, job in data.lib.jobs.deploys_directly
	job.authentication == "kubeconfig"
	message := sprintf("Cluster `%v` is registered with a long-lived kubeconfig.", [job.cluster])
	fix := sprintf(
		"Register cluster `%v` in gocdnext again, with its own token instead of a kubeconfig.",
		[job.cluster],
	)
}

# If a deployment waits for the job that publishes its image, the releases of other jobs are no such images.
_image_keys[id] := keys if {
	some id, keys in _publishers
	repository := data.lib.scope.repository_of(id)
	awaited := {other | some other in _awaited; data.lib.scope.repository_of(other) == repository}
	true in {id in awaited, count(awaited) == 0}
}

_image_keys[id] := keys if {
	some id, job in data.lib.jobs.production
	keys := [key | some key in data.lib.credentials.image_keys(id); not _is_for_other_images(job, key)]
	count(keys) > 0
}

# The job deploys an image that it publishes, but none of those that it publishes with this key.
_is_for_other_images(job, key) if {
	count(_deployed_keys(job)) > 0
	not key.name in _deployed_keys(job)
}

# The job also publishes without a stored key, and does not show which image it deploys.
_may_be_mirror(job) if {
	job.authentication == "identity"
	count(_deployed_keys(job)) == 0
	is_array(job.publishes)
	some image in job.publishes
	object.get(image, "credential", "") == ""
}

_deployed_keys(job) := {object.get(image, "credential", "") |
	is_array(job.publishes)
	some image in job.publishes
	some touch in job.touches
	some deployed in touch.images
	startswith(deployed.trace.text, image.image)
}

_awaited contains id if {
	some job in data.lib.jobs.production
	some id in job.after
	data.lib.jobs.with_publishes[id]
}

_publishers[id] := keys if {
	some id, job in data.lib.jobs.with_publishes
	job.production_credentials
	data.lib.scope.production_repository(id)
	not data.lib.jobs.production[id]
	keys := [key |
		some key in data.lib.credentials.of(job)
		some image in job.publishes
		image.credential == key.name
		_publishes_for_production(id, key, image)
	]
	count(keys) > 0
}

_publishes_for_production(id, key, _) if [key.indirect, key.used_by] == ["image", id]

# The key of the deployment also publishes its image.
_publishes_for_production(id, key, image) if {
	id in _awaited
	[key.authenticates, key.same] == [true, true]
	not image.for_stage == true
	not data.lib.stages.is_other(concat(" ", [input.job[id].name, input.job[id].environment]))
}

_access(touch) := access if {
	access := touch.access
	is_array(access)
} else := []

# The keys of other targets are named only if no change of production shows a key.
_with_keys(job) := touches if {
	touches := {touch |
		some touch in job.touches
		data.lib.jobs.on_production(touch)
		some key in _access(touch)
		key.kind == "key"
	}
	count(touches) > 0
} else := [] if {
	job.authentication in {"identity", null} # the keys are only for other stages
} else := job.touches

# The stored keys of each step that changes something, for each platform.
_keys(job) := {keys |
	some touch in _with_keys(job)
	some first in _access(touch)
	first.kind == "key"
	keys := [key | some key in _access(touch); key.kind == "key"; key.platform == first.platform]
}

_title(keys) := sprintf("the long-lived secret `%v`", [keys[0].name]) if count(keys) == 1

_title(keys) := sprintf("at least one of the long-lived secrets %v", [
	data.lib.words.code({key.name | some key in keys}),
]) if {
	count(keys) > 1
}
