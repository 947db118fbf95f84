"""`auditor explain duties.two_people_at_least` lists the services, and all paths of one."""

import functools

import msgspec
import pytest

from auditor.cli import run
from auditor.model.control import PEOPLE_CONTROL
from auditor.reports import json
from tests import auditing
from tests.reports import people


@functools.cache
def demo():
    return auditing.demo()


@pytest.fixture
def explain(tmp_path, monkeypatch, capfd):
    """Return a function that explains the control with a stored report."""
    numbers = {"my-org/pay": (2, 2), "my-org/repay": (1, 2), "my-org/shop": (1, 1)}
    report = people.report({name: people.service(*number) for name, number in numbers.items()})
    (tmp_path / "report.json").write_text(json.render(report))
    monkeypatch.chdir(tmp_path)

    def command(*arguments):
        code = run(["explain", PEOPLE_CONTROL, *arguments, "--report", "report.json"])
        return code, " ".join("".join(capfd.readouterr()).split())

    return command


@pytest.mark.parametrize(
    ("name", "heading"),
    [
        ("pay", "my-org/pay: 2 people, if 1 assumption holds"),
        ("my-org/repay", "my-org/repay: 1 or 2 people"),
        ("shop", "my-org/shop: 1 person is enough"),
    ],
)
def test_all_paths_are_listed_for_every_status(explain, name, heading):
    """The name of a repository is unique even if another one ends with it."""
    code, output = explain(name)
    assert code == 0
    assert heading in output
    assert "Through `main/deploy`" in output
    assert "Directly in the cluster `production`" in output


def test_without_a_service_the_control_and_all_services_are_shown(explain):
    code, output = explain()
    assert code == 0
    assert "A change to production needs at least 2 people" in output
    assert (
        "1 person is enough my-org/shop ? 1 or 2 people my-org/repay ✓ 2 people, if 1 assumption holds my-org/pay"
        in output
    )


def test_a_wrong_name_lists_the_services(explain):
    code, output = explain("billing")
    assert code == 2
    assert f"{PEOPLE_CONTROL} my-org/shop" in output


@pytest.mark.slow
def test_results_of_the_example_organization():
    report = auditing.judge(demo())
    results = {result.subject: result for result in report.results if result.control == PEOPLE_CONTROL}
    assert [finding.message[:18] for finding in results["my-org/shop"].findings] == ["1 person is enough"]
    assert results["my-org/pay"].about.startswith("A change needs at least 2 people. This rests on the assumptions")
    assert report.services["my-org/pay"].most == 2


@pytest.mark.slow
def test_evidence_of_older_versions_is_not_evaluated():
    """Its lack of services does not mean that nothing changes production."""
    readable = [kind for kind in demo().readable if kind != "service"]
    report = auditing.judge(msgspec.structs.replace(demo(), service={}, readable=readable))
    assert "run `auditor collect` again" in report.controls[PEOPLE_CONTROL].reason["design"]
    assert not any(result.control == PEOPLE_CONTROL for result in report.results)
