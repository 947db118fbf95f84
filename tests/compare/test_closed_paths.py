"""A path is reported as closed only if the newer report shows that it is no longer dangerous."""

from auditor.compare import Sides, compare
from auditor.model.place import Source
from tests.reports import minimal, people

APP = "my-org/app"


def closed(old, new):
    return [number for change in compare(Sides(old, new, "main")).services for number in change.closed]


def test_a_path_that_still_needs_too_few_people_is_not_closed():
    for minimum, expected in ((2, [0]), (3, [])):
        old, new = (people.report({APP: people.service(number, number)}, minimum) for number in (1, 2))
        assert closed(old, new) == expected


def test_a_path_is_not_closed_if_its_live_system_is_no_longer_read():
    service = people.service(1, 1)
    direct = people.path(1, 1, type="cluster", entry="", name="production")
    old = people.report({APP: minimal.changed(service, paths=[service.paths[0], direct])})
    new = people.report({APP: minimal.changed(service, paths=service.paths[:1])})
    cluster = {"rbac": Source(uri="GET /apis", kind="live", collector="kubernetes")}
    old, still_read = (minimal.changed(report, sources=report.sources | cluster) for report in (old, new))
    assert (closed(old, still_read), closed(old, new)) == ([1], [])


def test_services_are_not_compared_if_their_people_are_no_longer_counted():
    old = people.report({APP: people.service(1, 1)})
    new = minimal.changed(old, services={}, results=[], controls={})
    assert compare(Sides(old, new, "main")).services == []


def test_a_path_of_outsiders_that_becomes_proven_is_opened_if_one_person_is_required():
    fields = {"type": "input", "actor": "outsider", "outsider": "Anyone on GitHub", "input": "the title"}
    old, new = (people.report({APP: people.service(1, most, **fields)}, 1) for most in (0, 1))
    assert [len(change.opened) for change in compare(Sides(old, new, "main")).services] == [1]


def test_a_path_is_not_closed_if_it_now_uses_a_machine_account():
    old, new = people.service(1, 2), people.service(1, 1, actor="machine")
    assert closed(people.report({APP: old}), people.report({APP: new})) == []


def test_a_possible_path_is_not_closed_by_a_change_that_opens_another_path():
    service = people.service(1, 1, name="deploy.yml/other")
    assert closed(people.report({APP: people.service(1, 0)}), people.report({APP: service})) == []
