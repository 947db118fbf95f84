# METADATA
# title: Production charts reference every container image by digest
# description: |
#   - To test the chart, `auditor` passes a digest in the same Helm value that the deployment uses, and
#     renders the chart.
#   - The control fails if a template ignores this value, for example by using only `image.tag`. It also fails
#     if a template replaces the digest.
#   - The post-renderers of Flux and the kustomizations around the chart are applied first (`changed_by`).
#     Other post-renderers give an unknown result.
#   - An image with both a tag and a digest passes, because the digest has priority.
#   - `auditor` passes the digest in the value that `digest_value` names, or in `image.digest`. If neither
#     exists, it uses the chart's other digest values. Argo CD and Flux must set the digest themselves.
#   - If the chart cannot be rendered, an image that ends with a known tag fails. Otherwise, the result is
#     unknown. So is that of an image that ends with an unresolved variable, such as `${IMAGE}`.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A production Helm chart can deploy the wrong image
#   summary: >-
#     Every container in a chart that is deployed to production must be rendered with a digest, including init
#     containers and sidecars. If the deployment sets a digest, the chart must use it.
#   severity: high
#   step: 3
#   prerequisite: 2
#   safeguard: false
#   essential: [deployed_by_digest]
#   aspects: [design]
#   subjects: [chart.production]
#   subjects_description: charts that are deployed to production
#   reads: [chart.containers, chart.given_digest]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     slsa-1.2: [threat-G]
#     ssdf-1.1: [PS.3.1]
#     cis-sscs-1.0: [5.1.7]
#     iso27001-2022: [A.8.9, A.8.19]
#     nis2-2024-2690: [6.3.1]
#   remediation: |
#     In the template, use the digest if a deployment sets one. Keep your own expressions for the repository
#     and the tag.
#   remediation_examples:
#     Helm template: data.lib.examples.workloads.image
#   examples:
#     passes: |
#       image: "{{ .Values.image.repository }}@{{ .Values.image.digest }}"
#     fails: |
#       image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"    # ignores the digest
#   added_in: "0.1.0"
package controls.digests.chart_renders_digest

import future.keywords.not

subjects contains id if some id, _ in _charts

failures contains {
	"subject": id, "message": message, "at": container.at,
	"fix": advice.fix, "example": advice.example,
	"absent": ["chart.containers" | regex.match(`\$\{[^{}]*\}$`, container.image)], "items": items,
} if {
	some id, chart in _charts
	is_array(chart.containers)
	some container in chart.containers
	container.digest == ""
	advice := _advice(chart, container)
	message := sprintf("Container `%v` in %v uses %v without a digest.", [
		container.container,
		data.lib.workloads.title(split(container.object, "/")[0], split(container.object, "/")[1]),
		_shown(chart, container),
	])
	items := data.lib.items.named("container", [container.object, container.container])
}

failures contains {
	"subject": id, "message": message, "at": chart.at, "absent": ["chart.containers"], "items": items,
} if {
	some id, chart in _charts
	is_array(chart.containers)
	is_string(chart.given_digest)
	chart.given_digest != ""
	digests := [container.digest | some container in chart.containers; is_string(container.digest)]
	count(digests) == count(chart.containers)
	count([digest | some digest in digests; digest in {"", chart.given_digest}]) == 0
	message := sprintf("No container uses the digest that deployments set in `%v`.", [chart.digest_value])
	items := data.lib.items.named("unused-value", [chart.digest_value])
}

# `IMAGE` stands for a name that the deployment sets.
_shown(chart, container) := "an image" if {
	regex.match(`(^|/)IMAGE(:|$)`, container.image)
} else := sprintf("`%v`", [regex.replace(container.image, `:[^:/@]*$`, "")]) if {
	_has_placeholder(chart, container)
} else := sprintf("`%v`", [container.image])

_has_placeholder(chart, _) if object.get(chart, "values", []) == []

# A chart is rendered with this tag if a deployment sets the tag with a variable.
_has_placeholder(_, container) if {
	regex.match(`:([^:/]*[^0-9.:/])?1\.0\.0([^0-9.:/][^:/]*)?$`, container.image)
}

_advice(chart, container) := advice if {
	advice := data.lib.pinning_fixes.delivered_chart(chart, container)
} else := {"fix": _fix(chart, container), "example": _example(chart, container)}

default _fix(_, _) := ""

# Locations in templates have no pointer.
_fix(chart, container) := fix if {
	object.get(container.at, "pointer", "") != ""
	fix := "This setting replaces the image of the chart. Add the digest here, or remove it."
} else := sprintf("Add the digest of the image. To find it, run `crane digest %v`.", [
	container.image,
]) if {
	_example(chart, container) != ""
}

default _example(_, _) := ""

# The digest that deployments set belongs to another image.
_example(chart, container) := "digest: FILL_IN_DIGEST" if {
	data.lib.pinning_fixes.is_images_entry(container.at)
} else := sprintf("%v@FILL_IN_DIGEST", [container.image]) if {
	object.get(container.at, "pointer", "") != ""
} else := sprintf("image: %v@FILL_IN_DIGEST", [container.image]) if {
	some other in chart.containers
	other.digest == chart.given_digest
	_name(other) != _name(container)
	_shown(chart, container) != "an image"
}

_name(container) := split(split(container.image, "@")[0], ":")[0]

_charts[id] := chart if {
	some id, chart in input.chart
	chart.production == true
}
