package controls.pipelines.scan_blocks_test

_said(doc) := messages if {
	found := data.controls.pipelines.scan_blocks.failures with input as doc
	messages := {failure.message | some failure in found}
}

_absent(doc) := kinds if {
	found := data.controls.pipelines.scan_blocks.failures with input as doc
	kinds := {kind | some failure in found; some kind in failure.absent}
}

_sound := data.lib.sample_test.sound

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

_scan := data.lib.sample_test.scan

_source(kind, job) := data.lib.sample_test.source(kind, job)

_secret_scan := data.lib.sample_test.secret_scan

test_not_applicable_out_of_scope if {
	doc := object.union(
		_sound,
		{"scope": {"production": {"repositories": ["o/other"]}}},
	)
	data.controls.pipelines.scan_blocks.subjects == set() with input as doc
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_pass_sound_scans if {
	doc := _sound
	subjects := data.controls.pipelines.scan_blocks.subjects with input as doc
	subjects == {"o/r#pr/gitleaks", "o/r#release/trivy-image"}
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_pass_unfixed_ignored_by_default if {
	doc := _with_job(
		"release/trivy-image",
		{"scans": [object.union(_scan, {"ignores_unfixed": true})]},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_pass_more_severities if {
	doc := _with_job(
		"release/trivy-image",
		{
			"scans": [
				object.union(
					_scan,
					{"severities": ["MEDIUM", "HIGH", "CRITICAL"]},
				),
			],
		},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_pass_all_severities if {
	doc := _with_job(
		"release/trivy-image",
		{"scans": [object.union(_scan, {"severities": []})]},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_pass_local_image_of_a_pull_request if {
	doc := _with_job(
		"pr/trivy-fs",
		{
			"scans": [
				object.union(
					_scan,
					{"target": _source("tag", "")},
				),
			],
		},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_pass_digest_from_a_file_of_the_build if {
	doc := _with_job(
		"release/trivy-image",
		{
			"scans": [
				object.union(
					_scan,
					{"target": _source("artifact", "o/r#release/build")},
				),
			],
		},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_fail_exit_code_of_zero if {
	doc := _with_job(
		"release/trivy-image",
		{
			"scans": [
				object.union(_scan, {"fails": false, "why": "exit-code is 0"}),
			],
		},
	)
	messages := _said(doc)
	messages == {"The scan with trivy in job `trivy-image` cannot reliably stop the pipeline: exit-code is 0."}
}

test_fail_secret_scan_that_cannot_fail if {
	doc := _with_job(
		"pr/gitleaks",
		{
			"scans": [
				object.union(
					_secret_scan,
					{"fails": false, "why": "exit-code is 0"},
				),
			],
		},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 1 with input as doc
}

test_fail_critical_only if {
	doc := _with_job(
		"release/trivy-image",
		{"scans": [object.union(_scan, {"severities": ["CRITICAL"]})]},
	)
	messages := _said(doc)
	messages == {"The scan with trivy in job `trivy-image` ignores vulnerabilities of severity HIGH."}
}

test_fail_by_tag if {
	doc := _with_job(
		"release/trivy-image",
		{
			"scans": [
				object.union(
					_scan,
					{"target": _source("tag", "")},
				),
			],
		},
	)
	messages := _said(doc)
	some message in messages
	startswith(message, "The scan with trivy uses an image that is identified by a tag")
}

test_fail_not_resolved if {
	doc := _with_job(
		"release/trivy-image",
		{
			"scans": [
				object.union(
					_scan,
					{"target": _source("unresolved", "")},
				),
			],
		},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 1 with input as doc
}

test_fail_digest_from_a_file_of_another_job if {
	doc := _with_job(
		"release/trivy-image",
		{
			"scans": [
				object.union(
					_scan,
					{"target": _source("artifact", "o/r#release/create-tag")},
				),
			],
		},
	)
	count(data.controls.pipelines.scan_blocks.failures) == 1 with input as doc
	absent := _absent(doc)
	absent == {"job.builds", "job.publishes", "job.digest_checks"}
}

test_unknown_effect_unread if {
	doc := _with_job(
		"release/trivy-image",
		{
			"scans": [
				object.union(
					_scan,
					{"fails": null, "severities": null, "target": null},
				),
			],
		},
	)
	subjects := data.controls.pipelines.scan_blocks.subjects with input as doc
	subjects == {"o/r#pr/gitleaks", "o/r#release/trivy-image"}
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_unknown_scans_unread if {
	doc := _with_job("release/trivy-image", {"scans": null})
	data.controls.pipelines.scan_blocks.subjects == {"o/r#pr/gitleaks"} with input as doc
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as doc
}

test_not_applicable_no_scans if {
	doc := object.union(object.remove(_sound, ["job"]), {"job": {}})
	data.controls.pipelines.scan_blocks.subjects == set() with input as doc
}

test_fail_unfixed_must_be_judged if {
	doc := _sound
	strict := {"pipelines.scan_blocks": {"severities": [], "unfixed": "judged"}}
	found := data.controls.pipelines.scan_blocks.failures with input as doc with data.parameters as strict
	{failure.message | some failure in found} == {
		"The scan with trivy in job `trivy-image` ignores vulnerabilities without a fix.",
	}
}

test_fail_action_without_exit_code if {
	ignored := {"fails": false, "why": "without `exit-code`, the exit code is 0", "cause": "exit_code"}
	scan := object.union(data.lib.sample_test.scan, ignored)
	doc := data.lib.github_sample_test.testing({"scans": [scan]})
	some failure in data.controls.pipelines.scan_blocks.failures with input as doc
	failure.example == "with:\n  exit-code: \"1\""
	other := data.lib.github_sample_test.testing({"scans": [object.union(scan, {"tool": "grype"})]})
	some script in data.controls.pipelines.scan_blocks.failures with input as other
	script.fix == ""
}

test_pass_partial_scan_beside_a_complete_one if {
	why := "it scans only packages of the operating system (`os`), not the libraries of the application"
	partial := object.union(data.lib.sample_test.scan, {"fails": false, "why": why, "cause": "system_packages"})
	alone := data.lib.github_sample_test.testing({"scans": [partial]})
	count(data.controls.pipelines.scan_blocks.failures) > 0 with input as alone
	complete := object.union(data.lib.sample_test.scan, {"tool": "grype"})
	both := data.lib.github_sample_test.testing({"scans": [partial, complete]})
	count(data.controls.pipelines.scan_blocks.failures) == 0 with input as both
}

_blocking := object.union(_scan, {"target": {"text": "ghcr.io/o/app@$DIGEST"}})

_report := object.union(_blocking, {"fails": false, "why": "it only reports", "cause": "exit_code"})

test_pass_report_beside_a_blocking_scan if {
	count(_said(_with_job("release/trivy-image", {"scans": [_report, _blocking]}))) == 0
}

test_pass_report_of_files_beside_a_blocking_scan_of_the_same_scanner if {
	files := {"subject": "filesystem", "target": {"text": ""}}
	[report, blocking] := [object.union(scan, files) | some scan in [_report, _blocking]]
	count(_said(_with_job("release/trivy-image", {"scans": [report]}))) > 0
	alone := _said(_with_job("release/trivy-image", {"scans": [blocking]}))
	_said(_with_job("release/trivy-image", {"scans": [report, blocking]})) == alone
}

_sarif := object.union(_report, {"tool": "govulncheck", "cause": "report_only"})

test_pass_report_beside_a_second_run_of_the_scanner if {
	second := object.union(_blocking, {"tool": "govulncheck"})
	count(_said(_with_job("release/trivy-image", {"scans": [_sarif, second]}))) == 0
}

test_fail_report_beside_another_scanner if {
	doc := _with_job("release/trivy-image", {"scans": [_sarif, _blocking]})
	some failure in data.controls.pipelines.scan_blocks.failures with input as doc
	contains(failure.fix, "run it twice")
}

test_fail_report_beside_a_scan_of_another_image if {
	other := object.union(_scan, {"target": {"text": "ghcr.io/o/other@$DIGEST"}})
	count(_said(_with_job("release/trivy-image", {"scans": [_report, other]}))) == 1
}

_by_tag := object.union(_scan, {"target": _source("tag", "")})

test_unknown_whether_the_scanned_image_is_released if {
	unnamed := {"image": "${IMAGE}", "tag": "", "tag_kind": "other", "by": "build"}
	every publishes in [null, [unnamed]] {
		doc := data.lib.github_sample_test.testing({"scans": [_by_tag], "publishes": publishes})
		"job.publishes" in _absent(doc)
	}
	count(_said(data.lib.github_sample_test.testing({"scans": [_by_tag]}))) == 0
}

test_pass_separate_scans_for_the_severities if {
	scans := [object.union(_blocking, {"severities": [name]}) | some name in ["HIGH", "CRITICAL"]]
	count(_said(_with_job("release/trivy-image", {"scans": scans}))) == 0
}

test_fail_bypassed_scan_without_an_equivalent if {
	optional := object.union(_scan, {"fails": false, "why": "`vars.X` can skip the step", "cause": "bypassed"})
	count(_said(_with_job("release/trivy-image", {"scans": [optional]}))) == 1
	_said(_with_job("release/trivy-image", {"scans": [optional, _scan]})) == set()
}
