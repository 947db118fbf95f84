package lib.messages_test

test_a_derived_tag_is_described if {
	data.lib.releases.describe({"image": "r:1/a", "tag": "v{{major}}.{{minor}}"}) == "a version tag of `r:1/a`"
	data.lib.releases.describe({"image": "a", "tag": "pr-{{number}}"}) == "a pull request tag of `a`"
}

test_a_written_tag_is_quoted if {
	data.lib.releases.describe({"image": "a", "tag": "${{github.sha}}"}) == "`a:${{github.sha}}`"
	data.lib.releases.describe({"image": "a", "tag": "${{tag}}"}) == "`a:${{tag}}`"
}

test_an_unnamed_image_is_not_quoted if {
	data.lib.releases.describe({"image": "${image}", "tag": ""}) == "an image"
	data.lib.releases.describe({"image": "${image}", "tag": "latest"}) == "an image with the tag `latest`"
}

test_only_the_name_of_a_program_is_quoted if {
	data.lib.platforms.program({"tool": "deploy"}) == "`deploy`"
	data.lib.platforms.program({"tool": "curl", "program": "a/hook"}) == "`a/hook`"
	data.lib.platforms.program({"tool": "a command from an input"}) == "a command from an input"
	data.lib.platforms.program({"tool": "${{"}) == "a command from an expression"
}

test_a_rollback_names_its_preparation if {
	data.lib.workflow_rollbacks.preparation({"tool": "heroku"}) == ""
	data.lib.workflow_rollbacks.preparation({"tool": "helm"}) == ""
	contains(data.lib.workflow_rollbacks.preparation({"tool": "appleboy/ssh-action"}), "APP.previous")
	contains(data.lib.workflow_rollbacks.preparation({"tool": "aws", "platform": "source"}), "s3://BACKUP")
	contains(data.lib.workflow_rollbacks.preparation({"tool": "shipit", "unread": true}), "`unknown`")
}

test_a_platform_without_oidc_always_needs_a_waiver if {
	contains(data.lib.stored_keys.fix({"platform": "heroku", "name": "KEY"}), "The key is still stored, so")
	contains(data.lib.stored_keys.fix({"platform": "ssh", "name": "KEY"}), "If a stored key remains,")
}

test_a_local_image_is_not_called_pushed if {
	doc := {"job": {"j": {"publishes": [], "touches": [{"unread": true}]}}}
	text := data.lib.releases.describe_push({"name": "app", "origin": "j"}) with input as doc
	text == "The pipeline deploys the local image `app`"
}
