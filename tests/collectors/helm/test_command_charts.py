"""Charts get the values of the commands that deploy them."""

from __future__ import annotations

from pathlib import Path

import pytest

from auditor.collectors.helm.deployments.command_charts import build_deliveries, find_commands
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.collectors.helm.value_entries import UNREAD_VALUES


def deliver(root: Path, script: str, values: str = "") -> Delivery:
    chart = root / ".ops/shop"
    chart.mkdir(parents=True)
    (chart / "values-prod.yaml").write_text(values)
    (delivery,) = build_deliveries(chart, list(find_commands(script.encode(), root / "ship.sh")), root)
    return delivery


@pytest.mark.parametrize(
    ("before", "path", "is_known"),
    [
        ("", ".ops/shop/values-$TARGET.yaml", True),
        ("FILE=.ops/shop/values-$TARGET.yaml", '"$FILE"', True),
        ("FILE=other.yaml\nFILE=.ops/shop/values-prod.yaml", "$FILE", False),
        ("", "$FILE", False),
        ("", "$NAME.yaml", False),
    ],
)
def test_a_variable_selects_the_values_for_production(tmp_path: Path, before: str, path: str, is_known: bool) -> None:
    (name,) = deliver(tmp_path, f"{before}\nhelm upgrade shop ./.ops/shop -f {path}").values
    assert name.startswith(".ops/shop/values-prod.yaml" if is_known else UNREAD_VALUES)


@pytest.mark.parametrize(
    ("own", "expected"),
    [("null", "IMAGE"), ("''", "IMAGE"), ("nginx", "IMAGE"), ("example.com/shop", "IMAGE"), ("my-org/shop", None)],
)
def test_an_example_replaces_only_a_missing_image_name(tmp_path: Path, own: str, expected: str | None) -> None:
    script = "helm upgrade shop .ops/shop -f .ops/shop/values-prod.yaml --set image.repository=$HOST/shop"
    assert deliver(tmp_path, script, f"image: {{repository: {own}}}").settings.get("image.repository") == expected


@pytest.mark.parametrize(("name", "expected"), [("GITHUB_SHA", "1.0.0"), ("IMAGE_SHA", None)])
def test_a_commit_is_a_tag(tmp_path: Path, name: str, expected: str | None) -> None:
    delivery = deliver(tmp_path, f"helm upgrade shop .ops/shop --set image.tag=${name}")
    assert delivery.settings.get("image.tag") == expected


@pytest.mark.parametrize(("file", "expected"), [("a.yaml", "shop"), ("b.yaml", "")])
def test_an_unknown_release_has_the_name_of_one_with_the_same_values(tmp_path: Path, file: str, expected: str) -> None:
    script = f"helm upgrade shop chart -f a.yaml\nhelm upgrade $NAME chart -f {file}"
    commands = list(find_commands(script.encode(), tmp_path / "ship.sh"))
    assert build_deliveries(tmp_path / "chart", commands, tmp_path)[1].release == expected
