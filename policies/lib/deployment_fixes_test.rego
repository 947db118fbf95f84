package lib.deployment_fixes_test

import future.keywords.not

_chart := {"objects": []}

_manifest := {"name": "web", "namespace": "prod"}

_add(owner, fields) := data.lib.deployment_fixes.add(object.union(owner, fields), "web")

test_each_tool_keeps_the_service_with_its_own_annotation if {
	every case in [
		[_chart, {}, "helm.sh/resource-policy: keep"],
		[_chart, {"synced_by": "Flux"}, "helm.sh/resource-policy: keep"],
		[_chart, {"synced_by": "Argo CD"}, "Prune=false"],
		[_manifest, {"synced_by": "Flux"}, "prune: disabled"],
		[_manifest, {}, "First, add the Canary"],
	] {
		advice := _add(case[0], object.union(case[1], {"rollout_engine": "flagger"}))
		contains(advice.fix, case[2])
		contains(advice.example, "kind: Canary")
	}
}

test_a_team_without_flagger_gets_the_starter if {
	every owner in [_chart, _manifest] { endswith(_add(owner, {"synced_by": "Flux"}).fix, "--starter 2`.") }
}
