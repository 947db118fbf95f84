package lib.services_test

# The same document with the process `reviewed`.
reviewed(document) := object.union(document, {"scope": {"process": "reviewed"}})

_services := {
	"O/Shop": {"jobs": [], "process": "gated"},
	"o/shop/api": {"jobs": [], "process": "reviewed"},
	"o/site": {"deployed_by": "Vercel"},
	"o/s*": {"jobs": [], "process": "reviewed"},
	"o/sto*": {"jobs": [], "process": "gated"},
	"local": {"jobs": [], "process": "reviewed"},
}

_process(scope, id) := process if {
	doc := {"scope": scope}
	process := data.lib.services.process(id) with input as doc
}

test_the_default_is_gated if _process({}, "o/shop") == "gated"

test_an_entry_outranks_the_top_level_process if {
	scope := {"process": "reviewed", "services": _services}
	_process(scope, "o/shop#deploy.yml/deploy") == "gated"
	_process(scope, "o/site@main") == "reviewed"
	_process(scope, "o/other") == "reviewed"
}

test_the_most_specific_entry_decides if {
	scope := {"services": _services}
	_process(scope, "o/shop/web") == "gated"
	_process(scope, "o/shop/api#main/deploy") == "reviewed"
	_process(scope, "o/site") == "gated"
	_process(scope, "o/search") == "reviewed"
	_process(scope, "o/store") == "gated"
	_process(scope, "local#main") == "reviewed"
}

test_only_production_false_ends_the_production_branch if {
	doc := {
		"scope": {
			"production": {"repositories": []},
			"services": {"o/*": {"jobs": [], "production": false}, "o/shared": {"jobs": []}},
		},
		"hosted_repository": {"o/docs": {}, "o/shared": {}},
		"repository": {"o/docs": {}, "o/shared": {}},
	}
	object.keys(data.lib.hosting.repositories) == {"o/shared"} with input as doc
	object.keys(data.lib.repositories.production) == {"o/shared"} with input as doc
}
