package controls.pipelines.honoured_keys_test

_said(doc) := messages if {
	found := data.controls.pipelines.honoured_keys.failures with input as doc
	messages := {failure.message | some failure in found}
}

_sound := data.lib.sample_test.sound

_with_fact(kind, id, fields) := data.lib.sample_test.with_fact(kind, id, fields)

_line(number) := data.lib.sample_test.line(number)

test_pass_all_honoured if {
	doc := _sound
	data.controls.pipelines.honoured_keys.subjects == {"o/r/.gocdnext/pr.yaml"} with input as doc
	count(data.controls.pipelines.honoured_keys.failures) == 0 with input as doc
}

test_pass_declared_repository if {
	doc := object.union(
		_sound,
		{"scope": {"production": {"repositories": ["o/*"]}}},
	)
	data.controls.pipelines.honoured_keys.subjects == {"o/r/.gocdnext/pr.yaml"} with input as doc
	count(data.controls.pipelines.honoured_keys.failures) == 0 with input as doc
}

test_fail_refused_and_ignored if {
	doc := _with_fact(
		"pipeline_file",
		"o/r/.gocdnext/pr.yaml",
		{
			"refused": [{"message": "`oidc` is no key", "at": _line(1)}],
			"ignored": [
				{"message": "nothing is ever included", "at": _line(2)},
			],
		},
	)
	messages := _said(doc)
	messages == {
		"The file is rejected by gocdnext. `oidc` is no key.",
		"The setting does not work as written. Nothing is ever included.",
	}
}

test_fail_text_that_cannot_be_parsed_has_a_fix_of_its_own if {
	doc := _with_fact(
		"pipeline_file",
		"o/r/.gocdnext/pr.yaml",
		{"refused": [
			{"message": "not YAML: a tab indents this line", "cause": "syntax", "at": _line(1)},
			{"message": "`oidc` is no key", "at": _line(2)},
		]},
	)
	found := data.controls.pipelines.honoured_keys.failures with input as doc
	{failure.at.line | some failure in found; failure.fix != ""} == {1}
}

test_fail_a_variable_that_nobody_can_fill_has_a_fix_of_its_own if {
	message := "variable `TAG` is empty: no other value can be given when the pipeline is started"
	doc := _with_fact(
		"pipeline_file",
		"o/r/.gocdnext/pr.yaml",
		{"ignored": [{"message": message, "cause": "fixed_variable", "at": _line(1)}]},
	)
	some failure in data.controls.pipelines.honoured_keys.failures with input as doc
	startswith(failure.fix, "Set the version to deploy here")
}

test_fail_each_place_is_a_failure if {
	doc := _with_fact(
		"pipeline_file",
		"o/r/.gocdnext/pr.yaml",
		{
			"ignored": [
				{"message": "it is ignored", "at": _line(1)},
				{"message": "it is ignored", "at": _line(2)},
			],
		},
	)
	count(data.controls.pipelines.honoured_keys.failures) == 2 with input as doc
}

test_unknown_remarks_unread if {
	doc := _with_fact(
		"pipeline_file",
		"o/r/.gocdnext/pr.yaml",
		{"refused": null, "ignored": null},
	)
	data.controls.pipelines.honoured_keys.subjects == {"o/r/.gocdnext/pr.yaml"} with input as doc
	count(data.controls.pipelines.honoured_keys.failures) == 0 with input as doc
}

test_not_applicable_no_files if {
	doc := object.union(
		object.remove(_sound, ["pipeline_file"]),
		{"pipeline_file": {}},
	)
	data.controls.pipelines.honoured_keys.subjects == set() with input as doc
}

test_not_applicable_another_repository if {
	doc := object.union(
		_sound,
		{"scope": {"production": {"repositories": ["o/other"]}}},
	)
	data.controls.pipelines.honoured_keys.subjects == set() with input as doc
}

test_fail_github_rejects_the_workflow if {
	remark := {"message": "`environment` is not allowed beside `uses`", "at": data.lib.sample_test.at}
	id := "o/r/.github/workflows/ci.yml"
	doc := data.lib.github_sample_test.with_fact("pipeline_file", id, {"refused": [remark]})
	some failure in data.controls.pipelines.honoured_keys.failures with input as doc
	failure.message == "The file is rejected by GitHub. `environment` is not allowed beside `uses`."
	failure.risk == "GitHub rejects a workflow file, so none of its jobs run"
	startswith(failure.fix, "Correct the file at this location.")
}

test_fail_question_ends_without_a_full_stop if {
	refused := [{"message": "unknown key `ned`. Did you mean `needs`?", "at": _line(1)}]
	doc := _with_fact("pipeline_file", "o/r/.gocdnext/pr.yaml", {"refused": refused})
	_said(doc) == {"The file is rejected by gocdnext. Unknown key `ned`. Did you mean `needs`?"}
}
