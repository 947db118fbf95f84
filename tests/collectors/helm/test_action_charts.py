"""Charts get the `value-files` of the GitHub action that deploys them."""

from __future__ import annotations

from pathlib import Path

import pytest

from auditor.collectors.helm.deployments.command_charts import build_deliveries, find_commands
from auditor.collectors.helm.value_entries import UNREAD_VALUES

STEP = "  - uses: deliverybot/helm@v1\n    with:\n      release: web\n      chart: ./helm/app\n      %s\n"
UNKNOWN = [f"{UNREAD_VALUES}deploy.yml, which sets them when it runs"]


@pytest.mark.parametrize(
    ("steps", "values"),
    [
        (["value-files: ./helm/web.yaml"], [["helm/web.yaml"]]),
        (["""value-files: '["a.yaml", "b.yaml"]'"""], [["a.yaml", "b.yaml"]]),
        (["value-files: ${{ inputs.files }}"], [UNKNOWN]),
        (
            ["value-files: a.yaml\n      values: 'image: ${{ env.IMAGE }}'", "value-files: b.yaml"],
            [["b.yaml"], UNKNOWN],
        ),
    ],
)
def test_values_are_known_if_no_expression_sets_them(tmp_path: Path, steps: list[str], values: list[list[str]]) -> None:
    workflow = "steps:\n" + "".join(STEP % inputs for inputs in steps)
    commands = list(find_commands(workflow.encode(), tmp_path / ".github/workflows/deploy.yml"))
    assert [delivery.values for delivery in build_deliveries(tmp_path / "helm/app", commands, tmp_path)] == values


def test_literal_values_replace_those_in_files(tmp_path: Path) -> None:
    workflow = "steps:\n" + STEP % "value-files: a.yaml\n      values: 'image: {tag: v2}'"
    commands = list(find_commands(workflow.encode(), tmp_path / ".github/workflows/deploy.yml"))
    (delivery,) = build_deliveries(tmp_path / "helm/app", commands, tmp_path)
    assert (delivery.values, delivery.settings) == (["a.yaml"], {"image.tag": "v2"})
