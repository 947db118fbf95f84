package controls.credentials.workload_identity_test

_said(doc) := messages if {
	found := data.controls.credentials.workload_identity.failures with input as doc
	messages := {failure.message | some failure in found}
}

_deploying(fields) := data.lib.sample_test.with_job("prod/deploy-prod", fields)

_touch(credential) := object.union(
	data.lib.sample_test.deploy("prod", data.lib.sample_test.checked),
	{"credential": credential},
)

test_pass_identity_token if {
	doc := _deploying({"authentication": "identity", "touches": [_touch("")]})
	subjects := data.controls.credentials.workload_identity.subjects with input as doc
	subjects == {"o/r#prod/deploy-prod"}
	messages := _said(doc)
	messages == set()
}

test_pass_cluster_as_the_agent if {
	doc := _deploying({"authentication": "in_cluster", "cluster": "prod", "touches": [_touch("")]})
	messages := _said(doc)
	messages == set()
}

test_fail_vpn_key if {
	key := {"kind": "key", "name": "VPN_KEY", "platform": "", "at": _touch("").at}
	touch := object.union(_touch(""), {"vpn_keys": [key]})
	messages := _said(_deploying({"authentication": "identity", "touches": [touch]}))
	messages == {"Job `deploy-prod` logs in, connects or decrypts with the long-lived secret `VPN_KEY`."}
}

test_fail_kubeconfig_secret if {
	doc := _deploying({"authentication": "secret", "touches": [_touch("PROD_KUBECONFIG")]})
	messages := _said(doc)
	messages == {"Job `deploy-prod` authenticates with the long-lived secret `PROD_KUBECONFIG`."}
}

test_fail_cluster_with_a_kubeconfig if {
	doc := _deploying({"authentication": "kubeconfig", "cluster": "prod", "touches": [_touch("")]})
	messages := _said(doc)
	messages == {"Cluster `prod` is registered with a long-lived kubeconfig."}
}

test_unknown_authentication if {
	doc := _deploying({"authentication": null, "touches": [_touch("")]})
	messages := _said(doc)
	messages == set()
}

test_not_applicable_without_a_deploy if {
	doc := _deploying({"touches": []})
	subjects := data.controls.credentials.workload_identity.subjects with input as doc
	subjects == set()
}

_key(name, platform) := {"kind": "key", "name": name, "platform": platform, "at": data.lib.sample_test.at}

_with_keys(verb, keys) := [failure |
	touch := object.union(_touch(""), {"verb": verb, "access": keys})
	doc := data.lib.github_sample_test.deploying({"authentication": "secret", "touches": [touch]})
	found := data.controls.credentials.workload_identity.failures with input as doc
	some failure in found
]

test_pass_key_of_another_stage if {
	staging := object.union(_touch(""), {"namespace": "staging", "access": [_key("STG", "kubernetes")]})
	messages := _said(_deploying({"authentication": "identity", "touches": [_touch(""), staging]}))
	messages == set()
}

test_fail_key_of_a_cloud_with_its_login if {
	[failure] := _with_keys("change", [_key("SHIP", "gcp")])
	contains(failure.fix, "workload_identity_provider")
}

test_fail_password_of_a_migration if {
	[failure] := _with_keys("migrate", [_key("DB", "database")])
	contains(failure.fix, "as the database password")
}

test_fail_several_possible_keys_once if {
	[failure] := _with_keys("deploy", [_key("A", ""), _key("B", "")])
	endswith(failure.message, "at least one of the long-lived secrets `A` and `B`.")
}

test_unknown_login_of_terraform if {
	deploy := data.lib.sample_test.sound.job["o/r#prod/deploy-prod"].touches[0]
	touch := object.union(deploy, {"tool": "terraform", "verb": "change"})
	doc := data.lib.sample_test.with_job("prod/deploy-prod", {"authentication": null, "touches": [touch]})
	"o/r#prod/deploy-prod" in data.controls.credentials.workload_identity.subjects with input as doc
}

test_pulumi_with_an_identity_is_evaluated if {
	deploy := data.lib.sample_test.sound.job["o/r#prod/deploy-prod"].touches[0]
	touch := object.union(deploy, {"tool": "pulumi", "verb": "change"})
	job := {"authentication": "identity", "touches": [touch]}
	doc := data.lib.sample_test.with_job("prod/deploy-prod", job)
	"o/r#prod/deploy-prod" in data.controls.credentials.workload_identity.subjects with input as doc
}

test_a_call_gets_no_steps if {
	key := {"name": "KEY", "platform": "aws"}
	endswith(data.lib.stored_keys.advice("o/r#a/b", {"unknown_environment": true}, key).fix, "called workflow.")
}

test_fail_password_that_publishes_the_production_image if {
	id := "o/r#main/build"
	key := {"name": "HUB", "indirect": "image", "used_by": id, "at": data.lib.sample_test.at}
	job := {"publishes": [{"credential": "HUB"}], "production_credentials": [key]}
	doc := object.union(_deploying({"after": [id], "touches": [_touch("")]}), {"job": {id: job}})
	messages := _said(doc)
	"Job `build` publishes an image for production with the long-lived secret `HUB`." in messages
}

test_fail_deployment_key_that_publishes_the_production_image if {
	id := "o/r#main/build"
	key := {"name": "KEY", "authenticates": true, "same": true, "at": data.lib.sample_test.at}
	every name, expected in {"build": 1, "build-qa": 0} {
		job := {
			"name": name, "environment": "",
			"publishes": [{"credential": "KEY"}], "production_credentials": [key],
		}
		doc := object.union(_deploying({"after": [id], "touches": [_touch("")]}), {"job": {id: job}})
		count([text | some text in _said(doc); contains(text, "publishes an image")]) == expected
	}
}

test_fail_registry_password_beside_any_login if {
	key := {"name": "PASSWORD", "indirect": "image", "used_by": "o/r#prod/deploy-prod", "at": {"line": 1}}
	fields := {
		"touches": [_touch("")], "production_credentials": [key],
		"publishes": [{"credential": "PASSWORD"}],
	}
	messages := _said(_deploying(object.union(fields, {"authentication": null})))
	messages == {"Job `deploy-prod` publishes an image for production with the long-lived secret `PASSWORD`."}
	_said(_deploying(object.union(fields, {"authentication": "identity"}))) == messages
}

test_pass_password_of_an_image_that_is_not_deployed if {
	key := {"name": "HUB", "indirect": "image", "used_by": "o/r#prod/deploy-prod", "at": {"line": 1}}
	touch := object.union(_touch(""), {"images": [{"trace": {"text": "ghcr.io/o/r:1"}}]})
	doc := _deploying({
		"authentication": "identity", "touches": [touch], "production_credentials": [key],
		"publishes": [{"credential": "HUB", "image": "o/r"}, {"image": "ghcr.io/o/r"}],
	})
	_said(doc) == set()
}

_doubts(doc) := [failure.absent |
	some failure in data.controls.credentials.workload_identity.failures with input as doc
]

test_unknown_password_of_a_possible_mirror if {
	key := {"name": "HUB", "indirect": "image", "used_by": "o/r#prod/deploy-prod", "at": {"line": 1}}
	every text, absent in {"o/r:1": [], "${IMAGE}": ["unread commands"]} {
		_doubts(_deploying({
			"authentication": "identity", "production_credentials": [key],
			"touches": [object.union(_touch(""), {"images": [{"trace": {"text": text}}]})],
			"publishes": [{"credential": "HUB", "image": "o/r"}, {"image": "ghcr.io/o/r"}],
		})) == [absent]
	}
}

_requesting(review, gates) := data.lib.github_sample_test.deploying({
	"authentication": "secret", "gates": gates,
	"touches": [object.union(data.lib.github_sample_test.commit(review), {"credential": "", "access": []})],
	"accounts": [
		{"action": "open", "secret": "BOT_TOKEN", "repository": "O/gitops"},
		{"action": "push", "secret": "DOCS_TOKEN", "repository": "o/docs"},
	],
})

test_the_key_for_a_pull_request_needs_a_review if {
	doc := _requesting({"needs_review": false}, [])
	{contains(message, "`BOT_TOKEN` for a pull request") | some message in _said(doc)} == {true}
	_doubts(doc) == [[]]
	_doubts(_requesting({}, null)) == [["job.gates"]]
	_said(_requesting({"needs_review": true}, [])) == set()
}

test_the_key_of_a_request_is_named_while_the_review_is_unknown if {
	job := {"accounts": [{"secret": "KEY"}]}
	unread := {[{"commits": [{}]}, "KEY"]}
	contains(data.controls.credentials.workload_identity._undecided_keys(job, unread), "`KEY`")
	reviewed := {[{"commits": [{"needs_review": true}]}, "KEY"]}
	data.controls.credentials.workload_identity._undecided_keys(job, reviewed) == ""
}

test_the_token_of_the_job_cannot_push_to_another_repository if {
	key := {"name": "KEY", "platform": "github", "at": 1}
	every repository, expected in {"": true, "O/r": true, "o/gitops": false} {
		job := {"touches": [{"at": 1, "commits": [{"repository": repository}]}]}
		contains(data.lib.stored_keys.advice("o/r#a/b", job, key).fix, "GITHUB_TOKEN") == expected
	}
}
