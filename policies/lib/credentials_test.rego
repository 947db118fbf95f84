package lib.credentials_test

import future.keywords.not

test_settings_are_no_production_secrets if {
	names := {"PROD_APP_PATH", "PROD_HOOK_PATH", "PROD_API_URL", "PROD_DEPLOY_API_URL"}
	doc := {"scope": {"production": {"secrets": ["PROD_*", "COSIGN_*"]}}}
	found := {name | some name in names; data.lib.credentials.is_production_secret(name)} with input as doc
	found == {"PROD_HOOK_PATH", "PROD_DEPLOY_API_URL"}
	declared := {"scope": {"production": {"secrets": ["PROD_API_URL"]}}}
	data.lib.credentials.is_production_secret("PROD_API_URL") with input as declared
}

test_a_job_that_deploys_for_another_event_keeps_its_secret if {
	every user, text in {"o/r#a.yml (push)/ship": "only for the event", "o/r#b.yml/ship": "replace `KEY`"} {
		key := {"kind": "secret", "name": "KEY", "through": "job", "used_by": user}
		job := {"name": "ship", "product": "GitHub Actions", "production_credentials": [key]}
		doc := {"job": {user: job}}
		contains(data.lib.credentials.withhold("o/r#a.yml (pull_request)/ship", job, key), text) with input as doc
	}
}

test_a_setting_counts_only_if_it_is_declared if {
	secret := {"name": "PROD_SLACK_WEBHOOK", "setting": true}
	guessed := {"scope": {"production": {"secrets": ["PROD_*", "COSIGN_*"]}}}
	not data.lib.credentials.is_production(secret) with input as guessed
	data.lib.credentials.is_production({"name": "PROD_KEY"}) with input as guessed
	data.lib.credentials.is_production(secret) with input as {"scope": {"production": {"secrets": ["PROD_*"]}}}
}

test_unread_publications_have_no_image_keys if {
	key := {"name": "KEY", "indirect": "image", "used_by": "a"}
	doc := {"job": {"a": {"production_credentials": [key], "publishes": null}}}
	not data.lib.credentials.image_keys("a") with input as doc
}

test_a_job_for_several_targets_needs_an_environment_for_each if {
	id := "o/r#deploy.yml/deploy"
	every text, fields in {"an environment for each target": {"target_key": "stage"}, "replace `KEY`": {}} {
		key := {"kind": "secret", "name": "KEY", "through": "job", "used_by": id}
		doc := data.lib.github_sample_test.deploying(object.union({"environment": "", "gates": []}, fields))
		contains(data.lib.credentials.withhold(id, doc.job[id], key), text) with input as doc
	}
}

test_environments_that_push_to_the_same_branch if {
	touches := [{"credential": "KEY", "commits": [{"repository": "o/g", "branch": "main", "way": "push"}]}]
	doc := {"job": {name: {"environment": name, "touches": touches} | some name in ["dev", "prod"]}}
	key := {"name": "KEY", "used_by": "prod"}
	contains(data.lib.credentials.origin("dev", key), "same branch") with input as doc
	contains(data.lib.credentials.withhold("dev", doc.job.dev, key), "cannot push") with input as doc
}
