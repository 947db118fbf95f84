"""The collector `helm` with the original Helm."""

import shutil
from pathlib import Path
from typing import Any

import pytest

from auditor.collectors.helm import HINT_INSTALL, PLACEHOLDER_DIGEST, ChartSpec, render, sdk_process
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.text import files
from auditor.readers.text.images import is_digest
from tests.collectors.helm.example import FILES, Collect, write
from tests.collectors.helm.recording import record_rendering
from tests.real import needs_helm, tool

GIVEN = "sha256:" + PLACEHOLDER_DIGEST
ID = "my-org/app/charts/my-app"

pytestmark = [pytest.mark.helm, pytest.mark.skipif(render.find_sdk() is None, reason="needs the extra `helm`")]


def images(fact: object) -> list[tuple[str, str, str, int]]:
    return [
        (container.object, container.container, container.image, container.at.line) for container in fact.containers
    ]  # type: ignore[attr-defined]


def test_containers_of_a_chart(gather: Collect) -> None:
    """Each container has its image with the placeholder digest, and the line of the template. Test hooks are
    ignored."""
    facts, gaps, context = gather(set={"rollout.enabled": "true"})
    assert gaps == []
    chart = facts[ID]
    assert is_digest(GIVEN)
    assert (chart.name, chart.production, chart.given_digest, chart.digest_value) == (
        "my-app",
        True,
        GIVEN,
        "image.digest",
    )
    assert images(chart) == [
        ("Rollout/release-name", "wait", "busybox:1.36", 10),
        ("Rollout/release-name", "app", f"ghcr.io/my-org/my-app@{GIVEN}", 13),
        ("Rollout/release-name", "proxy", f"envoyproxy/envoy@{GIVEN}", 15),
    ]
    assert [(container.role, container.tag, container.digest) for container in chart.containers or ()] == [
        ("init", "1.36", ""),
        ("container", "", GIVEN),
        ("container", "", GIVEN),
    ]
    assert any(source.kind == "rendered" and GIVEN in source.query for source in context.sources.values())


def test_values_and_settings(gather: Collect, folder: Path) -> None:
    """Later files override earlier ones, null deletes a value, and `set` has priority. A configured digest is kept."""
    write(
        folder,
        {
            "a.yaml": "rollout: {enabled: true}\nimage: {tag: a}\n",
            "charts/my-app/b.yaml": "image: {tag: b, repository: null}\n",
        },
    )
    facts, gaps, _ = gather(values=["a.yaml", "b.yaml"], set={"image.digest": "", "image.repository": "r.example/x"})
    assert gaps == []
    assert facts[ID].values == ["a.yaml", "charts/my-app/b.yaml"]
    assert facts[ID].given_digest == ""
    assert images(facts[ID])[1][:3] == ("Rollout/release-name", "app", "r.example/x:b")


def test_one_chart_twice(gather: Collect) -> None:
    """Two entries for the same chart result in two facts."""
    facts, _, _ = gather(
        ChartSpec(path="charts/my-app"), ChartSpec(path="charts/*", set={"rollout.enabled": "true"}, production=False)
    )
    assert list(facts) == [ID, f"{ID} (default values)"]


def test_a_chart_that_adds_the_algorithm(gather: Collect, folder: Path) -> None:
    """If the chart adds `@sha256:` itself, the digest is set without it."""
    (folder / "charts/my-app/templates/app.yaml").write_text(
        "kind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n  - image: a/b@sha256:{{ .Values.image.digest }}\n"
    )
    facts, _, _ = gather()
    assert facts[ID].given_digest == GIVEN
    assert images(facts[ID]) == [("Pod/p", "", f"a/b@{GIVEN}", 5)]


def test_a_value_for_tag_and_digest(gather: Collect, folder: Path) -> None:
    """Deployments can set the digest after a tag."""
    (folder / "charts/my-app/templates/app.yaml").write_text(
        "kind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n  - image: a/b:{{ .Values.image.tag }}\n"
    )
    facts, _, _ = gather(digest_value="image.tag")
    assert facts[ID].given_digest == GIVEN
    assert images(facts[ID]) == [("Pod/p", "", f"a/b:1.0.0@{GIVEN}", 5)]


OWN = "sha256:" + "b" * 64


@pytest.mark.parametrize(
    ("values", "template", "options", "given", "image"),
    [
        (f"web: {{image: 'a/b:v1@{OWN}'}}", "{{ .Values.web.image }}", {}, "", f"a/b:v1@{OWN}"),
        (f"image: 'a/b@{OWN}'", "{{ .Values.image }}", {}, "", f"a/b@{OWN}"),
        (f"image: {{tag: 'v1@{OWN}'}}", "a/b:{{ .Values.image.tag }}", {}, "", f"a/b:v1@{OWN}"),
        (f"web: {{digest: '{OWN}'}}", "a/b@{{ .Values.web.digest }}", {}, "", f"a/b@{OWN}"),
        ("web: {tag: v1}", "a/b:{{ .Values.web.tag }}", {}, "", "a/b:v1"),
        ("image: {tag: v1}", "a/b@{{ .Values.image.digest }}", {}, GIVEN, f"a/b@{GIVEN}"),
        ("image: {digest: ''}", f"a/b@{OWN}", {}, GIVEN, f"a/b@{OWN}"),
        ("image: {tag: v1}", f"a/b@{OWN}", {"digest_value": "image.digest"}, GIVEN, f"a/b@{OWN}"),
    ],
)
def test_a_digest_is_given_where_the_chart_takes_one(
    gather: Collect, folder: Path, values: str, template: str, options: dict[str, object], given: str, image: str
) -> None:
    """Without configuration, the digest is set in `image.digest` if the chart uses it."""
    chart = {
        "values.yaml": values,
        "templates/app.yaml": f'kind: Pod\nmetadata: {{name: p}}\nspec:\n  containers:\n  - image: "{template}"\n',
    }
    write(folder / "charts/my-app", chart)
    facts, gaps, _ = gather(**options)
    assert gaps == []
    assert (facts[ID].given_digest, facts[ID].digest_value) == (given, "image.digest" if given else "")
    assert [container[2] for container in images(facts[ID])] == [image]


def test_an_image_without_a_name_needs_other_values(gather: Collect, folder: Path) -> None:
    """The images are then unknown, because the chart is deployed with other values."""
    pod = 'kind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n  - image: "{{ .Values.image }}:{{ .Values.tag }}"\n'
    for path, text in {"values.yaml": "image: ''\ntag: '1'\n", "templates/app.yaml": pod}.items():
        (folder / "charts/my-app" / path).write_text(text)
    facts, gaps, _ = gather()
    assert facts[ID].containers is None
    assert "has the incomplete image" in " ".join(gap.reason for gap in gaps)


def test_each_part_of_a_chart_takes_its_digest(gather: Collect, folder: Path) -> None:
    """A chart with several parts has a digest value for each of them."""
    pod = (
        "kind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n"
        "  - image: a/web@{{ .Values.web.image.digest }}\n  - image: a/api@{{ .Values.api.image.digest }}\n"
    )
    for path, text in {
        "values.yaml": "web: {image: {digest: ''}}\napi: {image: {digest: ''}}\n",
        "templates/app.yaml": pod,
    }.items():
        (folder / "charts/my-app" / path).write_text(text)
    facts, _, _ = gather()
    assert [container.digest for container in facts[ID].containers] == [GIVEN, GIVEN]
    assert facts[ID].digest_value == "web.image.digest, api.image.digest"


def test_a_schema_without_the_assumed_value(gather: Collect, folder: Path) -> None:
    """If the values schema rejects the assumed value, the chart is rendered without it."""
    schema = '{"type": "object", "properties": {"web": {}}, "additionalProperties": false}'
    app = "kind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n  - image: {{ .Values.web }}\n"
    write(
        folder / "charts/my-app",
        {"values.yaml": f"web: a/b@{OWN}", "values.schema.json": schema, "templates/app.yaml": app},
    )
    facts, gaps, _ = gather()
    assert gaps == []
    assert [container[2] for container in images(facts[ID])] == [f"a/b@{OWN}"]


@pytest.mark.parametrize(
    ("files", "options", "words", "line"),
    [
        ({"templates/app.yaml": 'a: b\nc: {{ fail "no way" }}\n'}, {}, "no way", 2),
        ({"templates/app.yaml": "a: {{ .Values.x.y.z }}\n"}, {}, "nil pointer", 1),
        ({"templates/app.yaml": "a: {{ if }}\n"}, {}, "missing value for if", 1),
        ({"templates/app.yaml": "kind: Pod\n  a: b\n- c"}, {}, "does not render to valid YAML", 0),
        (
            {"values.yaml": "image:\n\tdigest: ''\n"},
            {},
            "values.yaml is not valid YAML: this line is indented with a tab",
            2,
        ),
        ({"values.yaml": "a: \udce9\n"}, {}, "values.yaml: not UTF-8 (byte 0xE9); save the file as UTF-8", 1),
        (
            {
                "templates/app.yaml": "kind: Pod\nmetadata: {name: a}\n"
                'spec: {containers: [{image: {{ if lookup "v1" "Pod" "a" "b" }}a:v1{{ else }}b:v1{{ end }}}]}\n'
            },
            {},
            "lookup",
            3,
        ),
        (
            {
                "templates/app.yaml": '{{ if .Capabilities.APIVersions.Has "argoproj.io/v1alpha1" }}\n'
                "kind: Pod\nmetadata: {name: a}\nspec: {containers: [{image: 'a:v1'}]}{{ end }}\n"
            },
            {},
            "argoproj.io",
            1,
        ),
        ({"values.schema.json": '{"required": ["nonsense"]}'}, {}, "nonsense", 0),
        ({}, {"values": ["none.yaml"]}, "none.yaml", 0),
        ({"v.yaml": "a: [\n"}, {"values": ["v.yaml"]}, "", 0),
        ({}, {"set": {"a": "b,c=d"}}, "comma", 0),
        ({}, {"set": {"a[x]": "b"}}, "Helm", 0),
    ],
)
def test_what_cannot_be_rendered_is_a_gap(
    gather: Collect, folder: Path, files: dict[str, str], options: dict[str, object], words: str, line: int
) -> None:
    """The gap has the reason and the line of the template, but no path of this machine."""
    write(folder / "charts/my-app", files)
    facts, gaps, _ = gather(**options)
    assert not any(container.digest for container in facts[ID].containers or ())
    path = ID if facts[ID].containers is None else f"{ID}/templates"
    assert [(gap.kind, gap.path, gap.line) for gap in gaps] == [("chart.containers", path, line)]
    assert words in gaps[0].reason
    assert "/tmp" not in gaps[0].reason
    assert len(gaps[0].reason) < 400


@pytest.mark.parametrize(
    "files",
    [
        {"Chart.yaml": FILES["Chart.yaml"] + "type: library\n"},
        {"templates/app.yaml": "kind: ConfigMap\nmetadata: {name: a}\n"},
    ],
)
def test_a_chart_without_pods_runs_nothing_in_production(gather: Collect, folder: Path, files: dict[str, str]) -> None:
    """Controls for containers do not apply to library charts and charts without Pods."""
    write(folder / "charts/my-app", files)
    facts, gaps, _ = gather()
    assert gaps == []
    assert (facts[ID].containers, facts[ID].production) == ([], False)


def test_doubts_that_do_not_matter(gather: Collect, folder: Path) -> None:
    """Templates without workloads, and disabled subcharts, can depend on the cluster."""
    write(
        folder / "charts/my-app",
        {
            "templates/secret.yaml": 'kind: Secret\nmetadata: {name: a}\ndata: {{ lookup "v1" "Secret" "a" "b" | toJson }}\n'
        },
    )
    write(
        folder / "charts/my-app",
        {"templates/hpa.yaml": '{{ if .Capabilities.APIVersions.Has "autoscaling/v2" }}\nkind: Pod{{ end }}\n'},
    )
    write(
        folder / "charts/my-app/charts/off",
        {
            "Chart.yaml": "apiVersion: v2\nname: off\nversion: 1.0.0\n",
            "templates/a.yaml": "kind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n"
            '  - image: ghcr.io/my-org/{{ if lookup "v1" "Pod" "" "" }}a{{ else }}b{{ end }}:v1\n',
        },
    )
    dependency = "dependencies: [{name: off, version: 1.0.0, alias: cache, condition: cache.enabled}]\n"
    write(folder / "charts/my-app", {"Chart.yaml": FILES["Chart.yaml"] + dependency})
    facts, gaps, _ = gather(set={"cache.enabled": "false"})
    assert gaps == []
    assert len(facts[ID].containers or ()) == 3
    _, gaps, _ = gather(set={"cache.enabled": "true"})
    assert "charts/off/templates/a.yaml: it uses `lookup`" in gaps[0].reason


@pytest.mark.parametrize(
    ("condition", "known"),
    [
        ('.Capabilities.APIVersions.Has "monitoring.coreos.com/v1"', True),
        ('lookup "v1" "Secret" .Release.Namespace "a"', True),
        (".Release.IsUpgrade", True),
        (".Capabilities.APIVersions.Has .Values.api", False),
    ],
)
def test_information_about_the_cluster_that_changes_no_image(
    gather: Collect, folder: Path, condition: str, known: bool
) -> None:
    """A Deployment can depend on the cluster, such as for an annotation."""
    template = f"kind: Pod\nmetadata:\n  name: p\n  {{{{ if {condition} }}}}annotations: {{a: b}}{{{{ end }}}}\n"
    write(folder / "charts/my-app", {"templates/p.yaml": template + "spec: {containers: [{image: 'a/b:v1'}]}\n"})
    facts, gaps, _ = gather(set={"api": "x/v1"})
    assert facts[ID].containers is not None
    assert (gaps == []) == known


def test_subcharts(gather: Collect, folder: Path) -> None:
    """The location of a container is the template of the subchart, independently of its alias."""
    sub = {
        "Chart.yaml": "apiVersion: v2\nname: sub\nversion: 1.0.0\n",
        "templates/p.yaml": "\nkind: Pod\nmetadata: {name: p}\nspec:\n  containers:\n    - image: redis:7\n",
    }
    write(folder / "charts/my-app/charts/sub", sub)
    write(
        folder / "charts/my-app",
        {"Chart.yaml": FILES["Chart.yaml"] + "dependencies: [{name: sub, version: 1.0.0, alias: cache}]\n"},
    )
    facts, gaps, context = gather()
    assert gaps == []
    pod = next(container for container in facts[ID].containers or () if container.object == "Pod/p")
    assert (context.sources[pod.at.source].uri, pod.at.line) == ("charts/my-app/charts/sub/templates/p.yaml", 6)


def test_recorded_rendering(gather: Collect, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A recording has the same facts as Helm. It is not used for other inputs, or if it was edited."""
    context = CollectContext(root=folder, as_of="", scope=Scope())
    spec = ChartSpec(path="charts/my-app", rendered="rendered.yaml", set={"rollout.enabled": "true"})
    text = record_rendering(spec, context)
    (folder / "charts/my-app/rendered.yaml").write_text(text)
    live, gaps, with_helm = gather(spec)
    assert gaps == []
    monkeypatch.setattr(render, "find_sdk", lambda: None)
    monkeypatch.setattr(render, "find_executable", lambda: None)
    replayed, gaps, without = gather(spec)
    assert gaps == []
    assert replayed == live
    assert without.sources == with_helm.sources
    (folder / "charts/my-app/rendered.yaml").write_text(text.replace("busybox:1.36", f"busybox@{GIVEN}"))
    _, gaps, _ = gather(spec)
    assert "changed afterwards" in gaps[0].reason
    assert gaps[0].hint.startswith("Install the official `helm` program")
    (folder / "charts/my-app/rendered.yaml").write_text(text)
    (folder / "charts/my-app/values.yaml").write_text("image: {}\n")
    _, gaps, _ = gather(spec)
    assert "made from other files" in gaps[0].reason
    (folder / "charts/my-app/rendered.yaml").write_text("---\n")
    _, gaps, _ = gather(spec)
    assert "does not show" in gaps[0].reason


def test_without_helm(gather: Collect, monkeypatch: pytest.MonkeyPatch) -> None:
    """The gap explains how to install Helm."""
    monkeypatch.setattr(render, "find_sdk", lambda: None)
    monkeypatch.setattr(render, "find_executable", lambda: None)
    facts, gaps, _ = gather()
    assert [container.image for container in facts[ID].containers] == ["busybox:1.36"]
    assert (gaps[0].reason, gaps[0].hint) == (f"{render.NOT_INSTALLED}.", HINT_INSTALL)


def test_a_chart_that_never_ends(gather: Collect, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Rendering is aborted if it exceeds the limits for time or memory."""
    monkeypatch.setattr(sdk_process, "TIMEOUT_SECONDS", 3)
    write(
        folder / "charts/my-app",
        {"templates/app.yaml": "{{ range until 2000000000 }}{{ range until 2000000000 }}x{{ end }}{{ end }}\n"},
    )
    _, gaps, _ = gather()
    assert "took longer than" in gaps[0].reason or "limit" in gaps[0].reason
    assert len(gaps) == 1
    loop = '{{- define "x" }}{{ include "x" . }}{{ end }}{{ include "x" . }}\n'
    write(folder / "charts/my-app", {"templates/app.yaml": loop})
    _, gaps, _ = gather()
    assert len(gaps) == 1


def test_hostile_folders(gather: Collect, folder: Path) -> None:
    """Links out of the chart, links to folders, and invalid archives and metadata are gaps."""
    root = folder / "charts/my-app"
    (root / "x").symlink_to("/etc/passwd")
    facts, gaps, _ = gather()
    assert (facts, gaps[0].kind, gaps[0].path) == ({}, "chart", ID)
    assert "leads out of the chart" in gaps[0].reason
    (root / "x").unlink()
    (root / "x").symlink_to("templates")
    assert "a link to a folder" in gather()[1][0].reason
    (root / "x").unlink()
    write(root, {"charts/a.tgz": "no archive"})
    assert "is not a chart archive" in gather()[1][0].reason
    (root / "charts/a.tgz").unlink()
    write(root, {"Chart.yaml": "- a\n"})
    assert "is not a mapping" in gather()[1][0].reason
    (root / "Chart.yaml").unlink()
    assert "no Chart.yaml" in gather()[1][0].reason
    shutil.rmtree(root)
    assert "no such file" in gather()[1][0].reason


def test_the_executable_agrees(gather: Collect, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The SDK and the executable have the same results. Only the executable supports API versions."""
    program = str(tool("helm"))
    monkeypatch.setattr(render, "find_executable", lambda: program)
    write(
        folder / "charts/my-app",
        {"templates/list.yaml": "kind: Pod\nmetadata: {name: l}\nspec: {containers: {{ .Values.list | toJson }}}\n"},
    )
    write(folder, {"v.yaml": "list: [{name: a, image: 'a:1'}, {name: b, image: 'b:1'}]\n"})
    spec = ChartSpec(
        path="charts/my-app",
        values=["v.yaml"],
        set={"list[1].image": "b:2", "rollout.enabled": "true"},
        namespace="prod",
    )
    by_sdk, gaps, _ = gather(spec)
    assert gaps == []
    assert [container.image for container in by_sdk[ID].containers or ()][:2] == ["a:1", "b:2"]
    gated = ChartSpec(path="charts/my-app", api_versions=["argoproj.io/v1alpha1"])
    with monkeypatch.context() as without:
        without.setattr(render, "find_sdk", lambda: None)
        assert gather(spec)[0] == by_sdk
    write(
        folder / "charts/my-app",
        {
            "templates/app.yaml": 'kind: {{ if .Capabilities.APIVersions.Has "argoproj.io/v1alpha1" }}Rollout{{ else }}Deployment{{ '
            "end }}\n"
            "metadata: {name: x}\nspec: {template: {spec: {containers: [{image: x}]}}}\n",
            "templates/list.yaml": "",
        },
    )
    facts, gaps, _ = gather(gated)
    assert [container.object for container in facts[ID].containers or ()] == ["Rollout/x"]
    monkeypatch.setattr(render, "find_executable", lambda: None)
    assert "depends on the API versions of the cluster" in gather(gated)[1][0].reason


@pytest.mark.parametrize("how", ["unreadable", "not text"])
def test_losing_a_file_hides_no_container(
    gather: Collect, folder: Path, monkeypatch: pytest.MonkeyPatch, how: str
) -> None:
    """If any file is unreadable, there is a gap, or all containers are still found."""
    before = gather()[0][ID].containers
    real = files.read
    for victim in sorted(path for path in folder.rglob("*") if path.is_file()):

        def broken(path: Path, *, victim: Path = victim, **settings: Any) -> bytes:
            if Path(path).absolute() == victim:
                if how == "unreadable":
                    raise files.Unreadable("permission denied")
                return b"\xff\xfe\xff not text \xc3\x28"
            return real(path, **settings)

        monkeypatch.setattr(files, "read", broken)
        facts, gaps, _ = gather()
        monkeypatch.setattr(files, "read", real)
        assert gaps or facts[ID].containers == before, victim


def test_silence_of_the_executable_is_no_switch(gather: Collect, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The executable omits empty results, so that a subchart without output does not count as disabled."""
    program = str(tool("helm"))
    ask = (
        '{{ if .Capabilities.APIVersions.Has "argoproj.io/v1alpha1" }}\napiVersion: argoproj.io/v1alpha1\n'
        "kind: Rollout\nmetadata: {name: a}\n{{ end }}\n"
    )
    write(
        folder / "charts/my-app/charts/sub",
        {"Chart.yaml": "apiVersion: v2\nname: sub\nversion: 1.0.0\n", "templates/a.yaml": ask},
    )
    monkeypatch.setattr(render, "find_sdk", lambda: None)
    monkeypatch.setattr(render, "find_executable", lambda: program)
    _, gaps, _ = gather()
    assert "argoproj.io" in gaps[0].reason


def test_a_template_that_is_no_object(gather: Collect, folder: Path) -> None:
    """Invalid output is a gap, and not a chart without containers."""
    write(folder / "charts/my-app", {"templates/app.yaml": "just text\n"})
    _, gaps, _ = gather()
    assert "does not render to a Kubernetes object" in gaps[0].reason


def test_a_schema_that_refers_to_another_file_is_not_given_to_helm(folder: Path, gather: Collect) -> None:
    """Helm would fail if it followed the reference, or if it used the rest of the schema."""
    needs_helm()
    schema = '{"required": ["nonsense"], "properties": {"image": {"$ref": "missing.json"}}}'
    write(folder / "charts/my-app", {"values.schema.json": schema})
    found, gaps, _ = gather()
    assert not gaps
    assert all(chart.containers for chart in found.values())


def test_a_sidecar_of_another_publisher_does_not_exempt_a_deployment(folder: Path, gather: Collect) -> None:
    needs_helm()
    text = "---\nkind: Deployment\nmetadata: {name: %s}\nspec: {template: {spec: {containers: [%s]}}}\n"
    sidecar = "{name: a, image: 'alpine:3'}"
    both = text % ("cache", sidecar) + text % ("web", sidecar + ", {name: b, image: 'ghcr.io/my-org/web:1'}")
    write(folder / "charts/my-app", {"templates/more.yaml": both})
    (chart,) = gather(namespace="prod")[0].values()
    modes = {item.name: item.rolled_out for item in chart.objects or ()}
    assert (modes["cache"], modes["web"]) == ("", "at_once")
