"""What one source names and another holds: the chart that a job deploys, the pipeline that a cloud trusts."""

from types import SimpleNamespace

import pytest

from auditor.collect.resolve import charts
from auditor.collect.resolve.charts import connect_charts, deployments_of
from auditor.collect.resolve.pull_request_trusts import resolve_pull_request_trusts
from auditor.model.configuration import Production, Scope
from auditor.model.facts.charts import Chart
from auditor.model.facts.federation import FederationTrust, Pin
from auditor.model.facts.pipelines import Pipeline, Start
from auditor.model.gap import Gap
from tests import auditing
from tests.collect.resolve.deployments import AT, deploying
from tests.helpers import workflows

SCOPE = Scope(organization="o", production=Production(namespaces=["prod"], images=["harbor.example.com/team/*"]))


def joined(written, known=("o/r/charts/my-app",), namespace=""):
    chart = Chart(
        at=AT,
        name="my-app",
        version="2.0.0",
        production=True,
        containers=[],
        objects=[],
        rollout_switches=[],
        rollout_needs=[],
    )
    (_, found), *gaps = connect_charts({"o/r#p/j": deploying(written, namespace)}, dict.fromkeys(known, chart), SCOPE)
    return found.releases[0].chart, [(gap.kind, gap.path) for gap in gaps]


@pytest.mark.parametrize(
    "written",
    [
        "charts/my-app",
        "./charts/my-app/",
        "/workspace/charts/my-app",
        "my-app",
        "my-app-1.2.3.tgz",
        "my-app/../charts/my-app",
        "oci://ghcr.io/o/charts/my-app",
        "oci://ghcr.io/o/charts/my-app:2.0.0",
        "https://o.github.io/charts/my-app",
        "oci://harbor.example.com/team/my-app",
    ],
)
def test_a_chart_by_its_path_or_name(written):
    """A path in the repository, or the name of what its owner publishes."""
    assert joined(written) == ("o/r/charts/my-app", [])


@pytest.mark.parametrize(
    "written",
    [
        "charts/other",
        "oci://ghcr.io/o/charts/other",
        "oci://ghcr.io/o/charts/my-app:1.0.0",
        "oci://ghcr.io/others/my-app",
        "https://charts.example.com/my-app",
        "repo/my-app",
        "$CHART",
        "",
        "my-app-x.tgz",
    ],
)
def test_a_chart_that_was_not_read_is_a_gap(written):
    """What is deployed is not known then."""
    assert joined(written) == (None, [("job.releases.chart", "o/r#p/j")])


def test_a_chart_with_several_sets_of_values():
    """Its id is that of its path."""
    assert joined("charts/my-app", ("o/r/charts/my-app", "o/r/charts/my-app (prod.yaml)")) == ("o/r/charts/my-app", [])


def test_another_repository_has_a_chart_of_that_name():
    """It is not the one that is deployed."""
    assert joined("oci://ghcr.io/o/charts/my-app", ("o/x/charts/my-app",))[0] is None


def test_a_chart_that_was_not_read_is_missing_in_production():
    """What it brings there is unread, under its own name; what another place gets is not asked about."""
    assert joined("oci://ghcr.io/others/my-app", namespace="prod")[1] == [
        ("job.releases.chart", "o/r#p/j"),
        ("chart", "o/r/oci://ghcr.io/others/my-app"),
    ]
    assert joined("oci://ghcr.io/others/my-app", namespace="stage")[1] == [("job.releases.chart", "o/r#p/j")]


def test_how_a_chart_is_deployed():
    """Only the jobs that deploy it to production count."""
    jobs = {"o/r#p/a": deploying("charts/my-app", "prod"), "o/r#p/b": deploying("charts/my-app", "stage")}
    of = deployments_of(jobs, SCOPE)
    assert [(deployment.job, deployment.installation.namespace) for deployment in of("o/r/charts/my-app")] == [
        ("o/r#p/a", "prod")
    ]
    assert of("o/r/charts/other") == []


@pytest.mark.parametrize(
    ("written", "namespace", "doubt"),
    [
        ("charts/my-app", None, "it is unknown where o/r#p/a deploys the chart"),
        ("charts/$APP", "prod", "o/r#p/a deploys `charts/$APP`, which may be this chart"),
        ("${{ matrix.chart }}", "prod", "o/r#p/a deploys `${{ matrix.chart }}`, which may be this chart"),
        (
            "oci://ghcr.io/o/charts/${APP}:1.0.0",
            None,
            "o/r#p/a deploys `oci://ghcr.io/o/charts/${APP}:1.0.0`, which may be this chart",
        ),
        ("oci://ghcr.io/others/$APP", "prod", None),
        ("services/$APP", "prod", None),
        ("$APP", "stage", None),
        ("charts/other", None, None),
    ],
)
def test_a_chart_may_be_deployed_where_a_place_or_name_is_not_resolved(written, namespace, doubt):
    """Its job is named then; one that cannot mean this chart, or production, leaves no doubt."""
    found = deployments_of({"o/r#p/a": deploying(written, namespace)}, SCOPE)("o/r/charts/my-app")
    assert [deployment.doubt for deployment in found] == ([] if doubt is None else [doubt])


def test_a_chart_that_was_not_read_is_missing_where_it_may_be_of_production():
    """An unresolved namespace is no reason to say nothing of it."""
    assert joined("oci://ghcr.io/others/my-app", namespace=None)[1][1:] == [
        ("chart", "o/r/oci://ghcr.io/others/my-app")
    ]


BRANCH = {"pipeline": ("equals", ["live"]), "ref": ("equals", ["main"])}


@pytest.mark.parametrize(
    ("claims", "cause", "gap", "expected"),
    [
        (BRANCH, "pull_request", "", "fails"),
        (BRANCH, "push", "", None),
        (BRANCH, "push", "o/r/.gocdnext/other.yaml", "unread"),
        (BRANCH, "pull_request", "o/r/.gocdnext/other.yaml", "fails"),
        (BRANCH, "push", "o/x/.gocdnext/other.yaml", None),
        (
            BRANCH | {"sub": ("equals", ["project:shop:pipeline:live:ref_type:branch:ref:main"])},
            "pull_request",
            "",
            None,
        ),
        (BRANCH | {"sub": ("pattern", ["project:shop:pipeline:live:"])}, "pull_request", "", "fails"),
        (BRANCH | {"cause": ("equals", ["manual"])}, "pull_request", "", None),
        (BRANCH | {"cause": ("pattern", ["pull_request"])}, "pull_request", "o/r/.gocdnext/other.yaml", None),
        (BRANCH | {"pipeline": ("equals", ["other"])}, "pull_request", "", None),
    ],
)
def test_a_pull_request_from_a_branch_of_that_name(claims, cause, gap, expected):
    """`ref` alone does not keep it out if the pipeline runs for pull requests; where that cannot be read, only those
    trusts are open that rest on it."""
    pins = [
        Pin(claim=claim, of="other", how=how, values=values, real=True, at=AT)
        for claim, (how, values) in claims.items()
    ]
    trust = FederationTrust(at=AT, cloud="gcp", resource="r", issuer="i", product="gocdnext", pins=pins)
    pipeline = Pipeline(at=AT, name="live", file="f", starts=[Start(cause=cause, at=AT)], stages=[], notifications=None)
    gaps = [Gap("pipeline", gap, "no YAML", "test.unread")] if gap else []
    found = list(
        resolve_pull_request_trusts({"o/r/infra/main.tf#r": trust}, {"o/r#live": pipeline}, gaps, {"o/r", "o/x"})
    )
    revised = next((item[1].pull_requests for item in found if not isinstance(item, Gap)), [])
    assert {
        "fails": bool(revised),
        "unread": revised is None and found[0].kind == "federation_trust.pull_requests" if found else False,
        None: found == [],
    }[expected]


def test_a_chart_is_compared_only_with_the_releases_of_its_repository(monkeypatch):
    jobs = {f"o/r{number}#p/a": deploying("charts/my-app", "prod") for number in range(20)}
    jobs["o/r1/charts#p/a"] = deploying("my-app", "prod")
    assert len(deployments_of(jobs, SCOPE)("o/r1/charts/my-app")) == 2
    sizes, find = [], charts._find_chart
    monkeypatch.setattr(charts, "_find_chart", lambda *args: sizes.append(len(args[2])) or find(*args))
    known = {
        f"o/r{number}/charts/my-app": SimpleNamespace(name="my-app", version="", installed_by=())
        for number in range(20)
    }
    found = {identity: job.releases[0].chart for identity, job in connect_charts(jobs, known, SCOPE)}
    assert found["o/r1#p/a"] == found["o/r1/charts#p/a"] == "o/r1/charts/my-app"
    assert sizes == [1] * len(jobs)


@pytest.mark.parametrize(
    ("script", "other", "is_found"),
    [
        ("helm upgrade a charts/${{ vars.APP }}/", "README.md", True),
        ("cd charts\nhelm upgrade a ../charts/$APP", "README.md", True),
        ("helm upgrade a charts/$APP", "pay/Chart.yaml", False),
        ("helm upgrade a charts/$APP", "pay-1.0.0.tgz", False),
        ("helm upgrade a $APP", "README.md", False),
        ("helm repo add charts https://charts.example\nhelm upgrade a charts/$APP", "README.md", False),
        ("helm pull other/pay --untar -d charts\nhelm upgrade a charts/$APP", "README.md", False),
    ],
)
def test_a_variable_stands_for_the_only_chart_of_a_folder(tmp_path, script, other, is_found):
    for path in (tmp_path / "charts/shop/Chart.yaml", tmp_path / "charts" / other):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("{apiVersion: v2, name: shop, version: 1.0.0}")
    workflows.write(tmp_path, {"deploy": workflows.job({"uses": "actions/checkout@v4"}, workflows.step(script))})
    (found,) = auditing.collect(tmp_path).job.values()
    assert (found.releases[0].written == "charts/shop") == is_found
