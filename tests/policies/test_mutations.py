"""Over the compliant service of the demo: every value that a control reads, taken away (unknown) and broken in each way
its type allows (fail)."""

import functools

import pytest
import yaml

from auditor.model import KINDS, Evidence
from tests import auditing
from tests.helpers import mutating

FIELDS = sorted(
    f"{kind}.{name}"
    for kind, names in mutating.read_fields().items()
    for name in names & mutating.fields(KINDS[kind]).keys()
)
TABLE = auditing.ROOT / "tests/policies/mutations.yaml"


@functools.cache
def sound() -> Evidence:
    """The evidence of the service that follows the flow, with the cluster."""
    return mutating.service(auditing.demo(), "my-org/pay")


@functools.cache
def table() -> dict[str, dict[str, object]]:
    """KIND.FIELD -> `fails`: the controls that a broken value turns; or `survives`: why none; `silent`: why its loss
    makes none unknown, where it can be lost. Fields of which the service has no value are not listed: nothing can be
    broken there."""
    found: dict[str, dict[str, object]] = yaml.safe_load(TABLE.read_text(encoding="utf-8"))
    return found


def test_the_table_lists_only_fields_that_a_control_reads():
    """A field that no control names any more leaves the table."""
    assert sorted(table().keys() - FIELDS) == []


@pytest.mark.slow
@pytest.mark.parametrize("field", FIELDS)
def test_a_broken_value_turns_the_controls_that_name_it(field):
    """Losing the value makes a control that names it unknown; breaking it makes exactly the listed ones fail, which all
    name it; what survives says why."""
    kind, name = field.split(".")
    about = table().get(field, {})
    outcomes = mutating.outcomes(sound(), kind, name)
    if outcomes is None:
        assert not about, f"the service has no {field}: take it from tests/policies/mutations.yaml"
        return
    failing, unknown = outcomes
    assert sorted(failing) == about.get("fails", []), (
        f"unless a control broke, tests/policies/mutations.yaml is to say\n{field}:\n  fails: [{', '.join(sorted(failing))}]"
    )
    assert bool(failing) != bool(about.get("survives")), (
        f"{field} turns nothing: tests/policies/mutations.yaml is to say why (`survives`)"
    )
    if mutating.nullable(mutating.fields(KINDS[kind])[name]):
        assert bool(unknown) != bool(about.get("silent")), (
            f"nobody notices the loss of {field}: tests/policies/mutations.yaml is to say why (`silent`)"
        )
    assert mutating.strays(sound(), kind, name) == set()


@pytest.mark.slow
@pytest.mark.parametrize("kind", sorted(mutating.read_fields()))
def test_a_lost_fact_is_noticed(kind):
    """Losing any fact of the service turns results to unknown, nothing else, and among them one of a control that names its kind."""
    assert mutating.unnoticed(sound(), kind) == []
