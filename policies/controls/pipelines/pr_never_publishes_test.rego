package controls.pipelines.pr_never_publishes_test

import future.keywords.not

_said(doc) := messages if {
	found := data.controls.pipelines.pr_never_publishes.failures with input as doc
	messages := {failure.message | some failure in found}
}

_sound := data.lib.sample_test.sound

_with_job(name, fields) := data.lib.sample_test.with_job(name, fields)

_at := data.lib.sample_test.at

_deploy(namespace, from) := data.lib.sample_test.deploy(namespace, from)

_built := data.lib.sample_test.built

_publish(tag, kind, by) := data.lib.sample_test.publish(tag, kind, by)

_build := data.lib.sample_test.build

_with_pipeline(name, fields) := data.lib.sample_test.with_pipeline(name, fields)

_start(cause, branches) := data.lib.sample_test.start(cause, branches)

_tag := data.lib.sample_test.tag

_without(kind, id) := data.lib.sample_test.without(kind, id)

test_pass_builds_only if {
	doc := _sound
	data.controls.pipelines.pr_never_publishes.subjects == {"o/r#pr"} with input as doc
	count(data.controls.pipelines.pr_never_publishes.failures) == 0 with input as doc
}

test_pass_an_ordinary_secret if {
	doc := _with_job(
		"pr/lint",
		{"secrets": [{"name": "SONAR_TOKEN", "at": _at}]},
	)
	count(data.controls.pipelines.pr_never_publishes.failures) == 0 with input as doc
}

test_pass_observes_production if {
	doc := _with_job(
		"pr/lint",
		{
			"touches": [
				object.union(
					_deploy("prod", _built),
					{"verb": "observe"},
				),
			],
		},
	)
	count(data.controls.pipelines.pr_never_publishes.failures) == 0 with input as doc
}

test_fail_pushes_by_default if {
	doc := _with_job(
		"pr/build",
		{
			"publishes": [
				object.union(
					_publish("latest", "moving", "build"),
					{"defaulted": true},
				),
			],
		},
	)
	messages := _said(doc)
	messages == {
		"For pull requests, pipeline `pr` publishes `ghcr.io/my-org/my-app:latest`, which is the default tag.",
	}
}

test_fail_pushes_a_preview if {
	doc := _with_job(
		"pr/build",
		{"publishes": [_publish("pr-7", "pull_request", "build")]},
	)
	count(data.controls.pipelines.pr_never_publishes.failures) == 1 with input as doc
}

test_fail_pushes_without_a_tag if {
	doc := _with_job("pr/build", {"builds": [_build]})
	messages := _said(doc)
	messages == {"For pull requests, pipeline `pr` pushes image `ghcr.io/my-org/my-app`."}
}

test_fail_starts_by_pushes_too if {
	doc := _with_pipeline(
		"main",
		{
			"starts": [
				_start("push", []),
				_start("pull_request", []),
			],
		},
	)
	data.controls.pipelines.pr_never_publishes.subjects == {"o/r#pr", "o/r#main"} with input as doc
	count(data.controls.pipelines.pr_never_publishes.failures) == 1 with input as doc
}

test_fail_creates_a_tag if {
	doc := _with_job(
		"pr/build",
		{"tag_creations": [_tag]},
	)
	messages := _said(doc)
	messages == {"For pull requests, pipeline `pr` creates a tag."}
}

test_fail_deploys_to_production if {
	doc := _with_job(
		"pr/build",
		{"touches": [_deploy("prod", _built)]},
	)
	messages := _said(doc)
	messages == {"For pull requests, pipeline `pr` changes production with `helm`."}
}

test_fail_deploys_to_stage if {
	doc := _with_job(
		"pr/build",
		{"touches": [_deploy("stage", _built)]},
	)
	messages := _said(doc)
	messages == {"For pull requests, pipeline `pr` changes staging with `helm`."}
}

test_fail_holds_a_production_secret if {
	doc := _with_job(
		"pr/lint",
		{"secrets": [{"name": "PROD_KUBECONFIG", "at": _at}]},
	)
	messages := _said(doc)
	messages == {"For pull requests, pipeline `pr` has access to the production secret `PROD_KUBECONFIG`."}
}

test_unknown_actions_unread if {
	doc := _with_job(
		"pr/build",
		{
			"publishes": null,
			"builds": null,
			"touches": null,
			"tag_creations": null,
			"secrets": null,
		},
	)
	data.controls.pipelines.pr_never_publishes.subjects == {"o/r#pr"} with input as doc
	count(data.controls.pipelines.pr_never_publishes.failures) == 0 with input as doc
}

test_not_applicable_no_pull_requests if {
	doc := _without("pipeline", "o/r#pr")
	data.controls.pipelines.pr_never_publishes.subjects == set() with input as doc
}

_uploads(what, name) := _with_job("pr/build", {"uploads": [{
	"what": what, "tool": "buildx",
	"name": name, "at": _at,
}]})

test_fail_publishes_a_package if {
	_said(_uploads("package", "")) == {"For pull requests, pipeline `pr` publishes a package with buildx."}
}

test_fail_writes_layers_for_others if {
	doc := _uploads("layers", "r.io/a/b:buildcache")
	some failure in data.controls.pipelines.pr_never_publishes.failures with input as doc
	endswith(failure.message, "`pr` writes to a shared build cache (`r.io/a/b:buildcache`) with buildx.")
	startswith(failure.fix, "Let job `build` only read the cache")
}

_github(fields, starts) := [failure |
	pipeline := {"pipeline": {"o/r#ci.yml": {"starts": starts}}}
	doc := object.union(data.lib.github_sample_test.testing(fields), pipeline)
	found := data.controls.pipelines.pr_never_publishes.failures with input as doc
	some failure in found
]

_request := [data.lib.github_sample_test.start("pull_request", "pull_request")]

_target := [data.lib.github_sample_test.start("pull_request", "pull_request_target")]

_secret(name) := {"secrets": [{"name": name, "at": _at}]}

test_pass_jobs_that_only_test if {
	doc := data.lib.github_sample_test.sound
	data.controls.pipelines.pr_never_publishes.subjects == {"o/r#ci.yml/test"} with input as doc
	count(_github({"token_writes": ["packages"]}, _request)) == 0
	count(_github(_secret("SONAR_TOKEN"), _request)) == 0
}

test_pass_no_code_of_the_request if {
	fields := {"runs_request_code": false, "token_writes": ["contents"]}
	count(_github(object.union(fields, _secret("PROD_TOKEN")), _target)) == 0
}

test_pass_a_reviewer_looks_first if {
	fields := {"gates": ["o/r#environments/production"]}
	count(_github(object.union(fields, _secret("PROD_TOKEN")), _target)) == 0
}

test_fail_evidence_without_inputs if {
	count(_github(_secret("NPM_TOKEN"), _target)) == 1
	count(_github(object.union(_secret("NPM_TOKEN"), {"runner": ["ubuntu-24.04"]}), _target)) == 0
}

test_fail_branch_of_a_colleague if {
	some failure in _github(_secret("PROD_REPLICA_URL"), _request)
	failure.subject == "o/r#ci.yml/test"
	failure.message == "For pull requests, job `test` has access to the production secret `PROD_REPLICA_URL`."
	startswith(failure.fix, "Remove `PROD_REPLICA_URL` from job `test` and from `env` of the workflow.")
}

test_fail_image_is_pushed if {
	fields := {"publishes": [_publish("pr-7", "pull_request", "build")]}
	some failure in _github(fields, _request)
	contains(failure.example, "if: github.event_name != 'pull_request'")
}

_entry(type, name, fields) := object.union(fields, {"inputs": [{
	"type": type, "name": name, "origin": "event", "outsiders": true, "fixed": type == "text", "at": _at,
}]})

_issues := [data.lib.github_sample_test.start("event", "issues")]

_entered(type, name, fields) := concat("|", [failure.message |
	some failure in _github(_entry(type, name, fields), _issues)
])

test_fail_entry_with_a_secret_or_token if {
	endswith(_entered("code", "head", _secret("NPM_TOKEN")), "(`head`). The job has the secret `NPM_TOKEN`.")
	contains(_entered("file", "artifact site", {"token_writes": ["*"]}), "write access to everything")
	contains(_entered("text", "title", {"token_writes": ["default"]}), "does not define `permissions`")
	contains(_entered("text", "file a", {"token_writes": ["contents"]}), "write access (`contents`)")
	contains(_entered("text", "prompt of a/b", {"all_secrets": {}}), "`a/b`. The job has every secret")
	contains(_entered("text", "title", _shared("deploy", {"kind": "role"})), "has the role `deploy`")
}

test_fail_text_that_is_in_env_already if {
	job := _entry("text", "title", _secret("NPM_TOKEN"))
	inputs := [object.union(job.inputs[0], {"used_as": "code"})]
	some failure in _github(object.union(job, {"inputs": inputs}), _issues)
	contains(failure.fix, "Use the text only as data")
}

test_pass_entry_that_reaches_nothing if {
	_entered("code", "head", _secret("GITHUB_TOKEN")) == ""
	_entered("code", "head", {"writes_cache": true}) == ""
}

test_fail_entry_in_a_production_job if {
	job := _entry("text", "title", {"gates": [], "secrets": [], "token_writes": []})
	jobs := {"job": {"o/r#deploy.yml/deploy": job}}
	doc := object.union(data.lib.github_sample_test.started_by(_issues), jobs)
	some failure in data.controls.pipelines.pr_never_publishes.failures with input as doc
	endswith(failure.message, "The job has access to production.")
	"o/r#deploy.yml/deploy" in data.controls.pipelines.pr_never_publishes.subjects with input as doc
}

test_fail_entry_writes_a_cache if {
	reader := {"inputs": [{"origin": "cache"}], "token_writes": ["packages"], "secrets": []}
	writer := data.lib.github_sample_test.testing(_entry("code", "head", {"writes_cache": true}))
	doc := object.union(writer, {"job": {"o/r#deploy.yml/deploy": reader}})
	some failure in data.controls.pipelines.pr_never_publishes.failures with input as doc
	endswith(failure.message, "the caches that `deploy.yml/deploy` restores.")
}

test_fail_entry_writes_the_cache_of_a_build if {
	build := {"inputs": [{"origin": "cache"}], "token_writes": [], "secrets": []}
	deploy := {"inputs": [{"origin": "job", "source": "o/r#deploy.yml/build"}]}
	writer := data.lib.github_sample_test.testing(_entry("code", "head", {"writes_cache": true}))
	doc := object.union(writer, {"job": {"o/r#deploy.yml/build": build, "o/r#deploy.yml/deploy": deploy}})
	some failure in data.controls.pipelines.pr_never_publishes.failures with input as doc
	endswith(failure.message, "the caches that `deploy.yml/build` restores.")
}

test_fail_approval_of_a_branch_that_can_move if {
	gated := object.union(_secret("NPM_TOKEN"), {"gates": ["o/r#environments/forks"]})
	_entered("code", "head.ref", gated) != ""
	_entered("text", "title", gated) == ""
}

test_unknown_whether_a_reviewer_sees_the_entry if {
	fields := _entry("text", "title", object.union(_secret("NPM_TOKEN"), {"gates": null}))
	[failure.absent | some failure in _github(fields, _issues)] == [["job.gates"]]
}

test_fail_workflow_after_that_of_the_request if {
	causes := ["upstream", "pull_request"]
	starts := [data.lib.github_sample_test.start(cause, "workflow_run") | some cause in causes]
	doc := object.union(
		data.lib.github_sample_test.started_by(starts),
		{"job": {"o/r#deploy.yml/deploy": {"gates": []}}},
	)
	found := data.controls.pipelines.pr_never_publishes.failures with input as doc
	{failure.subject | some failure in found} == {"o/r#deploy.yml/deploy"}
}

test_unknown_whose_code_runs if {
	fields := object.union(_secret("PROD_TOKEN"), {"runs_request_code": null, "gates": null})
	[failure.absent | some failure in _github(fields, _request)] == [["job.runs_request_code"]]
	own := object.union(fields, {"environment": "review"})
	[failure.absent | some failure in _github(own, _request)] == [["job.runs_request_code", "job.gates"]]
}

test_fail_approval_of_an_earlier_job if {
	fields := object.union(_secret("PROD_TOKEN"), {"gates": ["o/r#environments/review"]})
	count(_github(fields, _request)) == 1
	count(_github(object.union(fields, {"environment": "review"}), _request)) == 0
}

test_unknown_target_of_a_staging_key if {
	touch := {"verb": "change", "environment": "", "namespace": "", "credential": "STAGE_KEY", "at": _at}
	[failure.absent | some failure in _github({"touches": [touch]}, _request)] == [["unread targets"]]
}

test_pass_merge_queue if {
	queue := data.lib.github_sample_test.start("pull_request", "merge_group")
	count(_github(_secret("PROD_TOKEN"), [queue])) == 0
	count(_github(_secret("NPM_TOKEN"), array.concat(_request, [queue]))) == 0
}

_in(environment) := object.union(_secret("CLOUD_PASSWORD"), {"environment": environment})

test_fail_secrets_of_the_production_environment if {
	some failure in _github(_in("production"), _request)
	endswith(failure.message, "with secrets in the production environment `production`.")
}

test_pass_other_environment_or_no_secrets if {
	count(_github(_in("preview"), _request)) == 0
	count(_github({"environment": "production", "secrets": []}, _request)) == 0
}

_shared(name, fields) := {"production_credentials": [object.union(
	{
		"kind": "secret", "name": name, "used_by": "o/r#deploy.yml/deploy", "through": "job", "same": true,
		"at": data.lib.sample_test.at,
	},
	fields,
)]}

test_fail_role_of_a_production_job if {
	some failure in _github(_shared("deploy", {"kind": "role"}), _request)
	endswith(failure.message, "the role `deploy`. Production job `deploy.yml/deploy` has the same credential.")
}

test_pass_key_of_the_application if count(_github(_shared("MAP", {"for_application": true}), _request)) == 0

test_fail_dispatched_request if {
	starts := [data.lib.github_sample_test.start("dispatch", "repository_dispatch")]
	fields := _secret("PROD_TOKEN")
	count(_github(fields, starts)) == 0
	count(_github(object.union(fields, {"has_dispatched_request": true}), starts)) == 1
}

test_fail_declared_secret_once if {
	count(_github(object.union(_secret("PROD_TOKEN"), _shared("PROD_TOKEN", {})), _request)) == 1
}

test_fail_artifact_of_a_pull_request_beside_a_production_secret if {
	after := [data.lib.github_sample_test.start("pull_request", "workflow_run")]
	fields := object.union(_shared("SHIP", {}), {"runs_request_code": false})
	count(_github(fields, after)) == 0
	count(_github(object.union(fields, {"has_upstream_files": true}), after)) == 1
}

test_a_guessed_setting_is_not_declared if {
	job := {"secrets": [{"name": "PROD_APP", "setting": true}, {"name": "PROD_KEY"}]}
	doc := data.lib.sample_test.sound
	data.controls.pipelines.pr_never_publishes._is_production_secret(job, "PROD_KEY") with input as doc
	not data.controls.pipelines.pr_never_publishes._is_production_secret(job, "PROD_APP") with input as doc
}

test_fail_runner_of_production if {
	sound := data.lib.sample_test.sound
	some user, _ in data.lib.jobs.production with input as sound
	some id, _ in data.lib.pipelines.unreviewed with input as sound
	jobs := {user: {"runner": ["self-hosted", "shop"], "runner_access": true}, id: {"runner": ["Shop"]}}
	doc := object.union(sound, {"job": jobs})
	some failure in data.controls.pipelines.pr_never_publishes.failures with input as doc
	[failure.subject, failure.absent] == [id, []]
}

_staging_fix(environment) := fix if {
	job := {"product": "GitHub Actions", "environment": environment}
	fix := data.controls.pipelines.pr_never_publishes._change_fix("o/r#pr.yml/try", job, "staging")
}

test_fix_keeps_the_deployment_of_pull_requests if {
	contains(_staging_fix(""), "give the job an environment with required reviewers")
	contains(_staging_fix("staging"), "add required reviewers to environment `staging`")
}

test_unknown_key_that_may_be_for_the_application if {
	every platform, absent in {"possibly application": ["unread commands"], "": []} {
		touch := object.union(_deploy("prod", _built), {"access": [{"name": "MAP", "platform": platform}]})
		doc := object.union(
			data.lib.github_sample_test.testing(_shared("MAP", {"authenticates": false})),
			{"job": {"o/r#deploy.yml/deploy": {"touches": [touch]}}},
		)
		failures := data.controls.pipelines.pr_never_publishes.failures with input as doc
		{failure.absent | some failure in failures} == {absent}
	}
}

_with_inherited_secrets(is_unread) := doc if {
	job := {"all_secrets": {"name": "secrets: inherit", "at": _at}}
	deployment := object.union(job, {"unknown_environment": is_unread})
	doc := object.union(data.lib.github_sample_test.testing(job), {"job": {"o/r#deploy.yml/deploy": deployment}})
}

test_unknown_secrets_of_an_unread_production_workflow if {
	doc := _with_inherited_secrets(true)
	failures := data.controls.pipelines.pr_never_publishes.failures with input as doc
	some failure in failures
	endswith(failure.message, "which may include those of production job `deploy.yml/deploy`.")
	[failure.subject, failure.absent] == ["o/r#ci.yml/test", ["unread commands"]]
	_said(_with_inherited_secrets(false)) == set()
}

_reviewed_fixes(fields, starts) := {failure.fix | some failure in found} if {
	pipeline := {"pipeline": {"o/r#ci.yml": {"starts": starts}}}
	doc := data.lib.services_test.reviewed(object.union(data.lib.github_sample_test.testing(fields), pipeline))
	found := data.controls.pipelines.pr_never_publishes.failures with input as doc
}

test_fail_reviewed_fixes_need_no_reviewers if {
	some of_environment in _reviewed_fixes(_in("production"), _request)
	startswith(of_environment, "Allow only production branches in `production`, and give the job an environment")
	of_code := _reviewed_fixes(_entry("code", "head", _secret("NPM_TOKEN")), _issues)
	of_code == {"Run this code without secrets, in a workflow that `pull_request` starts."}
	doc := data.lib.services_test.reviewed({})
	job := {"product": "GitHub Actions", "environment": "staging"}
	fix := data.controls.pipelines.pr_never_publishes._change_fix("o/r#p/j", job, "staging") with input as doc
	not contains(fix, "reviewers")
}

# The doubts of each finding, given the token permissions of the pull request's job and of the deployment.
_pages_doubts(fields, request, production) := {failure.absent | some failure in found} if {
	push := object.union({"tool": "github-pages", "command": "push branch", "access": []}, fields)
	deployment := {"touches": [object.union(_deploy("prod", _built), push)], "token_writes": production}
	doc := object.union(
		data.lib.github_sample_test.testing({"token_writes": request}),
		{"job": {"o/r#deploy.yml/deploy": deployment}},
	)
	failures := data.controls.pipelines.pr_never_publishes.failures with input as doc
	found := {each | some each in failures; contains(each.message, "can push to the GitHub Pages branch")}
}

test_fail_token_can_push_to_the_pages_branch if {
	_pages_doubts({}, ["contents"], ["contents"]) == {[]}
	_pages_doubts({}, ["default"], ["default"]) == {[]}
	_pages_doubts({"tool": "mkdocs", "command": "gh-deploy"}, ["*"], ["contents"]) == {[]}
}

test_pass_token_cannot_change_the_site if {
	_pages_doubts({}, ["pull-requests"], ["contents"]) == set()
	_pages_doubts({}, ["default"], ["contents"]) == set()
	_pages_doubts({"command": "deploy"}, ["contents"], ["pages"]) == set()
}

test_unknown_stored_key_pushes_the_site if {
	_pages_doubts({"access": [{"kind": "key", "name": "SITE_KEY"}]}, ["contents"], []) == {["unread targets"]}
}

_git_push_doubts(touches, accounts) := {failure.absent | some failure in found} if {
	push := {"command": "git push to gh-pages", "at": {"source": "s", "line": 9}}
	uses := [object.union(account, {"at": push.at}) | some account in accounts]
	doc := object.union(
		data.lib.github_sample_test.testing({"token_writes": ["contents"]}),
		{"job": {"o/r#deploy.yml/deploy": {"touches": touches, "unread": [push], "accounts": uses}}},
	)
	failures := data.controls.pipelines.pr_never_publishes.failures with input as doc
	found := {each | some each in failures; contains(each.message, "can push to the GitHub Pages branch")}
}

test_fail_git_pushes_the_site if {
	touch := object.union(_deploy("prod", _built), {"tool": "git", "commits": []})
	_git_push_doubts([touch], []) == {[]}
	_git_push_doubts([touch], [{"secret": "SITE_TOKEN"}]) == {["unread targets"]}
	_git_push_doubts(null, []) == {["unread targets"]}
	_git_push_doubts([], []) == set()
}

_branch_doubts(tool, branch) := {failure.absent | some failure in found} if {
	touch := object.union(_deploy("prod", _built), {"tool": tool, "unread": true})
	push := {"action": "push", "repository": "", "secret": "", "branch": branch, "at": touch.at}
	doc := object.union(
		data.lib.github_sample_test.testing({"token_writes": ["contents"]}),
		{"job": {"o/r#deploy.yml/deploy": {"touches": [touch], "accounts": [push]}}},
	)
	failures := data.controls.pipelines.pr_never_publishes.failures with input as doc
	found := {each | some each in failures; contains(each.message, "can push to branch")}
}

test_fail_deployed_branch_with_any_name if {
	_branch_doubts("git", "site") == {[]}
	_branch_doubts("make.py", "site") == {["unread targets"]}
	_branch_doubts("make.py", "main") == set()
}

test_an_image_that_production_runs_is_named_so if {
	job := {"production_images": [{"image": "r/a"}]}
	contains(data.controls.pipelines.pr_never_publishes._production_note(job, "r/a"), "Production pulls")
	data.controls.pipelines.pr_never_publishes._production_note(job, "r/b") == ""
}
