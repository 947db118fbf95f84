"""Properties of the number, on seeded random worlds. A failure names the seed."""

import pytest
from msgspec.structs import replace

from auditor.analysis.people import count_people
from auditor.analysis.people.counter import TOO_MANY, Counter
from auditor.analysis.people.fixes import find_fixes, find_plan
from auditor.analysis.people.routes import list_routes
from tests.analysis.people import worlds
from tests.analysis.people.generated import each_world
from tests.analysis.people.simulator import fewest_people, play_randomly


def interval(world):
    least, most = Counter(world.people).interval(list_routes(world))
    return least, most or TOO_MANY


def check_restriction(world, number, random):
    """Adding a restriction never lowers the number. Like all checks, it returns whether the case had an effect."""
    restricted = interval(worlds.change_one(world, random, worlds.list_restrictions))[0]
    assert restricted >= number
    return restricted > number


def check_right(world, number, random):
    """Adding a right never raises the number."""
    widened = worlds.change_one(world, random, worlds.list_rights)
    if worlds.list_valid_owners(widened) != worlds.list_valid_owners(world):
        return False
    with_right = interval(widened)[0]
    assert with_right <= number
    return with_right < number


def check_unread(world, number, random):
    """Unread evidence only widens the interval, and a random completion of it is inside the interval."""
    least = most = number
    for _ in range(random.choice((1, 1, 2, 3))):
        world = worlds.change_one(world, random, worlds.list_losses)
        before, (least, most) = (least, most), interval(world)
        assert least <= before[0] <= before[1] <= most
    assert least <= interval(worlds.fill_in(world, random))[0] <= most
    return least < most


def check_actions(world, number, random):
    """Random sequences of permitted actions never change production with fewer people."""
    fewest = min(play_randomly(world, random) or TOO_MANY for _ in range(3))
    assert fewest >= number
    return fewest == number


@pytest.mark.parametrize("seeds", [range(300), pytest.param(range(300, 5300), marks=pytest.mark.slow)], ids=str)
def test_the_four_properties_hold(seeds):
    effects = dict.fromkeys((check_restriction, check_right, check_unread, check_actions), 0)
    for seed, world, random in each_world(seeds):
        number, most = interval(world)
        assert number == most, seed
        for check in effects:
            try:
                effects[check] += check(world, number, random)
            except AssertionError as error:
                error.add_note(f"seed {seed}")
                raise
    assert min(effects.values()) > len(seeds) / 20


def test_the_number_is_the_smallest_of_all_sequences_of_actions():
    seeds = range(150)
    for seed, world, _ in each_world(seeds):
        number = interval(world)[0]
        assert fewest_people(world, min(number + 1, TOO_MANY)) == number, seed


def test_the_paths_of_outsiders_are_those_of_the_simulation():
    seeds, opened, lowered = range(200), 0, 0
    for seed, members, random in each_world(seeds):
        world = worlds.add_outsider(members, random)
        alone = replace(world, jobs=world.jobs[-1:], direct=())
        number = interval(alone)[0]
        assert fewest_people(alone, min(number + 1, TOO_MANY)) == number, seed
        assert interval(world)[0] == min(number, interval(members)[0]), seed
        check_unread(world, interval(world)[0], random)
        if number == 1:
            count = count_people(world)
            assert (count.paths[0].actor, count.paths[0].most) == ("outsider", 1), seed
            assert not count.fixes or count.fixes[-1].most > 1, seed
            opened, lowered = opened + 1, lowered + (interval(members)[0] > 1)
    assert opened > lowered > len(seeds) / 20


def test_the_numbers_after_fixes_are_true_and_deployment_remains_possible():
    seeds = range(50)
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


def test_a_plan_reaches_three_people_and_deployment_remains_possible():
    seeds = range(20)
    planned = 0
    for seed, world, _ in each_world(seeds):
        if stages := find_plan(replace(world, required=3), Counter(world.people)):
            assert fewest_people(stages[-1].permissions, 3) >= 3, seed
            assert count_people(stages[-1].permissions).has_path, seed
            planned += 1
    assert planned > len(seeds) / 2


def test_paths_show_their_number_and_gaps_explain_the_interval():
    seeds = range(100)
    for seed, complete, random in each_world(seeds):
        for world in (complete, worlds.change_one(complete, random, worlds.list_losses)):
            count = count_people(world)
            assert count.least == min((path.least for path in count.paths), default=TOO_MANY), seed
            assert bool(count.unread) == (count.least != (count.most or TOO_MANY)), seed
            for path in count.paths:
                people = {person for step in path.steps if step.type != "earlier" for person in step.people}
                assert len(people) <= (path.most or path.least), seed
                # Undeclared accounts with the same name in two systems count as two people.
                assert len(people) == path.most or not path.most or world.people is not complete.people, seed
                assert path.closed_by, seed
            # With only the reported gaps, the interval starts at the same number.
            kept = worlds.rewrite(world, lambda part, gaps=count.unread: without_other_gaps(part, gaps))
            assert interval(kept)[0] <= count.least or not count.unread, seed


def without_other_gaps(part, gaps):
    is_other = isinstance(part, worlds.Group) and part.unread and part.unread[0] not in gaps
    return replace(part, unread=()) if is_other else part
