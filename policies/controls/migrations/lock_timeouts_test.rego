package controls.migrations.lock_timeouts_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_off := [{"message": "switches lock_timeout off", "at": _at}]

_document(of_job, of_file) := {
	"scope": {"production": {"repositories": []}},
	"job": {"o/r#prod/migrate": {"at": _at, "touches": [{"verb": "migrate", "disabled_timeouts": of_job}]}},
	"migration": {"o/r/migrations/001_x.sql": {"at": _at, "disabled_timeouts": of_file}},
}

test_pass_left_alone if {
	doc := _document([], [])
	count(data.controls.migrations.lock_timeouts.subjects) == 2 with input as doc
	count(data.controls.migrations.lock_timeouts.failures) == 0 with input as doc
}

test_fail_job if {
	doc := _document(_off, [])
	count(data.controls.migrations.lock_timeouts.failures) == 1 with input as doc
}

test_fail_file if {
	doc := _document([], _off)
	count(data.controls.migrations.lock_timeouts.failures) == 1 with input as doc
}

test_unknown_unread if {
	doc := _document(null, null)
	count(data.controls.migrations.lock_timeouts.subjects) == 2 with input as doc
	count(data.controls.migrations.lock_timeouts.failures) == 0 with input as doc
}

test_not_applicable_nothing if {
	doc := {"scope": {"production": {"repositories": []}}, "job": {}, "migration": {}}
	count(data.controls.migrations.lock_timeouts.subjects) == 0 with input as doc
}

test_unknown_only_if_the_job_may_migrate if {
	every change, expected in {"deploy": 1, "migrate": 2} {
		job := {"touches": null, "possible_changes": [change]}
		doc := object.union(_document([], []), {"job": {"o/r#prod/migrate": job}})
		count(data.controls.migrations.lock_timeouts.subjects) == expected with input as doc
	}
}
