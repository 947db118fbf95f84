package lib.triggers

# What starts a pipeline, as the subject of a sentence.

describe(start) := sprintf("%v, through job `%v`,", [sender, start.sender]) if {
	object.get(start, "sender", "") != ""
	sender := object.get(_causes, start.sender_cause, "An event")
} else := sprintf("Event `%v`", [start.event]) if {
	start.cause == "event"
} else := "A merged pull request" if {
	start.cause == "push"
	start.event in {"pull_request", "pull_request_target"}
} else := _events[start.event] if {
	_events[start.event]
} else := object.get(_causes, start.cause, start.cause)

# Events of GitHub whose cause is named after another event.
_events := {"release": "A release", "merge_group": "The merge queue"}

_causes := {
	"push": "A push",
	"tag": "A tag",
	"pull_request": "A pull request",
	"upstream": "Another pipeline",
	"schedule": "A schedule",
	"poll": "Polling of the repository",
	"dispatch": "A request to the GitHub API",
	"comment": "A comment",
}

# The start of a pipeline that needs the least from a person, in the middle of a sentence.  Undefined if none
# is known.
weakest(pipeline) := concat("", [lower(substring(text, 0, 1)), substring(text, 1, -1)]) if {
	is_array(pipeline.starts)
	ranked := {[start.cause != "pull_request", start.cause != "push", name] |
		some start in pipeline.starts
		_causes[start.cause]
		name := describe(object.remove(start, ["sender"]))
	}
	count(ranked) > 0
	text := min(ranked)[2]
} else := "a manual run" if {
	data.lib.pipelines.starts_by(pipeline, "manual")
}
