"""An edit of a setting reaches only the controls that it can change."""

import re

import pytest
from msgspec import UNSET
from msgspec.structs import replace

from auditor.compare.causes import reach
from auditor.compare.causes.context import describe_entries
from auditor.model.cause import Cause
from auditor.model.control import PEOPLE_CONTROL
from tests import auditing
from tests.policies.bases import base_report

OWNERS, GATED = "duties.code_owners_valid", "duties.production_gated"


@pytest.fixture(scope="module")
def controls():
    return base_report(auditing.FIXTURES / "base/github").controls


def edit(setting, added=("a",), removed=()):
    text = describe_entries(setting, added, removed)
    return Cause(kind="scope", text=text, setting=setting, edit=UNSET if removed else "addition", weakens=True)


@pytest.mark.parametrize(
    ("cause", "reached", "spared"),
    [
        (edit("scope.bypass_actors"), ["branches.no_bypass", PEOPLE_CONTROL], [OWNERS, "access.leavers_removed"]),
        (edit("scope.credentials"), [PEOPLE_CONTROL], [GATED, "access.leavers_removed"]),
        (edit("scope.credentials", removed=["b"]), [GATED, "access.leavers_removed"], [OWNERS]),
        (edit("scope.signers"), ["signatures.trust_anchor", "readiness.required"], [GATED]),
        (edit("scope.production.namespaces"), [GATED, "branches.no_long_lived"], ["branches.no_force_push"]),
        (edit("sources.github"), [OWNERS, GATED], []),
        (edit("sources.registry"), ["signatures.running_images_signed"], [OWNERS]),
        (Cause(kind="scope", text="The process changed", declaration="process"), [GATED], [OWNERS]),
        (Cause(kind="policy", text="The policies changed"), [OWNERS], []),
    ],
    ids=lambda value: value.text if isinstance(value, Cause) else "",
)
def test_an_edit_reaches_the_controls_that_read_its_facts(controls, cause, reached, spared):
    assert [name for name in (*reached, *spared) if reach.can_change(cause, controls[name])] == reached


def test_each_edit_reaches_a_custom_control(controls):
    assert reach.can_change(edit("scope.releasers"), replace(controls[OWNERS], file="own/controls/owners.rego"))


def test_a_setting_reaches_each_control_whose_policy_reads_it(controls):
    uses = [
        (name, setting)
        for name, control in controls.items()
        for setting in re.findall(r"input\.(scope\.\w+)", auditing.library().modules[control.file])
    ]
    assert uses
    assert [(name, setting) for name, setting in uses if not reach.can_setting_change(setting, controls[name])] == []
