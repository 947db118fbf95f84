package lib.deployments_test

_at := data.lib.sample_test.at

id := "o/r#deployments/7"

# An approval by a person who wrote no deployed commit, with other fields.
approval(login, fields) := object.union({"by": login, "machine": false, "author": false, "at": _at}, fields)

# A deployment that dana started and eli approved, with other fields.
document(fields) := data.lib.sample_test.hosted({"deployment": {id: object.union(_deployment, fields)}})

_deployment := {
	"at": _at, "environment": "production", "commit": "3f2a9c1b7d10ffff", "when": "2026-11-20T09:00:00Z",
	"started_by": ["dana"], "required": 1, "approvals": [approval("eli", {})], "one_of": false,
	"other_reviews": [], "bypass": "",
}

gocdnext_id := "o/r#deployments/production/prod-12"

# The start of messages about it.
start := "Deployment `prod-12` of `v1.4.0` to `production` on 2026-11-20 "

# An approval at the gate of that deployment, with other fields.
vote(name, fields) := approval(name, object.union({"gate": "approve-prod", "commit": ""}, fields))

# An approval gate that requires 2 approvals, with other fields.
gate(fields) := object.union({"name": "approve-prod", "required": 2, "enforced": 2, "at": _at}, fields)

# A deployment of gocdnext that dana started and ben and eli approved, with other fields.
gocdnext(fields) := data.lib.sample_test.hosted({"deployment": {gocdnext_id: deployment}}) if {
	deployment := object.union(_gocdnext, fields)
}

_gocdnext := object.union(_deployment, {
	"product": "gocdnext", "version": "v1.4.0", "required": 2, "gates": [gate({})],
	"approvals": [vote("ben", {}), vote("eli", {})], "early_approvals": [], "bypass_details": [], "freezes": [],
})

_name(fields) := data.lib.deployments.named(gocdnext_id, object.union(_gocdnext, fields))

test_a_digest_is_shortened if {
	digest := concat("", array.concat(["sha256:"], ["5e" | some _ in numbers.range(1, 32)]))
	_name({"version": digest}) == "Deployment `prod-12` of `sha256:5e5e5e5e5e5e` to `production` on 2026-11-20"
}

test_the_commit_replaces_a_missing_version if {
	every version in ["", _deployment.commit] {
		_name({"version": version}) == "Deployment `prod-12` of commit 3f2a9c1 to `production` on 2026-11-20"
	}
}

test_a_deleted_run_has_no_commit if {
	_name({"version": "", "commit": ""}) == "Deployment `prod-12` to `production` on 2026-11-20"
}

test_only_gocdnext_deployments_in_scope_are_listed if {
	doc := object.union(gocdnext({}), {"scope": {"production": {"repositories": ["o/other"]}}})
	count(data.lib.deployments.of_gocdnext) == 0 with input as doc
}

test_only_repositories_in_scope_are_listed if {
	doc := object.union(document({}), {"scope": {"production": {"repositories": ["o/other"]}}})
	count(data.lib.deployments.gated) == 0 with input as doc
}
