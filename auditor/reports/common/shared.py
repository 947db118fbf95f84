"""What all formats share: the order of results, headlines, locations and reasons. For escaping, see `words`."""

import json
import posixpath
import re
from collections import Counter
from collections.abc import Collection, Mapping
from urllib.parse import quote

from auditor.model.control import SEVERITIES, Aspect, Severity, Status
from auditor.model.facts.deliveries import name_delivery
from auditor.model.ids import container_of
from auditor.model.place import At, Source
from auditor.model.record import ORGANIZATION, Record
from auditor.model.report import (
    DRIFT_PREFIX,
    NOT_OBSERVED,
    AskedControl,
    Finding,
    Report,
    Result,
    WaiverLine,
    needs_unconfigured_source,
)
from auditor.reports.common import assumptions, locations, regressions
from auditor.reports.common.words import ALL_STATUSES, KNOWN, encode_text, one_line, sentences, tally
from auditor.words import join_words, plural

WHOLE_CONTROL = "*"
"""Subject of a result that applies to the whole control."""

NO_REASON = "The report contains no reason."
"""Shown for an unknown result or an error without a reason."""

FAILED = frozenset({"fail", "waived", KNOWN})
"""The statuses of a result that does not meet its control."""

LEVELS = {"critical": "error", "high": "error", "medium": "warning", "low": "note"}
"""The level of alerts by severity."""

VERDICTS = ("passed", "failed", "error", "unknown", "not evaluated")
"""Exit code -> the verdict in all formats for people."""

_AT_OR_ABOVE = {
    "critical": "critical",
    "high": "high or critical",
    "medium": "medium, high or critical",
    "low": "low or higher",
}
"""Lowest severity that fails the run -> all severities that do."""

type Rank = tuple[bool, int, int, int, str, bool, str, str, str]
"""The sort key of a result."""

_SAFE_IN_URL = "/:?&=#%@+,;~.-_"
"""Characters that are not escaped in a URL."""
_PLAIN_YAML = re.compile(r"[A-Za-z0-9./_](?:[^\s:#\x00-\x1f]|:(?=\S)|(?<=\S)#| (?=[^\s#]))*", re.ASCII)
"""Text that YAML reads as it is."""
_SCHEME = re.compile(r"[A-Za-z][A-Za-z0-9+.-]*:")


class Cause(Record, frozen=True, kw_only=True):
    """The reason why a result is unknown."""

    reason: str
    missing: str = ""
    """Resource whose evidence could not be read. Empty if the reason is no gap, or is about no single resource."""
    hint: str = ""
    """What to do. Empty if there is no hint."""
    location: str = ""
    """Where the problem is. Empty if it is not known."""

    @property
    def text(self) -> str:
        """Return the reason with its resource."""
        return f"{self.missing}: {self.reason}" if self.missing else self.reason


def name_severities(fail_on: str) -> str:
    """Return the severities that affect the exit code: `high or critical`."""
    return _AT_OR_ABOVE.get(fail_on, one_line(fail_on))


def severity(report: Report, result: Result) -> Severity:
    return report.controls[result.control].severity


def rank(report: Report, result: Result) -> Rank:
    """Return a sort key for results, worst first. Enforced results come before advice. They are then sorted by status,
    severity, prerequisite and name. Within a control, drift comes first."""
    weight = -SEVERITIES.index(severity(report, result))
    return (
        not result.enforced,
        ALL_STATUSES.index(result.status),
        weight,
        report.controls[result.control].prerequisite or len(report.prerequisites) + 1,
        result.control,
        not (result.aspect == "implementation" and has_drift(result)),
        result.aspect,
        result.container,
        result.subject,
    )


def rank_in_control(result: Result) -> tuple[bool, int, bool, str, str, str]:
    """Return a faster key with the order of `rank`, for the results of one control."""
    return (
        not result.enforced,
        ALL_STATUSES.index(result.status),
        not (result.aspect == "implementation" and has_drift(result)),
        result.aspect,
        result.container,
        result.subject,
    )


def has_drift(result: Result) -> bool:
    """Return whether the manifests and the cluster have different results for the resource."""
    return result.about.startswith(DRIFT_PREFIX)


def worst_first(report: Report, statuses: Collection[str] = ALL_STATUSES) -> list[Result]:
    """Return the results with these statuses, sorted by `rank`."""
    return sorted((r for r in report.results if r.status in statuses), key=lambda result: rank(report, result))


def list_messages(result: Result) -> list[str]:
    """Return each message of a result once, on one line. Findings with the same message differ in location or fix."""
    return list(dict.fromkeys(one_line(finding.message) for finding in result.findings))


def headline(report: Report, result: Result) -> str:
    """Return the risk of a failed result, and the title of the control for any other. If the result depends on an
    assumed job, the sentence starts with this condition."""
    text = plain_headline(report, result)
    return assumptions.add_condition(text, result.assumed_jobs) if result.assumed_jobs else text


def plain_headline(report: Report, result: Result) -> str:
    """Return `headline` without a condition."""
    own_risk = next((finding.risk for finding in result.findings if finding.risk), "")
    if own_risk and result.status in FAILED:
        return one_line(own_risk)
    return control_headline(report.controls[result.control], result.status)


def control_headline(control: AskedControl, status: Status) -> str:
    """Return the risk of a failed control, and its title for any other status."""
    if status not in FAILED:
        return one_line(control.title)
    return one_line(control.risk) or f"Not met: {one_line(control.title)}"


def resource_label(result: Result, name: str = "") -> str:
    """Return the resource of a result for lists without details. It is marked if it was not seen in a running
    cluster, if it depends on an assumed job, or if the control does not apply to its process. `name` replaces the ID."""
    name = name or one_line(result.subject)
    if result.process:
        return f"{name} (the process is {result.process})"
    if result.assumed_jobs:
        return f"{name} ({assumptions.ASSUMED_JOB})"
    return f"{name} ({NOT_OBSERVED})" if is_unobserved(result) else name


def is_unobserved(result: Result) -> bool:
    """Return whether only files refer to the resource, and it was not seen in a running cluster."""
    return result.about.endswith(NOT_OBSERVED)


def waiver_subject(result: Result) -> str:
    """Return the subject as `auditor.yaml` accepts it in a waiver, in quotes only if YAML needs them."""
    subject = result.subject
    plain = subject.isprintable() and _PLAIN_YAML.fullmatch(subject)
    return subject if plain else json.dumps(subject, ensure_ascii=not subject.isprintable())


def specific_fixes(result: Result) -> list[str]:
    """Return the fixes of the findings of a result, without duplicates."""
    return list(dict.fromkeys(finding.whole_fix for finding in result.findings if finding.fix))


def fixes(report: Report, result: Result) -> list[str]:
    """Return how to fix a result. The fix of the control is added if a finding has none of its own."""
    specific = specific_fixes(result)
    if specific and all(finding.fix for finding in result.findings):
        return specific
    return [*specific, report.controls[result.control].fix]


def repository_path(report: Report, source: Source | None) -> str:
    """Return the path of a source from the root of the repository. Returns an empty string if the source is no file in
    it."""
    if (
        source is None or source.kind not in {"file", "configuration"} or not source.sha256 or source.page
    ):  # a file with a page belongs to another repository
        return ""
    uri = source.uri.replace("\\", "/")
    if _SCHEME.match(uri) or uri.startswith("/"):
        return ""
    path = posixpath.normpath(posixpath.join(report.checkout.path if report.checkout else "", uri))
    return "" if path in {".", ".."} or path.startswith(("../", "/")) else path


def location(report: Report, finding: Finding) -> str:
    """Return where people can see a finding: `file:line`, a page, or a command such as `kubectl get`."""
    return evidence_location(report, finding.at, finding.object_id)


def name_location(report: Report, finding: Finding) -> str:
    """Return `location`, but name an object of a cluster instead of the command that shows it."""
    source = report.sources.get(finding.at.source)
    if source is not None and source.kind == "configuration" and source.status == "assumed":
        return "the whole audit"  # there is no auditor.yaml to point to
    return name_object(report, finding) or location(report, finding) or "the whole audit"


def name_object(report: Report, finding: Finding) -> str:
    """Return `Deployment prod/pay in cluster production`. Returns an empty string unless a finding has such an object."""
    if not finding.object_id:
        return ""
    cluster = container_of(finding.object_id, report.containers)
    within = finding.object_id.removeprefix(f"{cluster}/")
    *namespace, kind, name = (name_delivery(within) or within).split("/")
    return one_line(f"{kind} {'/'.join([*namespace, name])} in cluster {cluster}")


def evidence_location(report: Report, at: At, object_id: str = "") -> str:
    """Return where people can see evidence, like `location`. Without a page and a command, return the recorded
    response."""
    source = report.sources.get(at.source)
    if source is not None and source.uri == ".":
        return "repository root"
    if source is None or source.kind != "live":
        return recorded_location(report, at)
    return page_url(report, at) or one_line(locations.live_location(source, object_id)) or recorded_location(report, at)


def key_path(at: At) -> str:
    """Return the key of a location, such as `jobs.deploy.steps[2].run`. Returns an empty string if it has none."""
    steps = (step.replace("~1", "/").replace("~0", "~") for step in at.pointer.split("/")[1:])
    return one_line("".join(f"[{step}]" if step.isdecimal() else f".{step}" for step in steps).removeprefix("."))


def is_live(report: Report, at: At) -> bool:
    """Return whether the evidence is a recorded response of a server, not a file."""
    return at.source in report.sources and report.sources[at.source].kind == "live"


def recorded_location(report: Report, at: At) -> str:
    """Return `file:line`, also for recorded responses. For a source that the report does not list, return its ID."""
    source = report.sources.get(at.source)
    uri = one_line(source.uri if source else at.source)
    return f"{uri}:{at.line}" if at.line else uri


def page_url(report: Report, at: At) -> str:
    """Return the URL of a location: the line of a file at its commit, or the page of a setting. Returns an empty string
    if there is none."""
    source = report.sources.get(at.source)
    if source is None or not (page := web_url(source.page)):
        return ""
    return f"{page}#L{at.line}" if at.line and source.kind == "file" else page


def checkout_url(report: Report, at: At, repository: str) -> str:
    """Return the URL of a line in the audited commit. Returns an empty string unless the checkout is a clone of
    `repository`, because its folder can contain other clones."""
    source, checkout = report.sources.get(at.source), report.checkout
    if source is None or checkout is None or not (path := repository_path(report, source)):
        return ""
    if source.kind != "configuration" and not checkout.uri.lower().endswith(f"/{repository.lower()}"):
        return ""
    page = web_url(f"{checkout.uri}/blob/{checkout.revision}/{quote(encode_text(path))}")
    return f"{page}#L{at.line}" if page and at.line else page


def web_url(page: str) -> str:
    """Return an escaped HTTP or HTTPS URL. Returns an empty string for anything else, which must not become a link."""
    return escape_url(page) if page.startswith(("https://", "http://")) else ""


def escape_url(page: str) -> str:
    """Return a URL in which every character is escaped that could end it. URLs can come from untrusted data."""
    return quote(encode_text(page), safe=_SAFE_IN_URL)


def unknown_reasons(report: Report, result: Result) -> list[Cause]:
    """Return the causes of an unknown result or an error. If the report contains none, return `NO_REASON`."""
    causes = []
    for reason in result.reasons:
        if reason.gap is not None:
            causes.append(explain_gap(report, reason.gap))
        elif reason.text:
            where = evidence_location(report, reason.at) if reason.at else ""
            causes.append(Cause(reason=one_line(reason.text), hint=one_line(reason.hint or ""), location=where))
    if not causes and result.status in ("unknown", "error"):
        causes.append(Cause(reason=NO_REASON))
    return list(dict.fromkeys(causes))


def plain_reasons(report: Report, result: Result) -> list[Cause]:
    """Return the reasons of an unknown result without their resources."""
    causes = unknown_reasons(report, result)
    return list(dict.fromkeys(Cause(reason=c.reason, hint=c.hint, location=c.location) for c in causes))


def explain_gap(report: Report, index: int) -> Cause:
    """Return whose evidence is missing, why, and what to do."""
    gap = report.gaps[index]
    where = evidence_location(report, At(source=gap.source, line=gap.line)) if gap.source else ""
    return Cause(
        reason=one_line(gap.reason),
        missing="" if gap.path == ORGANIZATION else one_line(gap.path),
        hint=one_line(gap.hint),
        location=where,
    )


def sentence(cause: Cause) -> str:
    """Return the reason and what to do, on one line."""
    return sentences([cause.text, cause.hint])


def reasons(report: Report, result: Result) -> list[str]:
    """Return each reason on one line."""
    return [sentence(cause) for cause in unknown_reasons(report, result)]


def short_reasons(report: Report, result: Result) -> list[str]:
    """Return each reason on one line without its resource, for texts that already name the resource."""
    return list(dict.fromkeys(sentences([cause.reason, cause.hint]) for cause in unknown_reasons(report, result)))


def waiver_of(report: Report, result: Result) -> WaiverLine | None:
    """Return the waiver of a result, or None."""
    return None if result.waiver is None else report.waivers[result.waiver]


def describe_waiver(report: Report, result: Result) -> str:
    """Return the waiver of a result on one line. Returns an empty string if there is none."""
    covering = waiver_of(report, result)
    if covering is None:
        return ""
    changes = f"for changes {accounts}, " if (accounts := describe_waived_accounts(covering)) else ""
    approved = f"approved by {covering.approved_by} according to auditor.yaml"
    return one_line(
        f"{covering.reason} ({changes}requested by {covering.requested_by}, {approved}, expires {covering.expires}; {covering.state})"
    )


def waived_resources(line: WaiverLine) -> str:
    """Return the resources that a waiver covers: `my-org/pay@*`, `changes by renovate[bot]`."""
    resources = line.subject or ", ".join(line.subjects)
    return one_line(f"{resources or 'changes'} {describe_waived_accounts(line)}")


def describe_waived_accounts(line: WaiverLine) -> str:
    """Return `by renovate[bot] that stamp[bot] approved`, without the parts that the waiver lacks."""
    authors = f"by {', '.join(line.authors)}" if line.authors else ""
    approvers = f"that {' or '.join(line.approvers)} approved" if line.approvers else ""
    return one_line(f"{authors} {approvers}".strip())


def unevaluated_aspects(report: Report) -> list[tuple[str, Aspect, str]]:
    """Return the control, aspect and reason of each aspect that was not evaluated."""
    return [
        (name, aspect, one_line(control.reason.get(aspect, "")) or "requires a data source")
        for name, control in sorted(report.controls.items())
        for aspect in control.aspects
        if aspect not in control.assessed
    ]


def count_evaluated(report: Report) -> tuple[int, int]:
    """Return the number of evaluated controls, and the number of all controls."""
    return sum(bool(control.assessed) for control in report.controls.values()), len(report.controls)


def select_verdict(exit_code: int, counts: Mapping[str, int]) -> int:
    """Return the index in `VERDICTS` for a run with these numbers of results. It is the exit code, except that a run has
    not passed if it has errors and decided nothing."""
    is_undecided = not any(counts.get(status) for status in ("pass", "fail", "waived", "known"))
    if not 0 <= exit_code < len(VERDICTS) or (exit_code == 0 and counts.get("error") and is_undecided):
        return VERDICTS.index("error")
    return exit_code


def verdict_code(report: Report) -> int:
    """Return the index in `VERDICTS` for a report."""
    return select_verdict(report.exit_code, Counter(result.status for result in report.results))


def verdict(report: Report) -> str:
    """Return the outcome of a run in a word or two."""
    code = verdict_code(report)
    return regressions.name_success(report) if report.regressions is not None and not code else VERDICTS[code]


def explain_verdict(report: Report) -> str:
    """Return why a run is not evaluated, or does not fail despite its findings or errors. Empty for other runs."""
    if report.exit_code == 4:
        if report.no_production is not None:
            return "It is unknown what belongs to production, so nothing there could be evaluated."
        if any(needs_unconfigured_source(result, report.gaps) for result in report.results):
            return "All results need a source that is not configured."
        step = "" if report.scope.running or report.only else " To audit a running cluster, add `--context NAME`."
        return f"No control found a resource that it could evaluate.{step}"
    if meaning := regressions.explain(report):
        return sentences([explain_errors(report), meaning[0].upper() + meaning[1:]])
    existing = {entry.key for entry in report.known if entry.state == "known"}
    reasons = {
        "in the baseline"
        if result.key in existing
        else f"below `--fail-on {one_line(report.fail_on)}`"
        if result.enforced
        else "advice"
        for result in (report.results if report.exit_code in (0, 3) else ())
        if result.status == "fail"
    }
    start = (
        "Missing evidence causes exit code 3. The findings are"
        if report.exit_code == 3
        else "The findings do not fail the run, because they are"
    )
    return sentences([explain_errors(report), f"{start} {join_words(sorted(reasons), 'or')}." if reasons else ""])


def explain_errors(report: Report) -> str:
    """Return a sentence that counts the enforced controls with an error in a run that does not fail. Empty otherwise."""
    results = report.results if report.exit_code in (0, 3) else ()
    controls = {result.control for result in results if result.status == "error" and result.enforced}
    return f"{plural(len(controls), 'control')} had an error, which does not fail the run." if controls else ""


def summary_line(report: Report) -> str:
    """Return `Failed: 12 failed, 4 passed. 40 of 52 controls evaluated.`"""
    return sentences(
        [f"{verdict(report).capitalize()}: {tally(report.summary)}", coverage(report), explain_verdict(report)]
    )


def coverage(report: Report) -> str:
    """Return `40 of 52 controls evaluated`."""
    evaluated, total_count = count_evaluated(report)
    return f"{evaluated} of {total_count} controls evaluated"
