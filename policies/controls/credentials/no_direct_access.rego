# METADATA
# title: People cannot change production workloads directly
# description: |
#   - The control fails if a user or group can create or change workloads in a production namespace. It also
#     fails if they can run commands in production Pods.
#   - The control also fails if a user or group can obtain such a permission, for example by impersonation or
#     with `bind` or `escalate`. Access to the token, Secret or Pod of a ServiceAccount that deploys counts
#     too.
#   - In a running cluster, it also fails if they can edit an Application, an ApplicationSet or an object of
#     Flux that production depends on. Argo CD's own roles are not evaluated.
#   - The control does not report ServiceAccounts themselves, or system accounts that belong to Kubernetes or
#     your cloud provider. It also skips the accounts in `scope.deployers` and `scope.machine_accounts`.
#     However, every account in `scope.people` is evaluated.
#   - The administrator groups that every cluster has, such as `system:masters`, are not evaluated.
#   - If no user or group has such access, the control passes for the cluster.
#   - Manifests are evaluated only if one of their bindings names a user or group of people.
# related_resources:
#   - ref: https://kubernetes.io/docs/concepts/security/rbac-good-practices/
#     description: Kubernetes, good practices for roles
# custom:
#   risk: A person can change production without a review or a pipeline
#   summary: >-
#     People must not be able to change production workloads or run commands in production Pods. This includes
#     access through a group or another account. Cloud IAM permissions are not checked.
#   severity: high
#   aspects: [design, implementation]
#   subjects: [cluster_access, cluster_user]
#   subjects_description: production clusters, and the users and groups that can change their workloads
#   reads: [cluster_user]
#   per: cluster
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.1, CC6.3]
#     nist-800-53-r5: [AC-3, CM-5]
#     iso27001-2022: [A.8.2]
#   remediation: |
#     Delete this binding, and give its subjects the role `view` instead. The role of an existing
#     binding cannot be changed. If a program uses the account, list it in `scope.deployers` in auditor.yaml.
#     For emergencies, you can keep one group with direct access and add a waiver for it. Add members to this
#     group only during an incident.
#   remediation_examples:
#     Kubernetes: |
#       roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
#   examples:
#     passes: |
#       kind: RoleBinding
#       metadata: {name: developers, namespace: prod}
#       roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
#       subjects: [{kind: Group, name: developers}]
#     fails: |
#       # each member can replace the image of a Deployment at any time
#       kind: RoleBinding
#       metadata: {name: emergencies, namespace: prod}
#       roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
#       subjects: [{kind: Group, name: developers}]
#   added_in: "0.1.0"
package controls.credentials.no_direct_access

import future.keywords.not

subjects contains id if some id, _ in input.cluster_user

subjects contains id if {
	some id, _ in input.cluster_access
	not _has_users(id)
}

failures contains {
	"subject": id, "message": message, "at": user.at,
	"items": user.namespaces, "amount": count(user.grants),
} if {
	some id, user in input.cluster_user
	statement := sprintf("%v can change production workloads in %v without a pipeline.", [
		_who(user.account),
		data.lib.words.joined([sprintf("`%v`", [name]) | some name in user.namespaces]),
	])
	message := concat(" ", array.concat([statement], [grant.message | some grant in user.grants]))
}

_has_users(cluster) if {
	some id, _ in input.cluster_user
	startswith(id, concat("", [cluster, "/people/"]))
}

_who(account) := "Everyone who can log in to the cluster" if {
	account == "group:system:authenticated"
} else := sprintf("Group `%v`", [trim_prefix(account, "group:")]) if {
	startswith(account, "group:")
} else := sprintf("User `%v`", [account])
