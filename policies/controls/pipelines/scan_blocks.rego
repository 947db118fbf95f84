# METADATA
# title: Security scans block vulnerabilities and leaked secrets
# description: |
#   - The control fails if a scan always exits with 0, is followed by `|| true`, or ignores one of these
#     severities: {severities}.
#   - The control also fails if an option or output format makes the scanner always succeed. Examples are
#     `--soft-fail`, `gosec -no-fail` and `govulncheck -format sarif`. Such a scan is allowed if another run
#     of the scanner in the job can fail.
#   - A command may ignore its findings if the job repeats the same scan, and that run can fail.
#   - An image scan that only writes a report is allowed if another scan of the same image can fail the job.
#     For Trivy, the next step can instead fail if `grep` finds the severities in the report.
#   - Separate scans of one image can cover different severities.
#   - In a release pipeline, the control fails if a scan identifies the image by tag, or if the image does not
#     come from the build.
#   - The control fails if a scan cannot find anything. For example, the scan might cover only operating
#     system packages, or a folder without dependencies. It might also skip the workspace or the lock file.
#   - The control also fails if a scan has no rules, allows everything, or covers only staged changes.
#   - Options, the variables `TRIVY_*` and `GRYPE_*`, and configuration files such as `trivy.yaml`,
#     `.gitleaks.toml` and `.grype.yaml` are evaluated.
#   - Files that exclude single findings, such as `.trivyignore`, `.gitleaksignore` and baselines, are not
#     evaluated. Have code owners review these files.
#   - A scan may ignore vulnerabilities that have no fix yet, as gocdnext's trivy plugin does by default. To
#     forbid this, set the parameter `unfixed` to `judged`.
#   - In GitHub Actions, `aquasecurity/trivy-action` fails only with `exit-code: "1"`, and uploading results
#     never fails. `trivy ... | tee report.txt` hides the exit code unless the step has `shell: bash`.
#   - In GitHub Actions, the control fails if a variable, input or commit message can skip only the scan. It
#     also fails if a later step publishes the image with `if: always()`.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: Security scans can miss problems or fail to block them
#   summary: >-
#     Security scans must fail the job when they find vulnerabilities of the configured severities or leaked
#     secrets. In release pipelines, image scans must use the digest of the released image.
#   severity: high
#   aspects: [design]
#   subjects: [job.scans]
#   subjects_description: jobs that scan for vulnerabilities, secrets or misconfigurations
#   reads: [job.scans]
#   looks_up:
#     - absent repository.remote
#     - absent hosted_repository.server
#     - job.pipeline
#     - pipeline.name
#     - absent job.builds
#     - absent job.publishes
#     - absent job.tag_creations
#     - absent job.digest_checks
#   per: repository
#   parameters:
#     severities:
#       default: [HIGH, CRITICAL]
#       schema: {type: array, items: {enum: [UNKNOWN, LOW, MEDIUM, HIGH, CRITICAL]}, uniqueItems: true}
#       description: Severities of vulnerabilities that must fail a scan.
#     unfixed:
#       default: ignored
#       schema: {enum: [ignored, judged]}
#       description: Whether scans may ignore vulnerabilities without a fix (`ignored`) or not (`judged`).
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.1]
#     osps-baseline: [OSPS-VM-05.03]
#     nist-800-53-r5: [CM-3(2)]
#     iso27001-2022: [A.8.8, A.8.29]
#     dora-2024-1774: [17(1)(a)]
#     nis2-2024-2690: [6.2.2(d), 6.10.1]
#     cra-2024-2847: [I(2)(a), II(1), II(3)]
#   remediation: |
#     Make the scan cover the whole change and fail the job. For an image, scan the digest that was built.
#   remediation_examples:
#     gocdnext: |
#       jobs:
#         trivy-image:
#           needs: [build]
#           uses: ghcr.io/klinux/gocdnext-plugin-trivy@v1
#           with:
#             scan-type: image
#             target: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
#             severity: HIGH,CRITICAL
#             exit-code: "1"
#     GitHub Actions: |
#       - uses: aquasecurity/trivy-action@ed142fd0673e97e23eac54620cfb913e5ce36c25 # v0.36.0
#         with:
#           image-ref: ghcr.io/my-org/my-app@${{ needs.build.outputs.digest }}
#           severity: HIGH,CRITICAL
#           exit-code: "1"
#   examples:
#     passes: |
#       with: {scan-type: image, severity: "HIGH,CRITICAL", exit-code: "1"}
#     fails: |
#       with: {scan-type: image, severity: "HIGH,CRITICAL", exit-code: "0"}    # reports, but succeeds
#   added_in: "0.1.0"
package controls.pipelines.scan_blocks

import future.keywords.not

subjects contains id if some id, _ in _jobs

failures contains {
	"subject": id, "message": message, "at": scan.at,
	"fix": advice.fix, "example": advice.example, "items": [sprintf("scan-with-%v", [scan.tool])],
} if {
	some id, job in _jobs
	some scan in job.scans
	scan.fails == false
	not _is_complemented(job, scan)
	message := data.lib.reasons.added(
		sprintf("The scan with %v in job `%v` cannot reliably stop the pipeline", [scan.tool, job.name]),
		scan.why,
	)
	advice := _exit_code(id, job, scan)
}

failures contains {
	"subject": id, "message": message, "at": scan.at,
	"fix": advice.fix, "example": advice.example, "items": items,
} if {
	some id, job in _jobs
	some scan in job.scans
	scan.finds == "vulnerabilities"
	is_array(scan.severities)
	count(scan.severities) > 0
	some severity in data.parameters["pipelines.scan_blocks"].severities
	not severity in scan.severities
	not _is_blocked_by_another(job, scan, severity)
	message := sprintf("The scan with %v in job `%v` ignores vulnerabilities of severity %v.", [
		scan.tool, job.name, severity,
	])
	severities := concat(",", data.parameters["pipelines.scan_blocks"].severities)
	advice := data.lib.ci.scan_input(id, job, scan, "severity", severities)
	items := [sprintf("scan-with-%v: ignores-%v", [scan.tool, severity])]
}

failures contains {
	"subject": id, "message": message, "at": scan.at,
	"fix": advice.fix, "example": advice.example, "items": items,
} if {
	some id, job in _jobs
	some scan in job.scans
	scan.ignores_unfixed == true
	data.parameters["pipelines.scan_blocks"].unfixed == "judged"
	message := sprintf("The scan with %v in job `%v` ignores vulnerabilities without a fix.", [
		scan.tool, job.name,
	])
	advice := data.lib.ci.scan_input(id, job, scan, "ignore-unfixed", "false")
	items := [sprintf("scan-with-%v: ignores-unfixed", [scan.tool])]
}

failures contains {
	"subject": id, "message": message, "at": scan.at, "absent": absent,
	"fix": data.lib.starter.sign_or_default(job, "Scan the digest that was built."),
	"values": ["target", scan.tool, scan.target.kind], "items": items,
} if {
	some id, job in _jobs
	some scan in job.scans
	scan.subject == "image"
	why := data.lib.traces.unsound(scan.target)
	absent := array.concat(data.lib.traces.absent(scan.target), _releases_unless(job.pipeline))
	message := sprintf("The scan with %v uses an image that is identified by %v.", [scan.tool, why])
	items := [sprintf("scan-with-%v: image-from-%v", [scan.tool, scan.target.kind])]
}

# Separate scans of one target can cover the severities.
_is_blocked_by_another(job, scan, severity) if {
	some other in job.scans
	other.fails == true
	scan.subject == "image"
	scan.target.text != ""
	[other.subject, other.finds, other.target] == [scan.subject, scan.finds, scan.target]
	severity in other.severities
}

# What could show that a pipeline releases nothing.  Undefined if this is certain.
_releases_unless(pipeline) := [] if {
	data.lib.pipelines.release[pipeline]
} else := ["job.publishes", "job.tag_creations"] if pipeline in _possible_releases

_possible_releases contains job.pipeline if {
	some job in input.job
	_may_release(job)
}

_may_release(job) if null in [job.publishes, job.tag_creations]

_may_release(job) if {
	is_array(job.publishes)
	some publish in job.publishes
	publish.tag == ""
	regex.match(`^\$([0-9A-Za-z_]+|\{[^{}]+\}|\{\{[^{}]*\}\})$`, publish.image)
}

# A scan of certain packages, beside a complete scan for vulnerabilities in the same pipeline.
_is_complemented(job, scan) if {
	scan.cause == "system_packages"
	some other_job in data.lib.pipelines.jobs(job.pipeline)
	is_array(other_job.scans)
	some other in other_job.scans
	other.subject == scan.subject
	other.finds == "vulnerabilities"
	other.fails == true
}

# A scan that only writes a report, beside a scan of the same image that fails the job.
_is_complemented(job, scan) if {
	scan.cause == "exit_code"
	scan.subject == "image"
	scan.target.text != ""
	some other in job.scans
	other.fails == true
	[other.subject, other.finds, other.target] == [scan.subject, scan.finds, scan.target]
}

# The same for files, which the same scanner reads again.
_is_complemented(job, scan) if {
	scan.cause == "exit_code"
	scan.subject != "image"
	some other in job.scans
	other.fails == true
	[other.tool, other.subject, other.finds, other.target] == [scan.tool, scan.subject, scan.finds, scan.target]
}

# A scan that only writes a report, beside a run of the same scanner that fails the job.
_is_complemented(job, scan) if {
	scan.cause == "report_only"
	some other in job.scans
	other.fails == true
	other.tool == scan.tool
}

# An optional scan, beside an equivalent scan that always runs.
_is_complemented(job, scan) if {
	scan.cause == "bypassed"
	some other in job.scans
	other.fails == true
	[other.subject, other.finds, other.target] == [scan.subject, scan.finds, scan.target]
}

_jobs[id] := job if {
	some id, job in data.lib.jobs.with_scans
	data.lib.jobs.in_scope[id]
}

_exit_code(id, job, scan) := data.lib.ci.scan_input(id, job, scan, "exit-code", "1") if {
	scan.cause == "exit_code"
} else := {"fix": _fail_or_repeat, "example": ""} if {
	scan.cause == "report_only"
} else := {"fix": "Remove the `if` that skips the scan or publishes after a failure.", "example": ""} if {
	scan.cause == "bypassed"
} else := {"fix": "", "example": ""}

_fail_or_repeat := "Make the scanner fail for findings. To keep the report, run it twice in this job."
