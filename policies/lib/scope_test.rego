package lib.scope_test

import future.keywords.not

test_a_name_with_an_expression_matches_only_itself if {
	name := "prod-${{ inputs.regions[0] }}"
	data.lib.scope.named([name], name)
	not data.lib.scope.named([name], "prod-eu")
}

test_prefixes_and_other_globs if {
	names := {"", "prod", "prod-eu", "prod/eu", "eu-prod", "eu-prod-1", null}
	_named(["prod*"], names) == {"prod", "prod-eu", "prod/eu"}
	_named(["*-prod*"], names) == {"eu-prod", "eu-prod-1"}
	_named(["*"], names) == names - {"", null}
}

_named(patterns, names) := {name | some name in names; data.lib.scope.named(patterns, name)}
