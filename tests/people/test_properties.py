"""Properties of the number, on seeded random worlds. A failure names the seed."""

from random import Random

import pytest
from msgspec.structs import replace

from auditor.analysis.people import count_people
from auditor.analysis.people.counter import TOO_MANY, Counter
from auditor.analysis.people.fixes import find_fixes
from tests.people import worlds
from tests.people.simulator import fewest_people, play_randomly

MANY = pytest.mark.parametrize("seeds", [range(300), pytest.param(range(300, 5300), marks=pytest.mark.slow)], ids=str)
FEW = pytest.mark.parametrize("seeds", [range(80), pytest.param(range(80, 330), marks=pytest.mark.slow)], ids=str)


def each_world(seeds):
    for seed in seeds:
        random = Random(seed)
        yield seed, worlds.create_world(random), random


def interval(world):
    least, most = Counter(world.people).interval(world)
    return least, most or TOO_MANY


@MANY
def test_restrictions_and_rights_move_the_number_in_one_direction(seeds):
    raised = lowered = 0
    for seed, world, random in each_world(seeds):
        number, most = interval(world)
        assert number == most, seed
        restricted = interval(worlds.change_one(world, random, worlds.list_restrictions))[0]
        assert restricted >= number, seed
        raised += restricted > number
        widened = worlds.change_one(world, random, worlds.list_rights)
        if worlds.list_valid_owners(widened) == worlds.list_valid_owners(world):
            with_right = interval(widened)[0]
            assert with_right <= number, seed
            lowered += with_right < number
    assert min(raised, lowered) > len(seeds) / 20


@MANY
def test_unread_evidence_only_widens_the_interval_and_every_completion_is_inside(seeds):
    wider = 0
    for seed, complete, random in each_world(seeds):
        world = complete
        least, most = interval(world)
        for _ in range(2):
            world = worlds.change_one(world, random, worlds.list_losses)
            before, (least, most) = (least, most), interval(world)
            assert least <= before[0] <= before[1] <= most, seed
        assert least <= interval(worlds.fill_in(world, random))[0] <= most, seed
        wider += least < most
    assert wider > len(seeds) / 4


@MANY
def test_random_actions_never_change_production_with_fewer_people(seeds):
    reached = 0
    for seed, world, random in each_world(seeds):
        number = interval(world)[0]
        fewest = min(play_randomly(world, random) or TOO_MANY for _ in range(4))
        assert fewest >= number, seed
        reached += fewest == number
    assert reached > len(seeds) / 3


@FEW
def test_the_number_is_the_smallest_of_all_sequences_of_actions(seeds):
    for seed, world, _ in each_world(seeds):
        number = interval(world)[0]
        assert fewest_people(world, min(number + 1, TOO_MANY)) == number, seed


@FEW
def test_the_numbers_after_fixes_are_true_and_deployment_remains_possible(seeds):
    fixed = 0
    for seed, world, _ in each_world(seeds):
        count = count_people(world)
        if not count.fixes or count.most > 2:
            continue
        stages = find_fixes(world, count.most, Counter(world.people))
        for stage, fix in zip(stages, count.fixes, strict=True):
            assert fewest_people(stage.permissions, min(fix.most + 1, TOO_MANY)) == fix.least == fix.most, seed
        assert count.most < count.fixes[-1].most < TOO_MANY, seed
        fixed += 1
    assert fixed > len(seeds) / 2


@FEW
def test_paths_show_their_number_and_gaps_explain_the_interval(seeds):
    for seed, complete, random in each_world(seeds):
        for world in (complete, worlds.change_one(complete, random, worlds.list_losses)):
            count = count_people(world)
            assert count.least == min((path.least for path in count.paths), default=TOO_MANY), seed
            assert bool(count.unread) == (count.least != (count.most or TOO_MANY)), seed
            for path in count.paths:
                people = {person for step in path.steps if step.type != "earlier" for person in step.people}
                assert len(people) == path.most or (not path.most and len(people) <= path.least), seed
                assert path.closed_by, seed
            # With only the reported gaps, the interval starts at the same number.
            kept = worlds.rewrite(world, lambda part, gaps=count.unread: without_other_gaps(part, gaps))
            assert interval(kept)[0] <= count.least or not count.unread, seed


def without_other_gaps(part, gaps):
    is_other = isinstance(part, worlds.Group) and part.unread and part.unread[0] not in gaps
    return replace(part, unread=()) if is_other else part
