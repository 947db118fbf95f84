# The commands of Argo CD and Flux that fixes name.
package lib.delivery_commands

_sync_commands := {
	"Application": "argocd app sync NAME",
	"HelmRelease": "flux reconcile helmrelease NAME -n SPACE --force",
	"Kustomization": "flux reconcile kustomization NAME -n SPACE",
}

# The command that applies Git again, for KIND/NAMESPACE/NAME of a delivery.
sync(delivery) := replace(replace(_sync_commands[kind], "NAME", name), "SPACE", namespace) if {
	[kind, namespace, name] := split(delivery, "/")
}
