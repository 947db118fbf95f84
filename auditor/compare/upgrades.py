"""Apply to a comparison what its causes state about another version of `auditor` (`causes/upgrade.py`)."""

from collections.abc import Mapping, Sequence, Sized

from msgspec import UNSET
from msgspec.structs import replace

from auditor.compare.causes import Audits, Case
from auditor.compare.facts import rename_id
from auditor.model.cause import Cause, UpgradeRole
from auditor.model.comparison import CHANGES, Difference, FewerPeople, ServiceChange
from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.report import Result
from auditor.words import shorten_list

type _Results = Mapping[Key, Result]


def list_numbers(services: Sequence[ServiceChange], audits: Audits) -> list[Case]:
    """Return the results for the number of people of each changed service, also if they are the same."""
    old = {rename_id(name, audits.renamed): result for name, result in audits.numbers[0].items()}
    cases = []
    for name in (change.service for change in services):
        was, now = old.get(name), audits.numbers[1].get(name)
        if latest := now or was:
            difference = Difference(
                control=PEOPLE_CONTROL,
                aspect=latest.aspect,
                subject=name,
                change="fails otherwise",
                before=was.status if was else None,
                after=now.status if now else None,
            )
            cases.append(Case(difference, was, now))
    return cases


def add_renamed(causes: list[Cause], before: _Results, after: _Results) -> list[Cause]:
    """Return the causes. That for an upgrade gets the results with another ID, so that a history can follow them."""
    if not any(cause.upgrade == "only" for cause in causes):
        return causes
    renamed = [(key, was.subject) for key, was in sorted(before.items()) if key in after and was.subject != key[2]]
    return [replace(cause, renamed=renamed or UNSET) if cause.upgrade == "only" else cause for cause in causes]


def is_reworded(change: str, control: str, before: Sized, after: Sized) -> bool:
    """Return whether a result of another version only seems worse, because the same findings have longer messages."""
    return change == "worse" and control != PEOPLE_CONTROL and len(after) <= len(before)


def mark_differences(
    differences: list[Difference], causes: Sequence[Cause], before: _Results, after: _Results
) -> list[Difference]:
    """Return the differences with the role of the upgrade."""
    roles = {key: cause.upgrade for cause in causes if cause.upgrade for key in cause.results}
    if not roles:
        return differences
    marked = []
    for difference in differences:
        key, role = difference.key, roles.get(difference.key, UNSET)
        one = replace(difference, upgrade=role) if role else difference
        if role == "only":
            findings = [side[key].findings if key in side else [] for side in (before, after)]
            change = "fails otherwise" if is_reworded(one.change, one.control, *findings) else one.change
            one = replace(one, facts=[], change=change)
        marked.append(one)
    return sorted(marked, key=lambda one: CHANGES.index(one.change))


def mark_services(
    services: list[ServiceChange],
    fewer_people: list[FewerPeople],
    causes: list[Cause],
    differences: Sequence[Difference],
    roles: Mapping[str, UpgradeRole],
) -> tuple[list[ServiceChange], list[FewerPeople], list[Cause]]:
    """Return the services, those that need fewer people, and the causes. If only an upgrade changes a service, no path
    was opened or closed, and the cause names the lower number. `roles` apply to services without a difference."""
    if not roles:
        return services, fewer_people, causes
    roles = {**roles, **{one.subject: one.upgrade for one in differences if one.control == PEOPLE_CONTROL}}
    recounted = {name for name, role in roles.items() if role == "only"}
    marked = [replace(one, upgrade=roles.get(one.service, UNSET)) for one in services]
    marked = [replace(one, opened=[], closed=[]) if one.service in recounted else one for one in marked]
    if lower := [f"`{one.service}`" for one in fewer_people if one.service in recounted]:
        text = f". This version counts fewer people for {shorten_list(lower, 3)}"
        causes = [
            replace(cause, text=cause.text.removesuffix(text) + text) if cause.upgrade == "only" else cause
            for cause in causes
        ]
    return marked, [one for one in fewer_people if one.service not in recounted], causes
