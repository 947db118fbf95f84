# METADATA
# title: Long-lived production Secrets are rotated within the {days}-day limit
# description: |
#   - The age of a Secret is the time since its last update. If Kubernetes recorded no update, it is the time
#     since the Secret was created.
#   - A Secret passes if cert-manager manages it, or if it is generated from an object such as an
#     ExternalSecret or a SealedSecret.
#   - The control skips empty Secrets, Helm's release records and bootstrap tokens. It also skips unused
#     ServiceAccount tokens that Kubernetes created.
#   - `auditor` cannot tell whether a Secret contains credentials or only settings.
#   - `auditor` requires permission to list Secrets, which also allows access to their values. It requests
#     only names, types and times.
# related_resources:
#   - ref: https://kubernetes.io/docs/concepts/security/secrets-good-practices/
#     description: Kubernetes, good practices for Secrets
# custom:
#   risk: A long-lived production Secret has not been rotated in time
#   summary: >-
#     Kubernetes Secrets in production namespaces must be updated within the {days}-day limit, unless a tool
#     such as cert-manager renews them. Requires `secrets: true` in the Kubernetes source.
#   severity: medium
#   step: 3
#   aspects: [implementation]
#   subjects: [secret]
#   subjects_description: Secrets with values in production namespaces
#   reads: [secret.changed, secret.renewed_by]
#   per: cluster
#   parameters:
#     days:
#       default: 365
#       schema: {type: integer, minimum: 1, maximum: 3650}
#       description: Maximum age of a Secret in days.
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.1]
#     iso27001-2022: [A.5.17]
#     nis2-2024-2690: [11.6.2(c)]
#   remediation: |
#     Create a new password, key or token, update the Secret, and restart the workloads that use it. Then
#     revoke the old one. Replace ServiceAccount tokens with short-lived tokens (`kubectl create token`). If
#     the Secret contains no credentials, use a ConfigMap instead, or add a waiver.
#   examples:
#     passes: |
#       # as of 2026-11-24
#       {name: db, type: Opaque, changed: "2026-03-01T09:00:00Z"}
#     fails: |
#       # as of 2026-11-24
#       {name: db, type: Opaque, changed: "2024-03-01T09:00:00Z"}
#   added_in: "0.1.0"
package controls.credentials.rotated

subjects contains id if some id, _ in input.secret

failures contains {"subject": id, "message": message, "at": secret.at} if {
	some id, secret in input.secret
	secret.renewed_by == ""
	time.parse_rfc3339_ns(secret.changed) < _limit
	updated := substring(secret.changed, 0, 10)
	message := sprintf("%v was last updated on %v, which exceeds the %v-day limit.", [
		_what(id, secret), updated, _days,
	])
}

_what(id, secret) := sprintf("The permanent ServiceAccount token in Secret `%v`", [name]) if {
	secret.type == "kubernetes.io/service-account-token"
	name := data.lib.fixes.name(id)
} else := sprintf("Secret `%v` (%v)", [data.lib.fixes.name(id), secret.type])

_limit := time.add_date(time.parse_rfc3339_ns(input.as_of), 0, 0, 0 - _days)

_days := data.parameters["credentials.rotated"].days
