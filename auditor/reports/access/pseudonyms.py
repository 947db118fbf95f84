"""Replace the names of people in a list. The numbers are random, so that their order reveals no name."""

import re
import secrets
from collections.abc import Iterable
from functools import cache

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.access import AccessChange, AccessEntry, AccessList, AccessRecord
from auditor.model.report import Report
from auditor.reports.access.listing import order

_KEY = "key:"
_QUOTED = re.compile(r"`([^`]*)`")
_HARMLESS = re.compile(r"person-\d+|[\w.-]+/[\w./*-]+|(scope|sources|auditor)\.[\w.]+|.*\[bot\]")
"""Quoted texts that are kept: pseudonyms, teams, repositories, paths, keys of auditor.yaml and Apps."""
_TITLED = re.compile(r"(?i)(key|role|binding) `[^`]*`")
_ADDRESS = re.compile(r"[\w.+-]+@[\w-]+\.[\w.-]*\w|(?<![\w.+/-])@[\w-]+(?![\w/-])")


def replace_names(access: AccessList, report: Report) -> AccessList:
    """Return the list with pseudonyms for people and deploy keys, whose titles often contain a name. Links are omitted,
    and so are quoted texts that can be names."""
    names = _Names(access, report)
    text, accounts = cache(names.in_text), names.accounts
    entries = sorted(map(names.entry, access.entries), key=order)
    changes = [
        replace(
            change,
            name=names.of(change.name, change.account),
            account=names.account(change.account),
            still_holds=accounts(change.still_holds),
        )
        for change in access.changes
    ]
    changes.sort(key=lambda change: change.name)
    named: list[AccessEntry | AccessChange] = [
        *entries,
        *(change for change in changes if change.type == "person"),
        *changes,
    ]
    return replace(
        access,
        pseudonyms=True,
        person=access.person and (named[0].name if named else "a person"),
        entries=entries,
        grants=[
            replace(
                grant,
                granted_to=text(grant.granted_to),
                through=names.account(grant.through),
                setting="a role binding in the cluster" if grant.setting.startswith("kubectl") else text(grant.setting),
                url="",
            )
            for grant in access.grants
        ],
        groups={key: replace(group, accounts=accounts(group.accounts)) for key, group in access.groups.items()},
        services={
            name: replace(
                service,
                outsiders=[*map(text, service.outsiders)],
                accepted_bypass=service.accepted_bypass and text(service.accepted_bypass),
            )
            for name, service in access.services.items()
        },
        changes=changes,
        change_limits=[*map(text, access.change_limits)],
        incomplete=[*map(text, access.incomplete)],
        assumed=[*map(text, access.assumed or ())] or UNSET,
        not_evaluated=[*map(text, access.not_evaluated)],
        questions=UNSET,
    )


class _Names:
    """The pseudonyms of all people and deploy keys in a report and in the changes of a list."""

    def __init__(self, access: AccessList, report: Report) -> None:
        record = report.access or AccessRecord()
        types = {change.account: change.type for change in access.changes}
        types |= {identity: account.type for identity, account in record.accounts.items()}
        own = {identity: identity.partition(":")[2] for identity, kind in types.items() if kind == "person"}
        people = {*own.values(), *report.scope.people, *(one.name for one in access.changes if one.account in own)}
        people.update(name for account in record.accounts.values() for name in account.holders)
        people.update(entry.name for entry in access.entries if entry.type == "person")
        self._people = _number("person", map(str.lower, people))
        self._keys = _number("key", (identity for identity in types if identity.startswith(_KEY)))
        self._accounts = {key: f"{key.partition(':')[0]}:{self._people[name.lower()]}" for key, name in own.items()}
        self._accounts |= {identity: _KEY + name for identity, name in self._keys.items()}
        known = "|".join(map(re.escape, sorted(self._people, key=len, reverse=True))) or "(?!)"
        self._known = re.compile(rf"(?<![^\W_])(?:{known})(?![^\W_])", re.IGNORECASE)

    def of(self, name: str, account: str = "") -> str:
        """Return the pseudonym of a person or a deploy key. Other accounts keep their names."""
        return self._keys.get(account) or self._people.get(name.lower(), name)

    def account(self, identity: str) -> str:
        """Return the ID of an account with its pseudonym."""
        return self._accounts.get(identity) or (f"{_KEY}omitted" if identity.startswith(_KEY) else identity)

    def accounts(self, identities: Iterable[str]) -> list[str]:
        """Return the IDs of accounts with their pseudonyms, sorted."""
        return sorted(map(self.account, identities))

    def entry(self, entry: AccessEntry) -> AccessEntry:
        """Return an entry with pseudonyms. An account that keeps its name does not show its second factor."""
        name = self.of(entry.name, "".join(entry.accounts[:1]))
        return replace(
            entry,
            name=name,
            two_factor="unknown" if name == entry.name and entry.two_factor else entry.two_factor,
            accounts=self.accounts(entry.accounts),
            holds=self.accounts(entry.holds),
            holders=sorted(self._people.get(name.lower(), "a person") for name in entry.holders),
        )

    def in_text(self, text: str) -> str:
        """Return a sentence or a location without names."""
        text = _ADDRESS.sub(self._keep_known, _TITLED.sub(r"\1", text))
        text = self._known.sub(lambda match: self._people.get(match[0].lower(), "a person"), text)
        return _QUOTED.sub(lambda match: match[0] if _HARMLESS.fullmatch(match[1]) else "`omitted`", text)

    def _keep_known(self, address: re.Match[str]) -> str:
        name = address[0].removeprefix("@")
        return name if name.lower() in self._people else "a person"


def _number(prefix: str, names: Iterable[str]) -> dict[str, str]:
    shuffled = list(set(names))
    secrets.SystemRandom().shuffle(shuffled)
    return {name: f"{prefix}-{number}" for number, name in enumerate(shuffled, 1)}
