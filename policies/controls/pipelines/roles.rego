# METADATA
# title: The delivery process is covered by pipelines
# description: |
#   - With gocdnext, a repository needs pipelines for pull requests, the main branch, releases and production.
#     A repository that uses only GitHub Actions needs just a workflow that checks pull requests. Such a
#     repository could be a library, which has no production environment.
#   - A release pipeline creates a release tag or publishes a release image. A production pipeline changes
#     production.
#   - If `services` names another system in `deployed_by`, no release or production pipeline is required. A
#     repository without pipelines is then not evaluated.
#   - A repository that contains only actions for GitHub Actions, and no pipelines, is not evaluated.
#   - With `process: reviewed`, a repository needs no release pipeline.
#   - The tasks can be distributed over any number of files.
#   - The pipelines for pull requests and pushes must cover the main branch. In GitHub Actions, a branch whose
#     pushes change production also counts.
#   - Only pipelines that the CI system loads count. For example, a second YAML document in a file is ignored.
#   - Pipelines of other CI products are not read. If the repository has such pipelines, a task that seems to
#     be missing could run there. The result is then unknown.
#   - It is also unknown if a step in another language, such as R, may run a test, linter or build.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: Part of the delivery process is not covered by a pipeline
#   summary: >-
#     Pull requests, pushes to the main branch, releases and production deployments each need a pipeline. For
#     GitHub Actions, a workflow for pull requests is enough. The names of the pipelines do not matter.
#   severity: high
#   aspects: [design]
#   sources: [pipeline]
#   subjects: [repository.named, repository.has_pipelines]
#   subjects_description: repositories with pipelines, or named in auditor.yaml
#   reads: [repository.default_branch, repository.deployed_by]
#   looks_up:
#     - absent pipeline.starts
#     - absent pipeline_file.product
#     - absent job.pipeline
#     - absent job.touches
#     - absent job.publishes
#     - absent job.tag_creations
#     - absent job.checks
#     - absent repository.other_pipelines
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     pci-4.0.1: [6.5.1]
#     nist-800-53-r5: [CM-3]
#   remediation: |
#     Add the missing pipeline, with one file for each purpose. Start the pipelines for releases and
#     production only manually.
#   remediation_examples:
#     gocdnext: |
#       # .gocdnext/pr.yaml
#       name: pr
#       when: {event: [pull_request]}
#       stages: [test]
#       jobs:
#         unit: {stage: test, image: "golang:1.25", script: [go test ./...]}
#     GitHub Actions: |
#       # .github/workflows/checks.yml
#       name: checks
#       on: pull_request
#       permissions:
#         contents: read
#       jobs:
#         test:
#           runs-on: ubuntu-latest
#           steps:
#             - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
#             - run: go test ./...
#   examples:
#     passes: |
#       # .gocdnext/ contains pr.yaml, main.yaml, release.yaml and prod.yaml
#     fails: |
#       # .gocdnext/ contains only ci.yaml, which runs on pushes and deploys
#   added_in: "0.1.0"
package controls.pipelines.roles

import future.keywords.not

# --- Rule ---

# The resources are the repositories that have pipelines or are named in auditor.yaml.
subjects contains id if some id, _ in _repositories

# A repository needs a pipeline for each role: pull requests, the main branch, releases and production.
failures contains finding if {
	some id, repository in _repositories
	not id in _github_only
	some name in _required_roles[data.lib.services.process(id)]
	not _is_delegated(name, repository)
	not _has_pipeline(name, id)
	finding := _missing_pipeline_finding(id, repository, name)
}

# A repository that uses only GitHub Actions needs just a workflow that checks pull requests.
failures contains finding if {
	some id, repository in _repositories
	id in _github_only
	not _checks_pull_requests(id)
	finding := _missing_workflow_finding(id, repository)
}

# --- Conditions ---

_repositories[id] := repository if {
	some id, repository in data.lib.repositories.production
	_needs_pipelines(repository)
}

_needs_pipelines(repository) if {
	repository.named == true
	not repository.deployed_by
}

_needs_pipelines(repository) if repository.has_pipelines == true

# Repositories that have workflows of GitHub Actions, and no pipelines of another CI system.
_github_only contains id if {
	some id, _ in _repositories
	pipelines := [pipeline | some path, pipeline in input.pipeline; data.lib.scope.repository_of(path) == id]
	count(pipelines) > 0
	count([pipeline | some pipeline in pipelines; not data.lib.ci.is_github(pipeline)]) == 0
}

# A repository with only reusable workflows has no pipelines if other repositories call them.
_github_only contains id if {
	some id, _ in _repositories
	files := [file | some path, file in input.pipeline_file; startswith(path, concat("", [id, "/"]))]
	count(files) > 0
	count([file | some file in files; not data.lib.ci.is_github(file)]) == 0
}

# Roles

# Delivery process -> the roles that need a pipeline.
_required_roles := {"gated": ["pr", "main", "release", "prod"], "reviewed": ["pr", "main", "prod"]}

# Another system releases and deploys the repository.
_is_delegated(name, repository) if {
	name in {"release", "prod"}
	repository.deployed_by
}

_has_pipeline("pr", id) if {
	some path, pipeline in data.lib.pipelines.pr
	data.lib.scope.repository_of(path) == id
	some start in pipeline.starts
	start.cause == "pull_request"
	_runs_on_main(start, input.repository[id].default_branch)
}

_has_pipeline("main", id) if {
	some path, pipeline in data.lib.pipelines.main
	data.lib.scope.repository_of(path) == id
	some start in pipeline.starts
	start.cause == "push"
	_runs_on_main(start, input.repository[id].default_branch)
}

_has_pipeline("release", id) if {
	some pipeline, _ in data.lib.pipelines.release
	data.lib.scope.repository_of(pipeline) == id
}

_has_pipeline("prod", id) if {
	some pipeline, _ in data.lib.pipelines.prod
	data.lib.scope.repository_of(pipeline) == id
}

# A start without branches applies to the default branch, whose name is unknown without Git.
_runs_on_main(start, _) if {
	is_array(start.branches)
	count(start.branches) == 0
}

_runs_on_main(_, "") := true

_runs_on_main(start, main) if {
	is_array(start.branches)
	some branch in start.branches
	branch == main
}

_runs_on_main(start, _) if {
	is_array(start.branches)
	some branch in start.branches
	data.lib.scope.named(input.scope.production.branches, branch)
}

# Workflows of GitHub Actions

_checks_pull_requests(id) if {
	some path, pipeline in data.lib.pipelines.testing
	data.lib.scope.repository_of(path) == id
	not _only_for_other_branches(pipeline, id)
}

# A workflow that runs on pushes to all branches also checks the branches of pull requests.
_checks_pull_requests(id) if {
	some path, pipeline in data.lib.pipelines.main
	data.lib.scope.repository_of(path) == id
	some start in pipeline.starts
	start.cause == "push"
	"**" in start.branches
	some job in data.lib.pipelines.jobs(path)
	job.checks != []
}

# The workflow runs for pull requests, but not for those to the default branch or to a branch of production.
_only_for_other_branches(pipeline, id) if {
	main := input.repository[id].default_branch
	not main in {"", null}
	branches := {main} | {branch | some [repository, branch] in _deployed_branches; repository == id}
	every start in pipeline.starts { not _covers(start, branches) }
}

# A trigger starts the workflow for changes to one of these branches. This definition is for a trigger that
# lists no branches, or only excludes some with `!`.
_covers(start, _) if {
	start.cause in {"pull_request", "push"}
	start.event != "merge_group"
	not start.ignored_branches
	not [start.cause, startswith(start.event, "pull_request")] == ["push", true] # it runs after the merge
	every branch in object.get(start, "branches", []) { startswith(branch, "!") }
}

_covers(start, _) if {
	start.cause == "push"
	"**" in start.branches
}

_covers(start, branches) if {
	start.cause == "pull_request"
	some branch in (branches | {name | some name in input.scope.production.branches})
	data.lib.scope.named(start.branches, branch)
	not concat("", ["!", branch]) in start.branches
}

_covers(start, branches) if {
	ignored := start.ignored_branches
	some branch in (branches | {name | some name in input.scope.production.branches})
	not data.lib.scope.named(ignored, branch)
}

# Pairs of a repository and a branch from which it deploys to production.
_deployed_branches contains [data.lib.scope.repository_of(path), branch] if {
	some path, pipeline in data.lib.pipelines.prod
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.cause == "push"
	some branch in start.branches
}

_deployed_branches contains [id, branch] if {
	some id, _ in _repositories
	branch := data.lib.services.entry(id).branch
	branch != ""
}

# A step whose code was not read may run a test, linter or build.
_has_unread_check(id) if {
	some path, pipeline in data.lib.pipelines.validating
	data.lib.scope.repository_of(path) == id
	not _only_for_other_branches(pipeline, id)
	some job in data.lib.pipelines.jobs(path)
	is_array(job.unread_tasks)
	some task in job.unread_tasks
	task in {"build", "check", "lint", "test"}
}

_has_pull_request_workflow(id) if {
	some path, _ in data.lib.pipelines.validating
	data.lib.scope.repository_of(path) == id
}

# --- Messages ---

_missing_pipeline_finding(id, repository, name) := {
	"subject": id, "message": role.message, "at": repository.at,
	"absent": array.concat(role.absent, ["repository.other_pipelines"]),
	"fix": advice.fix, "example": advice.example, "items": items, "missing": true,
} if {
	role := _role(id, name)
	advice := _advice(id, role)
	items := data.lib.items.named("no-pipeline", [name])
}

_missing_workflow_finding(id, repository) := {
	"subject": id, "message": message, "at": repository.at, "absent": absent,
	"fix": "Add a workflow that runs the tests of pull requests.",
	"example": data.lib.workflow_checks.workflow(id, {"tests"}), "items": ["no-pipeline: pull-request"],
	"missing": true,
} if {
	note := concat("", [" A step whose code was not read may run one." | _has_unread_check(id)])
	message := sprintf("No workflow runs a recognized test, linter or build for %v.%v", [
		_unchecked_changes(id), note,
	])
	checks := array.concat(
		["job.checks" | _has_pull_request_workflow(id)],
		["unread checks" | _has_unread_check(id)],
	)
	absent := array.concat(_absent, checks)
}

# The changes that no workflow checks, as part of the message.
_unchecked_changes(id) := sprintf("pull requests to `%v`", [input.repository[id].default_branch]) if {
	some path, _ in data.lib.pipelines.testing
	data.lib.scope.repository_of(path) == id
} else := sprintf("all pull requests, only for pushes to branches such as `%v`", [min(patterns)]) if {
	patterns := {branch |
		some path, pipeline in data.lib.pipelines.main
		data.lib.scope.repository_of(path) == id
		some job in data.lib.pipelines.jobs(path)
		is_array(job.checks)
		count(job.checks) > 0
		some start in pipeline.starts
		start.cause == "push"
		some branch in start.branches
		regex.match(`^[^!].*\*`, branch)
	}
	count(patterns) > 0
} else := "pull requests"

# The evidence that was searched. If it could not be read, the result is unknown instead of failed.
_absent := ["pipeline.starts", "repository.default_branch", "repository.other_pipelines"]

# The example for production has an approval gate, which the process `reviewed` does not need.
_role(id, name) := object.union(_roles.prod, {"example": ""}) if {
	name == "prod"
	data.lib.services.reviewed(id)
} else := _roles[name]

_roles := {
	"pr": {
		"message": "No pipeline runs on pull requests to the main branch.",
		"fix": "Add a pipeline for pull requests.",
		"example": _pr_example,
		"absent": ["pipeline.starts", "repository.default_branch"],
	},
	"main": {
		"message": "No pipeline runs on pushes to the main branch.",
		"fix": "Add a pipeline for the main branch.",
		"example": _main_example,
		"absent": ["pipeline.starts", "repository.default_branch"],
	},
	"release": {
		"message": "No pipeline creates a release tag or publishes a release image.",
		"fix": "Add a release pipeline that starts only manually.",
		"example": _release_example,
		"absent": ["pipeline", "job.pipeline", "job.publishes", "job.tag_creations"],
	},
	"prod": {
		"message": "No pipeline changes an environment, namespace or cluster that is configured as production.",
		"fix": concat(" ", [
			"If a pipeline already deploys to production, add its environment or namespace to",
			"`scope.production` in auditor.yaml. Otherwise, add a production pipeline.",
		]),
		"example": _prod_example,
		"absent": ["pipeline", "job.pipeline", "job.touches"],
	},
}

# --- Fixes ---

# The examples are for gocdnext.  Without pipelines, reports select those of the remediation.
_advice(id, role) := role if {
	products := {data.lib.ci.system(pipeline) |
		some path, pipeline in input.pipeline
		data.lib.scope.repository_of(path) == id
	}
	products == {"gocdnext"}
} else := {"fix": "", "example": ""}

_pr_example := `# .gocdnext/pr.yaml
name: pr
when: {event: [pull_request]}
stages: [test]
jobs:
  unit: {stage: test, image: "golang:1.25", script: [go test ./...]}`

_main_example := `# .gocdnext/main.yaml
name: main
when: {event: [push]}
stages: [test]
jobs:
  unit: {stage: test, image: "golang:1.25", script: [go test ./...]}`

_release_example := `# .gocdnext/release.yaml
name: release
when: {event: [manual]}
stages: [tag]
variables: {TAG: v1.0.0}
jobs:
  create-tag:
    stage: tag
    secrets: [GH_RELEASE_TOKEN]
    uses: ghcr.io/klinux/gocdnext-plugin-tag@v1
    with: {name: "${TAG}", username: x-access-token, token: "${{ GH_RELEASE_TOKEN }}"}`

_prod_example := sprintf(
	`# .gocdnext/prod.yaml
name: prod
when: {event: [manual]}
stages: [gate, deploy]
jobs:
  approve-prod:
    stage: gate
    approval: {approver_groups: [release-approvers, sre], required: 2}
  deploy-prod:
    stage: deploy
    secrets: [PROD_KUBECONFIG]
    uses: ghcr.io/klinux/gocdnext-plugin-helm@v1
    with:
      kubeconfig: ${{ PROD_KUBECONFIG }}
      command: upgrade --install my-app charts/my-app --namespace %v`,
	[_example_namespace],
)

_example_namespace := _production_namespaces[0] if count(_production_namespaces) > 0

_example_namespace := "prod" if count(_production_namespaces) == 0

_production_namespaces := [name | some name in input.scope.production.namespaces; not contains(name, "*")]
