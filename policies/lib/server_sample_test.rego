package lib.server_sample_test

_at := data.lib.sample_test.at

remark(message) := {"message": message, "at": _at}

# A document with one compliant fact of a gocdnext server, with other fields.
document(kind, fields) := {
	"as_of": "2026-11-24T14:30:00Z",
	"scope": {"production": {"repositories": ["o/r"], "secrets": ["PROD_*"]}},
	"job": {}, "pipeline": {},
	kind: {ids[kind]: object.union(object.union(_facts[kind], {"at": _at}), fields)},
}

# The same fact in a repository that is not in the scope.
elsewhere(kind, fields) := object.union(
	document(kind, fields),
	{"scope": {"production": {"repositories": ["o/other"]}}},
)

ids := {
	"ci_server": "organization/gocdnext/ci.example.com",
	"server_project": "o/r#projects/pay",
	"server_secret": "o/r#secrets/PROD_KUBECONFIG",
	"server_pipeline": "o/r#prod",
	"server_gate": "o/r#prod/approve-prod",
}

_facts := {
	"ci_server": {"url": "https://ci.example.com", "anonymous": false},
	"server_project": {"name": "pay", "pull_request_definitions": false},
	"server_secret": {
		"name": "PROD_KUBECONFIG", "inherited": false, "deploys": false, "written": "2026-10-01T09:00:00Z",
	},
	"server_pipeline": {
		"name": "prod", "production": true, "differences": [], "starts": [{"cause": "manual", "at": _at}],
		"schedules": [], "automatic_runs": [],
	},
	"server_gate": {
		"name": "approve-prod", "required": 2, "groups": ["release-approvers", "sre"], "people": ["ben", "eli"],
		"not_counted": [], "authors": [],
	},
}
