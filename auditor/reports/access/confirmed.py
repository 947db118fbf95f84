"""Decide what confirmations change about who can act alone. They never add an account to those that are proven to."""

from collections.abc import Collection, Iterable, Iterator
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.questions.hidden_settings import find_app
from auditor.model.access import AccessRecord
from auditor.model.accounts import APP_SUFFIX
from auditor.model.facts.access import AccountGroup, Permission, ServiceAccess, group_id
from auditor.model.report import Report, Result
from auditor.reports.common.services import count_confirmed, minimum, service_of


class Confirmed(NamedTuple):
    """The accounts of one service whose column rests on confirmations, as IDs of groups."""

    alone: str
    """Accounts behind the actors of a confirmed bypass list."""
    with_others: str
    """Accounts that are possibly alone only as long as the confirmations are ignored."""


class _Members(NamedTuple):
    certain: set[str]
    possible: set[str]
    """Includes `certain`."""


def apply_confirmations(report: Report) -> tuple[AccessRecord, dict[str, Confirmed]]:
    """Return the record in which `possibly_alone` follows the confirmations, and what rests on them in each service.

    A service that is confirmed to need several people keeps only the accounts that an accepted bypass can include, and
    those without a holder, because the count of people omits them. It includes the Apps that have a question.
    """
    record = report.access or AccessRecord()
    if not report.confirmations and not any(each.confirmed_by for each in report.results):
        return record, {}
    services, groups, found = dict(record.services), dict(record.groups), {}
    held = {name for name, account in record.accounts.items() if account.type == "person" or account.holders}
    stated: dict[str, set[str]] = {}
    for question in (each for each in report.questions if each.state == "confirmed"):
        for name in question.services:
            stated.setdefault(name, set()).add(question.id)

    def add_group(accounts: Iterable[str], service: ServiceAccess, incomplete: str = "") -> str:
        if not (names := sorted(accounts)) and not incomplete:
            return ""
        groups[identity := group_id(names, incomplete)] = AccountGroup(
            at=service.at, accounts=names, incomplete=incomplete
        )
        return identity

    for result in report.results:
        count, name = service_of(report, result), result.subject
        if count is None or name not in services or not (result.confirmed_by or name in stated):
            continue
        service = services[name]
        group = groups.get(service.possibly_alone) or AccountGroup(at=service.at, accounts=[])
        members = [_find_members(record, name, actor) for actor in _list_actors(result)]
        possible = {account for each in members for account in each.possible}
        people = count_confirmed(count, minimum(report)) if result.confirmed_by else 0
        is_settled = (result.accepted_bypass.people if result.accepted_bypass else people) > 1
        counted = held | _list_counted_apps(stated.get(name, ()))
        cleared = counted.intersection(group.accounts) - possible if is_settled else set()
        is_hidden = result.status == "unknown" and count.least <= 1
        accounts = set(group.accounts).union(possible if is_hidden else ()) - cleared
        doubt = group.incomplete if accounts or not is_settled else ""
        services[name] = replace(service, possibly_alone=add_group(accounts, service, doubt))
        alone = {account for each in members for account in each.certain} if is_hidden else ()
        found[name] = Confirmed(add_group(alone, service), add_group(cleared, service))
    return replace(record, services=services, groups=groups), found


def _list_counted_apps(questions: Collection[str]) -> set[str]:
    """Return the accounts of the Apps that these questions are about, except those on a bypass list."""
    slugs = set(filter(None, map(find_app, questions)))
    bypassing = {slug for slug in slugs if any(each.endswith(f"#bypass/app/{slug}") for each in questions)}
    return {f"github:{slug}{APP_SUFFIX}" for slug in slugs - bypassing}


def _list_actors(result: Result) -> Iterable[str]:
    return result.accepted_bypass.actors if result.accepted_bypass else result.confirmed_bypass or ()


def _find_members(record: AccessRecord, name: str, actor: str) -> _Members:
    """Return the writers of a service that a bypass actor includes. The report has no members of a team or an App on a
    hidden list, so each writer can be one."""

    def list_groups(permission: Permission) -> Iterator[AccountGroup]:
        grants = (each for each in record.services[name].grants if each.permission == permission)
        return (record.groups[each.group] for each in grants if each.state != "invited" and each.group in record.groups)

    writers = {account for group in list_groups("write") for account in group.accounts}
    if actor.startswith("user ") and not (login := actor.removeprefix("user ").lower()).isdigit():
        return _Members(*[writers & {f"github:{login}"}] * 2)
    accounts = {identity: record.accounts[identity] for identity in writers if identity in record.accounts}
    organization = name.partition("/")[0].lower()
    owners = {identity for identity, account in accounts.items() if organization in (account.owns or ())}
    if actor == "organization owners" and owners:
        return _Members(owners, owners)
    groups = list(list_groups("change the rules")) if actor in {"organization owners", "role admin"} else []
    administrators = writers & {account for group in groups for account in group.accounts}
    users = {identity for identity, account in accounts.items() if account.type in {"person", "machine"}}
    is_complete = groups and not any(group.incomplete for group in groups)
    return _Members(
        administrators & users if actor == "role admin" else set(), administrators if is_complete else writers
    )
