"""Who can change a service alone, on seeded random worlds. A failure names the seed."""

import pytest

from auditor.analysis.people import alone, count_people
from auditor.analysis.people.alone import find_alone
from auditor.analysis.people.counter import UNFINISHED
from tests.analysis.people import worlds
from tests.analysis.people.generated import each_world, share_accounts
from tests.analysis.people.simulator import list_alone


def people(actors):
    return {actor.person for actor in actors}


def names(actors):
    """Return the people without the system, which the name of an undeclared person contains."""
    return {person.rpartition(":")[2] for person in people(actors)}


@pytest.mark.parametrize("seeds", [range(40), pytest.param(range(40, 600), marks=pytest.mark.slow)], ids=str)
def test_the_people_are_those_of_the_simulator(seeds):
    sizes = set()
    for seed, world, _ in each_world(seeds):
        found = find_alone(world)
        assert people(found.proven) == people(found.possible) == list_alone(world), seed
        assert not found.unread, seed
        sizes.add(len(people(found.proven)))
    assert {0, 1, 2} <= sizes


def test_unread_evidence_proves_no_more_people_and_rules_out_none():
    widened = 0
    for seed, complete, random in each_world(range(600)):
        known = names(find_alone(complete).proven)
        world = worlds.change_one(complete, random, worlds.list_losses)
        found, count = find_alone(world), count_people(world)
        assert names(found.proven) <= known, seed
        assert known <= names(found.possible) or found.unread, seed
        assert (bool(found.proven), bool(found.possible or found.unread)) == (count.most == 1, count.least == 1), seed
        widened += found.proven != found.possible
    assert widened > 20


def test_an_unfinished_search_rules_out_no_person(monkeypatch):
    monkeypatch.setattr(alone, "MOST_STEPS", 3)
    assert UNFINISHED[0] in find_alone(share_accounts(12, 4)).unread
