# METADATA
# title: Pipeline files are valid, and every setting takes effect
# description: |
#   - The control reports every key, value or YAML document that the CI system rejects or ignores.
#   - GitHub runs no job of a workflow that it rejects. Examples are an unknown key, a missing job in `needs`,
#     and `environment` beside `uses` in a job. GitHub also rejects a called workflow that needs more
#     permissions than its caller has. If the caller uses the repository's default permissions, this check
#     needs the source `github`.
#   - If `auditor` does not recognize a key, the result is unknown, because the CI system may support the key.
#     If you set `version: "0.93"` for gocdnext, every unknown key is a finding.
#   - gocdnext rejects a file with `exclude_pr_author`, `oidc` or `strategy.matrix`.
#   - gocdnext ignores `include`, a second YAML document, and `approval:` without a value. It also
#     ignores `require-digest-match` if the plugin's name includes its registry.
#   - In gocdnext, `${{ NAME }}` in a variable can refer only to `CI_*` and to the secrets of the job.
#     To refer to another variable, use `${{ vars.NAME }}` (since gocdnext 0.110).
#   - A rejected file never makes another control pass. That control's result is unknown instead.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/reference/yaml/
#     description: Pipeline files of gocdnext
#   - ref: https://docs.github.com/actions/reference/workflows-and-actions/workflow-syntax
#     description: Workflow syntax of GitHub Actions
# custom:
#   risk: A pipeline file is rejected, or some of its settings are ignored
#   summary: >-
#     Pipeline files may contain only settings that the product supports. GitHub does not run a workflow
#     that it rejects. If gocdnext rejects one file, it ignores the whole folder and keeps running the earlier
#     pipelines.
#   severity: high
#   step: 1
#   aspects: [design]
#   apart: true
#   subjects: [pipeline_file]
#   subjects_description: files in the pipeline folder
#   reads: [pipeline_file.refused, pipeline_file.ignored]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     cis-sscs-1.0: [2.3.6]
#     nist-800-53-r5: [CM-3]
#     iso27001-2022: [A.8.9]
#     nis2-2024-2690: [6.3.1]
#   remediation: |
#     Use a supported setting, or add what the setting refers to, such as a job in `needs`. If the file cannot
#     be parsed, correct it at the location of the finding.
#   remediation_examples:
#     gocdnext server with another version, in auditor.yaml: |
#       sources:
#         gocdnext: {path: .gocdnext, version: "0.93"}
#   examples:
#     passes: |
#       approval: {approver_groups: [release-approvers, sre], required: 2}
#     fails: |
#       # gocdnext rejects the file, because it does not support exclude_pr_author
#       approval: {approver_groups: [release-approvers], required: 2, exclude_pr_author: true}
#   added_in: "0.1.0"
package controls.pipelines.honoured_keys

import future.keywords.not

subjects contains id if some id, _ in _files

failures contains {
	"subject": id, "message": message, "at": remark.at,
	"risk": _risk(file), "fix": _fix(file, field, remark), "items": items,
} if {
	some id, file in _files
	not [file.refused, file.ignored] == [[], []]
	some field, effect in _effects(file)
	is_array(file[field])
	some remark in file[field]
	message := data.lib.reasons.added(effect, _sentence(remark.message))
	items := data.lib.items.quoted(field, remark.message)
}

_sentence(text) := data.lib.words.capital(text) if {
	regex.match(`[.?]$`, text)
} else := sprintf("%v.", [data.lib.words.capital(text)])

# Findings are sorted by their messages, so that rejected files come first.
_effects(file) := {
	"refused": sprintf("The file is rejected by %v", [_product(file)]),
	"ignored": "The setting does not work as written",
}

_product(file) := "GitHub" if {
	data.lib.ci.is_github(file)
} else := data.lib.ci.system(file)

# One risk for all findings of a file: the most serious one.
_risk(file) := "GitHub rejects a workflow file, so none of its jobs run" if {
	data.lib.ci.is_github(file)
	is_array(file.refused)
	count(file.refused) > 0
} else := "gocdnext rejects a pipeline file and keeps running earlier versions" if {
	data.lib.ci.is_gocdnext(file)
	is_array(file.refused)
	count(file.refused) > 0
} else := "The CI system rejects a pipeline file" if {
	is_array(file.refused)
	count(file.refused) > 0
} else := "A setting in a pipeline file does not work as written"

# The remediation of the control applies to all other findings.
_fix(file, "refused", remark) := text if {
	data.lib.ci.is_github(file)
	text := "Correct the file at this location. Until then, GitHub runs no job of it."
} else := "Correct the file at this location. Until then, gocdnext loads no file of this folder." if {
	data.lib.ci.is_gocdnext(file)
	remark.cause == "syntax"
} else := ""

_fix(_, "ignored", remark) := text if {
	remark.cause == "fixed_variable"
	text := "Set the version to deploy here, such as `TAG: v1.4.0`, and change it for each release."
} else := ""

_files[id] := file if {
	some id, file in input.pipeline_file
	data.lib.scope.production_file(id)
}
