package controls.digests.chart_renders_digest_test

_said(doc) := messages if {
	found := data.controls.digests.chart_renders_digest.failures with input as doc
	messages := {failure.message | some failure in found}
}

_sound := data.lib.sample_test.sound

_with_fact(kind, id, fields) := data.lib.sample_test.with_fact(kind, id, fields)

_container(pinned) := data.lib.sample_test.container(pinned)

_digest := data.lib.sample_test.digest

test_pass_rendered_by_digest if {
	doc := _sound
	data.controls.digests.chart_renders_digest.subjects == {"o/r/charts/my-app"} with input as doc
	count(data.controls.digests.chart_renders_digest.failures) == 0 with input as doc
}

test_pass_tag_and_digest if {
	doc := _with_fact(
		"chart",
		"o/r/charts/my-app",
		{
			"containers": [
				object.union(
					_container(_digest),
					{"tag": "v1"},
				),
			],
		},
	)
	count(data.controls.digests.chart_renders_digest.failures) == 0 with input as doc
}

test_pass_sidecar_by_its_own_digest if {
	doc := _with_fact(
		"chart",
		"o/r/charts/my-app",
		{
			"containers": [
				_container(_digest),
				_container("sha256:other"),
			],
		},
	)
	count(data.controls.digests.chart_renders_digest.failures) == 0 with input as doc
}

test_fail_value_left_out if {
	doc := _with_fact(
		"chart",
		"o/r/charts/my-app",
		{"containers": [_container("")]},
	)
	messages := _said(doc)
	messages == {
		"Container `my-app` in Rollout `my-app` uses `ghcr.io/my-org/my-app` without a digest.",
	}
}

test_fail_a_tag_is_named_where_values_are_known if {
	tagged := object.union(_container(""), {"image": "ghcr.io/my-org/my-app:latest", "tag": "latest"})
	plain := _with_fact("chart", "o/r/charts/my-app", {"containers": [tagged], "values": []})
	_said(plain) == {"Container `my-app` in Rollout `my-app` uses `ghcr.io/my-org/my-app` without a digest."}
	given := _with_fact("chart", "o/r/charts/my-app", {"containers": [tagged], "values": ["values-prod.yaml"]})
	_said(given) == {
		"Container `my-app` in Rollout `my-app` uses `ghcr.io/my-org/my-app:latest` without a digest.",
	}
}

test_fail_init_container_by_tag if {
	doc := _with_fact(
		"chart",
		"o/r/charts/my-app",
		{
			"containers": [
				_container(_digest),
				object.union(_container(""), {"role": "init"}),
			],
		},
	)
	count(data.controls.digests.chart_renders_digest.failures) == 1 with input as doc
}

test_fail_another_digest if {
	doc := _with_fact(
		"chart",
		"o/r/charts/my-app",
		{"containers": [_container("sha256:other")]},
	)
	messages := _said(doc)
	messages == {"No container uses the digest that deployments set in `image.digest`."}
}

test_pass_digests_of_its_own_where_none_is_given if {
	doc := _with_fact(
		"chart",
		"o/r/charts/my-app",
		{"digest_value": "", "given_digest": "", "containers": [_container("sha256:other")]},
	)
	count(data.controls.digests.chart_renders_digest.failures) == 0 with input as doc
}

test_fail_no_container if {
	doc := _with_fact("chart", "o/r/charts/my-app", {"containers": []})
	count(data.controls.digests.chart_renders_digest.failures) == 1 with input as doc
}

test_unknown_not_rendered if {
	doc := _with_fact("chart", "o/r/charts/my-app", {"containers": null})
	data.controls.digests.chart_renders_digest.subjects == {"o/r/charts/my-app"} with input as doc
	count(data.controls.digests.chart_renders_digest.failures) == 0 with input as doc
}

test_unknown_digest_unread if {
	doc := _with_fact(
		"chart",
		"o/r/charts/my-app",
		{"containers": [_container(null)]},
	)
	data.controls.digests.chart_renders_digest.subjects == {"o/r/charts/my-app"} with input as doc
	count(data.controls.digests.chart_renders_digest.failures) == 0 with input as doc
}

test_not_applicable_not_for_production if {
	doc := _with_fact("chart", "o/r/charts/my-app", {"production": false})
	data.controls.digests.chart_renders_digest.subjects == set() with input as doc
}

test_fail_fix_of_another_image_is_its_own_digest if {
	proxy := object.union(_container(""), {"image": "ghcr.io/my-org/proxy:v2"})
	doc := _with_fact("chart", "o/r/charts/my-app", {"containers": [_container(_digest), proxy]})
	some failure in data.controls.digests.chart_renders_digest.failures with input as doc
	contains(failure.example, "image: ghcr.io/my-org/proxy:v2@FILL_IN_DIGEST")
}

test_fail_placeholders_are_not_shown_as_names if {
	app := object.union(_container(""), {"image": "IMAGE:1.0.0", "object": "Deployment/release-name-app"})
	doc := _with_fact("chart", "o/r/charts/my-app", {"containers": [_container(_digest), app]})
	some failure in data.controls.digests.chart_renders_digest.failures with input as doc
	endswith(failure.message, "in Deployment `app` uses an image without a digest.")
	failure.example == ""
}

test_fail_a_later_setting_replaces_the_image if {
	examples := {"/images/0/newTag": "digest: FILL_IN_DIGEST", "/patches/0/patch": "app:v1@FILL_IN_DIGEST"}
	every pointer, example in examples {
		container := object.union(_container(""), {"image": "app:v1", "at": {"pointer": pointer}})
		doc := _with_fact("chart", "o/r/charts/my-app", {"containers": [container]})
		some failure in data.controls.digests.chart_renders_digest.failures with input as doc
		startswith(failure.fix, "This setting replaces the image of the chart.")
		failure.example == example
	}
}
