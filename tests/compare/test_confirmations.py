"""Changes of confirmations as causes."""

import pytest
from msgspec.structs import replace

from auditor.compare import Sides, compare
from auditor.model.control import PEOPLE_CONTROL
from tests import auditing
from tests.policy.confirming import Service, confirm, list_open


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    return Service(tmp_path_factory.mktemp("service"), ref="main")


@pytest.fixture(scope="module")
def entry(service):
    return confirm(list_open(service.report)[0], expires="2026-12-31")


def explain(old, new):
    """Return how the number of people changed, the first cause and the exit code."""
    comparison = compare(Sides(old, new, "old"))
    changes = [each.change for each in comparison.differences if each.control == PEOPLE_CONTROL]
    cause = comparison.causes[0]
    assert not changes or PEOPLE_CONTROL in {key[0] for key in cause.results}
    return changes, cause.text.partition("` ")[2], cause.weakens, comparison.exit_code


def test_adding_or_extending_a_confirmation_weakens_the_rules(service, entry):
    confirmed, extended = service.evaluate([entry]), service.evaluate([entry | {"expires": "2027-01-31"}])

    assert explain(service.report, confirmed) == (["now known"], "with the expiry date 2026-12-31 was added", True, 0)
    assert explain(confirmed, extended) == ([], "was extended from 2026-12-31 to 2027-01-31", True, 0)
    assert explain(confirmed, service.report) == (["newly unknown"], "was removed", False, 3)


def test_an_invalid_confirmation_weakens_nothing(service, entry):
    invalid = service.evaluate([entry | {"reason": "TODO"}])

    assert explain(service.report, invalid) == ([], "was added, but has no effect (incomplete)", False, 0)


def test_an_expired_confirmation_is_the_cause(service, entry):
    later = auditing.judge(replace(service.configure([entry]), as_of="2027-01-01T00:00:00Z"))

    assert explain(service.evaluate([entry]), later) == (["newly unknown"], "expired on 2026-12-31", False, 3)


def test_a_lapsed_confirmation_is_the_cause(service, entry, tmp_path):
    found = explain(service.evaluate([entry]), Service(tmp_path, ref="next").evaluate([entry]))

    assert found == (["newly unknown"], "lapsed, because its question changed", False, 3)
