package lib.digest_fixes_test

_deploy(touch, setting) := advice if {
	doc := data.lib.github_sample_test.deploying({})
	advice := data.lib.digest_fixes.deploy("o/r#deploy.yml/deploy", touch, setting) with input as doc
}

test_the_instruction_fits_the_tool if {
	every case in [
		[{"tool": "ssh"}, {"in_compose_file": true}, "Compose file in a variable"],
		[{"tool": "pulumi"}, {}, "Pass it as a configuration value"],
		[{"tool": "git", "commits": ["a"]}, {}, "Write it to the manifests"],
		[{"tool": "aws"}, {}, "Set it in place of the tag."],
	] {
		advice := _deploy(case[0], case[1])
		contains(advice.fix, case[2])
		contains(advice.example, "needs.FILL_IN_JOB.outputs.digest")
	}
}

test_kamal_cannot_deploy_a_digest if startswith(_deploy({"tool": "kamal"}, {}).fix, "Kamal deploys tags")

test_a_base_image_is_recognized_by_its_name if {
	[name | some name in ["o/shop-base", "o/shop"]; data.lib.digest_fixes.is_base(name)] == ["o/shop-base"]
}
