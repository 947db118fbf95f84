"""How charts are read that Argo CD or Flux deliver to production, where no auditor.yaml says it."""

from pathlib import Path

import pytest

from auditor import config
from auditor.collect import discover
from auditor.collect.defaults import assume, initial_text, with_detected_sources
from auditor.collect.runner import create_tasks
from tests import auditing, real
from tests.collect.resolve.scope.applications import APPLICATION
from tests.collectors.helm.example import FILES, readable
from tests.discovery.trees import tree
from tests.helpers.losing import SETTLED, broken, greened, rows

URL = "repoURL: https://git.example.com/shop"
SET = (
    "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: shop}\n"
    "spec: {template: {metadata: {name: 'shop-{{env}}'}, spec: {%s, destination: {namespace: "
    "'{{ns}}'}}}}\n"
)
RELEASE = (
    "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: shop, namespace: shop}\n"
    "spec: {chart: {spec: {chart: ./c, sourceRef: {kind: GitRepository}, %s}}, %s}\n"
)
CHART = {
    "c/Chart.yaml": "name: c\n",
    "c/values.yaml": "rollout: {enabled: false}\n",
    "c/values-prod.yaml": "",
    "envs/prod.yaml": "",
    "envs/prod-eu.yaml": "",
    "envs/stage.yaml": "",
}
ASSUMED = {"path": "c", "values": ["c/values-prod.yaml"], "values_assumed": True, "set": {"rollout.enabled": "true"}}


def entries(root: Path, **texts: str) -> object:
    return readable(discover.sources(discover.DiscoveryResult(tree(root, **CHART, **texts)))["helm"]["charts"])


@pytest.mark.parametrize(
    ("source", "read"),
    [
        ("source: {path: c, helm: {valueFiles: [values.yaml, values-prod.yaml]}}", {"values": ["c/values-prod.yaml"]}),
        (
            "source: {path: ./c/, helm: {valueFiles: [../envs/prod.yaml, /envs/prod-eu.yaml]}}",
            {"values": ["envs/prod.yaml", "envs/prod-eu.yaml"]},
        ),
        (
            f"sources: [{{path: c, {URL}, helm: {{valueFiles: [$all/envs/prod.yaml]}}}}, {{{URL}, ref: all}}]",
            {"values": ["envs/prod.yaml"]},
        ),
        (
            f"sources: [{{path: c, {URL}, helm: {{valueFiles: [$all/envs/prod.yaml]}}}}, {{{URL}-values, ref: all}}]",
            {"values": ["$all/envs/prod.yaml"]},
        ),
        ("source: {path: c, helm: {valueFiles: [values-eu.yaml]}}", {"values": ["c/values-eu.yaml"]}),
        (
            "source: {path: c, helm: {ignoreMissingValueFiles: true, valueFiles: [values-eu.yaml, values-prod.yaml]}}",
            {"values": ["c/values-prod.yaml"]},
        ),
        (
            "source: {path: c, helm: {valuesObject: {a: {b.c: 'x,y', d: [{e: 1}], f: [], g: yes}}}}",
            {"values": [{"a": {"b.c": "x,y", "d": [{"e": 1}], "f": [], "g": True}}]},
        ),
        (
            "source: {path: c, helm: {values: 'a: {b: 1}', parameters: [{name: a.b, value: '2'}]}}",
            {"values": [{"a": {"b": 1}}], "set": {"a.b": "2"}},
        ),
        (
            "source: {path: c, helm: {valueFiles: [values-prod.yaml, values.yaml]}}",
            {"values": ["c/values-prod.yaml", "c/values.yaml"]},
        ),
        (
            "source: {path: c, helm: {valueFiles: ['../envs/prod*.yaml']}}",
            {"values": ["envs/prod-eu.yaml", "envs/prod.yaml"]},
        ),
        (
            "source: {path: c, helm: {fileParameters: [{name: a.b, path: values.yaml}]}}",
            {"values": [{"a": {"b": CHART["c/values.yaml"]}}]},
        ),
        (
            "source: {path: c, helm: {fileParameters: [{name: a, path: b.sh}]}}",
            {"values": ["$values of c/b.sh, which `fileParameters` names"]},
        ),
        ("source: {path: c, helm: {releaseName: web, values: '', parameters: [{value: a}]}}", {"release": "web"}),
        ("source: {path: c, helm: {values: '# none'}}", {}),
    ],
)
def test_a_chart_is_read_as_argo_cd_delivers_it_to_production(
    tmp_path: Path, source: str, read: dict[str, object]
) -> None:
    """With its files of values, wherever they lie, and what stands in the Application; a file that should be there and
    is not is named, so that it is missed."""
    assert entries(tmp_path, **{"apps/a.yaml": APPLICATION % ("shop-prod", source)}) == [
        {"path": "c", "release": "shop-prod", "namespace": "shop", **read}
    ]


def test_a_chart_is_read_as_flux_delivers_it_to_production(tmp_path: Path) -> None:
    """Its files are named from the root of the repository, and the folder of a cluster says production."""
    release = RELEASE % ("valuesFiles: [c/values.yaml, ./c/values-prod.yaml]", "values: {a: 1}")
    read = {"path": "c", "values": ["c/values-prod.yaml", {"a": 1}], "release": "shop", "namespace": "shop"}
    assert entries(tmp_path, **{"clusters/production/shop.yaml": release}) == [read]


def test_each_production_of_an_application_set_is_read(tmp_path: Path) -> None:
    """An expression stands for what the files are called that are there; those of stage are not meant."""
    source = "source: {path: c, helm: {valueFiles: ['../envs/{{env}}.yaml'], values: 'a: {{env}}'}}"
    read = [
        {"path": "c", "values": [f"envs/{name}.yaml", {"a": name}], "release": f"shop-{name}"}
        for name in ("prod-eu", "prod")
    ]
    assert entries(tmp_path, **{"apps/a.yaml": SET % source}) == read


@pytest.mark.parametrize(
    ("name", "source"),
    [
        ("shop-stage", "source: {path: c, helm: {valueFiles: [values-prod.yaml]}}"),
        ("shop", "source: {path: c, helm: {valueFiles: [values-stage.yaml]}}"),
        ("shop-prod", "source: {path: d}"),
        ("shop-prod", "source: {path: ../c}"),
    ],
)
def test_what_is_not_delivered_to_production_says_nothing(tmp_path: Path, name: str, source: str) -> None:
    """Nor does an Application of another chart: the chart is read with the values that lie beside it, and its rollout switched on."""
    assert entries(tmp_path, **{"apps/a.yaml": APPLICATION % (name, source)}) == [ASSUMED]


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("", "helm: {parameters: [{name: image.tag, value: v2}]}", {"set": {"image.tag": "v2"}}),
        ("-web-prod", "helm: {valueFiles: [values-prod.yaml]}", {"values": ["c/values-prod.yaml", {"a": 1}]}),
        ("-web", "helm: {valueFiles: [values-prod.yaml]}", {}),
        ("-web-prod", "helm: [", {"values": ["$values of .argocd-source-web-prod.yaml, which is unread", {"a": 1}]}),
        ("", "kustomize: {images: [a]}", {}),
        ("", "helm: {valuesObject: {b: 2}, releaseName: web}", {"values": [{"b": 2}], "release": "web"}),
        ("", "{path: other, helm: {values: null}}", {"values": None}),
    ],
)
def test_files_beside_a_chart_say_instead_how_argo_cd_deploys_it(
    tmp_path: Path, name: str, text: str, expected: dict[str, object]
) -> None:
    """One for all Applications, or for one by its name; parameters take the place of all others."""
    source = "source: {path: c, helm: {values: 'a: 1', parameters: [{name: image.tag, value: v1}]}}"
    texts = {"apps/a.yaml": APPLICATION % ("web-prod", source), f"c/.argocd-source{name}.yaml": text}
    said = {
        "values": [{"a": 1}],
        "set": {"image.tag": "v1"},
        "release": "web-prod",
        "namespace": "shop",
    }
    assert entries(tmp_path, **texts) == [{"path": "c"} | {key: it for key, it in (said | expected).items() if it}]


def test_a_file_beside_a_chart_is_no_guess_where_something_delivers_the_chart(tmp_path: Path) -> None:
    """An Application that names no environment deploys it with what it names, unless another names production and
    has another namespace."""
    texts = {"apps/a.yaml": APPLICATION % ("shop", "source: {path: c}")}
    assert entries(tmp_path, **texts) == [{"path": "c", "release": "shop", "namespace": "shop"}]
    texts["apps/b.yaml"] = APPLICATION % ("live", "source: {path: c, helm: {valueFiles: [values-prod.yaml]}}")
    assert [entry["release"] for entry in entries(tmp_path, **texts)] == ["shop", "live"]
    texts["apps/a.yaml"] = texts["apps/a.yaml"].replace("namespace: shop", "namespace: trial")
    assert [entry["release"] for entry in entries(tmp_path, **texts)] == ["live"]


def test_deliveries_are_declared_as_they_are_assumed(tmp_path: Path) -> None:
    """Several ways are several entries, one way said twice is one; `auditor init` writes what an audit assumes, and
    each report names the files that say it."""
    inline = "source: {path: c, helm: {valuesObject: {steps: [{setWeight: 5}], 'a b': x}}}"
    plain = "source: {path: c, helm: {valueFiles: [values-prod.yaml]}}"
    tree(
        tmp_path,
        **CHART,
        **{
            "apps/a.yaml": APPLICATION % ("a-prod", inline),
            "apps/b.yaml": APPLICATION % ("b-prod", plain),
            "apps/c.yaml": APPLICATION % ("b-prod", plain),
            "tests/a.yaml": APPLICATION % ("c-prod", "source: {path: c}"),
        },
    )
    tree(tmp_path, **{"d-test/Chart.yaml": "name: d\n"})
    assumed, notes = assume(tmp_path)
    (tmp_path / "auditor.yaml").write_text(initial_text(tmp_path))
    read = [
        next(task.options for task in create_tasks(configuration) if task.name == "helm").charts
        for configuration in (assumed, with_detected_sources(config.load(tmp_path / "auditor.yaml"))[0])
    ]
    assert [chart for chart in read[0] if chart.delivery] == [chart for chart in read[1] if chart.delivery]
    assert [(chart.release, chart.production) for chart in read[0]] == [
        ("a-prod", True),
        ("b-prod", True),
        ("release-name", "if_deployed"),
    ]
    assert [note.value for note in notes if note.what == "files that deploy c"] == [
        '["apps/a.yaml", "apps/b.yaml", "apps/c.yaml"]'
    ]


def test_a_secret_among_inline_values_is_copied_nowhere(tmp_path: Path) -> None:
    """`auditor init` leaves the inline values where they are, and an audit reads them without the password."""
    source = "source: {path: c, helm: {values: 'image: {tag: v1}\\n\\ndb: {dbPassword: hunter2hunter2}'}}".replace(
        "'", '"'
    )
    tree(tmp_path, **CHART, **{"apps/a.yaml": APPLICATION % ("shop-prod", source)})
    text, read = initial_text(tmp_path), repr(entries(tmp_path))
    assert ("v1" in text, "v1" in read) == (False, True)
    assert "hunter2" not in text + read


def test_inline_values_that_are_a_template_are_not_dropped(tmp_path: Path) -> None:
    """What production gets is unknown then; the chart's own values are not it."""
    source = 'source: {path: c, helm: {values: "image: {{.IMAGE}}"}}'
    (entry,) = entries(tmp_path, **{"apps/a.yaml": APPLICATION % ("shop-prod", source)})
    assert entry["values"][-1].startswith("$")


FLUX = (
    "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\n"
    "metadata: {name: shop, namespace: flux-system}\nspec: {path: ./c, targetNamespace: shop}\n"
)


@pytest.mark.parametrize(
    ("file", "text", "said"),
    [
        ("clusters/production/a.yaml", APPLICATION % ("shop", "source: {path: c}"), {"shop"}),
        ("clusters/production/a.yaml", RELEASE % ("version: '1'", "values: {a: 1}"), {"shop"}),
        ("clusters/production/a.yaml", FLUX, {"shop"}),
        ("clusters/staging/a.yaml", APPLICATION % ("shop", "source: {path: c}"), set()),
        (
            "clusters/a.yaml",
            APPLICATION % ("shop-stage", "source: {path: c, helm: {valueFiles: [values-prod.yaml]}}"),
            set(),
        ),
        ("clusters/production/a.yaml", APPLICATION % ("web", "source: {chart: nginx}"), {"shop"}),
        ("clusters/production/a.yaml", APPLICATION % ("shop", "source: {path: d}"), {"shop"}),
        ("examples/production/a.yaml", FLUX, set()),
    ],
)
def test_a_chart_and_its_namespace_are_of_production_together(
    tmp_path: Path, file: str, text: str, said: set[str]
) -> None:
    """The same deliveries say both; one of another repository's folder says where production is, and nothing of a chart here."""
    found = discover.DiscoveryResult(tree(tmp_path, **CHART, **{file: text}))
    assert found.tree.mentions.gitops_namespaces == said
    assert bool(found.by_collector["helm"].production_deliveries(tmp_path / "c")) is (
        bool(said) and "path: d" not in text and "nginx" not in text
    )


@pytest.mark.parametrize("folder", ["staging", "samples"])
def test_a_chart_that_is_delivered_to_production_is_of_it_wherever_it_lies(tmp_path: Path, folder: str) -> None:
    """Its folder says stage, or that nobody runs it; the Application knows better."""
    chart = {f"{folder}/web/Chart.yaml": "name: web\n"}
    application = APPLICATION % ("web-prod", f"source: {{path: {folder}/web}}")
    found = discover.DiscoveryResult(tree(tmp_path, **chart, **{"apps/a.yaml": application}))
    read = {"path": f"{folder}/web", "release": "web-prod", "namespace": "shop"}
    assert readable(discover.sources(found)["helm"]["charts"]) == [read]


WEB = "source: {path: %s}"
SWITCHED = "source: {path: web, helm: {valueFiles: [values-prod.yaml]}}"
JOBS = """name: deploy
when: {event: [manual]}
stages: [deploy]
jobs:
  web: {stage: deploy, image: alpine, script: ['helm upgrade web staging/web -n shop']}
  api: {stage: deploy, image: alpine, environment: production, script: ['kubectl apply -f api.yaml']}
"""


@pytest.mark.parametrize(
    ("chart", "texts"),
    [
        ("staging/web", {"apps/a.yaml": APPLICATION % ("web-prod", WEB % "staging/web")}),
        ("samples/web", {"apps/a.yaml": APPLICATION % ("web-prod", WEB % "samples/web")}),
        ("web", {"apps/a.yaml": APPLICATION % ("web-prod", SWITCHED)}),
        (
            "web",
            {
                "apps/a.yaml": APPLICATION % ("web-prod", WEB % "web"),
                "apps/b.yaml": APPLICATION % ("web-prod-eu", SWITCHED),
            },
        ),
        (
            "staging/web",
            {"clusters/production/a.yaml": APPLICATION % ("api", WEB % "api"), ".gocdnext/deploy.yaml": JOBS},
        ),
    ],
    ids=["stage", "sample", "values", "two ways", "namespace"],
)
def test_an_unread_delivery_settles_nothing_of_a_chart(tmp_path: Path, chart: str, texts: dict[str, str]) -> None:
    """Whether it is of production, and with which values, is unknown while a file that may say so cannot be read, or is
    no YAML; it never drops out."""
    real.needs_helm()
    values = {f"{chart}/values-prod.yaml": "rollout: {enabled: true}\n"}
    tree(tmp_path, **{f"{chart}/{path}": text for path, text in FILES.items()}, **values, **texts)
    before = rows(auditing.collect(tmp_path))
    assert "fail" in {status for (control, _, _), status in before.items() if control == "digests.chart_renders_digest"}
    assert not greened(tmp_path, [tmp_path / path for path in texts], before, settled=SETTLED)
    for path in texts:
        if path.startswith("."):
            continue
        (tmp_path / path).write_text(f"{texts[path]}  - ]: x\n")
        assert not broken(before, rows(auditing.collect(tmp_path)))
        (tmp_path / path).write_text(texts[path])


def test_a_broken_file_leaves_other_charts_alone(tmp_path: Path) -> None:
    """It does not name their folder, so that it cannot deliver them; nor does a template, or a file in a folder of tests."""
    text = APPLICATION % ("web-prod", "source: {path: web}")
    files = {
        "apps/a.yaml": f"{text}  - ]: x\n",
        "apps/b.yaml": f"{text}{{{{ c }}}}\n",
        "tests/c.yaml": "c: ]\n# argoproj.io/",
    }
    assert entries(tmp_path, **files) == [ASSUMED]


INLINE = {"a": {"b": 2, "c": [3]}}
KUSTOMIZATION = "helmCharts: [{name: web, %s}]\n"


def rendered(root: Path, by: str, text: str, home: str) -> object:
    chart = {f"{home}/web/Chart.yaml": "name: web\n"}
    found = discover.DiscoveryResult(tree(root, **chart, **{by: text}))
    return readable(discover.sources(found)["helm"]["charts"])


@pytest.mark.parametrize(
    ("said", "read"),
    [
        ("releaseName: shop, namespace: shop", {"release": "shop", "namespace": "shop"}),
        ("valuesFile: v.yaml", {"values": ["prod/v.yaml"], "release": "web"}),
        (
            "valuesFile: v.yaml, additionalValuesFiles: [../w.yaml]",
            {"values": ["prod/v.yaml", "w.yaml"], "release": "web"},
        ),
        ("valuesInline: {a: {b: 2, c: [3]}}", {"values": [INLINE], "release": "web"}),
        (
            "valuesFile: v.yaml, valuesInline: {a: {b: 2, c: [3]}}",
            {"values": ["prod/v.yaml", INLINE], "release": "web"},
        ),
        (
            "valuesMerge: merge, valuesFile: v.yaml, valuesInline: {a: {b: 2, c: [3]}}",
            {"values": [INLINE, "prod/v.yaml"], "release": "web"},
        ),
        (
            "additionalValuesFiles: [v.yaml], valuesInline: {a: {b: 2, c: [3]}}",
            {"values": [INLINE, "prod/v.yaml"], "release": "web"},
        ),
    ],
)
def test_a_chart_is_read_as_a_kustomization_renders_it(tmp_path: Path, said: str, read: dict[str, object]) -> None:
    """With its files and what stands in it, the later of which wins, as kustomize gives them to Helm."""
    tree(tmp_path, **{"prod/v.yaml": "a: {c: [4, 5]}\n"})
    entry = rendered(tmp_path, "prod/kustomization.yaml", KUSTOMIZATION % said, "prod/charts")
    assert entry == [{"path": "prod/charts/web"} | read]


@pytest.mark.parametrize(
    ("by", "text", "home"),
    [
        (
            "a/kustomization.yaml",
            f"helmGlobals: {{chartHome: ../charts}}\n{KUSTOMIZATION % 'releaseName: x'}",
            "charts",
        ),
        (
            "a/kustomization.yaml",
            KUSTOMIZATION % "releaseName: x, version: 1.0.0, repo: https://charts.example.com",
            "a/charts/web-1.0.0",
        ),
        ("a/kustomization.yaml", "helmChartInflationGenerator: [{chartName: web, releaseName: x}]\n", "a/charts"),
        (
            "a/web.yaml",
            "apiVersion: builtin\nkind: HelmChartInflationGenerator\nmetadata: {name: g}\nname: web\nreleaseName: x\nchartHome: ../c\n",
            "c",
        ),
        ("a/kustomization.yaml", f"namespace: shop\n{KUSTOMIZATION % 'releaseName: x'}", "a/charts"),
    ],
)
def test_a_kustomization_finds_its_charts(tmp_path: Path, by: str, text: str, home: str) -> None:
    """Where it says, or in `charts` beside it, fetched or not; no name has to say production, as nothing says otherwise."""
    namespace = {"namespace": "shop"} if "namespace" in text else {}
    assert rendered(tmp_path, by, text, home) == [{"path": f"{home}/web", "release": "x"} | namespace]


def test_a_chart_that_is_rendered_for_several_is_read_as_production_gets_it(tmp_path: Path) -> None:
    """The folder, namespace or release of a kustomization says where it belongs; one that says nothing counts where
    none says production."""
    home = "helmGlobals: {chartHome: ../charts}\n"
    texts = {
        f"{place}/kustomization.yaml": home + KUSTOMIZATION % f"releaseName: {place}"
        for place in ("dev", "live", "base")
    }
    (entry,) = rendered(tmp_path, "x/a.yaml", "", "charts")
    assert "release" not in entry
    tree(tmp_path, **texts)
    assert [chart["release"] for chart in rendered(tmp_path, "x/a.yaml", "", "charts")] == ["live"]
    (tmp_path / "live/kustomization.yaml").unlink()
    assert [chart["release"] for chart in rendered(tmp_path, "x/a.yaml", "", "charts")] == ["base"]
    (tmp_path / "base/kustomization.yaml").unlink()
    assert rendered(tmp_path, "x/a.yaml", "", "charts") == [{"path": "charts/web"}]


@pytest.mark.parametrize(
    ("files", "read"),
    [
        (["web/values-prod.yaml"], ["web/values-prod.yaml"]),
        (["web/values.production.yaml", "web/values-stage.yaml"], ["web/values.production.yaml"]),
        (["web/prod.yaml"], ["web/prod.yaml"]),
        (["web/env/prod.yaml", "web/env/dev.yaml"], ["web/env/prod.yaml"]),
        (["web/values/prod/values.yaml"], ["web/values/prod/values.yaml"]),
        (["values-prod.yaml"], ["values-prod.yaml"]),
        (["env/prod.yaml"], ["env/prod.yaml"]),
        (["env/prod.yaml", "api/Chart.yaml"], []),
        (["web/values-preprod.yaml", "web/values-prod-secrets.yaml", "web/values-prod.example.yaml"], []),
        (["web/ci/prod.yaml", "prod.txt"], []),
        (
            ["web/values-prod-eu.yaml", "web/values-prod-us.yaml"],
            ["one of web/values-prod-eu.yaml, web/values-prod-us.yaml"],
        ),
    ],
)
def test_a_chart_is_read_with_the_values_of_production_beside_it(
    tmp_path: Path, files: list[str], read: list[str]
) -> None:
    """Where nothing delivers it. A file beside its folder counts if no other chart lies there; of several nobody can tell which."""
    tree(tmp_path, **{"web/Chart.yaml": "name: web\n", "web/values.yaml": "a: 1\n", **dict.fromkeys(files, "a: 2\n")})
    found = discover.DiscoveryResult(tmp_path)
    entry = next(chart for chart in discover.sources(found)["helm"]["charts"] if chart["path"] == "web")
    assert entry.get("values", []) == read
    assert [note.what for note in discover.notes(found)] == (["values of web"] if read else [])


def test_another_file_beside_a_chart_is_none_of_its_values(tmp_path: Path) -> None:
    """It sets nothing that the chart has."""
    assert "values" not in entries(tmp_path, **{"d/Chart.yaml": "name: d\n", "x/env/prod.yaml": "a: 1\n"})[1]
    tree(tmp_path / "y", **{"web/Chart.yaml": "name: web\n", "web/values.yaml": "a: 1\n", "env/prod.yaml": "b: 1\n"})
    assert discover.sources(discover.DiscoveryResult(tmp_path / "y"))["helm"] == {"charts": [{"path": "web"}]}


@pytest.mark.parametrize(
    ("values", "switched"),
    [("a: 1\n", True), ("rollout: {enabled: false}\n", False), ("rollout: {enabled: true}\n", False)],
)
def test_values_of_production_say_whether_its_rollout_is_switched_on(
    tmp_path: Path, values: str, switched: bool
) -> None:
    """The switch is thrown only where they say nothing of it."""
    chart = {"c/Chart.yaml": "name: c\n", "c/values.yaml": "rollout: {enabled: false}\n", "c/values-prod.yaml": values}
    (entry,) = discover.sources(discover.DiscoveryResult(tree(tmp_path, **chart)))["helm"]["charts"]
    assert ("set" in entry) is switched
