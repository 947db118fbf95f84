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

# An object in a message.  Helm uses `release-name` if the name of the release is unknown, so the rest of the
# name identifies the object.
title(kind, name) := sprintf("the %v of the Helm release", [kind]) if {
	name == "release-name"
} else := sprintf("%v `%v`", [kind, regex.replace(name, `release-name-|-release-name`, "")])
