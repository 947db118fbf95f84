package controls.credentials.trust_condition_test

import future.keywords.not

_at := data.lib.sample_test.at

_pin(claim, what, how, values) := {
	"claim": claim, "of": what, "how": how,
	"values": values, "real": true, "at": _at,
}

_project := _pin("project_slug", "project", "equals", ["shop"])

_pipeline := _pin("pipeline", "pipeline", "one of", ["prod", "prod-eu"])

_ref := _pin("ref", "ref", "equals", ["main"])

_id := "o/r/infra/wif.tf#google_service_account_iam_member.deployer"

_trusting(fields) := object.union(data.lib.sample_test.sound, {"federation_trust": {_id: object.union(
	{
		"at": _at, "cloud": "gcp", "resource": "google_service_account_iam_member.deployer",
		"issuer": "https://gocdnext.example.com", "product": "gocdnext",
		"pins": [_project, _pipeline, _ref], "any_branch": [], "grants": [],
	},
	fields,
)}})

_said(doc) := messages if {
	found := data.controls.credentials.trust_condition.failures with input as doc
	messages := {failure.message | some failure in found}
}

test_pass_all_three if {
	doc := _trusting({})
	subjects := data.controls.credentials.trust_condition.subjects with input as doc
	subjects == {_id}
	messages := _said(doc)
	messages == set()
}

test_fail_prefix if {
	doc := _trusting({"pins": [_project, _pipeline, _pin("ref", "ref", "pattern", ["main"])]})
	messages := _said(doc)
	messages == {
		"More than one branch can match the trust policy, because `ref` is not compared with an exact value.",
	}
}

test_fail_prefix_of_the_subject if {
	doc := _trusting({"pins": [_project, _pipeline, _pin("sub", "subject", "pattern", [])]})
	messages := _said(doc)
	messages == {
		"More than one branch can match the trust policy, because `sub` is not compared with an exact value.",
	}
}

test_fail_subject_of_pull_requests if {
	sub := "project:shop:pipeline:prod:pull_request"
	doc := _trusting({"pins": [_project, _pipeline, _pin("sub", "subject", "equals", [sub])]})
	messages := _said(doc)
	messages == {concat(" ", [
		"Any branch can match the trust policy, because `sub` is `project:shop:pipeline:prod:pull_request`,",
		"which contains none.",
	])}
}

test_fail_present if {
	doc := _trusting({"pins": [_project, _pipeline, _pin("ref", "ref", "present", [])]})
	messages := _said(doc)
	messages == {"Any branch can match the trust policy, because `ref` must only be present."}
}

test_fail_claim_that_no_token_has if {
	wrong := object.union(_pin("project", "project", "equals", ["shop"]), {"real": false})
	doc := _trusting({"pins": [wrong, _pipeline, _ref]})
	messages := _said(doc)
	messages == {"No token from gocdnext has `project` set to `shop`, so no pipeline can match."}
}

test_fail_claim_that_no_token_has_without_values if {
	wrong := object.union(_pin("project", "project", "pattern", []), {"real": false})
	doc := _trusting({"pins": [wrong, _pipeline, _ref]})
	messages := _said(doc)
	messages == {"No token from gocdnext has a claim `project`, so no pipeline can match."}
}

test_fail_nothing_asked_for if {
	doc := _trusting({"pins": [_project]})
	messages := _said(doc)
	messages == {
		"The trust policy does not check the pipeline.",
		"The trust policy does not check the branch.",
	}
}

test_fail_any_repository_of_an_owner if {
	owner := _pin("repository_owner_id", "other", "equals", ["596977"])
	doc := _trusting({"product": "GitHub Actions", "pins": [owner, _ref]})
	messages := _said(doc)
	messages == {"The trust policy checks the owner of the repository, but not the repository itself."}
}

test_fail_subject_with_only_the_owner if {
	owner := _pin("repository_owner", "other", "equals", ["acme"])
	subject := _pin("sub", "subject", "equals", ["repository_owner:acme"])
	doc := _trusting({"product": "GitHub Actions", "pins": [owner, subject, _ref]})
	messages := _said(doc)
	reason := "`sub` is `repository_owner:acme`, which contains none"
	messages == {sprintf("Any repository of the owner can match the trust policy, because %v.", [reason])}
}

test_fail_names_the_variable_file if {
	doc := _trusting({"product": "GitHub Actions", "pins": [_ref], "variable_files": "env/prod.tfvars"})
	some failure in data.controls.credentials.trust_condition.failures with input as doc
	contains(failure.fix, "The variables have the values in `env/prod.tfvars`.")
}

test_fail_an_owner_that_is_a_pattern if {
	owner := _pin("repository_owner", "other", "pattern", ["acme"])
	doc := _trusting({"product": "GitHub Actions", "pins": [owner, _ref]})
	messages := _said(doc)
	messages == {"The trust policy does not check the repository."}
}

test_fail_alternative if {
	remark := {"message": "an alternative lets tokens in whatever their `ref`", "at": _at}
	doc := _trusting({"pins": [_project, _pipeline], "any_branch": [remark]})
	messages := _said(doc)
	messages == {"Any branch can match the trust policy: an alternative lets tokens in whatever their `ref`."}
}

test_fail_every_account_of_aws if {
	remark := {"message": "a statement lets every account of AWS assume the role", "at": _at}
	doc := _trusting({"cloud": "aws", "product": "AWS", "pins": [], "any_branch": [remark]})
	messages := _said(doc)
	messages == {sprintf("The trust policy is too broad: %v.", [remark.message])}
}

test_fail_a_role_that_asks_nothing_of_any_issuer if {
	remark := {"message": "nothing is asked for", "at": _at}
	doc := _trusting({"cloud": "aws", "product": "any", "pins": [], "any_branch": [remark]})
	messages := _said(doc)
	messages == {sprintf("The trust policy is too broad: %v.", [remark.message])}
}

test_unknown_condition if {
	doc := _trusting({"pins": null, "any_branch": null})
	messages := _said(doc)
	messages == set()
}

test_unknown_runs_for_pull_requests if {
	doc := _trusting({"pull_requests": null})
	messages := _said(doc)
	messages == set()
}

test_unknown_what_a_pin_is_of if {
	doc := _trusting({"pins": [_project, object.union(_pipeline, {"of": null}), _ref]})
	messages := _said(doc)
	messages == set()
}

test_fail_run_for_a_pull_request if {
	doc := _trusting({"pull_requests": [{"message": "pipeline prod runs for pull requests too", "at": _at}]})
	messages := _said(doc)
	messages == {"Pull requests can match the trust policy: pipeline prod runs for pull requests too."}
}

test_fail_branch_that_nobody_protects if {
	doc := _trusting({"unprotected": [{"message": "feature/x is a branch for one change", "at": _at}]})
	messages := _said(doc)
	messages == {"Unreviewed code can match the trust policy: feature/x is a branch for one change."}
}

test_unknown_whether_a_branch_is_protected if {
	doc := _trusting({"unprotected": null})
	messages := _said(doc)
	messages == set()
}

test_fail_claim_that_aws_withholds if {
	doc := _trusting({"cloud": "aws", "pins": [object.union(_project, {"real": false}), _pipeline, _ref]})
	messages := _said(doc)
	messages == {"AWS does not pass the claim `project_slug` to conditions, so no pipeline can match."}
}

test_pass_repository_and_ref_of_github if {
	doc := _trusting({"product": "GitHub Actions", "pins": [_project, _ref]})
	messages := _said(doc)
	messages == set()
}

test_fail_any_ref_of_github if {
	doc := _trusting({"product": "GitHub Actions", "pins": [_project]})
	messages := _said(doc)
	messages == {"The trust policy does not check the branch or environment."}
}

test_not_applicable_other_products if {
	doc := _trusting({"product": "GitLab", "pins": []})
	subjects := data.controls.credentials.trust_condition.subjects with input as doc
	subjects == set()
	messages := _said(doc)
	messages == set()
}

# The examples of the fixes for a trust policy with these fields.
_pasted(fields) := fixes if {
	doc := _trusting(object.union({"pins": [_pin("aud", "audience", "equals", ["x"])]}, fields))
	found := data.controls.credentials.trust_condition.failures with input as doc
	fixes := {failure.example | some failure in found}
}

test_fail_with_a_fix_for_the_issuer_and_the_cloud if {
	subject := "repo:FILL_IN_REPOSITORY:ref:refs/heads/main"
	google := _pasted({"product": "GitHub Actions"})
	google == {sprintf(`attribute_condition = "assertion.sub == '%v'"`, [subject])}
	azure := _pasted({"product": "GitHub Actions", "cloud": "azure"})
	azure == {sprintf(`subject = "%v"`, [subject])}
	aws := _pasted({"product": "GitHub Actions", "cloud": "aws", "issuer": "https://token.example.com"})
	every fix in aws { contains(fix, sprintf(`"token.example.com:sub" = "%v"`, [subject])) }
	own := _pasted({"pins": [_project, _pipeline]})
	whole := "project:shop:pipeline:PIPELINE:ref_type:branch:ref:main"
	own == {sprintf(`attribute_condition = "assertion.sub == '%v'"`, [whole])}
}

test_fail_with_a_fix_that_names_the_repository if {
	repository := _pin("repository", "project", "equals", ["o/shop"])
	fixes := _pasted({"product": "GitHub Actions", "cloud": "azure", "pins": [repository]})
	fixes == {`subject = "repo:o/shop:ref:refs/heads/main"`}
}

# The risk of each finding of a trust policy with these fields.
_risks(fields) := risks if {
	doc := _trusting(fields)
	found := data.controls.credentials.trust_condition.failures with input as doc
	risks := {failure.risk | some failure in found}
}

test_fail_with_the_most_serious_risk if {
	remark := {"message": "m", "at": _at}
	unmet := object.union(_project, {"real": false})
	blocked := _risks({"pins": [unmet, _pipeline], "unprotected": [remark]})
	blocked == {"A cloud trust policy matches no pipeline, so it grants no access"}
	account := _risks({"cloud": "aws", "product": "AWS", "pins": [], "any_branch": [remark]})
	account == {"Every AWS account can assume a cloud role"}
	project := _risks({"pins": [_pipeline]})
	project == {"Other projects can access the cloud account"}
	branch := _risks({"pins": [_project]})
	branch == {"Unreviewed code can access the cloud account"}
	pipeline := _risks({"pins": [_project, _ref]})
	pipeline == {"Other pipelines can access the cloud account"}
}

_exposed(through) := _trusting({"exposures": [{
	"through": through,
	"message": "Any job can use it.",
	"at": _at,
}]})

test_fail_other_runs_can_use_the_role_of_a_job if {
	every through in ["repository", "branch", "workflow", "environment", "approval"] {
		_said(_exposed(through)) == {"Any job can use it."}
	}
}

test_fail_the_risk_names_the_missing_approval if {
	doc := _exposed("approval")
	found := data.controls.credentials.trust_condition.failures with input as doc
	{failure.risk | some failure in found} == {"Jobs can access the cloud account without an approval"}
}

test_unknown_other_runs_of_a_role if _said(_trusting({"exposures": null})) == set()

_user(job, production) := {"job": job, "production": production, "at": _at}

_fixes(fields) := {[failure.fix, object.get(failure, "example", "")] |
	doc := _trusting(object.union({"product": "GitHub Actions", "resource": "role"}, fields))
	found := data.controls.credentials.trust_condition.failures with input as doc
	some failure in found
}

test_fail_role_rejects_its_production_job if {
	rejected := {"rejected": [_user("o/r#deploy.yml/deploy", true)]}
	some [general, _] in _fixes(rejected)
	contains(general, "it ends in `:environment:NAME`")
	some [exact, _] in _fixes(object.union(rejected, {"job_subjects": ["repo:o/r:environment:prod"]}))
	endswith(exact, "Its production jobs need `repo:o/r:environment:prod`.")
}

test_fail_a_rejected_job_needs_the_trusted_environment if {
	id := "o/r#deploy.yml/deploy"
	subjects := ["repo:o/r:environment:dev", "repo:o/r:environment:production", "repo:o/s:environment:prod"]
	trust := _trusting({
		"product": "GitHub Actions", "resource": "role", "rejected": [_user(id, true)],
		"accepts": [[{"claim": "sub", "patterns": subjects}]],
	})
	doc := object.union(trust, {"job": {id: {"environment": ""}}})
	found := data.controls.credentials.trust_condition.failures with input as doc
	some failure in found
	startswith(failure.fix, "Set `environment: production` in job `deploy.yml/deploy`")
}

test_fail_the_fix_lists_the_subjects_of_production_jobs if {
	fields := {
		"job_subjects": ["repo:o/r:environment:prod", "repo:o/s:environment:prod"],
		"used_by": [_user("o/r#deploy.yml/deploy", true), _user("o/r#deploy.yml/staging", false)],
		"exposures": [{"through": "branch", "message": "Any branch can assume the role.", "at": _at}],
	}
	some [fix, example] in _fixes(fields)
	contains(fix, "Job `deploy.yml/staging` then needs a role of its own. To separate the repositories too")
	contains(example, "assertion.sub in ['repo:o/r:environment:prod', 'repo:o/s:environment:prod']")
	some [_, list] in _fixes(object.union(fields, {"cloud": "aws"}))
	list == `["repo:o/r:environment:prod", "repo:o/s:environment:prod"]`
}

test_fail_a_rejected_job_needs_the_claims_of_the_template if {
	id := "o/r#deploy.yml/deploy"
	trust := _trusting({"product": "GitHub Actions", "resource": "role", "rejected": [_user(id, true)]})
	every claim, text in {"ref": "the repository's template: repo, ref.", "context": "Accept the subject"} {
		doc := object.union(trust, {"job": {id: {"cloud_logins": [{"subject": {"claims": ["repo", claim]}}]}}})
		some failure in data.controls.credentials.trust_condition.failures with input as doc
		contains(failure.fix, text)
	}
}

test_no_fix_accepts_the_subject_of_pull_requests if {
	sub := "repo:o@1/r@2:pull_request"
	trust := {
		"product": "GitHub Actions", "resource": "role", "cloud": "aws",
		"pins": [_pin("sub", "subject", "equals", [sub])],
		"accepts": [[{"claim": "sub", "patterns": [sub]}]],
	}
	some [fix, example] in _fixes(trust)
	example == `["repo:o@1/r@2:environment:pull-requests"]`
	contains(fix, "sub_claim_prefix") == false

	user := {"job": "o/r#deploy/deploy", "production": true, "at": _ref.at}
	deploying := object.union(trust, {"job_subjects": [sub], "used_by": [user], "rejected": [user]})
	{split(text, ",")[0] | some [text, _] in _fixes(deploying)} == {"First"}
}

_shared(fields) := found if {
	provider := {"member": "principal://POOL/subject/", "argument": "member"}
	doc := _trusting(object.union({"shared_provider": provider, "pins": [_project]}, fields))
	found := data.controls.credentials.trust_condition.failures with input as doc
}

_shared_examples(fields) := {failure.example | some failure in _shared(fields)}

_of_github(subjects) := {"product": "GitHub Actions", "job_subjects": subjects, "used_by": []}

test_shared_provider_without_known_jobs if {
	prefix := _pin("ref", "ref", "pattern", ["main"])
	_shared_examples({"pins": [_project, _pipeline, prefix]}) == {concat("", [
		`member = "principal://POOL/subject/`,
		`project:shop:pipeline:PIPELINE:ref_type:branch:ref:main"`,
	])}
	_shared_examples({"product": "GitHub Actions"}) == {`member = "principal://POOL/subject/FILL_IN_SUBJECT"`}
}

test_shared_provider_gets_one_member_for_each_subject if {
	jobs := _of_github(["a", "b"])
	_shared_examples(jobs) == {`for_each = toset(["a", "b"])
member   = "principal://POOL/subject/${each.value}"`}
	listed := object.union(jobs, {"shared_provider": {"argument": "members"}})
	_shared_examples(listed) == {`"principal://POOL/subject/a",
"principal://POOL/subject/b",`}
	some failure in _shared(object.union(jobs, {"shared_provider": {"argument": "", "lacks_attribute": true}}))
	failure.example == ""
	contains(failure.fix, "`attribute_mapping`")
	contains(failure.fix, "`principal://POOL/subject/b`")
}

test_shared_provider_keeps_the_jobs_for_pull_requests if {
	jobs := _of_github(["repo:o/r:pull_request"])
	_shared_examples(jobs) == {`member = "principal://POOL/subject/repo:o/r:pull_request"`}
	exact := _pin("sub", "subject", "equals", ["repo:o/r:pull_request"])
	_shared_examples(object.union(jobs, {"pins": [_project, exact]})) == {""}
}

test_shared_provider_with_an_impossible_claim if {
	impossible := object.union(_pin("project", "other", "equals", ["shop"]), {"real": false})
	_shared_examples({"pins": [_project, _pipeline, _ref, impossible]}) == {""}
}

_advice_for(patterns) := concat(" ", {text |
	doc := _trusting({
		"product": "GitHub Actions", "issuer": "https://token.actions.githubusercontent.com",
		"pins": [_pin("sub", "subject", "pattern", ["repo:o/r:*"])], "subject_patterns": patterns,
	})
	failures := data.controls.credentials.trust_condition.failures with input as doc
	some failure in failures
	some key in ["fix", "example"]
	text := failure[key]
})

test_fail_a_job_for_tags_gets_no_exact_subject if {
	advice := _advice_for(["repo:o/r:ref:refs/tags/v*"])
	contains(advice, "Runs for tags have the subject `repo:o/r:ref:refs/tags/v*`")
	not contains(advice, "refs/heads/main")
}

test_fail_the_subject_has_the_environment_of_the_job if {
	contains(_advice_for(["repo:o/r:environment:production-*"]), "environment:FILL_IN_NAME")
}
