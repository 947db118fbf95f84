package lib.deployments

# Deployments in the audit period to environments with an approval gate: id -> deployment.
gated[id] := deployment if {
	some id, deployment in input.deployment
	is_number(deployment.required)
	deployment.required > 0
	data.lib.scope.production_repository(id)
}

# Deployments of gocdnext in the audit period: id -> deployment.
of_gocdnext[id] := deployment if {
	some id, deployment in input.deployment
	is_gocdnext(deployment)
	data.lib.scope.production_repository(id)
}

# Those for which an approval gate was approved.
through_gates[id] := deployment if {
	some id, deployment in of_gocdnext
	is_array(deployment.gates)
	count(deployment.gates) > 0
}

is_gocdnext(deployment) if deployment.product == "gocdnext"

# The deployment is known to have passed its gate without an approval.
bypassed(deployment) if deployment.bypass in {"rejected", "unapproved", "outside", "repeated", "joined"}

# The name of a deployment at the start of a message.
called(deployment) := sprintf("The deployment of commit %v to `%v` on %v", [
	substring(deployment.commit, 0, 7), deployment.environment, substring(deployment.when, 0, 10),
])

# The same for both CI systems.  For gocdnext, it contains the pipeline, the run and the version.
named(id, deployment) := sprintf("Deployment `%v`%v to `%v` on %v", [
	data.lib.fixes.name(id), _content(deployment), deployment.environment, substring(deployment.when, 0, 10),
]) if {
	is_gocdnext(deployment)
} else := called(deployment)

# A digest is shortened to 12 digits.
_content(deployment) := sprintf(" of `%v`", [version]) if {
	deployment.version != ""
	deployment.version != deployment.commit
	version := regex.replace(deployment.version, `(sha256:[0-9a-f]{12})[0-9a-f]{52}`, "$1")
} else := sprintf(" of commit %v", [substring(deployment.commit, 0, 7)]) if {
	deployment.commit != ""
} else := ""

# The fix for a deployment without the necessary approvals.
review_now := concat(" ", [
	"Have another person review the deployment now,", "and record the result as a waiver in auditor.yaml.",
])
