# METADATA
# title: No running container differs from Git or is unexplained
# description: |
#   - The control evaluates the Pods, not only their templates. This includes init containers, ephemeral
#     containers and image volumes.
#   - A container differs if it has another image than its template or than Git, if Git no longer has its
#     workload, or if its image or manifest comes from a commit that is not merged.
#   - A container is unexplained if it is ephemeral, if no template or webhook defines it, or if it is a third
#     party's image in a Pod without an owner or in place of a first-party image.
#   - A Pod of an earlier revision passes, unless no merged commit has had its image.
#   - A template with another image than Git fails even if no Pod runs. `ignoreDifferences` changes no result.
#   - A container that cannot be traced to a commit passes. The inventory lists it as "not traced".
#   - A finding removes the ✓ of its service for signatures, digests and SBOM.
# related_resources:
#   - ref: https://kubernetes.io/docs/concepts/workloads/pods/#pod-update-and-replacement
#     description: Kubernetes, Pod update and replacement
# custom:
#   risk: Production runs a container that was not reviewed
#   summary: >-
#     Each container of a production Pod must run the image that its template and Git define. Any other
#     container has skipped review.
#   severity: high
#   step: 3
#   aspects: [implementation]
#   subjects: [running_containers]
#   subjects_description: workloads with running Pods in production namespaces
#   reads: [running_containers.containers]
#   per: cluster
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.1, CC8.1]
#     nist-800-53-r5: [CA-7, CM-3]
#     iso27001-2022: [A.8.9, A.8.32]
#     nis2-2024-2690: [6.3.1, 6.4.1]
#   remediation: |
#     Find out who started the container. Then replace its Pod with `kubectl delete pod NAME`, or sync its
#     delivery. To keep the container, add it to the manifest with a pull request.
#   examples:
#     passes: |
#       kubectl rollout restart deployment my-app
#     fails: |
#       kubectl set image pod/my-app-x7k2p app=other:1    # the Deployment still shows the old image
#   added_in: "2.0.0"
package controls.audit.containers_accounted

subjects contains id if some id, _ in input.running_containers

failures contains {"subject": id, "message": message, "at": container.at, "fix": fix, "items": items} if {
	some id, workload in input.running_containers
	is_array(workload.containers)
	failing := [each | some each in workload.containers; each.state in {"differs", "unexplained"}]

	# A tag can have several digests, which are one finding.
	some [name, image] in {[each.name, each.image] | some each in failing}
	container := [each | some each in failing; each.name == name; each.image == image][0]
	message := sprintf("Container `%v` of %v `%v`. %v", [
		name, _place(workload, container),
		image, container.reason,
	])
	fix := _fix(workload, container)
	items := data.lib.items.named("container", [name, _accepted_image(container)])
}

# A vendor updates its sidecar. Any other container is accepted only in the version that two people have seen.
_accepted_image(container) := data.lib.items.image(container.image) if {
	container.source == "added"
	container.role != "ephemeral"
	container.own == false
} else := container.image

_place(workload, container) := sprintf("%v `%v` has the image", [workload.kind, workload.name]) if {
	container.pod == ""
} else := sprintf("Pod `%v` and of %v more runs", [container.pod, container.pods - 1]) if {
	container.pods > 1
} else := sprintf("Pod `%v` runs", [container.pod])

_fix(workload, container) := _run(_delete(workload.kind, workload.name, workload.namespace)) if {
	container.in_git == "removed"
} else := sprintf("End the debugging session, or run `%v`.", [command]) if {
	container.role == "ephemeral"
	command := _delete("pod", container.pod, workload.namespace)
} else := _run(_delete("pod", container.pod, workload.namespace)) if {
	container.source in {"added", "edited", "no_owner"}
} else := sprintf("Delete the Job of this Pod. To find it, run `kubectl describe pod %v -n %v`.", [
	container.pod, workload.namespace,
]) if {
	container.source == "manual"
} else := "Merge the commit with a pull request, or deploy a commit that is merged." if {
	_is_unmerged(container)
} else := sprintf("Complete the rollout. To see why it has not replaced the Pod, run `%v`.", [command]) if {
	container.source == "earlier"
	command := sprintf("kubectl describe %v %v -n %v", [lower(workload.kind), workload.name, workload.namespace])
} else := _run(data.lib.delivery_commands.sync(workload.applied_by)) if {
	container.in_git == "other"
} else := "Apply the manifest again with `kubectl apply -f FILE`, or change it with a pull request."

_is_unmerged(container) if container.in_git == "unmerged"

_is_unmerged(container) if container.commit.branch == ""

_delete(kind, name, namespace) := sprintf("kubectl delete %v %v -n %v", [lower(kind), name, namespace])

_run(command) := sprintf("Run `%v`, or add the container to Git with a pull request.", [command])
