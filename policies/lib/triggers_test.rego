package lib.triggers_test

import future.keywords.not

_weakest(causes) := data.lib.triggers.weakest({"starts": [{"cause": cause} | some cause in causes]})

test_the_weakest_start_needs_the_least_from_a_person if {
	_weakest(["manual", "push", "pull_request"]) == "a pull request"
	_weakest(["schedule", "push"]) == "a push"
	_weakest(["manual", "tag"]) == "a tag"
	_weakest(["manual"]) == "a manual run"
	not _weakest(["call"])
}
