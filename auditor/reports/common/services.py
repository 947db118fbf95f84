"""Texts and groups for the number of people that a change to production needs. All formats share them."""

from collections import Counter
from collections.abc import Iterable, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.questions import accepted_bypasses
from auditor.model.comparison import FewerPeople
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import MOST_PEOPLE, UNREAD_FILES, Administrators, ProductionPath, ProvenFix, Service
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.reports.common import who
from auditor.reports.common.assumptions import ASSUMED_JOB
from auditor.reports.common.questions import describe_basis
from auditor.reports.common.shared import FAILED, evidence_location
from auditor.reports.common.words import CONFIRMED, one_line, sentences
from auditor.words import inflect, join_words, plural, shorten_list

TITLE = "People needed to change production"
RULE_CHANGES = "rule changes by the administrators of GitHub, the CI server or the identity provider"
NOT_MODELED = f"Not modeled: {RULE_CHANGES}."
NO_PATH = (
    f"No group of up to {MOST_PEOPLE} people can change this service on an evaluated path. Check that the branch rules "
    "and each approval gate have enough approvers."
)
MOST_GROUPS = 5
"""Maximum number of groups in the overview of a text or Markdown report."""
MOST_ADMINISTRATORS = 20
"""Maximum number of administrators of one system that are named."""
_PATH_TYPES = {
    "job": "Through `{}`",
    "job file": "Through the pipeline file of `{}`",
    "input": "Through an input of `{}`",
    "CI server": "Through the CI server `{}`, without Git",
    "cluster": "Directly in the cluster `{}`",
}
_UPDATES_CONTROL = "duties.no_unattended_changes"
_ASSUMED = f" ({ASSUMED_JOB})"
_ENTRIES = {"review": "after a pull request", "bypass": "with a bypass", "push": "after a direct push", "": ""}


class Row(Struct, frozen=True):
    """A service with its result."""

    name: str
    service: Service
    result: Result
    number: str
    """Number of people as text, such as `2 people, if 3 assumptions hold`."""
    assumptions: int = 0
    """Number of assumptions that the number rests on."""
    update_bots: tuple[str, ...] = ()
    """The bots whose updates are an exception to the number."""

    @property
    def is_met(self) -> bool:
        """Return whether the service needs enough people, according to evidence or confirmations. An accepted
        bypass can be an exception."""
        return self.result.status in ("pass", CONFIRMED) or bool(self.result.accepted_bypass)


def minimum(report: Report) -> int:
    """Return the number of people that the control requires."""
    control = report.controls.get(PEOPLE_CONTROL)
    value = control.values.get("minimum") if control is not None else None
    return value if isinstance(value, int) else 2


def rows(report: Report) -> list[Row]:
    """Return the services by number: those that outsiders can change, those with too few people, the unknown ones,
    and the others."""
    required = minimum(report)
    assumed = Counter(name for each in report.questions if each.state == "assumed" for name in each.services)
    found = [
        _build_row(result, service, required, assumed[result.subject], list_update_bots(report, result.subject))
        for result in (report.results if report.services else ())
        if (service := service_of(report, result)) is not None
    ]

    def order(row: Row) -> tuple[int, int, bool, int, str, str]:
        least, most = row.service.least, row.service.most
        if row.service.open_paths:
            return -1, 0, False, 0, row.result.status, row.name
        if 0 < most < required:
            return 0, most, False, 0, row.result.status, row.name
        return (2 if row.is_met else 1), least, not most, most, row.result.status, row.name

    return sorted(found, key=order)


def list_update_bots(report: Report, name: str) -> tuple[str, ...]:
    """Return the bots whose updates change a service without a person. If a token cannot prove this, it is enough that
    `changes.standard` or a waiver accepts the updates."""
    bots = report.services[name].update_bots or {}
    waivers = (each for each in report.waivers if each.control == _UPDATES_CONTROL and each.is_valid)
    is_waived = bool(bots) and any(name in each.matched for each in waivers)
    return tuple(one_line(bot) for bot, basis in bots.items() if basis != "possible" or is_waived)


def add_updates(number: str, bots: Sequence[str], *, has_bypass: bool) -> str:
    """Return a number of people with its automatic updates. `has_bypass`: the number already has this exception."""
    return (
        f"{number}, {'and' if has_bypass else 'except'} for the updates of {join_words(list(bots))}" if bots else number
    )


def _build_row(result: Result, service: Service, required: int, assumptions: int, bots: tuple[str, ...]) -> Row:
    """Return a row. A confirmed service has the number that its confirmations give, and its proven paths come first.
    A service with an accepted bypass has the number of its other paths, and the sign of a waiver with every token."""
    number = one_line(accepted_bypasses.add_exception(describe_number(service, required), result.confirmed_bypass))
    if result.status == CONFIRMED:
        paths = sorted(service.paths, key=lambda path: (not path.most, path.most, not path.entry))
        service = replace(service, least=count_confirmed(service, required), paths=paths)
    if bypass := result.accepted_bypass:
        service, result = replace(service, least=bypass.people, most=bypass.people), replace(result, status="waived")
        number = add_updates(one_line(accepted_bypasses.describe_number(bypass)), bots, has_bypass=True)
        number += " (confirmed)" * bool(result.confirmed_by)
        number += describe_basis(assumptions, 0)
    elif result.status in ("pass", CONFIRMED):
        number = add_updates(describe_people(service.least), bots, has_bypass=False)
        number += " (confirmed)" * (result.status == CONFIRMED)
        number += describe_basis(assumptions, 0)
    return Row(result.subject, service, result, number + _ASSUMED * bool(result.assumed_jobs), assumptions, bots)


def count_confirmed(service: Service, required: int) -> int:
    """Return the number of people that a service needs if all of its open questions are confirmed."""
    return max(service.most, required)


def find_confirmed(report: Report) -> dict[str, int]:
    """Return the number of people of each service whose result rests on confirmations."""
    return {
        result.subject: count_confirmed(service, minimum(report))
        for result in report.results
        if result.confirmed_by and (service := service_of(report, result)) is not None
    }


def groups(found: list[Row]) -> list[list[Row]]:
    """Return the rows in groups with the same number and status, in their order."""
    return list(group_by(found, lambda row: (row.number, row.result.status)).values())


def service_of(report: Report, result: Result) -> Service | None:
    """Return the service that a result counts the people of. None for the results of other controls."""
    return report.services.get(result.subject) if result.control == PEOPLE_CONTROL else None


def proof(report: Report, result: Result) -> ProductionPath | None:
    """Return the path that proves a finding. None for other results."""
    service = service_of(report, result)
    is_proven = result.status in FAILED and not result.confirmed_by
    return service.paths[0] if service is not None and service.paths and is_proven else None


def describe_number(service: Service, required: int) -> str:
    """Return `1 person is enough`, `at least 2 people`, `1 or 2 people` or `Anyone on GitHub can change production`."""
    if paths := service.open_paths:
        return f"{one_line(paths[0].outsider or '')} can change production"
    if 0 < service.most < required:
        return f"{describe_people(service.most)} {inflect(service.most, 'is', 'are')} enough"
    if service.least >= required:
        return f"at least {describe_people(service.least)}"
    return describe_interval(service.least, service.most)


def describe_people(number: int) -> str:
    """Return `1 person`, `2 people`."""
    return plural(number, "person", "people")


def describe_who(number: int) -> str:
    """Return `One person` or `2 people`, for the beginning of a sentence."""
    return "One person" if number <= 1 else describe_people(number)


def describe_interval(least: int, most: int) -> str:
    """Return `2 people`, `1 or 2 people`, `between 1 and 3 people` or `2 or more people`. `most` is 0 if no number is
    proven to be enough."""
    if least == most:
        return describe_people(most)
    if not most:
        return f"{least} or more people" if least > 1 else "an unknown number of people"
    return f"{least} or {most} people" if most == least + 1 else f"between {least} and {most} people"


def describe_path(path: ProductionPath) -> str:
    """Return the title of a path: "Through `main/deploy`, with a bypass"."""
    if path.name == UNREAD_FILES:
        return "Through a file that was not read (not proven)"
    parts = [_PATH_TYPES[path.type].format(one_line(path.name)), _ENTRIES[path.entry]]
    parts += ["by a person without write access"] if path.actor == "outsider" else []
    return ", ".join(filter(None, parts)) + ("" if path.most else " (not proven)")


def describe_closing(path: ProductionPath) -> tuple[str, list[str]]:
    """Return how to close a path, and the controls that follow this text. `credentials.scoped` is not among them: it
    evaluates existing jobs, so it can pass although a new branch gets the credentials."""
    controls = [control for control in path.closed_by if control != "credentials.scoped"]
    if controls == path.closed_by:
        return "To close this path, fix: ", controls
    ending = ", or fix: " if controls else "."
    return f"To close this path, give the credentials only to production jobs on protected branches{ending}", controls


def describe_cheapest(service: Service) -> str:
    """Return the path that needs the fewest people, as sentences."""
    if not service.paths:
        return NO_PATH
    path = service.paths[0]
    people = f"Who: {who.describe(path)}" if path.alone else ""
    return sentences([describe_path(path), one_line(path.summary), people])


def list_administrators(administrators: Iterable[Administrators]) -> list[str]:
    """Return a line for each system, such as `GitHub: ada, bo`."""
    return [one_line(f"{entry.system}: {', '.join(entry.people) or 'not read'}") for entry in administrators]


def describe_fixes(service: Service) -> list[tuple[ProvenFix, str]]:
    """Return each fix with its text. A fix that changes the number of people states the new one."""
    described, before = [], (service.least, service.most)
    for fix in service.fixes:
        after = fix.least, fix.most
        effect = f" Then a change needs {describe_interval(*after)}." if after != before else ""
        if effect and not fix.most and fix.least == before[0]:
            effect = " Then the number depends on evidence that could not be read."
        described.append((fix, one_line(fix.text) + effect))
        before = after
    return described


def describe_process(found: list[Row]) -> str:
    """Return "`reviewed`" or "`reviewed` for my-org/shop". Empty if all services have the default process."""
    names = [one_line(row.name) for row in found if row.service.process == "reviewed"]
    if not names:
        return ""
    return "`reviewed`" if len(names) == len(found) else f"`reviewed` for {shorten_list(names, 3)}"


def describe_administrators(found: list[Row]) -> list[str]:
    """Return a sentence for each system that names and counts its administrators."""
    people: dict[str, set[str]] = {}
    unread: set[str] = set()
    for row in found:
        for entry in row.service.administrators:
            people.setdefault(entry.system, set()).update(entry.people)
            if not entry.people:
                unread.add(entry.system)
    return [
        f"{one_line(system)} has {'at least ' if system in unread else ''}{plural(len(names), 'administrator')}: "
        f"{shorten_list(sorted(map(one_line, names)), MOST_ADMINISTRATORS)}."
        if names
        else f"The administrators of {one_line(system)} were not read."
        for system, names in people.items()
    ]


def count_fewer(entries: list[FewerPeople]) -> str:
    """Return `1 service needs fewer people`. Empty if there is none."""
    return f"{plural(len(entries), 'service needs', 'services need')} fewer people" if entries else ""


def describe_fewer(report: Report, entry: FewerPeople) -> str:
    """Return "from 2 people to 1: `main/deploy` now starts on a push, without a gate (main.yaml:41)"."""
    return f"{one_line(entry.text)} ({evidence_location(report, entry.at)})"
