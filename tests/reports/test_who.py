"""The sentence that says who can take a path, and its agreement with the access list."""

from random import Random

import pytest
from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people import count_people
from auditor.analysis.people.words import as_gerund
from auditor.api.access import select_access
from auditor.reports.access.listing import list_access
from auditor.reports.common import who
from tests import auditing
from tests.analysis.people import building
from tests.analysis.people.generated import each_world
from tests.analysis.people.simulator import list_alone
from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    HELM,
    PAGE,
    PAY,
    REVIEWED,
    binding,
    collect,
    environment,
    github,
    pipeline,
    workflow,
)
from tests.reports import access_lists

ENGINEERS = ["ada", "ben", "cho", "dev", "eve", "fay", "gus", "sam"]
TEAMS = {"write": ENGINEERS, "admin": ["ada", "sam"]}
BYPASS = REVIEWED | {"bypass": "admin"}
BY_ADMINISTRATORS = "ada or sam alone, by skipping the review as an administrator"
ALL = "any of 8 writers (ada, ben and 6 more) alone"


def first_path(folder, files, answers):
    return collect(folder, files, answers).service[PAY].paths[0]


@pytest.mark.parametrize(
    ("rules", "sentence"),
    [
        (BYPASS, BY_ADMINISTRATORS),
        (BYPASS | {"last_push": False}, f"{ALL}, by approving their own push to a pull request"),
        ({"approvals": 1, "bypass": "admin"}, f"{ALL}, by pushing to a pull request after its approval"),
        (None, f"{ALL}, by pushing to `main`"),
        (REVIEWED, "2 people together, by merging a reviewed change"),
    ],
)
def test_the_first_path_is_the_one_that_most_people_can_take(tmp_path, rules, sentence):
    assert who.describe(first_path(tmp_path, pipeline(), github(rules, TEAMS))) == sentence


def test_people_on_other_paths_are_counted(tmp_path):
    path = first_path(tmp_path, pipeline() | binding("User", "zoe"), github(BYPASS, TEAMS))
    assert who.describe(path) == f"{BY_ADMINISTRATORS}; 1 other person in another way"
    assert who.describe(replace(path, alone=UNSET, method=UNSET)) == "one person alone"


def test_writers_come_before_administrators_if_no_name_was_read(tmp_path):
    unread = {f"GET /repos/{PAY}/collaborators?{PAGE}": FORBIDDEN}
    path = first_path(tmp_path, workflow(on={"push": {}}), github(BYPASS, TEAMS) | unread)
    assert who.name_people(path) == "any writer alone"


def test_an_outsider_writes_a_comment(tmp_path):
    steps = [{"run": HELM + " ${{ github.event.comment.body }}", "env": {"KUBECONFIG": "${{ secrets.PROD }}"}}]
    path = first_path(tmp_path, workflow(steps, on={"issue_comment": {}}), github())
    assert who.describe(path) == "anyone who can read the repository, by writing a comment"


def test_the_steps_show_the_way_that_most_people_have():
    gate = building.gate("ana", bypass=building.group("ben cho"))
    path = count_people(building.service(building.job(building.branch(), gate))).paths[0]
    assert who.describe(path).startswith("ben or cho alone, by pushing to `main` and skipping the approval; 1 other")
    assert path.steps[-1].people == ["ben"]


@pytest.mark.parametrize(("confirmed_by", "names"), [(UNSET, {"sam", "bot"}), (["question"], {"bot"})])
def test_no_person_is_possibly_alone_in_a_confirmed_service(confirmed_by, names):
    record = access_lists.report(
        [access_lists.account("github:sam"), access_lists.account("github:bot", "app")],
        {"all": access_lists.group("github:sam", "github:bot")},
        {"my-org/pay": access_lists.service(access_lists.grant("write", "all"), possibly_alone="all")},
    ).access
    report = access_lists.counted()
    results = [replace(each, status="unknown", confirmed_by=confirmed_by) for each in report.results]
    entries = select_access(replace(report, access=record, results=results), "").entries
    assert {each.name for each in entries if each.possibly_alone.count} == names
    assert {each.name for each in entries if each.confirmed_with_others} == {"sam", "bot"} - names
    assert len(entries) == 2


def test_verbs_are_changed_only_outside_of_names():
    assert as_gerund("set{s} `a{s}`, push{es} and write{s}") == "setting `a{s}`, pushing and writing"


def test_paths_name_the_people_of_the_simulator():
    sizes = set()
    for seed, world, _ in each_world(range(40)):
        expected, paths = list_alone(world), count_people(world).paths
        named = {name.rpartition(":")[2] for name in expected if ":?" not in name}
        found = [path.alone for path in paths if path.alone]
        assert all(set(each.names) <= named and each.count + each.others == len(named) for each in found), seed
        counts = [each.count for each in found]
        assert (counts, bool(counts)) == (sorted(counts, reverse=True), bool(named)), seed
        sizes.update(counts)
    assert len(sizes) > 2


@pytest.mark.parametrize("seed", range(10))
def test_the_first_path_agrees_with_the_access_list(tmp_path, seed):
    random = Random(seed)
    teams = TEAMS | {name: random.sample(ENGINEERS, random.randint(1, 5)) for name in ("admin", "sre")}
    rules = REVIEWED | {"bypass": random.choice(["admin", "sre", None]), "last_push": random.random() < 0.6}
    gate = environment(["sre"], self_review=random.random() < 0.5, admins=random.random() < 0.5)
    files = random.choice([pipeline(), workflow(environment="production")])
    files |= random.choice([{}, binding("User", "ada"), binding("User", "zoe")])
    people = random.choice([{}, {"Ben Ito": ["ben", "cho"]}])

    report = auditing.judge(collect(tmp_path, files, github(rules, teams, {"production": gate}), people=people))

    listed = {each.name for each in list_access(report).entries if each.type == "person" and each.alone.count}
    alone = report.services[PAY].paths[0].alone
    assert (alone.count + alone.others if alone else 0) == len(listed)
    assert not alone or set(alone.names) <= listed
