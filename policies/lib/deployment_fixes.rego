package lib.deployment_fixes

# How a running Deployment gets a Rollout or Canary without losing its Pods or its Service.
# `owner` is the fact of the Deployment or of its chart, and `name` is the name of the Deployment.

# A Canary if the team has Flagger, and otherwise the starter's Rollouts.
add(owner, name) := advice if {
	advice := canary(owner, name)
} else := data.lib.starter.roll_out("Add a Rollout that takes over the Pods of the Deployment.")

# Undefined unless the team has Flagger.
canary(owner, name) := {
	"fix": concat("", [
		"Add a Canary in separate releases. The cluster needs Flagger and Prometheus. ", _keep_service(owner),
		" add the Canary, and remove the Service from your files, because Flagger takes it over.",
		" Keep the image in this release, because a new Canary skips its analysis.",
		" In a later release, remove `replicas` from the Deployment.", _canary_notes(owner),
	]),
	"example": data.lib.examples.slots.fill(data.lib.examples.flagger.canary, _names(owner, name)),
} if {
	owner.rollout_engine == "flagger"
}

_is_chart(owner) if owner.objects

_is_helm_release(owner) if {
	_is_chart(owner)
	owner.synced_by == "Flux"
}

_names(owner, name) := {"name": replace(name, "release-name", "{{ .Release.Name }}"), "in_namespace": ""} if {
	_is_chart(owner)
} else := {"name": name, "in_namespace": concat("", [", namespace: ", owner.namespace])}

_keep_service(owner) := concat("", [
	"First, release only the annotation `", _keeping_annotation(owner), "` on the Service. In the next release,",
]) if {
	_keeping_annotation(owner)
} else := "First,"

# Without it, the tool deletes the Service before Flagger creates its own.
_keeping_annotation(owner) := "argocd.argoproj.io/sync-options: Prune=false" if {
	owner.synced_by == "Argo CD"
} else := "helm.sh/resource-policy: keep" if {
	_is_chart(owner)
} else := "kustomize.toolkit.fluxcd.io/prune: disabled" if {
	owner.synced_by == "Flux"
}

_canary_notes(owner) := concat(" ", [" Raise `version` in `Chart.yaml` for each release.", _guide]) if {
	_is_helm_release(owner)
} else := concat("", [" ", _guide]) if {
	owner.synced_by
} else := ""

_guide := "For the whole order, run `auditor explain release-workflow gitops`."
