"""Whether and how pipelines deploy a chart to production."""

from pathlib import Path

import pytest

from auditor.collectors.helm import ChartSpec, Config, collect
from auditor.evidence.context import ChartDeployment, CollectContext, RepositoryRoot
from auditor.model import At, Gap
from auditor.model.configuration import Scope
from auditor.model.facts.charts import Chart
from auditor.model.installation import UNKNOWN, JobInstallation

ID = "my-org/app/charts/my-app"
SURE, UNSETTLED = (
    ChartDeployment("my-org/app#p/a", JobInstallation(written="charts/my-app", values=values, at=At(source="s")))
    for values in ([], [UNKNOWN])
)
UNREAD = ChartDeployment("", None, "it is unread")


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
        chart, *_ = [variant[1] for variant in found if not isinstance(variant, Gap) and isinstance(variant[1], Chart)]
        return chart.production, [
            variant.path
            for variant in found
            if isinstance(variant, Gap) and variant.kind.startswith("chart.production")
        ]

    assert read("if_deployed") == (production, [ID] if production is None else [])
    assert read("unknown") == ((True, []) if production else (None, [ID]))
    assert read(True) == (True, [])
    assert read(False) == (False, [])


def test_an_entry_with_other_values_than_the_deploying_job_is_unknown(folder: Path) -> None:
    context = CollectContext(
        root=folder,
        as_of="2027-01-01T00:00:00Z",
        scope=Scope(),
        places=[RepositoryRoot("my-org/app", folder, folder)],
        deployed=lambda identity: [SURE] if identity == ID else [],
    )
    charts = [
        ChartSpec(path="charts/my-app"),
        ChartSpec(path="charts/my-app", production="if_deployed", set={"replicas": "1"}),
    ]
    gaps = [each for each in collect(Config(charts=charts), context) if isinstance(each, Gap)]
    reasons = [gap.reason for gap in gaps if gap.kind == "chart.production"]
    assert reasons == ["Jobs deploy the chart, but with other values."]
