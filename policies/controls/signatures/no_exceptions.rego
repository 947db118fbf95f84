# METADATA
# title: No exception exempts production images from verification
# description: |
#   - The control fails if an exception, alone or together with others, lets a production image bypass
#     verification.
#   - PolicyExceptions, skip lists, resource filters, excluded accounts, webhook selectors and match
#     conditions are evaluated.
#   - A PolicyException that Kyverno ignores does not count.
#   - A label such as `webhooks.knative.dev/exclude` can exclude a namespace from a webhook. This control
#     reports such labels. If a namespace lacks the label that turns verification on,
#     `signatures.admission_policy` reports it.
#   - Exceptions are evaluated only for namespaces in which a policy enforces image verification.
#     `signatures.admission_policy` fails instead.
# related_resources:
#   - ref: https://kyverno.io/docs/guides/exceptions/
#     description: Kyverno, policy exceptions
#   - ref: https://kyverno.io/docs/installation/customization/
#     description: Kyverno, ConfigMap and flags
# custom:
#   risk: Some production images can bypass signature verification
#   summary: >-
#     Policy exceptions, skip lists, excluded accounts and webhook filters must not exempt production images
#     from signature verification. For a temporary exception, add a waiver to `auditor.yaml`.
#   severity: high
#   aspects: [design, implementation]
#   prerequisite: 1
#   safeguard: false
#   subjects: [exemption]
#   subjects_description: exceptions from image verification that can apply to Pods
#   reads: [exemption.in_force, exemption.lets_past]
#   per: cluster
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.1, CC6.8, CC7.1]
#     slsa-1.2: [verifying-artifacts]
#     ssdf-1.1: [PS.2.1]
#     cis-sscs-1.0: [4.3.2, 5.1.6]
#     cis-github-1.2.0: [4.3.2]
#     iso27001-2022: [A.8.19]
#     nis2-2024-2690: [6.9.2]
#   remediation: |
#     Remove the exception, or limit it to namespaces and images outside production. If you need the exception
#     for a limited time, add a waiver.
#   remediation_examples:
#     auditor.yaml: |
#       waivers:
#         - control: signatures.no_exceptions
#           subject: default/prod/PolicyException/debug
#           items: ["ghcr.io/my-org/* in namespace prod"]
#           reason: Debugging until the January release
#           requested_by: ana
#           approved_by: ben
#           expires: 2027-01-31
#   examples:
#     passes: |
#       # no PolicyException, skip list, filter or opt-out label applies to production Pods
#     fails: |
#       kind: PolicyException
#       spec:
#         exceptions: [{policyName: require-signature, ruleNames: ["*"]}]
#         match: {any: [{resources: {kinds: [Pod], namespaces: [prod]}}]}
#   added_in: "0.1.0"
package controls.signatures.no_exceptions

import future.keywords.not

subjects contains id if {
	some id, exemption in input.exemption
	not exemption.moot
}

failures contains {"subject": id, "message": message, "at": exemption.at, "items": items} if {
	some id, exemption in input.exemption
	exemption.in_force == true
	is_array(exemption.lets_past)
	count(exemption.lets_past) > 0
	message := sprintf("%v. The exemption affects %v.", [
		trim_suffix(_how(exemption.how), "."),
		concat(", ", [_images(covered) | some covered in exemption.lets_past]),
	])
	items := {item | some covered in exemption.lets_past; some item in _items(covered, exemption)}
}

# "PATTERN in namespace NAMESPACE", followed by what the exemption selects among these images and their Pods.
_items(covered, exemption) := [sprintf("%v: exempts %v", [_place(covered), each]) |
	some each in exemption.selects
] if {
	count(exemption.selects) > 0
} else := [_place(covered)]

_place(covered) := regex.replace(covered, `^[^/]*/([^|]*)\|(.*)$`, "$2 in namespace $1")

# Images of a namespace, by the ID of their coverage: CLUSTER/NAMESPACE|PATTERN.
_images(covered) := sprintf("`%v` in namespace `%v`", [parts[1], split(parts[0], "/")[1]]) if {
	parts := split(covered, "|")
}

_how(how) := how if is_string(how)

_how(null) := "The exception exempts Pods from verification"
