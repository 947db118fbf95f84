"""Reports with a record of access, built by hand."""

from random import Random

from auditor.model.access import AccessRecord
from auditor.model.facts.access import AccessAccount, AccountGroup, Grant, ServiceAccess
from auditor.model.place import At
from tests.reports import minimal, people

AT = At(source="owners", line=3)
KEY = "key:my-org/pay/ben's laptop"


def account(identity, kind="person", holders=None, **fields):
    system, _, name = identity.partition(":")
    holders = [name] * (kind == "person") if holders is None else holders
    return identity, AccessAccount(at=AT, name=name, system=system, type=kind, holders=holders, **fields)


def group(*accounts, incomplete=""):
    return AccountGroup(at=AT, accounts=sorted(accounts), incomplete=incomplete)


def grant(permission, members, name="a person with write access", **fields):
    return Grant(permission=permission, group=members, name=name, at=AT, **fields)


def service(*grants, **fields):
    return ServiceAccess(at=AT, grants=list(grants), **fields)


def counted():
    """Return a report with a service, but without a record of access."""
    return people.report({"my-org/pay": people.service(2, 2)})


def report(accounts, groups, services):
    return minimal.changed(
        counted(),
        access=AccessRecord(accounts=dict(accounts), groups=groups, services=services),
        sources=people.SOURCES | minimal.SOURCES,
        services={},
    )


def small(name="sam", incomplete=""):
    """Return a report in which Dana has two accounts, Ben has only a deploy key, and Ivy is invited."""
    accounts = [
        account("github:ada", two_factor="on"),
        account("github:dana-gh", holders=["dana"], two_factor="on"),
        account("github:dana-admin", holders=["dana"], two_factor="off"),
        account(f"github:{name}", two_factor="on"),
        account("github:ivy", two_factor="unknown"),
        account("github:release[bot]", "app"),
        account(KEY, "deploy key", ["ben"]),
    ]
    groups = {
        "writers": group("github:ada", "github:dana-gh", f"github:{name}", incomplete=incomplete),
        "admins": group("github:dana-admin"),
        "sam": group(f"github:{name}"),
        "key": group(KEY),
        "app": group("github:release[bot]"),
        "invited": group("github:ivy"),
    }
    services = {
        "my-org/pay": service(
            grant("write", "writers"),
            grant("code owner", "sam", f"`{name}`"),
            grant("bypass rules", "key", "the deploy key `Ben's laptop`"),
            grant("write", "invited", "an invited person", state="invited"),
            alone="key",
        ),
        "my-org/shop": service(
            grant("write", "writers"),
            grant("change the rules", "admins", "an administrator"),
            grant("write", "app", "the App `release`", state="possible"),
            alone="admins",
            possibly_alone="sam",
        ),
    }
    return report(accounts, groups, services)


def large(services=1000):
    """Return a report of 2,000 people. All can write to half of the services, and 60 to each of the others."""
    random, users = Random(1), [f"github:user{number}" for number in range(2000)]
    groups, facts = {"all": group(*users)}, {}
    for number in range(services):
        groups |= {f"{kind}{number}": group(*random.sample(users, size)) for kind, size in (("w", 60), ("a", 3))}
        writers = "all" if number % 2 else f"w{number}"
        grants = grant("write", writers), grant("start", writers), grant("change the rules", f"a{number}")
        facts[f"my-org/service-{number}"] = service(*grants, alone=writers if number % 5 == 0 else "")
    return report(map(account, users), groups, facts)
