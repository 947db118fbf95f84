"""METADATA with the keys of earlier versions."""

import json

import msgspec
import pytest

from auditor.errors import AnnotationError
from auditor.model.control import Control
from auditor.policy import catalogue
from auditor.policy.metadata.annotations import control_of

POLICY = """# METADATA
# title: Every job has a gate
# description: Why.
# custom:
#   severity: medium
#   aspects: [design]
{keys}
#   per: repository
#   remediation: Add a gate.
#   added_in: "1"
package controls.own.gated
"""
CURRENT = """#   subjects: [job]
#   subjects_description: production jobs
#   reads: [job.touches, absent gate.required]
#   looks_up: [pipeline.name, absent chart]"""
EARLIER = """#   seeks: [chart]
#   population: [job]
#   finds: [gate.required]
#   requires: [job.touches]
#   consults: [pipeline.name]
#   population_how: production jobs"""


def control(keys: str) -> Control:
    return msgspec.structs.replace(control_of("own/gated.rego", POLICY.format(keys=keys)), line=0)


def test_earlier_keys_have_the_same_meaning():
    """A policy can also combine them with current keys."""
    mixed = (
        EARLIER.replace("population:", "subjects:").replace("#   seeks: [chart]\n", "").replace("consults", "looks_up")
    )
    assert control(EARLIER) == control(CURRENT)
    assert control(mixed.replace("pipeline.name", "pipeline.name, absent chart")) == control(CURRENT)


@pytest.mark.parametrize(
    ("keys", "line", "message"),
    [
        (
            f"{CURRENT}\n#   population: [job]",
            11,
            "`population` is an alias of `subjects`, which is also set (Use only",
        ),
        (f"{CURRENT}\n#   seeks: [gate]", 11, "(Move its entries to `looks_up` as `absent TYPE`.)"),
        ("#   population_how: x\n" + CURRENT, 7, "`population_how` is an alias of `subjects_description`"),
        ("#   population: job", 7, "custom.population must be a list, not `job` (Write `[job]`.)"),
        ("#   population: [job]\n#   finds: [[gate]]", 8, "custom.finds[0] must be text, not a list"),
        ("#   population: [jib]", 2, "Unknown fact type `jib` (Did you mean `job`?)"),
        ("#   subjects: [job]\n#   reads: [absence gate]", 2, "`absent TYPE`"),
        ("#   subjects: [absent job]", 2, "Unknown fact type `absent job`"),
    ],
)
def test_errors_name_the_key_and_its_line(keys, line, message):
    """Including the key that the policy contains, not its current name."""
    with pytest.raises(AnnotationError) as caught:
        control(keys)
    assert caught.value.line == line
    assert message in str(caught.value)


def test_json_contains_only_the_current_keys():
    shown = json.loads(catalogue.json([control(CURRENT)], None))["own.gated"]
    assert (shown["reads"], shown["looks_up"]) == (
        ["job.touches", "absent gate.required"],
        ["pipeline.name", "absent chart"],
    )
    assert not shown.keys() & {"population", "requires", "finds", "consults", "seeks", "population_how"}
