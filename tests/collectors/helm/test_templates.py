"""Templates that depend on the cluster, lines of images, and limits of chart folders."""

import io
import tarfile
import time
from pathlib import Path

import pytest

from auditor.collectors.helm import chart as charts
from auditor.collectors.helm import dependencies, worker
from auditor.collectors.helm.template_lines import find_image_line
from auditor.collectors.helm.templates import find_doubts
from auditor.collectors.helm.workloads import find_containers
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import parse
from tests.collectors.helm.example import FILES, write

POD = "kind: Pod\nspec: {containers: [{image: x}]}\n"
HELPERS = '{{ define "secret" }}{{ lookup "v1" "Secret" "a" "b" }}{{ end }}{{ define "name" }}x{{ end }}'


@pytest.mark.parametrize(
    ("template", "found"),
    [
        (POD, False),
        (POD + "{{/* lookup .Capabilities.APIVersions */}}{{- /* lookup */ -}}", False),
        (POD + '{{ lookup "v1" "Pod" "a" "b" }}', True),
        (POD + '{{ .Values.lookup }}{{ $lookup }}{{ "lookup" }}', False),
        (POD + '{{ include "name" . }}', False),
        (POD + '{{ include "secret" . }}', True),
        (POD + "{{- template `secret` . }}", True),
        (POD + '{{ include (printf "%s" .x) . }}', True),
        (POD + 'checksum/config: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}', False),
        (POD + "{{ tpl .Values.text . }}", False),
        (POD + '{{ tpl (.Files.Get "a") . }}', True),
        (POD + '{{ if .Capabilities.APIVersions.Has "policy/v1" }}{{ end }}', False),
        (POD + '{{ if .Capabilities.APIVersions.Has "known.example/v1" }}{{ end }}', False),
        (POD + '{{ if .Capabilities.APIVersions.Has "argoproj.io/v1alpha1" }}{{ end }}', True),
        (POD + "{{ if .Capabilities.APIVersions.Has $x }}{{ end }}", True),
        (POD + '{{ $caps := .Capabilities }}{{ $caps.APIVersions.Has "a.example/v1" }}', True),
        (POD + "{{ if .Release.IsUpgrade }}{{ end }}", True),
        ('kind: Service\nx: {{ include "secret" . }}', False),
        ('kind: "Secret"  # x\nx: {{ include "secret" . }}', False),
        ('kind: Service\n---\n{{ include "secret" . }}', True),
        ('kind: {{ .Values.kind }}\nx: {{ include "secret" . }}', True),
    ],
)
def test_doubts(template: str, found: bool) -> None:
    """A template with a workload is reported if it, or a template that it includes, uses cluster information."""
    files = {
        "templates/a.yaml": template,
        "templates/_h.tpl": HELPERS,
        "values.yaml": "text: plain",
        "templates/secret.yaml": 'kind: Secret\na: {{ lookup "a" "b" "c" "d" }}',
    }
    assert [doubt.template for doubt in find_doubts(files, frozenset({"known.example/v1"}))] == (
        ["templates/a.yaml"] if found else []
    )


@pytest.mark.parametrize("condition", ['.Capabilities.APIVersions.Has "a.example/v1"', ".Release.IsUpgrade"])
def test_only_api_versions_can_be_configured(condition: str) -> None:
    """The doubt of an included template also shows whether `api_versions` resolves it."""
    files = {
        "templates/a.yaml": POD + '{{ include "x" . }}',
        "templates/_x.tpl": f'{{{{ define "x" }}}}{{{{ {condition} }}}}{{{{ end }}}}',
    }
    (doubt,) = find_doubts(files, frozenset())
    assert doubt.needs_api_versions == ("APIVersions" in condition)


def test_values_that_are_templates() -> None:
    """`tpl` can render text in the values."""
    files = {
        "templates/a.yaml": POD + "{{ tpl .Values.text . }}",
        "values.yaml": 'text: \'{{ lookup "v1" "Pod" "" "" }}\'',
    }
    assert len(find_doubts(files, frozenset())) == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        "{{ " * 300_000,
        '{{ "' + '\\"' * 400_000,
        "{{ if" * 150_000,
        "kind:" + " " * 900_000 + "x",
        "{{ `" * 200_000,
        "{{/*" * 200_000,
        "x" * 2_000_000,
    ],
)
def test_hostile_templates(text: str) -> None:
    """No template takes long to parse."""
    start = time.process_time()
    find_doubts({"templates/a.yaml": text, "templates/_a.tpl": text}, frozenset())
    assert time.process_time() - start < 160


@pytest.mark.parametrize(
    ("image", "nth", "line"),
    [
        ("r/a:1", 0, 2),
        ("r/b@sha256:1", 0, 4),
        ("q/q", 0, 5),
        ("q/q", 1, 6),
        ("q/q", 7, 6),
        ("plain:1", 0, 7),
        ("busy", 0, 8),
    ],
)
def test_image_lines(image: str, nth: int, line: int) -> None:
    """The line with the most literal text wins. Equal lines are used in their order."""
    template = (
        'x\n- image: r/a:{{ .tag }}\nother: r/b\nimage: "r/{{ .n }}@{{ .d }}"\nimage: {{ .Values.image }}\n'
        "\"image\": {{ .x }}\n  image: 'plain:1' # c\nimage: busy"
    )
    assert find_image_line(template, image, nth) == line
    assert find_image_line("a: b", image, nth) == 1


def test_containers() -> None:
    """Containers are found in workloads of all kinds and in lists. Policies and definitions have none."""
    text = """
{kind: List, items: [{kind: CronJob, metadata: {name: c}, spec: {jobTemplate: {spec: {template: {spec: {containers: [{name: a, image: i1}]}}}}}}]}
---
{kind: Rollout, metadata: {name: r}, spec: {template: {spec: {initContainers: [{name: a, image: i2}], ephemeralContainers: [{name: e, image: i3}]}}}}
---
{kind: Pod, metadata: {generateName: p-}, spec: {containers: [{name: none}, 3, null]}}
---
{kind: ClusterPolicy, spec: {rules: [{validate: {pattern: {spec: {containers: [{image: x}]}}}}]}}
---
{kind: Pod, metadata: {annotations: {helm.sh/hook: "test-success, test"}}, spec: {containers: [{image: x}]}}
---
{kind: Job, metadata: {name: h, annotations: {helm.sh/hook: "pre-upgrade,test"}}, spec: {template: {spec: {containers: [{image: i4}]}}}}
---
[1]
---
kind: [Pod]
"""
    assert [
        (container.object, container.name, container.role, container.image)
        for container in find_containers(parse(text))
    ] == [
        ("CronJob/c", "a", "container", "i1"),
        ("Rollout/r", "a", "init", "i2"),
        ("Rollout/r", "e", "ephemeral", "i3"),
        ("Pod/p-", "none", "container", ""),
        ("Job/h", "", "container", "i4"),
    ]


def test_merge() -> None:
    """Mappings are merged recursively, lists are replaced, or merged by index, and null is kept."""
    assert worker.merge_values({"a": {"b": 1, "c": [1]}}, {"a": {"c": [2, 3], "d": None}}, indexed=False) == {
        "a": {"b": 1, "c": [2, 3], "d": None}
    }
    assert worker.merge_values({"a": [{"x": 1}, 2]}, {"a": [None, None, 3]}, indexed=True) == {"a": [{"x": 1}, 2, 3]}


def packed(folder: Path, name: str, files: dict[str, bytes]) -> None:
    """Return an archive like `helm package`, whose gzip header has an extra field."""
    (folder / "charts").mkdir(exist_ok=True)
    with tarfile.open(folder / "charts" / name, "w:gz") as archive:
        for path, data in files.items():
            member = tarfile.TarInfo(path)
            member.size = len(data)
            archive.addfile(member, io.BytesIO(data))
    data = (folder / "charts" / name).read_bytes()
    body = data[10:] if not data[3] else data[data.index(b"\0", 10) + 1 :]  # after the name, if there is one
    (folder / "charts" / name).write_bytes(data[:3] + b"\x04" + data[4:10] + b"\x04\0Helm" + body)


def test_packed_charts(tmp_path: Path) -> None:
    """The templates of a packed subchart are read, and its containers are located in the archive."""
    write(
        tmp_path,
        FILES
        | {
            "Chart.yaml": FILES["Chart.yaml"]
            + "dependencies: [{name: sub, version: 1.0.0, alias: x}, {name: gone, version: 1.0.0}]\n"
        },
    )
    packed(
        tmp_path,
        "sub-1.0.0.tgz",
        {"sub/Chart.yaml": b"name: sub\n", "sub/templates/a.yaml": b"a", "sub/values.schema.json": b'{"$ref": "../x"}'},
    )
    chart = charts.load(tmp_path)
    assert dependencies.find_missing(chart) == ["gone"]
    assert charts.template_file(chart, "my-app/charts/x/templates/a.yaml") == "charts/sub-1.0.0.tgz"
    assert charts.template_file(chart, "my-app/templates/app.yaml") == "templates/app.yaml"
    assert charts.template_file(chart, "my-app/charts/y/templates/a.yaml") == ""
    assert (
        charts.find_external_schema(chart)
        == "charts/sub-1.0.0.tgz!sub/values.schema.json refers to ../x, which is not downloaded"
    )
    assert charts.find_subchart(chart, "charts/sub-1.0.0.tgz!sub/templates/a.yaml") == ("my-app/charts/x/",)
    assert charts.find_subchart(chart, "templates/app.yaml") == ()


def test_bounds(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The number of files, levels of folders and the size of archives are limited."""
    write(tmp_path, FILES | {"templates/.venv/x.yaml": POD, ".git/x": ""})
    chart = charts.load(tmp_path)
    assert "templates/.venv/x.yaml" in chart.files
    assert ".git/x" not in chart.files
    packed(tmp_path, "big.tgz", {"a": bytes(charts.MAX_TOTAL_SIZE + 1)})
    with pytest.raises(Unreadable, match="contains more"):
        charts.load(tmp_path)
    (tmp_path / "charts/big.tgz").unlink()
    monkeypatch.setattr(charts, "MAX_FILES", 3)
    with pytest.raises(Unreadable, match="more than 3 files"):
        charts.load(tmp_path)
    monkeypatch.undo()
    (tmp_path / "/".join("d" * 30)).mkdir(parents=True)
    with pytest.raises(Unreadable, match="levels of folders"):
        charts.load(tmp_path)
