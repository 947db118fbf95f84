"""Charts get the values of the commands that deploy them."""

from pathlib import Path

import pytest

from auditor.collectors.helm.deployments.command_charts import build_deliveries, find_commands
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.collectors.helm.value_entries import UNREAD_VALUES


def deliver(root: Path, script: str) -> Delivery:
    chart = root / ".ops/shop"
    chart.mkdir(parents=True)
    (chart / "values-prod.yaml").write_text("")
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


@pytest.mark.parametrize(("file", "expected"), [("a.yaml", "shop"), ("b.yaml", "")])
def test_an_unknown_release_has_the_name_of_one_with_the_same_values(tmp_path: Path, file: str, expected: str) -> None:
    script = f"helm upgrade shop chart -f a.yaml\nhelm upgrade $NAME chart -f {file}"
    commands = list(find_commands(script.encode(), tmp_path / "ship.sh"))
    assert build_deliveries(tmp_path / "chart", commands, tmp_path)[1].release == expected


@pytest.mark.timeout(60)
def test_an_expression_that_does_not_end() -> None:
    """The time to read a command does not grow with the square of its spaces. Expressions count as variables."""
    data = b"helm upgrade web charts/${{ matrix.chart }} --set a=${{" + b" " * 20_000
    assert [command.chart for command in find_commands(data, Path("deploy.sh"))] == ["charts/*"]


@pytest.mark.timeout(60)
@pytest.mark.parametrize("repeated", ["helm -a ", "helm --a --a ", "-a secrets ", "git ", "yq ", "values"])
def test_long_lines(repeated: str) -> None:
    """The time to search a script does not grow with the square of the length of its lines."""
    data = b"helm upgrade web charts/web\nsed helm " + repeated.encode() * 20_000
    assert [command.chart for command in find_commands(data, Path("deploy.sh"))] == ["charts/web"]
