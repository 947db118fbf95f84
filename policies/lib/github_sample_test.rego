package lib.github_sample_test

# A sound repository with workflows of GitHub Actions, which tests change in one place.  IDs start with `o/r`.

_at := data.lib.sample_test.at

_job(pipeline_name, name, after, fields) := object.union(
	data.lib.sample_test.job(pipeline_name, name, after, {
		"product": "GitHub Actions", "stage": "", "check": name,
		"runs_request_code": true, "token_writes": [], "images": [checkout],
	}),
	fields,
)

checkout := {
	"reference": "actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1", "name": "actions/checkout",
	"tag": "", "digest": "3d3c42e5aac5ba805825da76410c181273ba90b1", "role": "action", "at": _at,
}

_pipeline(name, starts) := {
	"at": _at, "product": "GitHub Actions", "name": name,
	"file": concat("", ["o/r/.github/workflows/", name]), "starts": starts, "stages": [],
	"notifications": [{"on": "failure", "plugin": "", "at": _at}],
}

start(cause, event) := object.union(data.lib.sample_test.start(cause, []), {"event": event})

environment := {
	"at": _at, "product": "GitHub Actions", "pipeline": "", "name": "production", "required": 1,
	"approvers": [], "groups": ["release-managers"], "author_excluded": true, "author_exclusion": "",
	"timeout": "",
}

_checks := [data.lib.sample_test.check(kind) |
	some kind in ["lint", "secrets", "vulnerabilities", "tests", "build"]
]

sound := {
	"scope": data.lib.sample_test.sound.scope,
	"as_of": "2026-11-24T14:30:00Z",
	"repository": data.lib.sample_test.sound.repository,
	"pipeline_file": {
		"o/r/.github/workflows/ci.yml": _file("ci.yml"),
		"o/r/.github/workflows/deploy.yml": _file("deploy.yml"),
	},
	"pipeline": {
		"o/r#ci.yml": _pipeline("ci.yml", [start("pull_request", "pull_request")]),
		"o/r#deploy.yml": _pipeline("deploy.yml", [start("manual", "workflow_dispatch")]),
	},
	"job": {
		"o/r#ci.yml/test": _job("ci.yml", "test", [], {"checks": _checks}),
		"o/r#deploy.yml/deploy": _job("deploy.yml", "deploy", [], {
			"environment": "production", "gates": ["o/r#environments/production"],
			"touches": [data.lib.sample_test.deploy("prod", data.lib.sample_test.source("check", ""))],
		}),
	},
	"gate": {"o/r#environments/production": environment},
}

_file(name) := {
	"at": object.union(_at, {"source": name}), "product": "GitHub Actions", "version": "github.com",
	"pipeline": concat("", ["o/r#", name]), "refused": [], "ignored": [],
}

# The sample with other fields of the deployment, its workflow or its environment.
deploying(fields) := with_fact("job", "o/r#deploy.yml/deploy", fields)

started_by(starts) := with_fact("pipeline", "o/r#deploy.yml", {"starts": starts})

gated_by(fields) := with_fact("gate", "o/r#environments/production", fields)

# The sample with other fields of the job for pull requests.
testing(fields) := with_fact("job", "o/r#ci.yml/test", fields)

with_fact(kind, id, fields) := object.union(sound, {kind: {id: fields}})

# The sample with another job of a workflow.
with_job(workflow, name, after, fields) := with_fact(
	"job", sprintf("o/r#%v/%v", [workflow, name]),
	_job(workflow, name, after, fields),
)

# A start by the dispatch of job `notify` in another repository.  `cause` starts that job.
dispatch(cause) := object.union(start(_dispatch_cause(cause), "workflow_dispatch"), {
	"sender": "o/app#ci.yml/notify", "sender_cause": cause, "at": data.lib.sample_test.line(7),
})

_dispatch_cause("manual") := "manual"

_dispatch_cause(cause) := "dispatch" if cause != "manual"

# A change of production by a commit.  Without other fields, it is a pull request in `o/gitops`.
commit(fields) := object.union(data.lib.sample_test.deploy("prod", data.lib.sample_test.built), {
	"tool": "git",
	"commits": [object.union(_pull_request, fields)],
})

_pull_request := {
	"repository": "o/gitops", "branch": "", "files": ["prod/values.yaml"], "way": "pull request",
	"new_branch": true, "skips_review": "",
}

# The sample whose deployment has no environment, and opens a pull request.  `fields` are those of its review.
reviewed_by(fields) := object.union(
	deploying({"environment": "", "gates": [review_id], "touches": [commit({})]}),
	{"gate": {review_id: object.union(_review, fields)}},
)

review_id := "o/r#deploy.yml/deploy#pull-request"

_review := object.union(environment, {
	"pipeline": "o/r#deploy.yml", "name": "o/gitops@main", "pull_request": true, "required": 2,
	"code_owners": true, "groups": ["@o/sre"], "author_excluded": false,
})
