"""Charts with dependencies that charts/ does not contain."""

from pathlib import Path

import pytest

from auditor.collectors.helm import ChartSpec, render
from tests import real
from tests.collectors.helm.example import FILES, Collect, write

ID = "my-org/app/charts/my-app"
REASON = "Chart.yaml declares the dependency `redis`, but charts/ does not contain it."


@pytest.fixture(autouse=True)
def _helm() -> None:
    real.needs_helm()


def declare(folder: Path, entry: str) -> None:
    """Add a dependency to the example chart."""
    declared = f"dependencies: [{{name: redis, version: 1.x, repository: 'https://x.example', {entry}}}]\n"
    write(folder / "charts/my-app", {"Chart.yaml": FILES["Chart.yaml"] + declared})


@pytest.fixture(params=["sdk", "executable"])
def _each_helm(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    if getattr(render, f"find_{request.param}")() is None:
        pytest.skip(f"The Helm {request.param} is not installed")
    monkeypatch.setattr(render, {"sdk": "find_executable", "executable": "find_sdk"}[request.param], lambda: None)


@pytest.mark.usefixtures("_each_helm")
def test_the_chart_itself_is_rendered_without_a_missing_dependency(gather: Collect, folder: Path) -> None:
    """Its own containers and workloads are known. The containers of the dependency are a gap."""
    declare(folder, "alias: cache")
    facts, gaps, _ = gather()
    assert len(facts[ID].containers or ()) == 3
    assert [manifest.kind for manifest in facts[ID].objects or ()] == ["Deployment"]
    assert [(gap.kind, gap.path, gap.reason) for gap in gaps] == [("chart.containers", f"{ID}/charts", REASON)]


@pytest.mark.parametrize(
    ("entry", "values"),
    [
        ("condition: redis.enabled", "redis: {enabled: false}"),
        ("tags: [cache]", "tags: {cache: false}"),
        ("condition: redis.enabled, tags: [cache]", "tags: {cache: true}\nredis: {enabled: false}"),
    ],
)
@pytest.mark.usefixtures("_each_helm")
def test_a_dependency_that_is_switched_off_is_not_missed(
    gather: Collect, folder: Path, entry: str, values: str
) -> None:
    """The production values decide, not the default values of the chart."""
    declare(folder, entry)
    write(folder / "charts/my-app", {"values.yaml": FILES["values.yaml"] + "redis: {enabled: true}\ntags: {}\n"})
    _, gaps, _ = gather()
    assert [gap.path for gap in gaps] == [f"{ID}/charts"]
    write(folder, {"prod.yaml": values})
    if "condition" not in entry:
        write(folder / "charts/my-app", {"values.yaml": FILES["values.yaml"]})
    facts, gaps, _ = gather(values=["prod.yaml"])
    assert gaps == []
    assert [manifest.kind for manifest in facts[ID].objects or ()] == ["Deployment"]


@pytest.mark.parametrize(
    ("entry", "template"),
    [("import-values: [data]", "kind: ConfigMap\n"), ("alias: cache", '{{ include "redis.labels" . }}\n')],
)
def test_a_chart_that_takes_something_from_a_missing_dependency_is_not_rendered(
    gather: Collect, folder: Path, entry: str, template: str
) -> None:
    """This applies to imported values and included templates. The reason is the missing dependency, not Helm's
    error."""
    declare(folder, entry)
    write(folder / "charts/my-app", {"templates/more.yaml": template})
    facts, gaps, _ = gather()
    assert {item.image for item in facts[ID].containers or ()} <= {"busybox:1.36"}
    assert [(gap.kind, gap.reason) for gap in gaps] == [("chart.containers", REASON)]


def test_a_chart_of_helm_2_declares_its_dependencies_in_a_file_of_their_own(gather: Collect, folder: Path) -> None:
    """requirements.yaml has the same effect as Chart.yaml."""
    write(
        folder / "charts/my-app",
        {
            "Chart.yaml": FILES["Chart.yaml"].replace("v2", "v1"),
            "requirements.yaml": "dependencies: [{name: redis, version: 1.x, condition: cache.on}]\n",
        },
    )
    _, gaps, _ = gather()
    assert [(gap.path, gap.reason) for gap in gaps] == [(f"{ID}/charts", REASON)]
    _, gaps, _ = gather(set={"cache.on": "false"})
    assert gaps == []


OWN = "https://my-org.github.io/charts"
WRAPPER = "apiVersion: v2\nname: w\nversion: 1.0.0\ndependencies: [{name: redis, version: 1.x, repository: '%s'}]\n"


@pytest.mark.parametrize(
    ("repository", "values", "production"),
    [
        ("https://x.example", "redis: {image: {repository: redis, tag: '7'}}", False),
        ("oci://registry-1.docker.io/bitnamicharts", "redis: {image: {registry: docker.io}}", False),
        ("https://x.example", "", False),
        (OWN, "", True),
        ("https://x.example", "redis: {web: {image: {repository: ghcr.io/my-org/web, tag: v1}}}", True),
    ],
)
def test_a_chart_without_templates(
    gather: Collect, folder: Path, repository: str, values: str, production: bool
) -> None:
    """It renders nothing that the organization builds, unless the dependency or its values say so."""
    write(folder / "charts/w", {"Chart.yaml": WRAPPER % repository, "values.yaml": values})
    facts, gaps, _ = gather(ChartSpec(path="charts/w"))
    assert [fact.production for fact in facts.values()] == [production]
    assert bool(gaps) is production


JOB = "kind: Job\nmetadata: {name: %s}\nspec: {template: {spec: {containers: [{name: a, image: %s}]}}}\n"


@pytest.mark.parametrize(
    ("template", "known"),
    [
        (JOB % ("'{{ .Values.redis.fullnameOverride | default \"a\" | len }}'", "'curl:8'"), False),
        (JOB % ("a", "'curl{{ with .Values.redis.image.digest }}@{{ . }}{{ end }}'"), False),
        (JOB % ("a", '\'curl{{ with (index .Values "redis" "image").digest }}@{{ . }}{{ end }}\''), False),
        (JOB % ("a", "'curl{{ if .Values.redis }}@{{ .Values.image.digest }}{{ end }}'"), False),
        (JOB % ("a", "'curl{{ if .Values.redis.own }}:8{{ end }}'"), True),
        ("kind: Service\nmetadata: {name: '{{ .Values.redis.fullnameOverride }}'}\n", True),
    ],
)
@pytest.mark.usefixtures("_each_helm")
def test_values_of_a_missing_dependency_leave_open_only_what_they_decide(
    gather: Collect, folder: Path, template: str, known: bool
) -> None:
    """The chart is rendered unless these values change its containers."""
    declare(folder, "condition: redis.enabled")
    values = FILES["values.yaml"] + "redis: {own: true}\n"
    write(folder / "charts/my-app", {"templates/more.yaml": template, "values.yaml": values})
    facts, gaps, _ = gather()
    assert any(item.container == "app" for item in facts[ID].containers or ()) is known
    assert [gap.reason for gap in gaps] == [REASON]


@pytest.mark.usefixtures("_each_helm")
def test_a_missing_dependency_may_switch_itself_on(gather: Collect, folder: Path) -> None:
    """Its default values have priority over its tags."""
    declare(folder, "condition: redis.enabled, tags: [cache]")
    write(folder / "charts/my-app", {"values.yaml": FILES["values.yaml"] + "tags: {cache: false}\n"})
    assert [gap.reason for gap in gather()[1]] == [REASON]


@pytest.mark.usefixtures("_each_helm")
def test_only_what_is_switched_on_is_named(gather: Collect, folder: Path) -> None:
    """Disabled dependencies are not reported as missing."""
    two = "dependencies: [{name: redis, version: 1.x}, {name: mail, version: 1.x, condition: mail.on}]\n"
    service = "kind: Service\nmetadata: {name: '{{ .Values.redis.name }}'}\n"
    write(folder / "charts/my-app", {"Chart.yaml": FILES["Chart.yaml"] + two, "templates/more.yaml": service})
    facts, gaps, _ = gather(set={"mail.on": "false"})
    assert len(facts[ID].containers or ()) == 3
    assert [gap.reason for gap in gaps] == [REASON]
    assert [gap.reason for gap in gather()[1]] == [
        REASON.replace("dependency `redis`", "dependencies `mail`, `redis`").replace("contain it", "contain them")
    ]


def test_another_mistake_of_a_chart_is_said_as_it_is(gather: Collect, folder: Path) -> None:
    """If downloading the dependency would not help, Helm's error is reported."""
    declare(folder, "alias: cache")
    write(folder / "charts/my-app", {"templates/more.yaml": '{{ fail "no team" }}'})
    assert ["no team" in gap.reason for gap in gather()[1]] == [True]


@pytest.mark.parametrize(
    ("suffix", "known"),
    [
        ("{{ if $cache.own }}:8{{ end }}", True),
        ('{{ $port := dig "service" "port" 80 $cache }}', True),
        ("{{ with $cache.digest }}@{{ . }}{{ end }}", False),
        (':{{ dig "image" "tag" "8" $cache }}', False),
        ("{{ with $cache }}{{ .tag }}{{ end }}", False),
    ],
)
def test_a_variable_can_contain_the_values_of_a_dependency(
    gather: Collect, folder: Path, suffix: str, known: bool
) -> None:
    declare(folder, "condition: redis.enabled")
    template = '{{- $cache := index .Values "redis" | default dict }}\n' + JOB % ("a", f"'curl{suffix}'")
    values = FILES["values.yaml"] + "redis: {own: true}\n"
    write(folder / "charts/my-app", {"templates/more.yaml": template, "values.yaml": values})
    assert any(item.container == "app" for item in gather()[0][ID].containers or ()) is known
