package lib.starter_test

import future.keywords.not

_id := "o/r#deploy.yml/deploy"

_deploy := data.lib.sample_test.deploy("prod", data.lib.sample_test.built)

_fix(fields) := advice if {
	doc := data.lib.github_sample_test.deploying(object.union({"builds": [data.lib.sample_test.build]}, fields))
	image := {"origin": _id, "image": data.lib.sample_test.image}
	advice := data.lib.releases.attestation_fix(image, "sbom") with input as doc
}

_sbom := data.lib.starter.sign("Attest an SBOM for the digest of each image.")

test_an_image_for_kubernetes_gets_the_starter if {
	_fix({"touches": [_deploy]}) == _sbom
	_fix({"touches": [], "production_images": [data.lib.sample_test.image]}) == _sbom
}

test_other_setups_get_the_general_example if {
	every fields in [
		{"touches": []},
		{"touches": [_deploy, object.union(_deploy, {"platform": "containers"})]},
		{"touches": [_deploy], "signs": [data.lib.sample_test.sign]},
	] {
		advice := _fix(fields)
		contains(advice.fix, "Keep this order")
		contains(advice.example, "FILL_IN_IMAGE_NAME@")
		not contains(advice.example, data.lib.sample_test.image)
	}
}

test_enterprise_server_cannot_use_the_keyless_action if {
	doc := data.lib.github_sample_test.deploying({"builds": [data.lib.sample_test.build], "touches": [_deploy]})
	server := object.union(doc, {"repository": {"o/r": {"remote": "git.example.com/o/r"}}})
	advice := data.lib.releases.attestation_fix({"origin": _id, "image": "r/a"}, "sign") with input as server
	contains(advice.example, "--key env://")
	data.lib.starter.sign_or(server.job[_id], "other") == "other" with input as server
}

test_kamal_is_signed_before_it_deploys if {
	touch := object.union(_deploy, {"tool": "kamal", "platform": "containers"})
	contains(_fix({"touches": [touch]}).fix, "`kamal deploy --skip-push`")
}

test_a_matrix_needs_artifacts if {
	contains(data.lib.general_fixes.digest_output({"builds": [{"matrix": {}}]}).fix, "as an artifact")
}

test_the_job_for_a_plain_chart_waits_in_step_2 if {
	release := {"chart": "o/r/charts/my-app", "at": _deploy.at, "settings": []}
	plain := {"objects": [{"kind": "Deployment", "name": "my-app", "driven": false}]}
	doc := object.union(data.lib.sample_test.sound, {
		"job": {"o/r#prod/deploy-prod": {"releases": [release]}}, "chart": {"o/r/charts/my-app": plain},
	})
	deployment := {"job": "o/r#prod/deploy-prod", "touch": _deploy}
	endswith(data.controls.rollouts.watched._advice(deployment).fix, "--starter 2`.") with input as doc
	advice := data.controls.rollouts.smoke_and_rollback._advice(deployment) with input as doc
	endswith(advice.fix, "--starter 2`.")
	found := {"job": deployment.job, "smoke": {"rolls_back": false}}
	fix := data.controls.rollouts.smoke_and_rollback._test_fix(found, deployment) with input as doc
	endswith(fix, "--starter 2`.")
}

test_the_edit_comes_before_the_starter if {
	doc := data.lib.github_sample_test.deploying({"builds": [data.lib.sample_test.build], "touches": [_deploy]})
	publication := {"job": doc.job[_id]}
	fix := data.controls.attestations.promotion_waits._fix("is signed", publication) with input as doc
	startswith(fix, "Publish the release tag last. To sign and attest")
}
