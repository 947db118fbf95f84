# The entry point for plain OPA: `data.auditor.failures`, with an evidence document as the input (README.md).
# `auditor` does not load this file.  It selects the same facts for each control in auditor/policy/shards.py.
package auditor

import future.keywords.not

# A failure with `absent` is based on missing facts of these types.  It is uncertain if they could not be read.
failures contains {
	"control": id, "aspect": aspect, "subject": failure.subject, "message": failure.message,
	"absent": object.get(failure, "absent", []),
} if {
	some origin in {"any", "file", "live", "history"}
	some container, type in _containers
	controls := _controls(origin, container, type)
	count(controls) > 0
	found := _evaluate(controls, _document(origin, container, type))
	some [id, aspect, failure] in found
	_belongs_to(id, failure.subject, container)
}

# Otherwise, a report or an empty file would give an empty list.
failures contains {"error": "The input is not a complete evidence document. Create it with `auditor collect`."} if {
	some key in ["containers", "configuration", "readable"]
	not input[key]
}

_evaluate(controls, document) := found if {
	parameters := object.union(data.parameters, input.configuration.controls.parameters)
	found := {[id, aspect, failure] |
		some [id, aspect] in controls
		[family, name] := split(id, ".")
		some failure in data.controls[family][name].failures
	} with input as document with data.parameters as parameters
}

# The controls that evaluate facts of this origin in a container, each with its aspect.
_controls(origin, container, type) := {[id, aspect] |
	some id, control in data.catalog
	type in control.containers
	some aspect, origin_of_aspect in control.origins
	origin_of_aspect == origin
	_matches(id, input.configuration.controls.select)
	not _matches(id, input.configuration.controls.ignore)
	some process in control.processes
	process in _processes(container, type)
}

_matches(id, patterns) if {
	some pattern in patterns
	glob.match(pattern, null, id)
}

_processes(container, "repository") := {data.lib.services.process(container)}

_processes(_, type) := {data.lib.services.process(name) | some name in _services} if type != "repository"

_services := names if {
	names := {name | some name, "repository" in input.containers}
	count(names) > 0
} else := {""}

# A control for both repositories and clusters reports a resource only in the container of this resource.
_belongs_to(id, subject, container) if {
	count(data.catalog[id].containers) == 1
} else if {
	_container_of(subject) == container
}

# The input of the controls: the facts of one origin that are visible from a container.
_document(origin, container, type) := object.union(
	{"as_of": input.as_of, "period": input.period, "scope": input.scope},
	{kind: facts |
		some kind in data.fact_types
		facts := {id: fact | some id, fact in _facts[origin][kind]; _is_visible(_container[id], container, type)}
	},
)

_is_visible(owner, container, type) if {
	owner in {container, "organization"}
} else if {
	type == "organization"
} else if {
	[type, _containers[owner]] == ["repository", "cluster"]
}

# Origin -> fact type -> ID -> fact.  `input.live` contains the facts of running clusters.  For the origins "live"
# and "any", they replace the other facts about these clusters.
_facts[origin][kind][id] := fact if {
	some origin in {"live", "any"}
	some kind, facts in input.live
	some id, fact in facts
}

_facts[origin][kind][id] := fact if {
	some kind in data.fact_types
	some id, fact in input[kind]
	some origin in {fact.origin, "any"}
	not _is_replaced(origin, kind, id)
}

_is_replaced(origin, kind, id) if {
	origin in {"live", "any"}
	input.live[kind][id]
} else if {
	origin == "any"
	kind in input.observed[_container[id]]
}

_container[id] := _container_of(id) if {
	some kind in data.fact_types
	some facts in [input[kind], object.get(input, ["live", kind], {})]
	some id, _ in facts
}

_containers := object.union(input.containers, {"organization": "organization"})

# The repository or cluster whose name is the longest start of an ID.
_container_of(id) := max(names) if {
	names := {name |
		some name, _ in input.containers
		startswith(id, name)
		substring(id, count(name), 1) in {"", "/", "#", "@", "|"}
	}
	count(names) > 0
} else := "organization"
