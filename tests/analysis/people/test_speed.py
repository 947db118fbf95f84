"""The count for a large organization."""

import zlib
from collections import defaultdict
from random import Random
from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from auditor.analysis.people import count_people, search
from auditor.analysis.people.counter import UNFINISHED, Counter
from auditor.analysis.people.permissions import People, Permissions
from auditor.analysis.people.routes import list_routes
from auditor.collect.resolve.services.access import AccessFacts
from auditor.collect.resolve.services.access_accounts import AccountFacts
from auditor.collect.resolve.services.accounts import Accounts
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.evidence.compressed import encode
from auditor.model.configuration import Scope
from auditor.model.place import At
from tests.analysis.people.building import (
    any_branch,
    branch,
    bypass,
    direct,
    gate,
    group,
    job,
    machine,
)
from tests.analysis.people.generated import share_accounts


def create_organization(services):
    """Return services of 2,000 people: most are declared, some have two accounts, and some share machine accounts."""
    random = Random(1)
    names = [f"user{number}" for number in range(2000)]
    holders = {f"{system}:{n}": frozenset([n]) for n in names[:1800] for system in ("github", "gocdnext", "cluster")}
    holders |= {f"github:{name}-admin": frozenset([name]) for name in names[:40]}
    holders |= {f"github:bot{number}": frozenset(random.sample(names[:1800], 3)) for number in range(20)}
    people = People(holders | {"github:app": frozenset()})
    everybody, maintainers = group(names), group(names, "gocdnext")
    for number in range(services):

        def team(system, size, gap=""):
            return group(random.sample(names, size), system, gap=gap)

        at = At(source=f"service{number}")
        writers = everybody if number % 2 else team("github", 60, "writers" if number % 10 == 0 else "")
        administrators = bypass(group(random.sample(names, 3), gap="bypass" if number % 7 == 0 else ""))
        main = branch(
            replace(writers, at=at),
            approvals=random.randint(1, 2),
            dismisses_stale=random.random() < 0.8,
            last_push=random.random() < 0.8,
            code_owner_review=True,
            bypasses=(administrators,) if number % 3 == 0 else (),
        )
        owners = (group([name[7:] for name in sorted(writers.accounts)[number % 50 :][:8]]),)
        files = {"definition": main, "definition_owners": owners, "at": at}
        release = team("gocdnext", 12)
        jobs = [
            job(main, gate(release, 3), gate(team("gocdnext", 5), name="sre"), starters=maintainers, **files),
            job(main, gate(release, 2, "migrate"), name="prod/migrate", starters=release, **files),
            job(main, gate(team("github", 6), name="production", kept_by_server=True, excludes="starter"), **files),
        ]
        if number % 5 == 0:
            jobs.append(job(any_branch(main.writers), name="preview/deploy", protected=main))
        if number % 4 == 1:
            key = machine("github:app", main.writers, "push", "approve", "merge", "account")
            jobs = [replace(each, machines=(key,)) for each in jobs]
        access = (direct("cluster", team("cluster", 10)),) if number % 4 == 0 else ()
        yield Permissions(people=people, jobs=tuple(jobs), direct=access)


@pytest.mark.slow
def test_each_of_a_thousand_services_has_a_number_and_fixes():
    services = list(create_organization(1000))
    counts = [count_people(service) for service in services]
    assert {count.most for count in counts} >= {1, 2, 3}
    assert all(count.fixes for count in counts)


@pytest.mark.slow
def test_the_access_list_of_a_thousand_services_adds_less_than_five_megabytes():
    services = list(create_organization(1000))
    least = [Counter(service.people).interval(list_routes(service))[0] for service in services]
    audit = SimpleNamespace(
        facts=defaultdict(dict),
        scope=Scope(organization="my-org"),
        hosting=SimpleNamespace(hosted=()),
        explain_unhosted=lambda _: (),
    )
    access, facts = AccessFacts(audit, services[0].people), {}
    for number, each in enumerate(services):
        paths = ServicePaths(f"my-org/service{number}", jobs=list(each.jobs), direct=list(each.direct))
        facts[paths.repository] = access.describe(paths, each.jobs[0].at, least[number])
    accounts = dict(AccountFacts(audit, Accounts(audit), facts, access.groups, set()).list_facts())
    data = encode([accounts, access.groups, facts])
    stored = 2 * len(zlib.compress(data))  # a run contains the facts in its evidence and in its report
    assert stored < 5_000_000
    assert len(accounts) > 2000
    assert sum(bool(fact.alone) for fact in facts.values()) > 500


def test_the_search_ends_early_with_many_shared_accounts():
    count = count_people(share_accounts(100, 10))
    assert count.least < count.most
    assert count.unread == UNFINISHED


@pytest.mark.parametrize("steps", [0, 30, 300])
def test_an_unfinished_search_gives_an_interval_around_the_number(monkeypatch, steps):
    permissions = share_accounts(12, 4)
    exact = count_people(permissions)
    monkeypatch.setattr(search, "MOST_STEPS", steps)

    count = count_people(permissions)

    assert count.least < exact.least == exact.most
    assert count.most == 0 or count.most >= exact.most
    assert UNFINISHED[0] in count.unread
