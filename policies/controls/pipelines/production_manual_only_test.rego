package controls.pipelines.production_manual_only_test

_said(doc) := messages if {
	found := data.controls.pipelines.production_manual_only.failures with input as doc
	messages := {failure.message | some failure in found}
}

_sound := data.lib.sample_test.sound

_with_pipeline(name, fields) := data.lib.sample_test.with_pipeline(name, fields)

_start(cause, branches) := data.lib.sample_test.start(cause, branches)

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

test_pass_by_hand if {
	doc := _sound
	data.controls.pipelines.production_manual_only.subjects == {"o/r#prod"} with input as doc
	count(data.controls.pipelines.production_manual_only.failures) == 0 with input as doc
}

test_fail_by_push if {
	doc := _with_pipeline(
		"prod",
		{
			"starts": [
				_start("manual", []),
				_start("push", []),
			],
		},
	)
	messages := _said(doc)
	messages == {"A push can start pipeline `prod`, which changes production."}
}

test_fail_by_tag if {
	doc := _with_pipeline(
		"prod",
		{
			"starts": [
				_start("manual", []),
				_start("tag", []),
			],
		},
	)
	messages := _said(doc)
	messages == {"A tag can start pipeline `prod`, which changes production."}
}

test_fail_by_pull_request if {
	doc := _with_pipeline(
		"prod",
		{
			"starts": [
				_start("manual", []),
				_start("pull_request", []),
			],
		},
	)
	messages := _said(doc)
	messages == {"A pull request can start pipeline `prod`, which changes production."}
}

test_fail_by_upstream if {
	doc := _with_pipeline(
		"prod",
		{
			"starts": [
				_start("manual", []),
				_start("upstream", []),
			],
		},
	)
	messages := _said(doc)
	messages == {"Another pipeline can start pipeline `prod`, which changes production."}
}

test_fail_by_schedule if {
	doc := _with_pipeline(
		"prod",
		{
			"starts": [
				_start("manual", []),
				_start("schedule", []),
			],
		},
	)
	messages := _said(doc)
	messages == {"A schedule can start pipeline `prod`, which changes production."}
}

test_fail_by_poll if {
	doc := _with_pipeline(
		"prod",
		{
			"starts": [
				_start("manual", []),
				_start("poll", []),
			],
		},
	)
	messages := _said(doc)
	messages == {"Polling of the repository can start pipeline `prod`, which changes production."}
}

test_unknown_starts_unread if {
	doc := _with_pipeline("prod", {"starts": null})
	data.controls.pipelines.production_manual_only.subjects == {"o/r#prod"} with input as doc
	count(data.controls.pipelines.production_manual_only.failures) == 0 with input as doc
}

test_unknown_cause_unread if {
	doc := _with_pipeline(
		"prod",
		{"starts": [object.union(_start("push", []), {"cause": null})]},
	)
	data.controls.pipelines.production_manual_only.subjects == {"o/r#prod"} with input as doc
	count(data.controls.pipelines.production_manual_only.failures) == 0 with input as doc
}

test_not_applicable_nothing_on_production if {
	doc := _with_job("prod/deploy-prod", {"touches": []})
	data.controls.pipelines.production_manual_only.subjects == set() with input as doc
}

_github(starts, fields) := [failure |
	job := {"job": {"o/r#deploy.yml/deploy": fields}}
	doc := object.union(data.lib.github_sample_test.started_by(starts), job)
	found := data.controls.pipelines.production_manual_only.failures with input as doc
	some failure in found
]

_event(cause, event) := data.lib.github_sample_test.start(cause, event)

test_pass_reviewers_decide if count(_github([_event("push", "push")], {})) == 0

test_pass_manual_without_reviewers if {
	count(_github([_event("manual", "workflow_dispatch")], {"gates": []})) == 0
}

test_fail_nobody_decides if {
	some failure in _github([_event("push", "push")], {"gates": []})
	failure.message == "A push can start pipeline `deploy.yml`, which changes production without an approval."
	failure.absent == []
	startswith(failure.fix, "Add required reviewers to environment `production`.")
	some other in _github([_event("event", "deployment")], {"gates": []})
	startswith(other.message, "Event `deployment` can start")
}

test_unknown_reviewers_unread if {
	[failure.absent | some failure in _github([_event("push", "push")], {"gates": null})] == [["job.gates"]]
}

test_not_applicable_only_called if {
	doc := data.lib.github_sample_test.started_by([_event("call", "workflow_call")])
	count(data.controls.pipelines.production_manual_only.subjects) == 0 with input as doc
}

_dispatch(cause) := data.lib.github_sample_test.dispatch(cause)

test_fail_sender_starts_automatically if {
	every cause, text in {"push": "A push", "schedule": "A schedule", "event": "An event"} {
		[failure] := _github([_event("manual", "workflow_dispatch"), _dispatch(cause)], {"gates": []})
		failure.subject == "o/r#deploy.yml"
		failure.message == sprintf("%v, through job `o/app#ci.yml/notify`, can start pipeline `deploy.yml`, %v", [
			text, "which changes production without an approval.",
		])
		startswith(failure.fix, "Add required reviewers to environment `production`.")
		failure.at == _dispatch(cause).at
	}
}

test_pass_only_people_start_the_sender if _github([_dispatch("manual")], {"gates": []}) == []

test_pass_receiver_waits_for_an_approval if _github([_dispatch("push")], {}) == []

test_pass_push_opens_a_reviewed_pull_request if {
	touches := [data.lib.github_sample_test.commit({})]
	fields := {"gates": [data.lib.github_sample_test.review_id], "touches": touches}
	_github([_event("push", "push")], fields) == []
}

_server(fields) := data.lib.server_sample_test.document("server_pipeline", fields)

_remarks(text) := [data.lib.server_sample_test.remark(text)]

test_pass_manual_on_the_server if {
	doc := _server({})
	data.controls.pipelines.production_manual_only.subjects == {"o/r#prod"} with input as doc
	_said(doc) == set()
}

test_fail_trigger_on_the_server if {
	messages := _said(_server({"starts": [_start("manual", []), _start("push", [])]}))
	messages == {"A push can start pipeline `prod`, which changes production, on the gocdnext server."}
}

test_fail_schedule_on_the_server if {
	_said(_server({"schedules": _remarks("`nightly` (0 2 * * *)")})) == {concat(" ", [
		"Schedule `nightly` (0 2 * * *) on the gocdnext server starts pipeline `prod`,",
		"which changes production.",
	])}
}

test_fail_automatic_run if {
	_said(_server({"automatic_runs": _remarks("A push started run 7.")})) == {"A push started run 7."}
}

test_unknown_starts_on_the_server if {
	_said(_server({"starts": null, "schedules": null, "automatic_runs": null})) == set()
	_said(_server({"starts": [_start(null, [])]})) == set()
}

test_not_applicable_other_pipeline_on_the_server if {
	every doc in [
		_server({"production": false}),
		_server({"production": null}),
		data.lib.server_sample_test.elsewhere("server_pipeline", {}),
	] {
		count(data.controls.pipelines.production_manual_only.subjects) == 0 with input as doc
	}
}

test_fail_release if {
	doc := data.lib.github_sample_test.started_by([data.lib.github_sample_test.start("tag", "release")])
	ungated := object.union(doc, {"job": {"o/r#deploy.yml/deploy": {"gates": []}}})
	some failure in data.controls.pipelines.production_manual_only.failures with input as ungated
	startswith(failure.message, "A release can start")
}

test_unknown_start_only_for_pull_requests if {
	doc := _with_pipeline("prod", {"starts": [_start("pull_request", []), _start("push", [])]})
	jobs := {id: {"runs_request_code": null} | some id, _ in doc.job}
	undecided := object.union(doc, {"job": jobs})
	found := data.controls.pipelines.production_manual_only.failures with input as undecided
	{failure.absent | some failure in found} == {[], ["job.runs_request_code"]}
}

test_unknown_changes_count_unless_only_people_start_the_workflow if {
	every cause, expected in {"manual": 0, "push": 1} {
		started := data.lib.github_sample_test.started_by([data.lib.github_sample_test.start(cause, cause)])
		other := object.union(started.job["o/r#deploy.yml/deploy"], {"touches": null})
		doc := object.union(started, {"job": {"o/r#deploy.yml/other": other}})
		count([text | some text in _said(doc); contains(text, "may change production")]) == expected
	}
}
