"""Who gained and lost access between reports that are built by hand."""

import random
import tracemalloc

import pytest
from msgspec.structs import replace

from auditor.model.access import AccessRecord
from auditor.model.configuration import Production, Scope
from auditor.model.facts.access import AccessAccount, AccountGroup, Grant, ServiceAccess
from auditor.model.place import At
from auditor.model.report import Report
from tests.runs.history.access import follow

AT, PAY = At(source="s"), "my-org/pay"
EMPTY = Report(
    tool={}, engine={}, as_of="", evidence_sha256="", policies_sha256="", configuration_sha256="", organization="my-org",
    scope=Scope(), containers={}, controls={}, sources={}, prerequisites={}, summary={},
)  # fmt: skip
NARROWER = Scope(production=Production(excluded_jobs=["main/deploy"]))


def run(*, service=PAY, numbers=None, unread=(), systems=("github",), scope=EMPTY.scope, **lists):
    """Return a report. Each keyword is a permission with its accounts; `?` makes the group incomplete."""
    groups, accounts, grants, alone = {}, {}, [], {}
    for key, text in lists.items():
        names = [name if ":" in name else f"github:{name}" for name in text.split() if name != "?"]
        groups[key] = AccountGroup(at=AT, accounts=names, incomplete="Not read." * ("?" in text))
        for identity in names:
            system, _, name = identity.partition(":")
            holders = [person for person, own in scope.people.items() if name in own] or [name]
            number = (numbers or {}).get(name, 0)
            accounts[identity] = AccessAccount(at=AT, name=name, system=system, number=number, holders=holders)
        if key in {"alone", "possibly_alone"}:
            alone[key] = key
        elif key == "invited":
            grants.append(Grant(permission="write", group=key, name=key, state="invited", at=AT))
        else:
            grants.append(Grant(permission=key.replace("_", " "), group=key, name=key, at=AT))
    unread = [*unread, *{group.incomplete for group in groups.values()} - {""}]
    access = ServiceAccess(at=AT, grants=grants, unread=unread, unread_systems=[*systems] * bool(unread), **alone)
    return replace(
        EMPTY, scope=scope, access=AccessRecord(accounts=accounts, groups=groups, services={service: access})
    )


def with_second_gate(report):
    service = report.access.services[PAY]
    grants = [*service.grants, replace(service.grants[0], name="second gate")]
    return replace(report, access=replace(report.access, services={PAY: replace(service, grants=grants)}))


def describe(reports, renamed=None):
    return [
        f"{one.name} {one.change} {'+'.join(one.permissions)} {one.first_seen}-{one.last_seen} {one.gone_in}"
        for one in follow(reports, renamed).changes()
    ]


A, AB, BLIND = run(write="a"), run(write="a b"), run(write="?")
BYPASS_UNREAD = {"bypass_rules": "?", "possibly_alone": "?"}
CASES = {
    "joiner": ([A, A, AB, AB], ["b gained write 3- 0"]),
    "leaver": ([AB, AB, A, A], ["b lost write -2 3"]),
    "temporary, twice": ([A, AB, AB, A, AB], ["b temporary write 2-3 4", "b gained write 5- 0"]),
    "unread": ([AB, run(write="a ?")], ["b unknown write -1 0"]),
    "read again": ([AB, BLIND, BLIND, AB], []),
    "read for the first time": ([BLIND, AB], []),
    "left while unread": ([AB, BLIND, A], ["b lost write -1 3"]),
    "joined while unread": ([A, BLIND, AB], ["b gained write 3- 0"]),
    "joined, then unread": ([A, AB, run(write="a ?")], ["b gained write 2-2 0", "b unknown write 2-2 0"]),
    "earlier release": ([EMPTY, AB], []),
    "earlier release in between": ([AB, EMPTY, A], ["b lost write -1 3"]),
    "earlier release at the end": ([AB, EMPTY], []),
    "other service": ([A, run(service="my-org/shop", write="b")], ["a unknown write -1 0"]),
    "narrower scope": (
        [run(write="a b", approve="a"), run(write="a", scope=NARROWER)],
        ["a unknown approve -1 0", "b lost write -1 2"],
    ),
    "wider scope": ([run(write="a", scope=NARROWER), run(write="a", approve="a")], []),
    "removed gate": ([run(write="a", approve="a"), A], ["a lost approve -1 2"]),
    "unread file": ([run(write="a", approve="a"), run(write="a", unread=["File."])], ["a unknown approve -1 0"]),
    "removed from one group while another is unread": (
        [with_second_gate(run(approve="a")), run(approve="a", unread=["File."]), run(approve="b", unread=["File."])],
        ["a unknown approve -2 0", "b gained approve 3- 0"],
    ),
    "unread cluster": (
        [run(write="a b", change_directly="cluster:c"), run(write="a", unread=["Cluster."], systems=["cluster"])],
        ["b lost write -1 2", "c unknown change directly -1 0"],
    ),
    "another list is never read": ([run(write="a b", merge="?"), run(write="a", merge="?")], ["b lost write -1 2"]),
    "bypass needs write": (
        [run(write="a b", alone="a b", **BYPASS_UNREAD), run(write="a", **BYPASS_UNREAD)],
        ["a unknown alone -1 0", "b lost alone+write -1 2"],
    ),
    "possibly alone": ([run(write="a", alone="a"), run(write="a", possibly_alone="a")], ["a unknown alone -1 0"]),
    "accounts no longer declared": (
        [run(write="a b", alone="a", scope=Scope(people={"a": ["a", "b"]})), AB],
        ["a unknown alone -1 0"],
    ),
    "invitation": ([A, run(write="a", invited="b"), AB], ["b gained write 3- 0"]),
    "renamed login": ([run(write="a", numbers={"a": 1}), run(write="z", numbers={"z": 1})], []),
    "login of another person": (
        [run(write="a", numbers={"a": 1}), run(write="a", numbers={"a": 2})],
        ["a lost write -1 2", "a gained write 2- 0"],
    ),
    "numeric ID not always read": ([A, run(write="a", numbers={"a": 1}), A, run(write="z", numbers={"z": 1})], []),
}  # fmt: skip


@pytest.mark.parametrize(("reports", "expected"), CASES.values(), ids=CASES)
def test_changes(reports, expected):
    assert describe(reports) == expected


def test_renamed_repository():
    reports = [run(service="my-org/old", write="a b key:my-org/old/ci"), run(write="a key:my-org/pay/ci")]
    assert describe(reports, {"my-org/old": PAY}) == ["b lost write -1 2"]


def test_each_limit_is_stated_once():
    assert follow([EMPTY, A, BLIND, BLIND, A, BLIND]).limits() == [
        "Run 1: Access was not recorded.",
        "Runs 3 to 4, 6: Not read.",
    ]


ALONE = run(write="a", alone="a")
NEWLY_ALONE = {
    "new": ([A, ALONE], {"a"}),
    "only once": ([A, ALONE, ALONE], set()),
    "first run": ([ALONE], set()),
    "after an earlier release": ([EMPTY, ALONE], set()),
    "read again": ([ALONE, run(write="?", possibly_alone="?"), ALONE], set()),
    "new while unread": ([A, run(write="?", possibly_alone="?"), ALONE], {"a"}),
    "proven by a list that can now be read": ([run(write="a", possibly_alone="a ?"), ALONE], set()),
    "proven by a changed rule": (
        [run(write="a", possibly_alone="a ?"), run(write="a", alone="a", possibly_alone="?")],
        {"a"},
    ),
    "joiner": ([run(write="a", alone="a", **BYPASS_UNREAD), run(write="a b", alone="a b", **BYPASS_UNREAD)], {"b"}),
}


@pytest.mark.parametrize(("reports", "expected"), NEWLY_ALONE.values(), ids=NEWLY_ALONE)
def test_newly_alone(reports, expected):
    assert set(follow(reports).find_newly_alone()) == expected


def lose_evidence(report, chance):
    """Return the report without a group, with an incomplete group, without its service, or without access."""
    record = report.access
    groups, name = dict(record.groups), chance.choice(sorted(record.groups))
    group, loss = groups.pop(name), chance.choice(["group", "members", "members", "service", "access"])
    if loss == "members":
        known = [account for account in group.accounts if chance.random() < 0.5]
        groups[name] = replace(group, accounts=known, incomplete="Not read.")
    record = replace(record, groups=groups, services={} if loss == "service" else record.services)
    return replace(report, access=None if loss == "access" else record)


@pytest.mark.parametrize("seed", range(10))
def test_lost_evidence_is_never_a_removal_or_an_addition(seed):
    chance = random.Random(seed)
    others, people = ["key:my-org/pay/ci", "bot[bot]", "cluster:a", "gocdnext:a"], list("abcdef")
    unknown = 0
    for _ in range(50):
        writers = chance.sample(people, 4)
        lists = {
            key: " ".join(chance.sample(writers, 2) + chance.sample(others, chance.randrange(3)))
            for key in chance.sample(["alone", "merge", "bypass_rules", "approve", "change_the_rules"], 3)
        }
        report = run(write=" ".join(writers), **lists)
        reports = [lose_evidence(report, chance) if chance.random() < 0.6 else report for _ in range(5)]
        changes = follow(reports).changes()
        assert {change.change for change in changes} <= {"unknown"}
        assert follow([*reports, report]).changes() == []
        unknown += len(changes)
    assert unknown


def test_memory_does_not_grow_with_the_runs():
    writers = " ".join(f"user-{number}" for number in range(300))

    def peak(count):
        tracemalloc.start()
        try:
            follow(run(write=writers if day % 2 else "?") for day in range(count))
            return tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()

    assert peak(60) < 1.5 * peak(6)
