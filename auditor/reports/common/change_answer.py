"""Describe how a change affects the main result of an audit: how many people it takes to change production.

The input is a comparison of two reports, such as that of a pull request with its base branch, and the newer report.
The functions return the texts that all formats share. For a pull request that removes an approval gate:

- `headline`: "One person can now change production"
- `numbers`: "... in `my-org/pay`: 2 people before, 1 person now. You require 2 people."
- `rows`: the path before the change and the path after it, for a table

Terms:

- A *service* is a repository that changes production, and a *path* is one way to do so, such as a deployment job.
- Services and paths have two bounds for the number of people: `least` are always needed, and `most` are known to be
  enough. `most` is 0 if no number is *proven*, because evidence could not be read.
- A change *opens* a path that outsiders or too few people can take, or may be able to take, and *closes* such a path.
  An *outsider* is a person without write access.
- `Comparison.of_change` is set for a *proposed change* (`auditor check`), and not for two separate audits. The exit
  code is 1 for a new or worse finding, and 3 for a new unknown result, a new question, or lost evidence.
"""

from msgspec import Struct

from auditor.analysis.outages import find_unread_server
from auditor.analysis.questions import accepted_bypasses
from auditor.model.comparison import Comparison, Difference, ServiceChange
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES
from auditor.model.facts.services import UNREAD_FILES, AcceptedBypass, ProductionPath, Service
from auditor.model.report import Report
from auditor.reports.common import changes, no_production, services, shared, unverified
from auditor.reports.common.assumptions import add_condition, describe_condition, describe_systems
from auditor.reports.common.readiness.counts import count_services
from auditor.reports.common.words import one_line, sentences
from auditor.words import capitalize, plural, shorten_list

_MOST_SERVICES = 2
_MOST_FILES = 3
_HARMLESS = frozenset({"fails otherwise", "gone", "now known"})
"""Changes of results that neither need attention nor fix a finding."""
_WEAKENS = "The change weakens the audit"


class Row(Struct, frozen=True):
    """A path on one side of a comparison."""

    side: str
    """`Before` or `After`."""
    number: str
    """Number of people on the path, as text."""
    service: Service | None
    """None if this side has no such service."""
    path: ProductionPath | None
    """None if no path is known."""


# The outcome of a comparison


def describe_in_one_line(report: Report, comparison: Comparison) -> str:
    """Return the outcome of a comparison on one line. For a harmless change, this is all that there is to show."""
    if not comparison.of_change:
        return changes.headline(comparison)
    if is_harmless(comparison):
        return _describe_harmless_change(report, comparison)
    if _only_weakens_audit(comparison):
        outcome = _WEAKENS
    else:
        outcome, _unchanged = changes.headlines(comparison)
    if changes.is_undecided(comparison):
        return sentences([outcome, *unverified.explain_undecided(report, comparison)])
    limits = "" if comparison.exit_code else describe_limits(report, comparison)
    return sentences([outcome, limits])


def is_harmless(comparison: Comparison) -> bool:
    """Return whether a proposed change has no regression, no fix and no weaker rule to show."""
    if not comparison.of_change or comparison.exit_code or needs_review(comparison):
        return False
    # A mark states whether a service meets a prerequisite, such as signed images.
    if comparison.services or comparison.marks or comparison.assumed:
        return False
    has_notable_result = any(
        difference.shown_as not in _HARMLESS or difference.new_safeguard for difference in comparison.differences
    )
    # The settings are the files that define the audit, such as `auditor.yaml`.
    has_notable_setting = any(
        setting.switches_off or setting.accepts or setting.change != "changed" for setting in comparison.settings
    )
    has_notable_cause = any(cause.weakens or cause.fix for cause in comparison.causes)
    return not (has_notable_result or has_notable_setting or has_notable_cause)


def needs_review(comparison: Comparison) -> bool:
    """Return whether a change can be harmful although the exit code is 0."""
    return not comparison.exit_code and (is_riskier(comparison) or bool(comparison.unread))


def is_riskier(comparison: Comparison) -> bool:
    """Return whether a path was opened, a number is lower or evidence is lost. The exit code can still be 0."""
    if comparison.fewer_people or comparison.lost_evidence:
        return True
    return any(change.opened for change in comparison.services)


def describe_limits(report: Report, comparison: Comparison) -> str:
    """Return why a comparison without regressions does not show that the change is harmless. Empty if it does."""
    return sentences([unverified.describe_effects(report, comparison), no_production.sentence(report)])


def list_unknown(report: Report, comparison: Comparison) -> list[str]:
    """Return why changed files cannot be evaluated, why the check cannot decide, or what a passed check did not read."""
    reasons = changes.explain_unread(report, comparison)
    if changes.is_undecided(comparison):
        return list(dict.fromkeys([*reasons, *unverified.explain_undecided(report, comparison)]))
    if reasons or comparison.exit_code:
        return reasons
    effects = unverified.describe_effects(report, comparison)
    return [effects] if effects else []


def _describe_harmless_change(report: Report, comparison: Comparison) -> str:
    """Return that a change makes nothing worse, with the limits of the comparison and what the change removes."""
    limits = describe_limits(report, comparison)
    removed = (difference for difference in comparison.differences if difference.change == "gone")
    notes = [limits]
    # `allow_unknown` also lets a change pass whose effect only this source would show.
    if find_unread_server(report) and not report.allow_unknown:
        notes.append("The change edits nothing for which the check needs the unread source")
    notes += changes.count_differences(removed)
    if comparison.settings:
        files = shorten_list([f"`{one_line(setting.file)}`" for setting in comparison.settings], _MOST_FILES)
        notes.append(f"The edit of {files} applies after the merge")
    verdict = "No regression was found" if limits else "This change makes nothing worse"
    if any(notes):
        return f"{verdict}. {sentences(notes)}"
    return f"{verdict}, compared with {one_line(comparison.old.name)}."


def _only_weakens_audit(comparison: Comparison) -> bool:
    """Return whether a proposed change is blocked because it weakens valid rules, and has no regression."""
    weaker_settings = [setting for setting in comparison.settings if changes.weakens(setting)]
    if not comparison.of_change or not weaker_settings:
        return False
    breaks_file = any(setting.breaks for setting in weaker_settings)
    has_regression = any(difference.is_regression for difference in comparison.differences)
    return not breaks_file and not has_regression


# The effect on the paths


def headline(report: Report, comparison: Comparison) -> str:
    """Return the effect on the paths to production, or else that the change only weakens the audit. Can be empty."""
    if effect := _describe_paths(report, comparison):
        return effect
    return _WEAKENS if _only_weakens_audit(comparison) else ""


def _describe_paths(report: Report, comparison: Comparison) -> str:
    """Return the most important effect on the paths to production, without a full stop.

    It is empty if there is none, or if it would distract from a regression.
    """
    if not comparison.services:
        return ""
    change = _sort_by_danger(report, comparison)[0]
    opened_paths = _list_opened_paths(report, change)
    if any(_is_proven_unsafe(report, path) for path in opened_paths):
        return _describe_proven_paths(report, change, opened_paths)

    unproven_actors = {path.actor for path in opened_paths if not path.most}
    if "outsider" in unproven_actors:
        return "Outsiders may have a new path to production"
    if "third_party" in unproven_actors and comparison.exit_code != 1:
        return "A third party may have a new path to production"
    if comparison.exit_code:
        return ""

    before, after = change.before, report.services.get(change.service)
    if after is not None and any(entry.service == change.service for entry in comparison.fewer_people):
        return f"A change to production now needs only {services.describe_people(after.most)}"
    if change.opened:
        return "There may be a new path to production"
    if not change.closed:
        return ""
    if before is not None and after is not None and 0 < before.most < after.least:  # the number is proven to be higher
        target = f"`{one_line(change.service)}`" if len(report.services) > 1 else "production"
        return f"Fixed: a change to {target} now needs at least {services.describe_people(after.least)}"
    return f"Fixed: {describe_closed(comparison)}"


def _describe_proven_paths(report: Report, change: ServiceChange, opened_paths: list[ProductionPath]) -> str:
    """Return "One person can now change production". At least one of the paths must be proven to be unsafe."""
    proven_paths = [path for path in opened_paths if _is_proven_unsafe(report, path)]
    path = next(filter(_is_for_outsiders, proven_paths), proven_paths[0])
    who = one_line(path.outsider or services.describe_who(path.most))
    text = f"{who} can now change production"
    if _was_already_possible(change.before, path):
        text += " on another path"
    if not _is_for_outsiders(path) and any(_is_for_outsiders(other) and not other.most for other in opened_paths):
        text += ", and outsiders may be able to"
    service = report.services.get(change.service)
    return text if service is None else qualify(text, service, proven_paths)


def _was_already_possible(before: Service | None, path: ProductionPath) -> bool:
    """Return whether outsiders, or as few people as this path needs, could change the service before."""
    if before is None:
        return False
    if _is_for_outsiders(path):
        return bool(before.open_paths)
    return 0 < before.most <= path.most


def qualify(text: str, service: Service, paths: list[ProductionPath]) -> str:
    """Return a sentence about paths, with its condition if all their jobs are only assumed to deploy production."""
    is_assumed = all(path.name in service.assumed_jobs for path in paths)
    return add_condition(text, [f"#{path.name}" for path in paths]) if is_assumed else text


def describe_fixed(report: Report, comparison: Comparison) -> str:
    """Return the closed paths, and the risk of the most severe fixed finding. Empty if nothing was fixed."""
    texts = [capitalize(describe_closed(comparison)), _describe_fixed_findings(report, comparison)]
    return ". ".join(filter(None, texts))


def describe_closed(comparison: Comparison) -> str:
    """Return "the path of outsiders through `ci.yml/test` is closed". Empty if no path was closed."""
    paths = [path for change in comparison.services for path in _list_closed_paths(change)]
    if not paths:
        return ""
    worst = min(paths, key=_rank_outsiders_first)
    noun = "path" if worst.most else "possible path"
    if _is_for_outsiders(worst):
        noun += " of outsiders"
    description = f"the {noun} through `{one_line(worst.name)}`"
    other_count = len({path.name for path in paths}) - 1
    if other_count:
        return f"{description} and {plural(other_count, 'other path')} are closed"
    return f"{description} is closed"


def _describe_fixed_findings(report: Report, comparison: Comparison) -> str:
    """Return the number of fixed findings, with the most severe one as an example. Empty if there are none."""
    fixed = [
        difference
        for difference in comparison.differences
        if difference.shown_as == "fixed" and difference.control in report.controls
    ]
    if not fixed:
        return ""

    def rank(difference: Difference) -> tuple[bool, int]:
        is_about_people = difference.control == PEOPLE_CONTROL  # this control only summarizes others
        highest_severity_first = -SEVERITIES.index(report.controls[difference.control].severity)
        return is_about_people, highest_severity_first

    example = min(fixed, key=rank)
    risk = shared.control_headline(report.controls[example.control], "fail")
    count = "1 finding:" if len(fixed) == 1 else f"{len(fixed):,} findings, such as"
    return f'{count} "{risk}" in `{one_line(example.subject)}`'


# The numbers of people


def numbers(report: Report, comparison: Comparison, *, brief: bool = False) -> str:
    """Return how many people a change to production needs, before and after. Empty if there are no services.

    `brief` leaves out the numbers that did not change.
    """
    changed = _sort_by_danger(report, comparison)
    if not changed and _may_numbers_differ(comparison):
        return ""  # they were not compared, so they must not be called unchanged
    wording = _NumberWording(report)
    if brief:
        parts = wording.describe_changed([change for change in changed if wording.has_new_number(change)])
    else:
        parts = wording.describe_changed(changed) if changed else wording.describe_unchanged()
        described_services = {change.service for change in changed[:_MOST_SERVICES]}
        parts += wording.describe_other_bypasses(described_services)
    if not parts:
        return ""
    text = "; ".join(parts)
    starts_with_service = text.startswith("`")
    separator = " in " if starts_with_service else ": "
    required = services.describe_people(services.minimum(report))
    return f"{services.TITLE}{separator}{text}. You require {required}."


def assumptions(report: Report, comparison: Comparison, *, brief: bool = False) -> str:
    """Return what the numbers assume about other systems, and what is newly assumed about unlisted jobs.

    `brief` leaves out the other systems if no number changed.
    """
    if brief and not numbers(report, comparison, brief=True):
        names = []
    else:
        names = [change.service for change in _sort_by_danger(report, comparison)] or list(report.services)
    systems = describe_systems(report.services[name] for name in names if name in report.services)
    unlisted_jobs = [
        f"Assumed: {one_line(assumed.value)}. {capitalize(one_line(assumed.line))}."
        for assumed in (comparison.assumed or [])[:_MOST_SERVICES]
    ]
    return " ".join(filter(None, [systems, *unlisted_jobs]))


def _may_numbers_differ(comparison: Comparison) -> bool:
    if comparison.fewer_people:
        return True
    return any(difference.control == PEOPLE_CONTROL for difference in comparison.differences)


class _NumberWording:
    """Words the numbers of people of the services in the newer report."""

    def __init__(self, report: Report) -> None:
        self._report = report
        self._confirmed_numbers = services.find_confirmed(report)
        """Service -> its number, if this rests on settings that people confirmed."""
        self._accepted_bypasses = accepted_bypasses.find_accepted(report)
        """Service -> the accepted bypass of branch rules that is the only exception to its number."""
        self._unsettled_bypasses = accepted_bypasses.find_unsettled(report)
        """Service whose number is unknown -> the actors whose bypass is confirmed."""

    def has_new_number(self, change: ServiceChange) -> bool:
        """Return whether the number of a service reads differently than before."""
        before, after = self._describe_sides(change)
        return before != after

    def describe_changed(self, changed: list[ServiceChange]) -> list[str]:
        """Return both numbers of the first services, and count the others."""
        parts = [self._describe_change(change) for change in changed[:_MOST_SERVICES]]
        if omitted := len(changed) - len(parts):
            parts.append(f"{plural(omitted, 'other service')} changed too")
        return parts

    def describe_unchanged(self) -> list[str]:
        """Return that no number changed. The list is empty if there are no services."""
        report = self._report
        if not report.services:
            return []
        if len(report.services) == 1:
            [name] = report.services
            number = self._add_bypass(self._describe_current(name), name)
            return [f"still {number}{self._describe_condition(name)}"]
        count = count_services(report)
        return [f"unchanged in all {count:,} services" if count > 1 else "unchanged"]

    def describe_other_bypasses(self, described_services: set[str]) -> list[str]:
        """Return the numbers of further services with a bypass. An only service is always described already."""
        if len(self._report.services) <= 1:
            return []
        with_bypass = [*self._accepted_bypasses, *self._unsettled_bypasses]
        names = [name for name in with_bypass if name not in described_services]
        return [
            f"`{one_line(name)}`: {self._add_bypass(self._describe_current(name), name)}"
            for name in names[:_MOST_SERVICES]
        ]

    def _describe_change(self, change: ServiceChange) -> str:
        """Return "`my-org/pay`: 2 people before, 1 person now"."""
        before, after = self._describe_sides(change)
        text = f"still {after}" if before == after else f"{before} before, {after} now"
        text = self._add_bypass(text, change.service)
        if change.upgrade == "only" and before != after:
            text += ", only because of the version of `auditor`"
        return f"`{one_line(change.service)}`: {text}{self._describe_condition(change.service)}"

    def _describe_sides(self, change: ServiceChange) -> tuple[str, str]:
        """Return the number of a service before the change, and after it."""
        before = _describe_number(change.before, change.confirmed_before or None, change.accepted_before or None)
        if _may_hide_paths(self._report, change):
            return before, "cannot be evaluated"
        return before, self._describe_current(change.service)

    def _describe_current(self, name: str) -> str:
        service = self._report.services.get(name)
        return _describe_number(service, self._confirmed_numbers.get(name), self._accepted_bypasses.get(name))

    def _add_bypass(self, text: str, name: str) -> str:
        """Add the confirmed bypass of a service whose number is unknown, if it has one."""
        return one_line(accepted_bypasses.add_exception(text, self._unsettled_bypasses.get(name, ())))

    def _describe_condition(self, name: str) -> str:
        """Return ", if `deploy.yml/ship` deploys production" for a number that depends on assumed jobs, or else ""."""
        for result in self._report.results:
            if result.control == PEOPLE_CONTROL and result.subject == name:
                return f", if {describe_condition(result.assumed_jobs)}" if result.assumed_jobs else ""
        return ""


def _describe_number(service: Service | None, confirmed: int | None, bypass: AcceptedBypass | None) -> str:
    """Return the number of a service. `confirmed`: the number that confirmations give, as in an audit."""
    if service is None:
        return "no known path"
    if bypass:
        return one_line(accepted_bypasses.describe_number(bypass))
    if confirmed:
        return f"{services.describe_people(confirmed)} (confirmed)"
    if service.open_paths:
        return "open to outsiders"
    if not service.most and service.least <= 1:
        return "unknown"
    return services.describe_interval(service.least, service.most)


# The table of paths


def rows(report: Report, comparison: Comparison) -> list[Row]:
    """Return a path before the change and a path after it, for the most important service. Empty if none changed.

    One of them is the opened path, or else the closed path. The other side provides a path to compare it with.
    """
    changed = (change for change in _sort_by_danger(report, comparison) if change.upgrade != "only")
    change = next(changed, None)  # `only`: another version of `auditor` is the only cause
    if change is None:
        return []
    service_before, service_after = change.before, report.services.get(change.service)
    opened_path = min(_list_opened_paths(report, change), key=_rank_proven_first, default=None)
    closed_paths = _list_closed_paths(change)
    may_hide_paths = _may_hide_paths(report, change)

    path_before: ProductionPath | None
    if opened_path is None and closed_paths:
        path_before = closed_paths[0]
    elif service_after is None or may_hide_paths:
        return []  # the paths may still exist
    else:
        path_before = _find_earlier_path(service_before, opened_path)
    path_after = opened_path or _get_cheapest_path(service_after)

    def build_row(side: str, service: Service | None, path: ProductionPath | None) -> Row:
        number = "unknown" if path is None and may_hide_paths else describe_people(path)
        return Row(side, number, service, path)

    return [build_row("Before", service_before, path_before), build_row("After", service_after, path_after)]


def describe_people(path: ProductionPath | None) -> str:
    """Return the number of people on a path."""
    if path is None:
        return "no known path"
    if not path.most and path.least <= 1:
        return "not proven"
    if _is_for_outsiders(path) and path.most == 1:
        return "an outsider"
    return services.describe_interval(path.least, path.most)


def _find_earlier_path(before: Service | None, opened_path: ProductionPath | None) -> ProductionPath | None:
    """Return the path of the older report that needs the fewest people, preferably that which was opened since."""
    if before is not None and opened_path is not None:
        for path in before.paths:
            if path.name == opened_path.name and path.type == opened_path.type and path.most == before.most:
                return path
    return _get_cheapest_path(before)


def _get_cheapest_path(service: Service | None) -> ProductionPath | None:
    """Return the path that needs the fewest people. `Service.paths` starts with it."""
    return service.paths[0] if service is not None and service.paths else None


# Helpers for all texts


def _sort_by_danger(report: Report, comparison: Comparison) -> list[ServiceChange]:
    """Return the changed services, the most dangerous change first."""
    services_with_lower_number = {entry.service for entry in comparison.fewer_people}

    def rank(change: ServiceChange) -> list[bool]:
        opened_paths = _list_opened_paths(report, change)
        proven_paths = [path for path in opened_paths if _is_proven_unsafe(report, path)]
        admits_outsiders = any(map(_is_for_outsiders, proven_paths))
        may_admit_outsiders = any(map(_is_for_outsiders, opened_paths))
        has_lower_number = change.service in services_with_lower_number
        criteria = [admits_outsiders, proven_paths, may_admit_outsiders, has_lower_number, opened_paths, change.closed]
        return [not criterion for criterion in criteria]  # False is sorted first

    return sorted(comparison.services, key=rank)


def _list_opened_paths(report: Report, change: ServiceChange) -> list[ProductionPath]:
    return [report.services[change.service].paths[opened.path] for opened in change.opened]


def _list_closed_paths(change: ServiceChange) -> list[ProductionPath]:
    if change.before is None:
        return []
    return [change.before.paths[index] for index in change.closed]


def _is_for_outsiders(path: ProductionPath) -> bool:
    return path.actor == "outsider"


def _is_proven_unsafe(report: Report, path: ProductionPath) -> bool:
    """Return whether it is proven that outsiders or too few people can take a path."""
    return 0 < path.most < services.minimum(report) or (_is_for_outsiders(path) and path.most == 1)


def _rank_outsiders_first(path: ProductionPath) -> tuple[bool, bool]:
    """Return a sort key that prefers paths of outsiders, and then proven ones."""
    return not _is_for_outsiders(path), not path.most


def _rank_proven_first(path: ProductionPath) -> tuple[bool, bool]:
    """Return a sort key that prefers proven paths, and then those of outsiders."""
    return not path.most, not _is_for_outsiders(path)


def _may_hide_paths(report: Report, change: ServiceChange) -> bool:
    """Return whether a service may only look safer than before, because some of its files were not evaluated."""
    before, after = change.before, report.services.get(change.service)
    if after is None:  # a gap records evidence that could not be read
        return any(gap.kind == "service" and gap.path == change.service for gap in report.gaps)
    if before is None or change.opened or change.closed:
        return False
    has_unread_files = any(path.name == UNREAD_FILES for path in after.paths)
    has_higher_number = 0 < before.most < after.most
    no_longer_admits_outsiders = bool(before.open_paths) and not after.open_paths
    return has_unread_files and (has_higher_number or no_longer_admits_outsiders)
