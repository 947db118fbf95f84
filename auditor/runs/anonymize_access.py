"""Remove the names of people from the facts about who can change production."""

from collections.abc import Callable, Iterator
from functools import cache

from msgspec.structs import replace

from auditor.model.configuration import DEPLOY_KEY
from auditor.model.evidence import Evidence
from auditor.model.facts.access import group_id
from auditor.model.record import Fact
from auditor.runs.anonymize_services import anonymize_sentence

ACCESS_KINDS = ("access_account", "account_group", "service_access")
type _Replace = Callable[[str], str]


def anonymize_access(
    evidence: Evidence,
    replace_account: _Replace,
    replace_person: _Replace,
    replace_names: _Replace,
    numbers: dict[int, int] | None,
) -> Iterator[tuple[str, str, Fact]]:
    """Yield the type, new ID and content of each fact in ACCESS_KINDS. The IDs of groups change too, because they are
    hashes of names. Numeric IDs become the serial numbers in `numbers`, or 0 without it."""
    ids, names = {"": ""}, {account.name for account in evidence.access_account.values() if account.type != "group"}
    replace_text = cache(lambda text: anonymize_sentence(text, names, replace_person, replace_names))
    for identity, account in evidence.access_account.items():
        if account.type == "deploy key":
            name = anonymize_key(account.name, replace_account)
        else:
            name = account.name if account.type == "group" else replace_account(account.name)
        ids[identity] = identity if name == account.name else f"{account.system}:{name}"
        holders = sorted({name if holder == account.name else replace_person(holder) for holder in account.holders})
        # A name that the scope contains is kept, so it must not show that the account has no second factor.
        factor = "unknown" if name == account.name and account.two_factor else account.two_factor
        number = numbers.setdefault(account.number, len(numbers) + 1) if account.number and numbers is not None else 0
        public = replace(account, name=name, number=number, holders=holders, two_factor=factor)
        yield "access_account", ids[identity], public
    groups = {"": ""}
    for identity, group in evidence.account_group.items():
        accounts, reason = sorted({ids[each] for each in group.accounts}), replace_text(group.incomplete)
        groups[identity] = group_id(accounts, reason)
        yield "account_group", groups[identity], replace(group, accounts=accounts, incomplete=reason)
    for identity, service in evidence.service_access.items():
        grants = [
            replace(grant, group=groups[grant.group], name=replace_text(grant.name), through=ids[grant.through])
            for grant in service.grants
        ]
        alone, possibly, unread = (
            groups[service.alone],
            groups[service.possibly_alone],
            map(replace_text, service.unread),
        )
        yield (
            "service_access",
            identity,
            replace(service, grants=grants, alone=alone, possibly_alone=possibly, unread=[*unread]),
        )


def anonymize_key(name: str, replace_account: _Replace) -> str:
    """Return the name of a deploy key, `OWNER/REPOSITORY/TITLE`, without its title."""
    owner, repository, title = name.split("/", 2) if name.count("/") > 1 else ("", "", name)
    return f"{owner}/{repository}/{replace_account(DEPLOY_KEY + title).removeprefix(DEPLOY_KEY)}"
