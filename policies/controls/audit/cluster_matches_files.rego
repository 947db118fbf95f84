# METADATA
# title: The cluster matches its manifests
# description: |
#   - Manifests and cluster are compared if `auditor` reads both. Policy exceptions are compared too.
#   - The control compares only the fields that other controls evaluate.
#   - These differences are ignored: numbers of Pods, image tags (but not digests), labels of delivery tools,
#     defaults of the API server, injected containers, and the order of unordered lists.
#   - The control skips the hooks of delivery tools, and objects that a Kustomize overlay can change or
#     remove. It also skips the differences that a pending release or a rollback explains.
#   - For Argo CD and Flux, it compares the whole `spec` of each production delivery and source, except
#     defaults, intervals, timeouts and retries. For possible secrets, a finding names only the keys.
#   - It also reports a workload that is missing. `audit.containers_accounted` reports one that has another
#     image than its delivery sets.
#   - If the files define deliveries of a cluster, a production delivery that is in no file is a finding. The
#     root that applies these files is a note. Other objects that exist only in the cluster are skipped.
# custom:
#   risk: The cluster has drifted from its manifests
#   summary: >-
#     Production policies, namespaces, workloads, rollouts and deliveries must exist in the cluster as the
#     manifests define them. Expected differences, such as the replicas of an autoscaler, are ignored.
#   severity: medium
#   step: 3
#   aspects: [implementation]
#   subjects: [applied]
#   subjects_description: >-
#     policies, policy exceptions, and production namespaces, workloads, rollouts and deliveries in the
#     manifests of clusters that `auditor` reads
#   per: cluster
#   frameworks:
#     soc2-tsc-2017-2022: [CC4.2, CC7.1, CC8.1]
#     nist-800-53-r5: [CA-7, CM-3]
#     iso27001-2022: [A.8.9, A.8.32]
#     nis2-2024-2690: [6.3.1, 6.4.1]
#   remediation: |
#     Apply the manifest again with `kubectl apply -f FILE`, or update the manifest to match the cluster.
#     To see all changes first, run `kubectl diff -f FILE`. Flux reverts manual changes automatically, and so
#     does Argo CD with `selfHeal`.
#   examples:
#     passes: |
#       verifyImages: [{imageReferences: ["*"], failureAction: Enforce}]    # also in the cluster
#     fails: |
#       verifyImages: [{imageReferences: ["*"], failureAction: Enforce}]    # Audit in the cluster
#   added_in: "0.1.0"
package controls.audit.cluster_matches_files

subjects contains id if some id, _ in input.applied

failures contains object.union(_fix(found), {"subject": id, "message": message, "at": found.at}) if {
	some id, found in input.applied
	found.there == false
	message := sprintf("%v `%v` is missing from the cluster.", [found.kind, found.name])
}

failures contains {"subject": id, "message": message, "at": object.at, "fix": fix, "items": items} if {
	some id, object in input.applied
	items := ["in-no-file"]
	object.only_in_cluster == true
	message := sprintf("%v `%v` deploys%v to production, but no file defines it.", [
		object.kind, object.name,
		_address(object),
	])
	fix := "Add its manifest with a pull request, or delete it. If another repository has it, audit both."
}

failures contains object.union(_fix(found), {
	"subject": id, "message": message,
	"at": at, "items": items,
}) if {
	some id, found in input.applied
	is_array(found.differences)
	at := found.differences[0].at
	shown := [_describe(difference) | some index, difference in found.differences; index < _most]
	message := sprintf("%v `%v` differs from its manifest: %v.", [
		found.kind, found.name,
		concat("; ", array.concat(shown, _rest(count(found.differences) - _most))),
	])
	items := {difference.field | some difference in found.differences}
}

_address(found) := concat("", [" ", found.address]) if is_string(found.address)

else := ""

_fix(found) := {"fix": fix} if {
	command := data.lib.delivery_commands.sync(found.applied_by)
	fix := sprintf("Run `%v`, or change the file with a pull request.", [command])
} else := {"fix": fix} if {
	is_array(found.workloads)
	fix := sprintf("Restore %v `%v` from its file, or change the file with a pull request.", [
		found.kind,
		found.name,
	])
} else := {}

_describe(difference) := sprintf("`%v` in the cluster is not as in %v", [
	difference.field, difference.file,
]) if {
	difference.is_inline == true
} else := _text(difference)

_most := 5

_rest(number) := [sprintf("and %v", [data.lib.words.counted(number, "other field")])] if number > 0

_rest(number) := [] if number <= 0

_text(difference) := sprintf("`%v` is %v in the cluster, not %v as in %v", [
	difference.field, difference.live,
	difference.written, difference.file,
]) if {
	difference.written != ""
	difference.live != ""
}

_text(difference) := sprintf("`%v` is not set in the cluster, but is %v in %v", [
	difference.field, difference.written, difference.file,
]) if {
	difference.live == ""
}

_text(difference) := sprintf("`%v` is %v in the cluster, but is not set in %v", [
	difference.field, difference.live, difference.file,
]) if {
	difference.written == ""
	difference.live != ""
}
