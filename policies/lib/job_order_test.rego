package lib.job_order_test

_job(name, stage, needs) := {
	"name": name, "pipeline": "o/r#prod", "product": "gocdnext", "stage": stage,
	"needs": [_id(each) | some each in needs], "after": [_id(each) | some each in needs],
}

_id(name) := concat("/", ["o/r#prod", name])

# The migration runs in a later stage, and needs the deployment.
_document(others) := {
	"pipeline": {"o/r#prod": {"stages": ["gate", "deploy", "migrate"]}},
	"job": {_id(job.name): job |
		some job in array.concat(others, [
			_job("approve", "gate", []), _job("deploy", "deploy", ["approve"]),
			_job("migrate", "migrate", ["deploy"]),
		])
	},
}

test_a_stage_with_only_migrations_moves if {
	doc := _document([])
	advice := data.lib.job_order.advice({_id("deploy")}, {_id("migrate")}) with input as doc
	contains(advice.fix, "In `stages`, move `migrate` before `deploy`.")
	contains(advice.fix, "Remove `deploy` from `needs` of job `migrate`.")
	contains(advice.example, "stages: [gate, migrate, deploy]")
	contains(advice.example, "migrate:\n    needs: [approve]")
}

test_a_job_moves_if_its_stage_has_others if {
	doc := _document([_job("report", "migrate", [])])
	advice := data.lib.job_order.advice({_id("deploy")}, {_id("migrate")}) with input as doc
	contains(advice.fix, "Move job `migrate` to stage `deploy`.")
}

test_a_later_job_keeps_its_order if {
	late := {_id("migrate"): _job("migrate", "deploy", ["deploy"])}
	doc := object.union(_document([_job("smoke", "deploy", ["migrate"])]), {"job": late})
	advice := data.lib.job_order.advice({_id("deploy")}, {_id("migrate")}) with input as doc
	contains(advice.fix, "Also add `deploy` to `needs` of job `smoke`")
}

test_a_job_cannot_wait_for_itself if {
	doc := _document([])
	advice := data.lib.job_order.advice({_id("deploy")}, {_id("deploy")}) with input as doc
	startswith(advice.fix, "Move the steps that must run first from job `deploy` to a new job.")
}
