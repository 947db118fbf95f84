package lib.code_owners_test

_has_note(id, file) if {
	doc := {"repository": {"o/r": {}, "o/docs": {}, "o/.github": {}}}
	data.lib.code_owners.note(id, file) != "" with input as doc
}

test_only_paths_of_higher_precedence_replace_the_file if {
	replacing := {
		["o/r/CODEOWNERS", ".github/CODEOWNERS"],
		["o/r/docs/CODEOWNERS", "CODEOWNERS"],
		["o/.github/CODEOWNERS", ".github/CODEOWNERS"],
	}
	others := {["o/r/.github/CODEOWNERS", ".github/CODEOWNERS"], ["o/docs/CODEOWNERS", "CODEOWNERS"]}
	{pair | some pair in (replacing | others); _has_note(pair[0], pair[1])} == replacing
}

test_one_line_assigns_all_paths if {
	data.lib.code_owners.line("o/r/CODEOWNERS", "CODEOWNERS", "@o/a") == "CODEOWNERS  @o/a"
	data.lib.code_owners.target("o/r/CODEOWNERS", "CODEOWNERS") == "all files named `CODEOWNERS`"
}

test_other_paths_are_anchored if {
	data.lib.code_owners.line("o/r/charts/", "charts/a", "@o/a") == "/charts/  @o/a"
	data.lib.code_owners.target("o/r/charts/", "charts/a") == "`charts/`"
}
