"""Look up the members of the groups of a list, and the permissions of its entries."""

from itertools import chain, islice

from auditor.model.access import AccessEntry, AccessList, ListedGrant
from auditor.model.record import group_by
from auditor.reports.access.wording import label, name_permission
from auditor.words import and_more, shorten_list

MOST_NAMES = 20
"""Maximum number of members beside a permission. Larger groups are listed once, by their keys."""
MOST_GRANTS = 10
"""Maximum number of settings in the row of an entry."""


class Members:
    """The members of each group, by name."""

    def __init__(self, access: AccessList) -> None:
        self._access = access
        labels: dict[str, list[str]] = {}
        for entry in access.entries:
            for account in entry.accounts:
                labels.setdefault(account, []).append(label(entry))
        self.names = {
            key: sorted({name for one in group.accounts for name in labels.get(one) or [one]}, key=_order)
            for key, group in access.groups.items()
        }
        self.large = {key: names for key, names in self.names.items() if len(names) > MOST_NAMES}
        """The groups that `describe` shortens."""

    def describe(self, key: str, most: int = MOST_NAMES) -> str:
        """Return the first members of a group, and whether it can have more. Empty for the key ""."""
        if not key:
            return ""
        names = shorten_list(self.names[key], most)
        return (
            names if self._access.groups[key].complete else f"{names}; possibly others" if names else "members not read"
        )


def _order(name: str) -> tuple[str, str]:
    return name.lower(), name


class Settings:
    """The settings that grant the permissions of each entry."""

    def __init__(self, access: AccessList) -> None:
        self._grants = group_by(access.grants, lambda grant: grant.group)
        self._groups: dict[str, list[str]] = {}
        for key in self._grants:
            for account in access.groups[key].accounts:
                self._groups.setdefault(account, []).append(key)

    def describe(self, entry: AccessEntry) -> str:
        """Return the first settings, one on each line."""
        keys = dict.fromkeys(
            key for account in (*entry.accounts, *entry.holds) for key in self._groups.get(account, ())
        )
        grants = [self._grants[key] for key in keys]
        first = sorted(map(_describe_grant, islice(chain.from_iterable(grants), MOST_GRANTS)))
        return "\n".join(first) + and_more(sum(map(len, grants)) - len(first), "\n")


def _describe_grant(grant: ListedGrant) -> str:
    return f"{grant.service}: {name_permission(grant)}, as {grant.granted_to} ({grant.setting})"
