# METADATA
# title: Pull requests are linted, scanned, tested and built
# description: |
#   - The checks can be in different pipelines and stages. The build does not need to list them in `needs`.
#   - In GitHub Actions, the workflows of a repository are evaluated together, with one result. Workflows that
#     check nothing, such as those that add labels, do not count. The control also accepts checks that run on
#     pushes to new branches, because pull requests show their results.
#   - An action, script or step that cannot be read counts if its name indicates a linter, tests or a build.
#     A Terraform plan counts as a build. An image build counts as the checks in the stages that it needs.
#   - A repository of manifests needs no tests and no build. This applies if Argo CD or Flux deploys it, it
#     has no package manager or Dockerfile, and none of its jobs can build an image.
#   - A check is reported as missing only if no unread command, task or action can be that check. Each of them
#     can lint, test or build, unless its name shows another purpose. A scan needs a name that indicates it.
#     If there is no other finding, the result is then unknown.
#   - The same applies to checks that the settings of Maven, .NET, Next.js, pytest or Rake may add.
#   - An unread workflow can run any check, unless its name shows another purpose, such as end-to-end tests.
#   - `pre-commit run` counts as the hooks that it selects. The default hooks of Gitleaks and TruffleHog do
#     not count, because they scan only uncommitted changes.
#   - A check does not count if its failure is ignored, for example with exit code 0, `|| true` or
#     `continue-on-error: true`. CodeQL does not count, because its alerts never fail the job.
#   - A check does not count if its job checks out a fixed branch or commit instead of the proposed commit.
#   - The control fails if a pipeline runs only for changes to certain paths, and no other pipeline covers the
#     remaining paths.
#   - A linter or test command does not count if it only prints something instead of running the checks.
#     Examples are `-list`, `--help` and a `package.json` script that calls `echo`.
#   - A formatter counts only with an option such as `--check`, or if `git diff --exit-code` follows it.
#   - Pipelines of other CI products are not read. If the repository has such pipelines, a check that seems to
#     be missing could run there. The result is then unknown. A scan needs a name or an include in their text.
#   - A Cloud Build file that a workflow submits is part of this workflow. Its other triggers are not read.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: Faulty changes can pass the pull request checks
#   summary: >-
#     Pipelines for pull requests must lint, test and build the code, and scan it for secrets and
#     vulnerabilities. Each check must run for every pull request. A failed check must fail the pipeline.
#   severity: high
#   aspects: [design]
#   subjects: [pipeline.starts, pipeline.product, job.pipeline]
#   subjects_description: >-
#     pipelines that run for pull requests, or repositories with such workflows of GitHub Actions
#   reads: [pipeline.starts]
#   looks_up:
#     - absent pipeline.starts
#     - absent job.pipeline
#     - absent job.checks
#     - absent repository.other_pipelines
#     - absent repository.other_pipelines_may_scan
#     - absent deployed_branch
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     cis-sscs-1.0: [1.1.9]
#     osps-baseline: [OSPS-QA-06.01]
#     nist-800-53-r5: [CM-3(2)]
#     iso27001-2022: [A.8.28, A.8.29]
#     dora-2024-1774: [17(1)(a), 17(1)(c)(iii)]
#     nis2-2024-2690: [6.2.2(d), 6.4.2]
#     cra-2024-2847: [II(3)]
#   remediation: |
#     Add the missing check, and make sure that it can fail its job.
#   remediation_examples:
#     gocdnext: |
#       stages: [lint, security, test, build]
#       jobs:
#         lint: {stage: lint, image: "golangci/golangci-lint:v2", script: [golangci-lint run]}
#         gitleaks:
#           stage: security
#           uses: ghcr.io/klinux/gocdnext-plugin-gitleaks@v1
#           with: {exit-code: "1"}
#         trivy: {stage: security, uses: ghcr.io/klinux/gocdnext-plugin-trivy@v1}
#         test: {stage: test, image: "golang:1.25", script: [go test ./...]}
#         build:
#           stage: build
#           docker: true
#           uses: ghcr.io/klinux/gocdnext-plugin-buildx@v1
#           with: {image: ghcr.io/my-org/my-app, push: "false"}
#     GitHub Actions: |
#       on: pull_request
#       permissions:
#         contents: read
#       jobs:
#         check:
#           runs-on: ubuntu-latest
#           steps:
#             - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
#             - run: npm ci && npx eslint . && npm test
#             - run: docker build .
#             - uses: aquasecurity/trivy-action@ed142fd0673e97e23eac54620cfb913e5ce36c25 # v0.36.0
#               with: {scan-type: fs, scanners: "vuln,secret", severity: "HIGH,CRITICAL", exit-code: "1"}
#   examples:
#     passes: |
#       unit: {script: [go test ./...]}
#     fails: |
#       unit: {script: ["go test ./... || true"]}    # succeeds even if a test fails
#   added_in: "0.1.0"
package controls.pipelines.pr_validates

import future.keywords.not

# --- Rule ---

# The resources are the pipelines that run for pull requests. In GitHub Actions, they are the repositories.
subjects contains id if some id, _ in _separate_pipelines

subjects contains repository if some repository, _ in _github_repositories

# Pull requests need each kind of check: a linter, a secret scan, a vulnerability scan, tests and a build.
failures contains finding if {
	some id, pipeline in _evaluated
	some kind in _required_kinds(id)
	not kind in _blocking_kinds
	not kind in _non_blocking_kinds
	finding := _missing_check_finding(id, pipeline, kind)
}

# At least one check of each kind must block the change if it fails.
failures contains finding if {
	some id, pipeline in _evaluated
	some check in _checks
	check.blocks == false
	check.of in _kinds
	not check.of in _blocking_kinds
	finding := _non_blocking_finding(id, pipeline, check)
}

# A linter, test or build must also block in its own pipeline, because one in another pipeline may cover other
# code. Scans cover the whole repository.
failures contains finding if {
	some id, pipeline in _separate_pipelines
	some check in _checks_of[id]
	check.blocks == false
	check.of in {"lint", "tests", "build"}
	check.of in _blocking_kinds
	every other in _checks_of[id] { not _blocks(other, check.of) }
	finding := _non_blocking_pipeline_finding(id, pipeline, check)
}

# A pipeline must run for every pull request, not only for changes to certain paths.
failures contains finding if {
	some id, pipeline in _separate_pipelines
	some start in _filtered_starts(pipeline)
	finding := _filtered_pipeline_finding(id, start)
}

# In GitHub Actions, the same applies if only one workflow checks pull requests.
failures contains finding if {
	some repository, _ in _github_repositories
	workflows := _filtered_workflows(repository)
	count(workflows) == 1
	some start in _filtered_starts(workflows[0])
	finding := _filtered_workflow_finding(repository, workflows[0], start)
}

# If several workflows check pull requests, at least one of them must run for all paths.
failures contains finding if {
	some repository, pipeline in _github_repositories
	workflows := _filtered_workflows(repository)
	count(workflows) > 1
	finding := _all_filtered_finding(repository, _filtered_starts(pipeline)[0])
}

# --- Conditions ---

# Resources

# Resource -> the pipeline at which missing checks are reported.
_evaluated[id] := pipeline if some id, pipeline in _separate_pipelines

_evaluated[id] := pipeline if some id, pipeline in _github_repositories

# Pipelines that run for pull requests.  Except in GitHub Actions, each has its own result.
_separate_pipelines[id] := pipeline if {
	some id, pipeline in data.lib.pipelines.pr
	not data.lib.ci.is_github(pipeline)
	not data.lib.services.non_production(id)
}

# Repository -> the workflow of GitHub Actions with the most checks.  All workflows share one result.
_github_repositories[repository] := input.pipeline[sort(ids)[0]] if {
	some repository in {data.lib.scope.repository_of(id) | some id, _ in data.lib.pipelines.checking}
	not data.lib.services.non_production(repository)
	numbers := {other: number |
		some other, _ in data.lib.pipelines.checking
		data.lib.scope.repository_of(other) == repository
		number := count({check.of | some check in object.get(_checks_of, other, set())})
	}
	most := max([number | some number in numbers])
	ids := [other | some other, number in numbers; number == most]
}

# Checks

_kinds := object.keys(_titles)

_required_kinds(id) := _kinds - {"build", "tests"} if {
	data.lib.repositories.has_only_manifests(data.lib.scope.repository_of(id))
} else := _kinds

_blocking_kinds contains check.of if {
	some check in _checks
	check.blocks == true
}

_non_blocking_kinds contains check.of if {
	some check in _checks
	check.blocks == false
}

_blocks(check, kind) if {
	check.of == kind
	check.blocks != false
}

# The checks of all pull request pipelines together, because they can share the work.
_checks := {check | some checks in _checks_of; some check in checks}

_checks_of[id] contains check if {
	some id, _ in data.lib.pipelines.validating
	some job in data.lib.pipelines.jobs(id)
	is_array(job.checks)
	some check in job.checks
}

# Path filters

# The workflows that check pull requests, if all of them are limited to certain paths.
_filtered_workflows(repository) := workflows if {
	workflows := [pipeline |
		some id, pipeline in data.lib.pipelines.checking
		data.lib.scope.repository_of(id) == repository
	]
	count([1 | some other in workflows; count(_filtered_starts(other)) > 0]) == count(workflows)
}

# The starts with which a pipeline checks pull requests, if all of them are limited to certain paths.
_filtered_starts(pipeline) := limited if {
	starts := _pull_request_starts(pipeline)
	limited := [start | some start in starts; is_array(start.paths); _limits_paths(start.paths)]
	count(limited) == count(starts)
} else := []

# A workflow without a trigger for pull requests checks them through the pushes to their branches.
_pull_request_starts(pipeline) := starts if {
	starts := [start | some start in pipeline.starts; start.cause == "pull_request"]
	starts != []
} else := [start | some start in pipeline.starts; start.cause == "push"]

# Paths that begin with `!` only exclude changes, also after `**`.
_limits_paths(paths) if {
	not "**" in paths
	some path in paths
	not startswith(path, "!")
}

# Commands that were not read, and may be a missing check

_may_check(command, kind) if _suggests(command, kind)

# Any command can lint, test or build, unless its name shows another purpose.
_may_check(command, kind) if {
	kind in {"lint", "tests", "build"}
	name := regex.replace(command, `^[^ /]+/|@.*| -.*`, "")
	not regex.match(`^(aws|az|curl|flyctl|gcloud|gh|kubectl|wget)( |$)|^(node -p|python3? -c) `, command)
	not regex.match(`(^|[^a-z])(assign|cache|comment|delete|deploy|docs|download|install|javadoc|label)`, name)
	not regex.match(`(^|[^a-z])(db:|login|merge|migrat|notif|secret|seed|setup|slack|upload|wait)`, name)
	not regex.match(`(^|[^a-z])(codegen|generate|toolchain)([^a-z]|$)`, name)
	name != "auditor" # our own action neither lints, tests nor builds the code
	not _suggests_secret_scan(command)
	_is_general(name)
}

# The name is general, such as `ci`, or suggests no kind of check.
_is_general(name) if regex.match(`(^|[/:_ -])(all|ci|checks?|verify|validate)(\.[a-z]+)?( |$)`, name)

_is_general(name) if every kind, _ in _nouns { not _suggests(name, kind) }

_suggests(command, "lint") if regex.match(`lint|(^|[^-])format|fmt|style|type-?check`, command)

_suggests(command, "tests") if regex.match(`(^|[^a-z])((py|vi)?test|jest|r?spec|e2e)`, command)

_suggests(command, "build") if regex.match(`build|compile`, command)

_suggests(command, "vulnerabilities") if regex.match(`vuln|[^a-z]sast|security.?(audit|check|scan)`, command)

_suggests_secret_scan(command) if {
	regex.match(`gitleaks|trufflehog|ggshield|gitguardian|talisman|seekret|ripsecrets`, command)
} else if {
	regex.match(`(check|detect|git|scan)([-_]for)?[-_:]?secret|secrets?[-_: ]?(check|detect|lint|scan)`, command)
}

_unread_commands contains effect.command if {
	some job in input.job
	data.lib.pipelines.validating[job.pipeline]
	is_array(job.unread)
	some effect in job.unread
}

_unread_commands contains task if {
	some job in input.job
	data.lib.pipelines.validating[job.pipeline]
	is_array(job.unread_tasks)
	some task in job.unread_tasks
}

# --- Messages ---

_missing_check_finding(id, pipeline, kind) := {
	"subject": id, "message": message, "at": pipeline.at,
	"absent": array.concat(_absent(kind), _unread_check(kind)),
	"fix": _missing_check_fix(kind, pipeline), "example": _example(id, kind, pipeline),
	"values": ["missing", kind], "items": [kind], "missing": true,
} if {
	message := sprintf("No recognized %v runs in a pull request pipeline.", [_nouns[kind]])
}

# A check that cannot block is as good as none, so the safeguard is missing.
_non_blocking_finding(id, pipeline, check) := {
	"subject": id, "message": message, "at": check.at,
	"absent": array.concat(_absent_checks, _unread_scan(kind)),
	"fix": fix, "example": example, "items": [sprintf("%v: cannot-block", [kind])], "missing": true,
} if {
	kind := check.of
	message := data.lib.reasons.added(sprintf("%v cannot reliably block a change", [_titles[kind]]), check.why)
	[fix, example] := _blocking_advice(id, check, pipeline)
}

_non_blocking_pipeline_finding(id, pipeline, check) := {
	"subject": id, "message": message, "at": check.at, "absent": _absent_checks,
	"fix": _must_fail_fix, "example": _example(id, check.of, pipeline),
	"items": [sprintf("%v: cannot-block", [check.of])], "missing": true,
} if {
	message := data.lib.reasons.added(
		sprintf(
			"%v of pipeline `%v` cannot reliably block a change",
			[_titles[check.of], data.lib.pipelines.name(id)],
		),
		check.why,
	)
}

_filtered_pipeline_finding(id, start) := {
	"subject": id, "message": message, "at": start.at, "fix": _path_filter_fix, "items": ["path-filter"],
} if {
	message := sprintf("Pipeline `%v` runs only for changes to %v, so other pull requests are not checked.", [
		data.lib.pipelines.name(id), _paths_text(start),
	])
}

_filtered_workflow_finding(repository, workflow, start) := {
	"subject": repository, "message": message, "at": start.at, "fix": _path_filter_fix, "items": ["path-filter"],
} if {
	message := sprintf("Workflow `%v` runs only for changes to %v, and no recognized check covers the rest.", [
		workflow.name, _paths_text(start),
	])
}

_all_filtered_finding(repository, start) := {
	"subject": repository, "message": message, "at": start.at, "fix": _path_filter_fix, "items": ["path-filter"],
} if {
	message := sprintf("The recognized checks run only for certain paths, such as %v. %v", [
		_paths_text(start), "Pull requests for other paths skip them.",
	])
}

_paths_text(start) := data.lib.words.code([path | some path in start.paths; not startswith(path, "!")])

_nouns := {
	"lint": "linter",
	"secrets": "secret scan",
	"vulnerabilities": "vulnerability scan",
	"tests": "test",
	"build": "build",
}

_titles := {
	"lint": "The linter",
	"secrets": "The secret scan",
	"vulnerabilities": "The vulnerability scan",
	"tests": "The tests",
	"build": "The build",
}

# Evidence for `absent`. If it could not be read, the result is unknown instead of failed.

# Unread checks matter only in a pipeline that runs for pull requests.
_absent_checks := ["job.checks", "job.pipeline", "pipeline.starts"] if {
	some job in input.job
	job.checks == null
	data.lib.pipelines.validating[job.pipeline]
} else := ["job.pipeline", "pipeline.starts"]

# A pipeline of another CI product, which is not read, may contain the missing check.
_absent(kind) := array.concat(_absent_checks, ["repository.other_pipelines"]) if {
	some repository in input.repository
	not _lacks_scan(repository, kind)
} else := _absent_checks

_lacks_scan(repository, kind) if {
	kind in {"secrets", "vulnerabilities"}
	repository.other_pipelines_may_scan == false
}

_unread_check(kind) := ["unread checks"] if {
	some command in _unread_commands
	_may_check(lower(command), kind)
	not regex.match(`(?i)commit-?lint|pr-title`, command)
} else := _unread_scan(kind)

_unread_scan(kind) := ["unread checks"] if {
	kind == "secrets"
	some command in _unread_commands
	_suggests_secret_scan(lower(command))
} else := ["unread checks"] if {
	kind in {"secrets", "vulnerabilities"}
	some command in _unread_commands
	regex.match(`(?i)(^|[^a-z])(devsecops|sca)([^a-z]|$)`, command)
} else := ["unread checks"] if {
	kind == "vulnerabilities"
	kind in _unread_commands
} else := []

# --- Fixes ---

_missing_check_fix(kind, pipeline) := concat(" ", [
	"Add a workflow that runs the missing checks for each pull request.",
	"If your project builds or tests with other commands, use those.",
]) if {
	data.lib.ci.is_github(pipeline)
} else := _add_check_fixes[kind]

# The fix and the example for a check that cannot block a change.
_blocking_advice(id, check, pipeline) := [_always_fix, ""] if {
	check.cause == "skippable"
} else := ["Make the check fail its job, or add a workflow for it.", _example(id, check.of, pipeline)] if {
	data.lib.ci.is_github(pipeline)
} else := [_must_fail_fix, _example(id, check.of, pipeline)]

# For GitHub Actions, all findings share one workflow.
_example(id, kind, pipeline) := data.lib.workflow_checks.workflow(id, kinds) if {
	data.lib.ci.is_github(pipeline)
	kinds := (_required_kinds(id) | (_non_blocking_kinds & _kinds)) - _blocking_kinds
} else := data.lib.gocdnext.check_job(kind, pipeline) if {
	data.lib.ci.is_gocdnext(pipeline)
} else := ""

_add_check_fixes := {
	"lint": "Add a job that runs a linter, such as `golangci-lint run` or `eslint .`.",
	"secrets": "Add a job that scans for secrets and fails if it finds one, for example with `gitleaks`.",
	"vulnerabilities": "Add a job that runs `trivy fs --exit-code 1 .` or a similar scan.",
	"tests": "Add a job that runs the tests, such as `go test ./...` or `npm test`.",
	"build": "Add a job that builds without publishing, such as `npm run build` or `docker build .`.",
}

_always_fix := "Run the job for every pull request. Its condition `if` must not depend on a label or text."

_must_fail_fix := "Make the job fail if the check fails, as in this example."

_path_filter_fix := "Remove `paths`, or add a pull request pipeline for all other changes."
