package lib.migrations_test

_hidden(touch, command, migrations) := count(found) if {
	unread := [{"at": {}, "command": command}]
	job := {"name": "j", "touches": [object.union({"at": {}}, touch)], "unread": unread}
	doc := {"job": {"o/r#p/j": job}, "migration": migrations, "scope": data.lib.sample_test.sound.scope}
	found := data.lib.migrations.hidden with input as doc
}

test_a_dispatch_may_run_the_migrations if {
	touch := {"verb": "change", "tool": "workflow_dispatch", "namespace": null}
	_hidden(touch, "", {"m": {}}) == 1
	_hidden(touch, "", {}) == 0
}

test_an_unread_script_may_run_the_migrations if {
	touch := {"verb": "deploy", "tool": "ops/ship", "unread": true, "production": "named"}
	_hidden(touch, "bun ops/ship", {"m": {}}) == 1
	_hidden(touch, "ops/ship@v1", {"m": {}}) == 0
	_hidden(object.union(touch, {"tool": "zork"}), "zork deploy", {"m": {}}) == 0
}
