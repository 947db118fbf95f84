package controls.credentials.not_on_argv_test

_said(doc) := messages if {
	found := data.controls.credentials.not_on_argv.failures with input as doc
	messages := {failure.message | some failure in found}
}

_disclosing(where) := data.lib.sample_test.with_job("main/build", {"disclosures": [{
	"secret": "GHCR_TOKEN", "where": where, "command": "curl x", "at": data.lib.sample_test.at,
}]})

test_pass_nothing_disclosed if {
	doc := data.lib.sample_test.sound
	subjects := data.controls.credentials.not_on_argv.subjects with input as doc
	subjects == {"o/r#main/build", "o/r#release/cosign-sign", "o/r#prod/deploy-prod"}
	messages := _said(doc)
	messages == set()
}

test_pass_message_hook if {
	doc := _disclosing("webhook")
	messages := _said(doc)
	messages == set()
}

test_fail_message_hook_where_it_is_not_allowed if {
	doc := _disclosing("webhook")
	limits := {"credentials.not_on_argv": {"webhooks": true}}
	found := data.controls.credentials.not_on_argv.failures with input as doc with data.parameters as limits
	messages := {failure.message | some failure in found}
	messages == {"Job `build` passes secret `GHCR_TOKEN` as a webhook URL: `curl x`."}
}

test_fail_argument if {
	doc := _disclosing("argument")
	messages := _said(doc)
	messages == {"Job `build` passes secret `GHCR_TOKEN` as a command-line argument: `curl x`."}
}

test_fail_url if {
	doc := _disclosing("url")
	messages := _said(doc)
	messages == {"Job `build` passes secret `GHCR_TOKEN` in a URL: `curl x`."}
}

test_unknown_disclosures if {
	doc := data.lib.sample_test.with_job("main/build", {"disclosures": null})
	messages := _said(doc)
	messages == set()
}

test_fail_workflow_gets_a_fix_for_its_program if {
	every text, fields in {
		"docker build --secret id=KEY": {"where": "image"},
		"VERCEL_TOKEN: ${{ secrets.KEY }}": {"command": "vercel deploy --token $KEY"},
		"--password-stdin": {"command": "docker login -p $KEY"},
		"printf 'Authorization: Bearer %s'": {"command": "curl -H 'Authorization: Bearer $KEY'"},
		"add a waiver": {},
	} {
		usual := {"secret": "KEY", "where": "argument", "command": "ship $KEY", "at": data.lib.sample_test.at}
		job := {"secrets": [{"name": "KEY"}], "disclosures": [object.union(usual, fields)]}
		doc := data.lib.github_sample_test.deploying(job)
		found := data.controls.credentials.not_on_argv.failures with input as doc
		[contains(concat(" ", [failure.fix, failure.example]), text) | some failure in found] == [true]
	}
}

test_fail_all_secrets_without_a_named_one if {
	at := data.lib.sample_test.at
	disclosure := {"secret": "toJSON(secrets)", "where": "argument", "command": "jq", "at": at}
	doc := data.lib.sample_test.with_job("main/build", {"secrets": [], "disclosures": [disclosure]})
	count(_said(doc)) == 1
	some id in data.controls.credentials.not_on_argv.subjects with input as doc
	endswith(id, "main/build")
}

test_an_unread_workflow_with_all_secrets_is_a_resource if {
	job := {"secrets": [], "disclosures": null, "all_secrets": {"name": "secrets: inherit"}}
	doc := data.lib.sample_test.with_job("main/build", job)
	some id in data.controls.credentials.not_on_argv.subjects with input as doc
	endswith(id, "main/build")
}

test_fail_fetched_password if {
	disclosure := {"secret": "", "where": "argument", "command": "docker login", "at": data.lib.sample_test.at}
	some message in _said(data.lib.sample_test.with_job("main/build", {"disclosures": [disclosure]}))
	contains(message, "a fetched password")
}

test_a_token_in_a_variable_must_become_a_secret if {
	advice := data.controls.credentials.not_on_argv._advice({}, {"secret": "vars.TOKEN"})
	startswith(advice[0], "Store the value as a secret")
}

test_a_makefile_must_leave_the_variable_to_the_shell if {
	disclosure := {"secret": "TOKEN", "command": "sh -c '... $(KEY) ...'"}
	contains(data.controls.credentials.not_on_argv._advice({}, disclosure)[0], "`$$KEY`")
}
