package controls.audit.containers_accounted_test

_id := "default/prod/Deployment/pay"

_container := {
	"name": "app", "image": "docker.io/other/pay:1", "digest": "sha256:0", "pod": "pay-x7k2p",
	"at": {"source": "pods", "line": 3}, "source": "template", "in_git": "",
	"role": "container", "own": false, "pods": 1,
	"state": "differs", "reason": "Its template has `pay:2`.",
}

_document(changes) := {"running_containers": {_id: {
	"namespace": "prod", "kind": "Deployment", "name": "pay", "applied_by": "Application/argocd/pay",
	"containers": [object.union(_container, change) | some change in changes],
}}}

_failures(changes) := found if {
	doc := _document(changes)
	found := [each | some each in data.controls.audit.containers_accounted.failures] with input as doc
}

test_pass_unless_it_differs_or_is_unexplained if {
	changes := [{"state": state} | some state in ["reviewed", "third_party", "not_traced"]]
	_failures(changes) == []
	doc := _document(changes)
	data.controls.audit.containers_accounted.subjects == {_id} with input as doc
}

test_fail_names_the_pod_and_both_images if {
	[failure] := _failures([{"source": "edited"}])
	startswith(failure.message, "Container `app` of Pod `pay-x7k2p` runs `docker.io/other/pay:1`.")
	endswith(failure.message, " Its template has `pay:2`.")
}

test_fail_has_the_version_in_its_item_except_for_a_sidecar if {
	every case in [
		[{"source": "edited"}, "container: app docker.io/other/pay:1"],
		[{"source": "added", "role": "ephemeral"}, "container: app docker.io/other/pay:1"],
		[{"source": "added", "own": true}, "container: app docker.io/other/pay:1"],
		[{"source": "added"}, "container: app docker.io/other/pay"],
	] {
		_failures([case[0]])[0].items == [case[1]]
	}
}

test_fail_counts_the_other_pods if contains(_failures([{"pods": 3}])[0].message, "`pay-x7k2p` and of 2 more")

test_fail_names_a_template_without_pods if {
	[failure] := _failures([{"pod": "", "in_git": "other"}])
	startswith(failure.message, "Container `app` of Deployment `pay` has the image")
}

test_fail_once_for_each_name_and_image if {
	count(_failures([{}, {"digest": "sha256:1", "pod": "pay-b7wqz"}])) == 1
	count(_failures([{}, {"name": "tap", "state": "unexplained"}])) == 2
}

test_fail_has_a_fix_for_its_cause if {
	every case in [
		[{"source": "edited"}, "kubectl delete pod pay-x7k2p -n prod"],
		[{"source": "added", "role": "ephemeral"}, "End the debugging session"],
		[{"in_git": "removed"}, "kubectl delete deployment pay -n prod"],
		[{"source": "manual"}, "Delete the Job"],
		[{"in_git": "unmerged"}, "Merge the commit"],
		[{"commit": {"branch": ""}}, "Merge the commit"],
		[{"source": "earlier", "in_git": "other"}, "kubectl describe deployment pay -n prod"],
		[{"in_git": "other"}, "argocd app sync pay"],
		[{"state": "unexplained"}, "kubectl apply"],
	] {
		contains(_failures([case[0]])[0].fix, case[1])
	}
}

test_unknown_containers_give_no_failure if {
	doc := {"running_containers": {_id: {"containers": null}}}
	count(data.controls.audit.containers_accounted.failures) == 0 with input as doc
	data.controls.audit.containers_accounted.subjects == {_id} with input as doc
}
