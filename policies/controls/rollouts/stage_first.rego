# METADATA
# title: Releases are deployed to staging and smoke-tested there
# description: |
#   - The smoke test must run after the deployment to staging, and must call the deployed service.
#   - If one pipeline only creates the tag and another builds the release, only the second pipeline is
#     evaluated.
#   - If a separate production pipeline checks the run of a release, the check must name the pipeline that
#     deploys to staging. It must look for the deployed release, and accept only the status `success`.
#   - In GitHub Actions, the control skips repositories that deploy nothing.
#   - Staging is defined in `scope.stage`.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A release can reach production without an effective staging test
#   summary: >-
#     A pipeline that publishes a release must deploy it to staging and then run a smoke test that can fail.
#     Alternatively, it can start another pipeline that deploys and tests the release.
#   severity: medium
#   step: 3
#   prerequisite: 4
#   safeguard: true
#   aspects: [design]
#   subjects: [pipeline.name, job.pipeline, job.publishes, job.tag_creations.what]
#   subjects_description: pipelines that publish a release tag
#   looks_up:
#     - job.smokes.elsewhere
#     - absent job.run_checks
#     - absent job.pipeline
#     - absent job.touches
#     - absent job.touches.production
#     - absent job.smokes
#     - absent job.after
#     - absent pipeline.starts
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     cis-sscs-1.0: [5.2.1]
#     pci-4.0.1: [6.5.1]
#     iso27001-2022: [A.8.31, A.8.32]
#     dora-2024-1774: [17(1)(c)(iii)]
#     nis2-2024-2690: [6.4.2]
#   remediation: |
#     Deploy the release to staging at the end of the release pipeline, and then run a smoke test against the
#     service. For a complete workflow, run `auditor explain release-workflow deploy`.
#   remediation_examples:
#     gocdnext: data.lib.examples.gocdnext.staging
#     GitHub Actions: data.lib.examples.github_actions.staging
#   examples:
#     passes: |
#       stages: [build, promote, stage]
#       deploy-stage: {stage: stage, needs: [promote], uses: ghcr.io/klinux/gocdnext-plugin-helm@v1}
#       smoke: {stage: stage, needs: [deploy-stage], script: [curl -fsS https://stage.example.com/healthz]}
#     fails: |
#       stages: [build, promote, stage]
#       deploy-stage: {stage: stage, needs: [promote], uses: ghcr.io/klinux/gocdnext-plugin-helm@v1}
#       # without -f, curl succeeds with any response
#       smoke: {stage: stage, needs: [deploy-stage], script: [curl -s https://stage.example.com/healthz]}
#   added_in: "0.1.0"
package controls.rollouts.stage_first

import future.keywords.not

_absent := ["job.pipeline", "job.touches", "job.smokes", "job.after", "pipeline.starts"]

subjects contains id if some id, _ in _publishing

failures contains {
	"subject": id, "message": message, "at": pipeline.at, "absent": absent,
	"fix": advice.fix, "example": advice.example, "missing": true,
} if {
	some id, pipeline in _publishing
	count(_deploying[id]) == 0
	advice := data.lib.general_fixes.staging(pipeline)
	absent := array.concat(_absent, _deployed_elsewhere(id))
	message := sprintf("Pipeline `%v` publishes a release%v.", [pipeline.name, _missing_stage(id)])
}

failures contains {
	"subject": id, "message": message, "at": pipeline.at, "absent": absent, "fix": _test, "missing": true,
} if {
	some id, pipeline in _publishing
	absent := array.concat(_absent, _tested_elsewhere(id))
	count(_deploying[id]) > 0
	count(_smokes[id]) == 0
	message := sprintf("Pipeline `%v` runs no smoke test after the deployment to staging.", [pipeline.name])
}

failures contains {"subject": id, "message": message, "at": smoke.at, "absent": _absent} if {
	some id, pipeline in _publishing
	smokes := _smokes[id]
	count([able | some able in smokes; able.fails == true]) == 0
	some smoke in smokes
	message := data.lib.reasons.added("The job succeeds even if the smoke test in staging fails", smoke.why)
}

failures contains {"subject": id, "message": message, "at": smoke.at, "absent": _absent} if {
	some id, pipeline in _publishing
	able := [candidate | some candidate in _smokes[id]; candidate.fails == true]
	count([candidate | some candidate in able; not data.lib.rollouts.calls_another(candidate)]) == 0
	some smoke in able
	message := data.lib.reasons.added(
		"The smoke test does not call the service that was deployed to staging",
		smoke.elsewhere,
	)
}

failures contains {
	"subject": id, "message": defect.message, "at": defect.at, "fix": fix,
	"absent": array.concat(_absent, ["job.run_checks"]),
} if {
	some defect in data.lib.preflights.defects
	some id, jobs in _deploying
	defect.pipeline in {job.pipeline | some job in jobs}
	fix := sprintf("Require a run of pipeline `%v` for the deployed release, with the status `success`.", [
		data.lib.run_checks.name(input.pipeline[defect.pipeline]),
	])
}

_test := "After the deployment to staging, call the service: `curl -fsS --retry 5 --retry-all-errors URL`."

# A command that was not read can have more targets than those that are known.
_missing_stage(id) := ", and no deployment to staging (`scope.stage`) was recognized" if {
	some job in data.lib.pipelines.jobs(id)
	is_array(job.touches)
	some touch in job.touches
	touch.unread == true
} else := " without deploying it to staging"

# The pipeline starts an unread workflow, which can deploy to staging.
_deployed_elsewhere(id) := ["job.touches.production" |
	some job in data.lib.pipelines.jobs(id)
	endswith(job.unread[_].command, "_dispatch")
]

# After a commit to a deployment repository, Argo CD or Flux can run the test.
_tested_elsewhere(id) := ["tests of Argo CD or Flux" |
	some job in _deploying[id]
	some touch in job.touches
	data.lib.jobs.is_commit(touch)
]

_publishing[id] := pipeline if {
	some publication in data.lib.releases.publications
	id := publication.pipeline
	pipeline := data.lib.pipelines.release[id]
	not _only_publishes(id, pipeline)
}

# A project on GitHub can publish images for others, and run no service itself.
_only_publishes(id, pipeline) if {
	data.lib.ci.is_github(pipeline)
	not data.lib.scope.repository_of(id) in _deploying_repositories
}

_deploying_repositories contains data.lib.scope.repository_of(id) if {
	some id, job in input.job
	job.touches != []
	_may_deploy(job)
}

_may_deploy(job) if job.touches == null

_may_deploy(job) if {
	is_array(job.touches)
	some touch in job.touches
	touch.verb != "observe"
	not touch.tool in {"gh-pages", "github-pages"}
	not _is_synced_push(touch)
}

# The manifests deploy the image, and the job only pushes it.
_is_synced_push(touch) if {
	data.lib.jobs.moves_running_tag(touch)
} else if {
	[touch.tool, touch.verb] == ["an image that a platform pulls", "change"]
	touch.production_reason.rule != "moved-tag"
}

# Jobs that deploy to staging, id -> job, for each pipeline that publishes a release, or in a pipeline that it
# starts.
_deploying[id] := {name: job |
	some other in ({id} | {later | some later in _started_by[[data.lib.scope.repository_of(id), pipeline.name]]})
	some name, job in data.lib.pipelines.jobs(other)
	job.touches != []
	is_array(job.touches)
	some touch in job.touches
	touch.verb == "deploy"
	data.lib.jobs.on_stage(touch)
} if {
	some id, pipeline in _publishing
}

# Repository and name of a pipeline -> the pipelines that it starts.
_started_by[upstream] contains id if {
	some id, pipeline in input.pipeline
	is_array(pipeline.starts)
	some start in pipeline.starts
	start.cause == "upstream"
	upstream := [data.lib.scope.repository_of(id), start.source]
}

_smokes[id] := [found.smoke |
	some name, _ in jobs
	some found in data.lib.rollouts.smokes({"job": name})
] if {
	some id, jobs in _deploying
}
