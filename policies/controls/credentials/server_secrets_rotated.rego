# METADATA
# title: Production secrets in gocdnext are rotated within the {days}-day limit
# description: |
#   - A secret is evaluated if its name is in `scope.production.secrets`, or if a job uses it to change
#     production. This includes global secrets that a job of the project receives.
#   - The age is based on the time when the secret was last written on the server. `auditor` does not read
#     values, so it cannot tell whether the new value differs from the old one.
#   - If another secret store contains the value, the result is unknown.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/secrets/
#     description: Secrets
# custom:
#   risk: A production secret on the gocdnext server has not been rotated in time
#   summary: >-
#     Production secrets on the gocdnext server must be updated within the {days}-day limit. Requires `url` in
#     the gocdnext source.
#   severity: medium
#   step: 3
#   aspects: [implementation]
#   apart: true
#   subjects: [server_secret.name, server_secret.deploys]
#   subjects_description: production secrets on the gocdnext server
#   reads: [server_secret.written, server_secret.inherited]
#   per: repository
#   parameters:
#     days:
#       default: 90
#       schema: {type: integer, minimum: 1, maximum: 3650}
#       description: Maximum age of a secret in days.
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.1]
#     iso27001-2022: [A.5.17]
#     nis2-2024-2690: [11.6.2(c)]
#   remediation: |
#     Create a new password, key or token, and save it as the value of the secret on the gocdnext server. Then
#     revoke the old one. If possible, replace the secret with short-lived credentials (`id_tokens`).
#   examples:
#     passes: |
#       # as of 2026-11-24
#       {name: PROD_KUBECONFIG, updated_at: "2026-10-01T09:00:00Z"}
#     fails: |
#       # as of 2026-11-24
#       {name: PROD_KUBECONFIG, updated_at: "2026-03-01T09:00:00Z"}
#   added_in: "0.1.0"
package controls.credentials.server_secrets_rotated

subjects contains id if some id, _ in _secrets

failures contains {"subject": id, "message": message, "at": secret.at} if {
	some id, secret in _secrets
	is_string(secret.written)
	time.parse_rfc3339_ns(secret.written) < _limit
	message := sprintf("%v `%v` was last updated on %v, which exceeds the %v-day limit.", [
		_noun(secret), secret.name, substring(secret.written, 0, 10), _days,
	])
}

_secrets[id] := secret if {
	some id, secret in input.server_secret
	data.lib.scope.production_repository(id)
	_for_production(secret)
}

_for_production(secret) if data.lib.scope.production_secret(secret.name)

_for_production(secret) if secret.deploys == true

_noun(secret) := "Global secret" if {
	secret.inherited == true
} else := "Secret"

_limit := time.add_date(time.parse_rfc3339_ns(input.as_of), 0, 0, 0 - _days)

_days := data.parameters["credentials.server_secrets_rotated"].days
