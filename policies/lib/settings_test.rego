package lib.settings_test

import future.keywords.not

_id := "my-org/pay@main"

test_commands_for_custom_policies if {
	advice := data.lib.settings.reviews(_id, "main", "reviews", "two", {"approvals": 2, "last": true})
	contains(advice.example, `"required_approving_review_count": 2`)
	contains(advice.example, `"name": "main: two"`)
	contains(data.lib.settings.checks(_id, "main", ["test"]), `"context": "test"`)
}
