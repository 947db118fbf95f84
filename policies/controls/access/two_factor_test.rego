package controls.access.two_factor_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_failures(without, complete) := [failure | some failure in found] if {
	coverage := {"at": _at, "organization": "o", "without": without, "complete": complete}
	doc := {"two_factor_coverage": {"organization/accounts/o": coverage}}
	found := data.controls.access.two_factor.failures with input as doc
	data.controls.access.two_factor.subjects == {"organization/accounts/o"} with input as doc
}

test_pass_all_accounts_have_a_second_factor if {
	_failures(0, true) == []
}

test_fail_one_account if {
	[failure] := _failures(1, true)
	failure.message == "1 account that can change production in `o` has no second factor."
}

test_fail_with_an_incomplete_list if {
	[failure] := _failures(2, null)
	failure.message == "2 accounts that can change production in `o` have no second factor."
}

test_unknown_incomplete_list if {
	[failure] := _failures(0, null)
	failure.absent == ["two_factor_coverage.complete", "other accounts"]
}

test_not_applicable_without_services if {
	doc := {"two_factor_coverage": {}}
	count(data.controls.access.two_factor.subjects) == 0 with input as doc
}
