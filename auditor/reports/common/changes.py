"""Texts and groups for a comparison with an older report. All formats share them."""

from collections import Counter
from collections.abc import Iterable, Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.comparison import (
    FAILING,
    SHOWN_WITH_FINDINGS,
    Change,
    Comparison,
    Difference,
    SettingChange,
)
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Key
from auditor.model.gap import Gap
from auditor.model.report import Report, Result
from auditor.readers.text.times import seconds_between
from auditor.reports.common import no_production, repeated, services
from auditor.reports.common.causes import changes_rules
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.shared import (
    Cause,
    control_headline,
    explain_gap,
    name_severities,
    short_reasons,
    unknown_reasons,
)
from auditor.reports.common.shared import headline as headline_of
from auditor.reports.common.words import format_time, one_line, sentences
from auditor.words import capitalize, plural, shorten_list

Group = list[tuple[Difference, Result | None]]
"""Differences that have everything in common but the resource, with their current results."""

_MOST_UNREAD = 5

NAMES: dict[Change, str] = {
    "newly failing": "new finding",
    "worse": "worse finding",
    "newly unknown": "new unknown result",
    "no longer judged": "resource no longer evaluated",
    "newly not assessed": "control no longer evaluated",
    "fails otherwise": "finding with another reason",
    "out of period": "unfixed finding outside the audit period",
    "accepted": "finding accepted by the rules",
    "fixed": "fixed finding",
    "gone": "removed resource",
    "waived": "newly waived finding",
    "now known": "result no longer unknown",
}
"""The name of each change in all texts."""
NEW_QUESTION = "new open question"
_NEW_SAFEGUARD = "finding about a new, incomplete safeguard"
_UPGRADE_NAMES = {
    "newly failing": "newly detected",
    "worse": "more detected",
    "fails otherwise": "reworded",
    "newly unknown": "now unknown",
    "now known": "now known",
    "waived": "now waived",
}
"""The name of each change that only another version of `auditor` causes."""


def headline(comparison: Comparison) -> str:
    """Return `2 new findings, 1 fixed finding. Unchanged: 14 findings.`"""
    return " ".join(f"{text}." for text in headlines(comparison) if text)


def headlines(comparison: Comparison) -> tuple[str, str]:
    """Return what changed, and which findings and unknown results did not change. The second text is empty if there are
    none."""
    differences = count_all(comparison)
    unchanged = comparison.unchanged
    unknown = unchanged.get("unknown", 0) + unchanged.get("error", 0)
    unchanged_texts = [plural(unchanged["fail"], "finding")] if unchanged.get("fail") else []
    unchanged_texts += [plural(unknown, "unknown result")] if unknown else []
    nothing = (
        "No results changed" if comparison.settings or comparison.services or comparison.marks else "No differences"
    )
    return ", ".join(differences) or nothing, f"Unchanged: {' and '.join(unchanged_texts)}" if unchanged_texts else ""


def count_all(comparison: Comparison) -> list[str]:
    """Return what changed, the worst first. Removed resources are counted only if no other result changed."""
    notable = [one for one in comparison.differences if one.shown_as != "gone" or one.upgrade == "only"]
    differences = count_differences(notable or comparison.differences)
    regressions = len(count_differences(one for one in notable if one.is_regression))
    differences[regressions:regressions] = change_marks.count_losses(comparison)
    if lower := [entry for entry in comparison.fewer_people if entry.before != entry.after]:
        differences.append(services.count_fewer(lower))
    elif opened := {change.service for change in comparison.services if change.opened}:
        differences.append(_count_opened(comparison, opened))
    if not comparison.of_change and (rules := sum(map(changes_rules, comparison.causes))):
        differences.append(plural(rules, "change of the rules", "changes of the rules"))
    broken = [one_line(setting.file) for setting in comparison.settings if setting.breaks]
    if broken:
        differences.insert(0, f"{', '.join(broken)} can no longer be loaded")
    if comparison.unread:
        differences.append(f"cannot evaluate {_unread_files(comparison)}")
        differences[0] = capitalize(differences[0])
    elif is_undecided(comparison):
        differences.insert(0, "The check cannot decide")
    return differences


def is_undecided(comparison: Comparison) -> bool:
    """Return whether a check has found nothing worse, but cannot determine an effect of the change."""
    has_questions = any(one.is_regression and one.change not in FAILING for one in comparison.differences)
    return comparison.exit_code == 3 and bool(comparison.unreviewed or (comparison.undecided and not has_questions))


def _count_opened(comparison: Comparison, opened: set[str]) -> str:
    """Return `1 service has a new path`, or `may have` unless the number of people is a finding for each service."""
    proven = {entry.service for entry in comparison.fewer_people} | {
        one.subject for one in comparison.differences if one.control == PEOPLE_CONTROL and one.change in FAILING
    }
    if opened <= proven:
        return plural(len(opened), "service has a new path", "services have a new path")
    return f"{plural(len(opened), 'service')} may have a new path"


def count_differences(differences: Iterable[Difference]) -> list[str]:
    """Return `2 new findings`, `1 fixed finding`."""
    counted: set[tuple[str, object]] = set()
    by_upgrade = []
    for one in differences:
        if one.upgrade == "only":
            by_upgrade.append(one)
        elif one.is_question and one.questions:
            counted.update((describe_type(one), question) for question in one.questions)
        else:
            counted.add((describe_type(one), one.control if one.change == "newly not assessed" else one.key))
    counts: Counter[str] = Counter(name for name, _ in counted)
    names = list(NAMES.values())
    names.insert(names.index(NAMES["newly unknown"]), NEW_QUESTION)
    names.insert(names.index(NAMES["fails otherwise"]), _NEW_SAFEGUARD)
    texts = [_count_text(counts[name], name) for name in names if counts[name]]
    findings = sum(one.change in FAILING for one in by_upgrade)
    return [*texts, *([count_by_upgrade(len(by_upgrade), findings)] if by_upgrade else [])]


def count_by_upgrade(results: int, findings: int = 0) -> str:
    """Return `12 results differ only because of the version of auditor (3 newly detected findings)`."""
    detected = f" ({plural(findings, 'newly detected finding')})" if findings else ""
    return f"{plural(results, 'result differs', 'results differ')} only because of the version of `auditor`{detected}"


def name_by_upgrade(change: str, before: str | None) -> str:
    """Return the name of a change that only another version of `auditor` causes. It is no regression and no fix."""
    return _UPGRADE_NAMES.get(change, "no longer detected" if before == "fail" else "no longer evaluated")


def describe_type(difference: Difference) -> str:
    """Return the name of a change for people, such as `new finding`."""
    if difference.upgrade == "only":
        return "open question" if difference.is_question else name_by_upgrade(difference.change, difference.before)
    if difference.new_safeguard:
        return _NEW_SAFEGUARD
    return NEW_QUESTION if difference.is_question else NAMES[difference.shown_as]


def _unread_files(comparison: Comparison) -> str:
    """Return the changed files that cannot be evaluated: `helmfile.yaml (helmfile) and 2 more`."""
    files = [f"{one_line(file)} ({entry.product})" for entry in comparison.unread for file in entry.files]
    return shorten_list(files, _MOST_UNREAD)


def explain_unread(report: Report, comparison: Comparison) -> list[str]:
    """Return why changed files cannot be evaluated and what to do, unless a difference shows this."""
    if not comparison.unread_gaps:
        return []
    keys = {difference.key for difference in comparison.differences}
    shown = {
        cause.reason for result in report.results if result.key in keys for cause in unknown_reasons(report, result)
    }
    causes = (explain_gap(report, number) for number in comparison.unread_gaps)
    texts = (sentences([cause.reason, cause.hint]) for cause in causes if cause.reason not in shown)
    return list(dict.fromkeys(texts))[:_MOST_UNREAD]


def _count_text(number: int, name: str) -> str:
    """Return `1 new finding`, `2 resources no longer evaluated`."""
    noun = next(word for word in ("finding", "result", "resource", "control", "question") if word in name)
    return plural(number, name, name.replace(noun, f"{noun}s", 1))


def outcome(comparison: Comparison) -> str:
    """Return what the exit code means, as the rest of a sentence."""
    if comparison.exit_code == 3 and any(loss.regression for loss in comparison.lost_evidence or ()):
        return "the change removes the evidence for a prerequisite"
    if is_undecided(comparison):
        return "an effect of the change is unknown"
    return {
        0: "no regression",
        3: "there is a new open question"
        if any(one.is_question and one.is_regression for one in comparison.differences)
        else "at least one result is newly unknown, or a resource is no longer evaluated",
    }.get(comparison.exit_code, "at least one finding is new or worse, or the change weakens the audit")


def basis(report: Report, comparison: Comparison) -> str:
    """Return what is compared, and what affects the exit code."""
    old = comparison.old
    times = f" of {format_time(old.as_of)}" if old.as_of != report.as_of else ""
    level = (
        "All severities affect"
        if report.fail_on == "low"
        else f"Only severity {name_severities(report.fail_on)} affects"
    )
    text = f"Compared with {one_line(old.name)}{times}. {level} the exit code.{_other_evidence(report)}"
    return sentences([text, no_production.sentence(report)])


def _other_evidence(report: Report) -> str:
    """Return where the evidence of live systems comes from: ` Evidence that is not in files here is from evidence.json,
    which is 17 hours old.`"""
    world = report.world
    if world is None:
        return ""
    if world.unread:
        return f" Evidence that is not in files here is unknown: {sentences([one_line(world.unread)])}"
    return f" Evidence that is not in files here is from {one_line(world.name)}{_age(world.as_of, report.as_of)}."


def _age(as_of: str, now: str) -> str:
    """Return `, which is 17 hours old`."""
    try:
        hours = seconds_between(as_of, now) // 3600
    except ValueError:
        return ""
    if hours < 1:
        return ", which is less than an hour old"
    return f", which is {plural(hours, 'hour') if hours < 48 else plural(hours // 24, 'day')} old"


def describe_setting(setting_change: SettingChange) -> str:
    """Return a change to the audit configuration, and its code owners: `Changed. This audit used the version before the
    change. Owned by @acme/security.`"""
    change = capitalize(sentences([one_line(setting_change.change)]))
    version = "" if setting_change.is_applied else " This audit used the version before the change."
    return f"{change}{version} {_describe_owners(setting_change)}"


def _describe_owners(setting_change: SettingChange) -> str:
    if not setting_change.owners:
        return "CODEOWNERS has no owner for it."
    owned = f"Owned by {', '.join(map(one_line, setting_change.owners))}"
    if setting_change.owner_review is False:
        return f"{owned}, but the target branch does not require a review from code owners."
    if setting_change.owner_review is UNSET and setting_change.switches_off:
        return f"{owned}, but it is unknown whether the target branch requires this review."
    return f"{owned}."


def list_acceptances(comparison: Comparison) -> list[str]:
    """Return the waivers and confirmations that a change adds or edits."""
    return [one_line(text) for setting in comparison.settings for text in setting.accepts or ()]


def describe_setting_fix(setting_change: SettingChange) -> str:
    """Return what to do about a change that `weakens` the audit."""
    if setting_change.breaks:
        return "Correct the file."
    if setting_change.unread_review:
        return (
            "Require the review from code owners in a ruleset, which any token can read. Then run the check with a token "
            "and the source `github`, or with `--evidence`."
        )
    if setting_change.owners:
        return (
            'If the change is correct, turn on "Require review from Code Owners" for the target branch under Settings > '
            "Rules > Rulesets, and run the check again. If no one else can review it, an administrator must merge it "
            "despite the failed check. Otherwise, undo the change."
        )
    return (
        f"If the change is correct, first merge a pull request that adds `/{one_line(setting_change.file)} @OWNER` to "
        "CODEOWNERS. The check then passes, and that owner reviews the change. Otherwise, undo the change."
    )


def weakens(setting_change: SettingChange) -> bool:
    """Return whether the change prevents audits, or disables checks without a proven review from a code owner."""
    return setting_change.is_weaker or bool(setting_change.unread_review)


def results_by_key(report: Report, differences: Iterable[Difference] | None = None) -> dict[Key, Result]:
    """Return the results of the report by control, aspect and subject. With `differences`, only those of their
    resources."""
    subjects = None if differences is None else {difference.subject for difference in differences}
    results = (*report.joined, *report.results)  # the two sides of a defect can change in different ways
    return {result.key: result for result in results if subjects is None or result.subject in subjects}


def group_alike(
    report: Report, differences: Iterable[Difference], current: Mapping[Key, Result], *, by_severity: bool = True
) -> list[Group]:
    """Return the differences with their current results, grouped if only the resource differs. With `by_severity`, new
    and worse findings come first, by severity."""
    groups: dict[object, Group] = {}
    for difference in sorted(differences, key=lambda difference: by_severity and _severity_order(report, difference)):
        result = None if difference.is_question or find_entry_error(report, difference) else current.get(difference.key)
        presentation = difference.shown_as, difference.upgrade, difference.is_question and difference.why
        key = difference.control, difference.aspect, presentation, _identify_content(result)
        groups.setdefault(key, []).append((difference, result))
    return list(groups.values())


def _identify_content(result: Result | None) -> object:
    """Return a key that is equal for results with the same findings, reasons and description."""
    if result is None:
        return (), (), ""
    findings = tuple((finding.message, finding.at, finding.whole_fix) for finding in result.findings)
    return findings, tuple((reason.gap, reason.text) for reason in result.reasons), result.about


def group_repeated(
    report: Report, differences: Iterable[Difference], current: Mapping[Key, Result], *, by_severity: bool = True
) -> list[Group]:
    """Return the groups of `group_alike`. Groups that repeat in many repositories become one, for formats for people."""
    groups = group_alike(report, differences, current, by_severity=by_severity)
    numbers: dict[Key, int] = {}
    by_change: dict[object, list[Result]] = {}
    for number, group in enumerate(groups):
        for difference, result in group:
            if result is not None:
                numbers[result.key] = number
                by_change.setdefault((difference.change, difference.why, difference.upgrade), []).append(
                    with_new_findings(result, difference)
                )
    first_of: dict[int, int] = {}
    for results in by_change.values():
        for same in repeated.group(report, results):
            for result in same:
                first_of.setdefault(numbers[result.key], numbers[same[0].key])
    merged: dict[int, Group] = {}
    for number, group in enumerate(groups):
        merged.setdefault(first_of.get(number, number), []).extend(group)
    return list(merged.values())


def is_widespread(report: Report, group: Group) -> bool:
    """Return whether a group is in so many repositories that only examples are shown."""
    return repeated.is_widespread(report, [result for _, result in group if result is not None])


def _severity_order(report: Report, difference: Difference) -> int:
    """Return a sort key that puts new and worse findings first, by severity."""
    control = report.controls.get(difference.control)
    return -SEVERITIES.index(control.severity) - 1 if difference.change in FAILING and control is not None else 0


def merge_unknown(report: Report, groups: list[Group]) -> list[list[Group]]:
    """Return the groups in lists. New unknown results with the same reason are in one list, because one fix resolves
    them."""
    merged: dict[object, list[Group]] = {}
    for number, group in enumerate(groups):
        difference, result = group[0]
        key = None
        if result is not None and difference.change == "newly unknown" and not difference.why:
            key = tuple((cause.reason, cause.hint) for cause in causes(report, result))
        merged.setdefault(key or number, []).append(group)
    return list(merged.values())


def causes(report: Report, result: Result) -> list[Cause]:
    """Return the gaps that prevent a result, each reason once; if there are none, all its reasons."""
    gaps = [explain_gap(report, reason.gap) for reason in result.reasons if reason.gap is not None]
    return list({(cause.reason, cause.hint): cause for cause in gaps or unknown_reasons(report, result)}.values())


def find_entry_error(report: Report, difference: Difference) -> Gap | None:
    """Return the gap of a difference that only states that an entry of `services` does not match its repository."""
    gaps = report.gaps if difference.why and difference.control == PEOPLE_CONTROL else ()
    return next(
        (gap for gap in gaps if gap.path == difference.subject and f"{gap.reason} {gap.hint}" == difference.why), None
    )


def count_by_control(groups: list[Group]) -> dict[str, int]:
    """Return the number of results by control."""
    return Counter(difference.control for group in groups for difference, _ in group)


def title(report: Report, difference: Difference, result: Result | None) -> str:
    """Return the risk of a new finding, and the title of the control for any other change."""
    if difference.is_question:
        return f"There is a new open question about `{one_line(difference.subject)}`"
    if find_entry_error(report, difference):
        return f"The entry in `services` does not match `{one_line(difference.subject)}`"
    if result is not None:
        return headline_of(report, with_new_findings(result, difference))
    return control_headline(report.controls[difference.control], difference.after or "unknown")


def with_new_findings(result: Result, difference: Difference) -> Result:
    """Return a result with only its new findings."""
    if not difference.found:
        return result
    return replace(result, findings=[result.findings[number] for number in difference.found])


def differences_by_key(comparison: Comparison) -> dict[Key, Difference]:
    """Return the differences by control, aspect and subject."""
    return {difference.key: difference for difference in comparison.differences}


def since_previous_run(report: Report) -> Comparison | None:
    """Return the comparison with the previous run. Returns None if there is none, or if the report itself is a
    comparison."""
    return report.comparison if report.comparison is not None and not report.comparison.decides else None


def without_previous_run(report: Report) -> Report:
    """Return the report without the comparison with the previous run."""
    return report if since_previous_run(report) is None else replace(report, comparison=None)


def previous_run(comparison: Comparison) -> str:
    """Return `run 28 of 2026-11-29`."""
    return f"{one_line(comparison.old.name)} of {one_line(comparison.old.as_of[:10])}"


def describe_change(report: Report, difference: Difference, result: Result | None) -> str:
    """Return the first new finding, or why the result is unknown, on one line; "" for other changes."""
    if difference.why or result is None or difference.change not in SHOWN_WITH_FINDINGS:
        return difference.why
    findings = with_new_findings(result, difference).findings
    return findings[0].message if findings else " ".join(short_reasons(report, result))
