# METADATA
# title: Pull request pipelines do not publish artifacts or change production
# description: |
#   - Packages, Helm charts and releases are artifacts too.
#   - Production secrets are those that reach a step that changes production, and those that match
#     `scope.production.secrets`. The cloud role of such a step counts too, even for `terraform plan`.
#   - In gocdnext, the plugins `buildx`, `docker` and `kaniko` push images unless `push: "false"` is set.
#     `cache: registry` fails, because it writes to a shared build cache even with `push: "false"`.
#   - In gocdnext, a pipeline is also evaluated if it runs on pushes too, or if a Git material starts it for
#     pull requests.
#   - In GitHub Actions, each job is evaluated separately. With `pull_request` and the events of reviews,
#     forks get no secrets, but other branches of the repository do.
#   - A job that uses secrets in a production environment fails, whatever their names are. Environments
#     whose names indicate read access, such as `production-plan`, pass.
#   - With `pull_request_target`, `issue_comment` and `workflow_run`, a job that runs code from the pull
#     request fails for every secret, and for a `GITHUB_TOKEN` with write access.
#   - A title, comment or branch name that `${{ }}` inserts into a script is code from the pull request too.
#   - With `workflow_run`, a job with a production credential fails if it extracts an artifact of the pull
#     request into its workspace, because the artifact can replace scripts and configuration files.
#   - A job passes if it runs no code from the pull request, or if it waits for an environment with required
#     reviewers.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
#   - ref: https://docs.github.com/actions/reference/security/secure-use
#     description: Secure use of GitHub Actions
# custom:
#   risk: Unreviewed code can publish, deploy or use production secrets
#   summary: >-
#     Pipelines for pull requests run unreviewed code. They must not push images or packages, write to shared
#     build caches, create tags, deploy to staging or production, or use production secrets.
#   severity: critical
#   step: 1
#   aspects: [design]
#   subjects: [pipeline.starts, pipeline.product, job.pipeline]
#   subjects_description: pipelines that run for pull requests, and in GitHub Actions their jobs
#   reads:
#     - job.pipeline
#     - job.publishes
#     - job.builds
#     - job.uploads
#     - job.tag_creations.what
#     - job.touches
#     - job.secrets
#     - job.environment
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

subjects contains id if {
	some id, pipeline in data.lib.pipelines.pr
	not data.lib.ci.is_github(pipeline)
}

subjects contains id if {
	some id, job in input.job
	data.lib.pipelines.requests[job.pipeline]
	data.lib.ci.is_github(job)
}

failures contains {
	"subject": _subject(id, job), "message": message, "at": publish.at, "absent": absent,
	"fix": advice.fix, "example": advice.example,
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.publishes != []
	is_array(job.publishes)
	some publish in job.publishes
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v publishes `%v`%v.", [
		_title(id, job), data.lib.releases.reference(publish), _by_default(publish),
	])
	advice := data.lib.ci.build_only(id, job)
}

failures contains {
	"subject": _subject(id, job), "message": message, "at": build.at, "absent": absent,
	"fix": advice.fix, "example": advice.example,
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.builds != []
	job.publishes == []
	is_array(job.builds)
	some build in job.builds
	build.pushes == true
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v pushes image `%v`.", [_title(id, job), build.image])
	advice := data.lib.ci.build_only(id, job)
}

failures contains {
	"subject": _subject(id, job), "message": message, "at": upload.at,
	"absent": absent, "fix": fix,
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.uploads != []
	is_array(job.uploads)
	some upload in job.uploads
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v %v%v with %v.", [
		_title(id, job), _uploads[upload.what], _where_to(upload), upload.tool,
	])
	fix := _unshared(id, upload)
}

failures contains {
	"subject": _subject(id, job), "message": message, "at": creation.at,
	"absent": absent, "fix": fix,
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.tag_creations != []
	is_array(job.tag_creations)
	some creation in job.tag_creations
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v creates a %v.", [_title(id, job), creation.what])
	fix := _move(id, "release")
}

failures contains {
	"subject": _subject(id, job), "message": message, "at": touch.at,
	"absent": absent, "fix": fix,
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.touches != []
	is_array(job.touches)
	some touch in job.touches
	is_string(touch.verb)
	touch.verb != "observe"
	where := _where(touch)
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v changes %v with %v.", [_title(id, job), where, touch.tool])
	fix := _move(id, _roles[where])
}

failures contains {
	"subject": _subject(id, job), "message": message, "at": secret.at,
	"absent": absent, "fix": fix,
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.secrets != []
	is_array(job.secrets)
	some secret in job.secrets
	data.lib.scope.production_secret(secret.name)
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v has access to the production secret `%v`.", [_title(id, job), secret.name])
	fix := sprintf("%v Move steps that need it to a pipeline that no pull request starts.", [
		_without_secret(id, job, secret.name),
	])
}

failures contains {
	"subject": _subject(id, job), "message": message, "at": credential.at, "absent": absent,
	"fix": data.lib.credentials.withhold(id, job, credential),
} if {
	some id, job in data.lib.pipelines.unreviewed
	some credential in data.lib.credentials.of(job)
	credential.used_by != id # its change of production is a failure already
	credential.through != "inherit" # it is unknown which code the called workflow runs
	not _declared(job, credential.name)
	absent := array.concat(data.lib.pipelines.unreviewed_unless(job), data.lib.credentials.undecided(credential))
	message := sprintf("%v has access to %v.%v", [
		_title(id, job), data.lib.credentials.title(credential), data.lib.credentials.origin(id, credential),
	])
}

failures contains {
	"subject": id, "message": message, "at": credential.at, "absent": absent,
	"fix": data.lib.credentials.withhold(id, job, credential),
} if {
	some id, job in input.job
	job.has_upstream_files == true
	"workflow_run" in data.lib.pipelines.requests[job.pipeline]
	not data.lib.pipelines.unreviewed[id]
	not data.lib.gates.approved(job)
	some credential in data.lib.credentials.of(job)
	credential.used_by != id
	absent := array.concat(data.lib.gates.undecided(job), data.lib.credentials.undecided(credential))
	message := sprintf("%v extracts files from pull requests into its workspace, and has access to %v.%v", [
		_title(id, job), data.lib.credentials.title(credential), data.lib.credentials.origin(id, credential),
	])
}

_declared(job, name) if {
	data.lib.scope.production_secret(name)
	some secret in job.secrets
	secret.name == name
}

# Secrets of an environment often have the same name in all environments.
failures contains {
	"subject": id, "message": message, "at": secrets[0].at, "absent": absent, "fix": fix,
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.secrets != []
	data.lib.ci.is_github(job)
	data.lib.scope.production_environment(job.environment)
	not _reads_only(job.environment)
	is_array(job.secrets)
	secrets := [secret | some secret in job.secrets; not data.lib.scope.production_secret(secret.name)]
	count(secrets) > 0
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v runs code from pull requests with secrets in the production environment `%v`.", [
		_title(id, job), job.environment,
	])
	fix := sprintf("Add required reviewers to environment `%v`, or use an environment with read-only %v.", [
		job.environment, sprintf("credentials, such as `%v-plan`", [job.environment]),
	])
}

_reads_only(name) if {
	regex.match(`(^|[^a-z])(plan|read|reader|readonly|ro|view|viewer|audit|drift)($|[^a-z])`, lower(name))
}

# With other events than `pull_request`, GitHub also gives the secrets to code from forks.
failures contains {
	"subject": id, "message": message, "at": secret.at, "absent": absent,
	"risk": _fork_risk, "fix": _untrusted, "example": "on: pull_request",
} if {
	some id, job in data.lib.pipelines.unreviewed
	job.secrets != []
	data.lib.pipelines.by_strangers(job)
	is_array(job.secrets)
	some secret in job.secrets
	not data.lib.scope.production_secret(secret.name)
	upper(secret.name) != "GITHUB_TOKEN"
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v runs code from pull requests, also from forks, with the secret `%v`.", [
		_title(id, job), secret.name,
	])
}

failures contains {
	"subject": id, "message": message, "at": job.at, "absent": absent,
	"risk": _fork_risk, "fix": _untrusted, "example": "on: pull_request",
} if {
	some id, job in data.lib.pipelines.unreviewed
	data.lib.pipelines.by_strangers(job)
	writes := {permission | some permission in object.get(job, "token_writes", [])}
	count(writes & _powerful) > 0
	absent := data.lib.pipelines.unreviewed_unless(job)
	message := sprintf("%v runs code from pull requests, also from forks, with a token that has %v.", [
		_title(id, job), _access(writes & _powerful),
	])
}

_fork_risk := "Anyone who can open a pull request can use the secrets or token of a workflow"

_untrusted := concat(" ", [
	"Start the workflow with `pull_request`. If it must have secrets or write access, do not check out or run",
	"code from the pull request in this job. Pass its title, branch name and other texts to scripts in `env`,",
	"not with `${{ }}`.",
])

# Permissions with which a job can change code, artifacts, checks or deployments.
_powerful := {
	"*", "default", "actions", "attestations", "checks", "contents", "deployments", "id-token", "packages",
	"pages", "statuses",
}

_access(writes) := "write access to everything" if "*" in writes

_access(writes) := "the default permissions, because the workflow does not define `permissions`" if {
	not "*" in writes
	"default" in writes
}

_access(writes) := sprintf("write access (%v)", [data.lib.words.code(writes)]) if {
	count(writes & {"*", "default"}) == 0
}

_subject(id, job) := id if data.lib.ci.is_github(job)

_subject(_, job) := job.pipeline if not data.lib.ci.is_github(job)

_title(id, job) := sprintf("Job `%v`", [data.lib.fixes.name(id)]) if {
	data.lib.ci.is_github(job)
} else := sprintf("Pipeline `%v`", [data.lib.pipelines.name(job.pipeline)])

_without_secret(id, job, name) := sprintf("Remove `%v` from job `%v` and from `env` of the workflow.", [
	name, data.lib.fixes.name(id),
]) if {
	data.lib.ci.is_github(job)
} else := sprintf("Remove `%v` from the secrets of job `%v`.", [name, data.lib.fixes.name(id)])

_uploads := {
	"package": "publishes a package",
	"chart": "publishes a chart",
	"layers": "writes to a shared build cache",
}

_where_to(upload) := sprintf(" (`%v`)", [upload.name]) if upload.name != ""

_where_to(upload) := "" if upload.name == ""

_unshared(id, upload) := _move(id, "release") if upload.what != "layers"

_unshared(id, upload) := sprintf(
	"Let job `%v` only read the cache (`cache-from`). Write to it in a pipeline that no pull request starts.",
	[data.lib.fixes.name(id)],
) if {
	upload.what == "layers"
}

_by_default(publish) := ", which is the default of the plugin" if publish.defaulted == true

_by_default(publish) := "" if publish.defaulted != true

_where(touch) := "production" if data.lib.jobs.on_production(touch)

_where(touch) := "staging" if {
	data.lib.jobs.on_stage(touch)
	not data.lib.jobs.on_production(touch)
}

_roles := {"production": "production", "staging": "release"}

_move(id, role) := sprintf(
	"Move job `%v` to the %v pipeline, which no pull request starts.",
	[data.lib.fixes.name(id), role],
)
