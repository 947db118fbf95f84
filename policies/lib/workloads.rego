package lib.workloads

import future.keywords.not

# Containers with first-party images in production workloads that have not completed: id -> containers.
own_containers[id] := containers if {
	some id, workload in input.workload
	data.lib.scope.production_namespace(workload.namespace)
	not workload.ended
	is_array(workload.containers)
	containers := [container | some container in workload.containers; container.own == true]
	count(containers) > 0
}

# The name of an object for messages.  Helm uses `release-name` if the name of the release is unknown.
shown(name) := replace(name, "release-name", "RELEASE")
