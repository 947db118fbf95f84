"""Whether and how pipelines deploy a chart to production."""

from __future__ import annotations

from pathlib import Path

import pytest

from auditor.collectors.helm import ChartSpec, Config, collect
from auditor.collectors.helm.deployments.command_charts import find_commands
from auditor.collectors.helm.deployments.deployed_values import list_deployed_variants, may_have_other_numbers
from auditor.evidence.context import ChartDeployment, CollectContext, RepositoryRoot
from auditor.model import Gap
from auditor.model.configuration import Scope
from auditor.model.facts.charts import Chart

ID = "my-org/app/charts/my-app"
SURE, UNSETTLED, UNREAD = ChartDeployment([], {}), ChartDeployment([], None), ChartDeployment([], None, "it is unread")


@pytest.mark.parametrize(
    ("deployed", "production"),
    [
        ([], False),
        ([SURE], True),
        ([UNSETTLED], True),
        ([SURE, UNREAD], True),
        ([UNREAD], None),
    ],
)
def test_pipelines_say_whether_a_chart_is_of_production(
    folder: Path, deployed: list[ChartDeployment], production: bool | None
) -> None:
    """It is production if a pipeline deploys it there, and unknown if an unreadable one may. An explicit option has
    priority."""
    context = CollectContext(
        root=folder,
        as_of="2027-01-01T00:00:00Z",
        scope=Scope(),
        places=[RepositoryRoot("my-org/app", folder, folder)],
        deployed=lambda identity: deployed if identity == ID else [],
    )

    def read(said: object) -> tuple[bool | None, list[str]]:
        found = list(collect(Config(charts=[ChartSpec(path="charts/my-app", production=said)]), context))  # type: ignore[arg-type]
        (chart,) = [variant[1] for variant in found if not isinstance(variant, Gap) and isinstance(variant[1], Chart)]
        return chart.production, [
            variant.path
            for variant in found
            if isinstance(variant, Gap) and variant.kind.startswith("chart.production")
        ]

    assert read("if_deployed") == (production, [ID] if production is None else [])
    assert read("unknown") == ((True, []) if production else (None, [ID]))
    assert read(True) == (True, [])
    assert read(False) == (False, [])


@pytest.mark.parametrize(
    ("passed", "known"), [({}, True), ({"a": "b"}, True), ({"replicas": "2"}, False), (None, False)]
)
def test_a_deployment_in_doubt_leaves_numbers_open_only_where_it_changes_them(
    folder: Path, passed: dict[str, str] | None, known: bool
) -> None:
    """A deployment with the same number of replicas has no effect on the result."""
    context = CollectContext(
        root=folder,
        as_of="2027-01-01T00:00:00Z",
        scope=Scope(),
        deployed=lambda _: [SURE, ChartDeployment([], passed, "its place is not known")],
    )
    assert may_have_other_numbers(ChartSpec(path="charts/my-app"), folder / "charts/my-app", ID, context) is not known


@pytest.mark.parametrize(
    ("deployed", "read"),
    [
        ([], [["one of env/eu.yaml, env/us.yaml"]]),
        ([UNREAD], [["one of env/eu.yaml, env/us.yaml"]]),
        ([ChartDeployment(["charts/env/us.yaml"], {})], [["env/us.yaml"]]),
        ([ChartDeployment(["us.yaml"], {}), ChartDeployment(["eu.yaml"], None)], [["env/us.yaml"], ["env/eu.yaml"]]),
        ([SURE], [[]]),
    ],
)
def test_pipelines_say_which_values_of_several_are_meant(
    folder: Path, deployed: list[ChartDeployment], read: list[list[str]]
) -> None:
    """These are the values files that they pass. Without a certain deployment, they are unknown."""
    context = CollectContext(root=folder, as_of="2027-01-01T00:00:00Z", scope=Scope(), deployed=lambda _: deployed)
    spec = ChartSpec(path="charts/my-app", values=["one of env/eu.yaml, env/us.yaml"])
    assert [variant.values for variant in list_deployed_variants(spec, folder / "charts/my-app", ID, context)] == read


@pytest.mark.parametrize(
    ("deployed", "read"),
    [
        ([], [["env/prod.yaml"]]),
        ([UNREAD], [["env/prod.yaml"]]),
        ([ChartDeployment(["/workspace/env/live.yaml"], {})], [["env/live.yaml"]]),
        ([ChartDeployment(["env/$STAGE.yaml"], None)], [["env/prod.yaml"]]),
        ([SURE, ChartDeployment(["env/prod.yaml"], {})], [[], ["env/prod.yaml"]]),
    ],
)
def test_what_pipelines_pass_takes_the_place_of_assumed_values(
    folder: Path, deployed: list[ChartDeployment], read: list[list[str]]
) -> None:
    """This also applies if they pass none. Configured values files are kept."""
    context = CollectContext(root=folder, as_of="2027-01-01T00:00:00Z", scope=Scope(), deployed=lambda _: deployed)
    spec = ChartSpec(path="charts/my-app", values=["env/prod.yaml"], values_assumed=True)
    assert [variant.values for variant in list_deployed_variants(spec, folder / "charts/my-app", ID, context)] == read
    spec = ChartSpec(path="charts/my-app", values=["env/prod.yaml"])
    assert {
        tuple(variant.values) for variant in list_deployed_variants(spec, folder / "charts/my-app", ID, context)
    } == {("env/prod.yaml",)}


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
