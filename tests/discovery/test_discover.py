"""Search for sources in a folder without `auditor.yaml`."""

import os
from pathlib import Path

import pytest
import yaml

from auditor.collect import discover as discover
from auditor.collect.defaults import assume, initial_text
from auditor.discovery import unsupported_deployments
from auditor.readers.text import files
from tests.discovery.trees import POLICY, tree

PIPELINE = "name: a\nwhen: {event: [manual]}\nstages: [s]\njobs: {j: {stage: s, image: i, script: [x]}}\n"
FEDERATED = 'resource "aws_iam_openid_connect_provider" "x" {}\n'


def test_pipelines_charts_and_policies_are_found(tmp_path: Path) -> None:
    result = discover.DiscoveryResult(
        tree(
            tmp_path,
            **{
                ".gocdnext/a.yaml": PIPELINE,
                "sub/.gocdnext/a.yml": PIPELINE,
                "c/Chart.yaml": "name: c\n",
                "c/templates/p.yaml": POLICY,
                "k/p.yaml": POLICY,
            },
        )
    )
    assert discover.sources(result) == {
        "repository": [{"path": "."}, {"path": "sub"}],
        "gocdnext": [{"path": ".gocdnext", "version": "0.131"}, {"path": "sub/.gocdnext", "version": "0.131"}],
        "kubernetes": {"cluster": "default", "manifests": ["c/Chart.yaml", "k/"]},
        "helm": {"charts": [{"path": "c"}]},
    }


def test_folder_with_only_manifests_is_one_source(tmp_path: Path) -> None:
    """The highest such folder is used. In the root and beside other YAML files, each manifest is listed."""
    tree(
        tmp_path,
        **{
            "k/p.yaml": POLICY,
            "k/a/q.yaml": POLICY,
            "m/p.yaml": POLICY,
            "m/values.yaml": "a: 1\n",
            "m/a/p.yaml": POLICY,
            "p.yaml": POLICY,
            "k/README.md": "",
        },
    )
    assert discover.sources(discover.DiscoveryResult(tmp_path))["kubernetes"] == {
        "cluster": "default",
        "manifests": ["k/", "m/a/", "m/p.yaml", "p.yaml"],
    }


@pytest.mark.parametrize(
    ("said", "assumed"),
    [
        ("namespaces: [prod]", ["prod"]),
        ("namespaces: [production]", ["production"]),
        ("namespaces: [prod, production]", ["prod", "production"]),
        ("namespaces: ['prod*']", ["prod*"]),
        ("a: b # not prod", ["prod", "production"]),
    ],
)
def test_unused_namespace_is_not_assumed(tmp_path: Path, said: str, assumed: list[str]) -> None:
    """Otherwise, this namespace would have a finding because it has no policy."""
    configuration, _ = assume(
        tree(tmp_path, **{"k/p.yaml": f"{POLICY}x: {{{said.replace(' #', '} #') if '#' in said else said + '}'}\n"})
    )
    assert configuration.scope.production.namespaces == assumed


def test_engine_settings_are_read_with_policies(tmp_path: Path) -> None:
    """Without policies, they are not read, because the policies can be in another repository."""
    release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: kyverno}\n"
    tree(
        tmp_path,
        **{
            "umbrella/Chart.yaml": "name: u\ndependencies: [{name: kyverno}]\n",
            "infra/values.yaml": "kyverno: {}\n",
            "infra/engine.tf": 'resource "helm_release" "a" {\n  chart = "kyverno"\n}\n',
            "infra/other.tf": 'resource "helm_release" "a" {\n  chart = "grafana"\n}\n',
        },
    )
    assert "kubernetes" not in discover.sources(discover.DiscoveryResult(tmp_path))
    helmfiles = {
        "helmfile.yaml": "releases:\n- {name: {{ .Values.name }}, chart: kyverno/kyverno}\n",
        "more/engine.yaml.gotmpl": "releases:\n- {name: a, chart: kyverno/kyverno}\n",
    }
    tree(tmp_path, **{"k/p.yaml": POLICY, "infra/r.yaml": release}, **helmfiles)
    assert discover.sources(discover.DiscoveryResult(tmp_path))["kubernetes"] == {
        "cluster": "default",
        "manifests": [
            "helmfile.yaml",
            "infra/engine.tf",
            "infra/r.yaml",
            "k/",
            "more/engine.yaml.gotmpl",
            "umbrella/Chart.yaml",
        ],
    }


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("a/release.yaml", "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\n"),
        ("a/chart.yaml", "apiVersion: helm.cattle.io/v1\nkind: HelmChart\nmetadata: {name: web}\n"),
        ("a/kustomization.yaml", "resources: ['https://github.com/a/b//c?ref=v1']\n"),
        ("a/kustomization.yaml", "resources:\n- namespace.yaml\n- github.com/a/b//c\n"),
        ("a/kustomization.yaml", "bases:\n  - git@github.com:a/b.git\n"),
    ],
)
def test_remote_content_alone_is_read(tmp_path: Path, name: str, text: str) -> None:
    """Its versions are evaluated, but missing policies are no finding."""
    found = discover.sources(discover.DiscoveryResult(tree(tmp_path, **{name: text})))
    assert found["kubernetes"] == {"cluster": "default", "manifests": ["a/"], "admission": "if_whole"}


@pytest.mark.parametrize(("beside", "read"), [("prod", ["clusters/"]), ("other", ["clusters/other/"])])
def test_a_folder_test_beside_production_is_an_environment(tmp_path: Path, beside: str, read: list[str]) -> None:
    files = {f"clusters/{name}/p.yaml": POLICY for name in ("test", beside)}
    assert discover.sources(discover.DiscoveryResult(tree(tmp_path, **files)))["kubernetes"]["manifests"] == read


def test_files_of_policy_tests_are_excluded(tmp_path: Path) -> None:
    """A folder is a Kyverno or Chainsaw test if it contains a test file. Names do not matter."""
    chainsaw = "apiVersion: chainsaw.kyverno.io/v1alpha1\nkind: Test\n"
    tree(
        tmp_path,
        **{
            "a/kyverno-test.yaml": "name: old\n",
            "a/p.yaml": POLICY,
            "b/steps.yaml": chainsaw,
            "b/p.yaml": POLICY,
            "c/p.yaml": POLICY,
        },
    )
    result = discover.DiscoveryResult(tmp_path)
    assert [path.parent.name for path in result.by_collector["kubernetes"].found] == ["c"]
    assert [path.parent.name for path in result.left_out["kubernetes"]] == ["a", "b"]


def test_kustomizations_include_their_resources(tmp_path: Path) -> None:
    """Resources can also come from other kustomizations and components. Kustomizations without policies and examples
    are excluded."""
    over = "namespace: prod\nresources: [../../base]\n"
    tree(
        tmp_path,
        **{
            "base/p.yaml": POLICY,
            "base/kustomization.yaml": "resources: [p.yaml]\n",
            "overlays/prod/kustomization.yml": over,
            "examples/a/kustomization.yaml": over,
        },
    )
    tree(
        tmp_path,
        **{
            "all/Kustomization": "components: [../overlays/prod/]\n",
            "one/kustomization.yaml": "resources: [../k/q.yaml]\n",
            "k/q.yaml": POLICY,
            "k/a.yaml": "a: 1\n",
        },
    )
    tree(
        tmp_path,
        **{
            "left/p.yaml": POLICY,
            "left/kustomization.yaml": "resources: []\n",
            "web/kustomization.yaml": "resources: [web.yaml]\n",
            "web/web.yaml": "kind: Service\n",
        },
    )
    tree(
        tmp_path,
        **{
            "kustomization.yaml": "namespace: base\nresources: [web]\n",
            "patched/kustomization.yaml": "patches: [{path: ../k/q.yaml}]\n",
        },
    )
    named = ["all/Kustomization", "base/", "k/q.yaml", "left/", "one/", "overlays/", "patched/"]
    assert discover.sources(discover.DiscoveryResult(tmp_path))["kubernetes"] == {
        "cluster": "default",
        "manifests": named,
    }
    assert f"manifests: [{', '.join(named)}]" in initial_text(tmp_path)


@pytest.mark.parametrize(
    ("text", "read"),
    [
        ("resources: [../k/p.yaml", True),
        ("{% if a %}\nresources:\n- ../k/p.yaml\n", True),
        ("{{ if a }}\nresources: [a.yaml]\n", False),
        ("resources: [a.yaml]\n", False),
    ],
)
def test_invalid_kustomization_includes_named_files(tmp_path: Path, text: str, read: bool) -> None:
    """Without manifests, it is no source."""
    tree(tmp_path, **{"a/kustomization.yaml": text})
    assert not discover.DiscoveryResult(tmp_path).by_collector["kubernetes"].found
    result = discover.DiscoveryResult(tree(tmp_path, **{"k/p.yaml": POLICY}))
    assert (tmp_path / "a/kustomization.yaml" in result.by_collector["kubernetes"].found) == read


def test_folder_with_tests_is_excluded(tmp_path: Path) -> None:
    """This includes files beside its test folders. The name alone is not sufficient."""
    test = "apiVersion: chainsaw.kyverno.io/v1alpha1\nkind: Test\n"
    folders = (".chainsaw-test", "e2e_tests/common", "latest", "test-cluster")
    tree(
        tmp_path,
        **{f"{folder}/p.yaml": POLICY for folder in folders},
        **{f"{folder}/one/chainsaw-test.yaml": test for folder in (".chainsaw-test", "e2e_tests", "latest")},
    )
    assert discover.sources(discover.DiscoveryResult(tmp_path))["kubernetes"] == {
        "cluster": "default",
        "manifests": ["latest/p.yaml", "test-cluster/"],
    }


def test_expected_results_of_tests_are_excluded(tmp_path: Path) -> None:
    """A policy that a test applies is included, because it can be the one in production."""
    steps = (
        "[{try: [{apply: {file: ../p.yaml}}, {assert: {file: ../ready.yaml}}, {assert: {file: ../p.yaml}}, "
        "{error: {file: '../x/not-*.yaml'}}]}]"
    )
    test = f"apiVersion: chainsaw.kyverno.io/v1alpha1\nkind: Test\nspec: {{steps: {steps}}}\n"
    tree(
        tmp_path,
        **{
            "k/one/a.yaml": test,
            "k/p.yaml": POLICY,
            "k/ready.yaml": POLICY,
            "k/x/not-1.yaml": POLICY,
            "k/x/q.yaml": POLICY,
        },
    )
    result = discover.DiscoveryResult(tmp_path)
    assert sorted(map(result.tree.relative, result.by_collector["kubernetes"].found)) == ["k/p.yaml", "k/x/q.yaml"]


@pytest.mark.parametrize(
    "kind",
    [
        "chainsaw.kyverno.io/v1alpha1\nkind: Configuration",
        "chainsaw.kyverno.io/v1alpha1\nkind: StepTemplate",
        "cli.kyverno.io/v1alpha1\nkind: Values",
    ],
)
def test_folder_with_test_settings_is_included(tmp_path: Path, kind: str) -> None:
    """These settings are often in the root of the repository."""
    result = discover.DiscoveryResult(
        tree(
            tmp_path,
            **{
                ".chainsaw.yaml": f"apiVersion: {kind}\n",
                "k/settings.yaml": f"apiVersion: {kind}\n",
                "k/p.yaml": POLICY,
                "p.yaml": POLICY,
            },
        )
    )
    assert discover.sources(result)["kubernetes"] == {"cluster": "default", "manifests": ["k/p.yaml", "p.yaml"]}
    assert not result.left_out


def test_terraform_with_identity_federation_is_found(tmp_path: Path) -> None:
    """The outermost folder is used. Other Terraform files are excluded."""
    result = discover.DiscoveryResult(
        tree(
            tmp_path,
            **{
                "infra/a.tf": FEDERATED,
                "infra/b/a.tf": FEDERATED,
                "net/a.tf": 'resource "aws_vpc" "x" {}\n',
                "tests/a.tf": FEDERATED,
            },
        )
    )
    assert discover.sources(result)["terraform"] == {"paths": ["infra"]}
    assert "#   tests\n" in initial_text(tmp_path)


@pytest.mark.parametrize(
    ("principal", "found"),
    [
        ('Principal = "*"', True),
        ('Principal = { AWS = "*" }', True),
        ('"Principal": {"AWS": ["*"]}', True),
        ('identifiers = ["*"]', True),
        ('Principal = { Service = "ec2.amazonaws.com" }', False),
    ],
)
def test_terraform_with_public_roles_is_found(tmp_path: Path, principal: str, found: bool) -> None:
    """Roles that only cloud services can assume are excluded."""
    text = f'Action = "sts:AssumeRole"\n{principal}\n'
    assert ("terraform" in discover.sources(discover.DiscoveryResult(tree(tmp_path, **{"infra/a.tf": text})))) is found


def test_examples_and_tests_are_excluded(tmp_path: Path) -> None:
    """They do not affect results, and the report lists them."""
    tree(
        tmp_path,
        **{
            ".gocdnext/a.yaml": PIPELINE,
            "examples/x/.gocdnext/a.yaml": PIPELINE,
            "docs/examples/policy.yaml": POLICY,
            "c/tests/Chart.yaml": "name: c\n",
        },
    )
    configuration, assumed = assume(tmp_path)
    assert [(entry.collector, entry.options.get("path").text) for entry in configuration.sources] == [
        ("repository", "."),
        ("gocdnext", ".gocdnext"),
    ]
    assert [(assumption.value, assumption.line) for assumption in assumed if "examples" in assumption.what] == [
        ('["examples/x/.gocdnext"]', 'sources: {gocdnext: {path: examples/x/.gocdnext, version: "0.131"}}'),
        ('["c/tests"]', "sources: {helm: {charts: [{path: c/tests}]}}"),
        ('["docs/examples"]', "sources: {kubernetes: {cluster: default, manifests: [docs/examples]}}"),
    ]
    assert "#   examples/x/.gocdnext\n" in initial_text(tmp_path)


@pytest.mark.parametrize(
    ("text", "read"),
    [
        ("apiVersion: apps/v1\nkind: Deployment\n", True),
        ("apiVersion: apps/v1\nkind: 'StatefulSet'\n", True),
        ('{"apiVersion": "apps/v1", "kind": "DaemonSet"}', True),
        ("apiVersion: batch/v1\nkind: Job\n", True),
        ("apiVersion: v1\nkind: List\nitems: [{apiVersion: batch/v1, kind: CronJob}]\n", True),
        ("apiVersion: apps/v1\nkind: Deployment\n- ]: x\n", True),
        ("apiVersion: apps/v1\nkind: Deployment\nname: {{ .Values.name }}\n", False),
        ("apiVersion: v1\nkind: Service\n", False),
        ("apiVersion: example.com/v1\nkind: Job\n", False),
        ("a: {kind: Deployment}\n", False),
    ],
)
def test_workloads_are_found(tmp_path: Path, text: str, read: bool) -> None:
    """The content matters, not the file name. Without policies, the report states that the policies of the cluster are
    unknown."""
    result = discover.DiscoveryResult(tree(tmp_path, **{"k/a.yaml": text}))
    alone = {"cluster": "default", "manifests": ["k/"], "admission": "if_whole"}
    assert discover.sources(result).get("kubernetes") == (alone if read else None)
    assert [note.what for note in discover.notes(result)] == (["admission policies of the cluster"] if read else [])
    tree(tmp_path, **{"p.yaml": POLICY})
    named = ["k/", "p.yaml"] if read else ["p.yaml"]
    assert discover.sources(discover.DiscoveryResult(tmp_path))["kubernetes"] == {
        "cluster": "default",
        "manifests": named,
    }


@pytest.mark.parametrize("entry", ["samples/p.yaml", "samples"])
def test_examples_in_use_are_included(tmp_path: Path, entry: str) -> None:
    """Other files in the same folder are excluded."""
    tree(
        tmp_path,
        **{
            "k/kustomization.yaml": f"resources: [{entry}]\n",
            "k/samples/kustomization.yaml": "resources: [p.yaml]\n",
            "k/samples/p.yaml": POLICY,
            "k/samples/q.yaml": POLICY,
        },
    )
    result = discover.DiscoveryResult(tmp_path)
    assert tmp_path / "k/samples/p.yaml" in result.by_collector["kubernetes"].found
    assert result.left_out == {"kubernetes": [tmp_path / "k/samples/q.yaml"]}


@pytest.mark.parametrize(
    ("folder", "read"),
    [
        (".archive/kyverno", False),
        ("archive", False),
        ("k/Deprecated", False),
        ("_old/k", False),
        ("attic", False),
        ("gold", True),
        ("oldenburg", True),
        ("archiver", True),
    ],
)
def test_archives_are_excluded(tmp_path: Path, folder: str, read: bool) -> None:
    """Their policies are not in use. Folders with similar names are included."""
    tree(
        tmp_path,
        **{f"{folder}/policy.yaml": POLICY, f"{folder}/c/Chart.yaml": "name: c\n", f"{folder}/t/a.tf": FEDERATED},
    )
    result = discover.DiscoveryResult(tmp_path)
    assert set(discover.sources(result)) == ({"repository", "kubernetes", "terraform", "helm"} if read else set())
    output = [note.value for note in discover.notes(result) if "archives" in note.what]
    archive = folder.removesuffix("/kyverno").removesuffix("/k")
    assert sorted(output) == ([] if read else [f'["{path}"]' for path in (archive, archive, f"{folder}/c")])


def test_source_named_archive_is_included(tmp_path: Path) -> None:
    """For example, a service for archiving has a chart with this name."""
    result = discover.DiscoveryResult(tree(tmp_path, **{"charts/archive/Chart.yaml": "name: archive\n"}))
    assert discover.sources(result)["helm"] == {"charts": [{"path": "charts/archive"}]}


@pytest.mark.parametrize(
    "text",
    [
        "kind: Application\napiVersion: argoproj.io/v1alpha1\nmetadata: {name: NAME}\nspec: {source: {path: old/k}}\n",
        "kind: Kustomization\napiVersion: kustomize.toolkit.fluxcd.io/v1\nmetadata: {name: NAME}\nspec: {path: ./old/k}\n",
    ],
)
@pytest.mark.parametrize("name", ["web", "web-prod", "web-staging"])
def test_archive_deployed_by_gitops_is_included(tmp_path: Path, text: str, name: str) -> None:
    """Argo CD and Flux deploy a folder regardless of its name."""
    tree(tmp_path, **{"apps/a.yaml": text.replace("NAME", name), "old/k/p.yaml": POLICY, "old/q.yaml": POLICY})
    result = discover.DiscoveryResult(tmp_path)
    assert result.left_out == {"kubernetes": [tmp_path / "old/q.yaml"]}


def test_many_excluded_files_are_counted(tmp_path: Path) -> None:
    """The first five are listed."""
    tree(tmp_path, **{f"p{n}/tests/policy.yaml": POLICY for n in range(7)})
    _, assumed = assume(tmp_path)
    assert next(assumption.value for assumption in assumed if "tests" in assumption.value).endswith(
        '"p4/tests", and 2 more]'
    )


DEPLOYMENT = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n"
APPLICATION = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec: {source: {path: %s}}\n"


@pytest.mark.parametrize("live", [{}, {"k/d.yaml": DEPLOYMENT, "c/Chart.yaml": "name: c\n"}])
def test_tests_and_dependencies_are_not_opened(tmp_path: Path, live: dict[str, str]) -> None:
    unused = {"tests/a/policy.yaml": POLICY, "tests/b.json": "{}", "old/a.tf": FEDERATED, "node_modules/p.yaml": POLICY}
    unused["tests/run.sh"] = "helm install a c"
    opened: set[Path] = set()
    with files.watch_reading(lambda path, _: opened.add(Path(path))):
        result = discover.DiscoveryResult(tree(tmp_path, **live, **unused))
    assert opened.isdisjoint(tmp_path / name for name in unused)
    assert result.left_out == {"kubernetes": [tmp_path / "tests"], "terraform": [tmp_path / "old"]}


@pytest.mark.parametrize(("script", "unused"), [("make", ["spare"]), ('helm install a "$CHART"', [])])
def test_a_script_among_tests_keeps_a_chart_in_use(tmp_path: Path, script: str, unused: list[str]) -> None:
    texts = {f"c/{name}/Chart.yaml": "name: c\n" for name in ("a", "b", "spare")} | {"tests/run.sh": script}
    texts |= {f"{name}.yaml": APPLICATION % f"c/{name}" for name in "ab"}
    charts = discover.DiscoveryResult(tree(tmp_path, **texts)).by_collector["helm"]
    assert [chart.name for chart in charts._unreached] == unused


def test_references_lead_from_one_skipped_folder_to_the_next(tmp_path: Path) -> None:
    texts = {"k/kustomization.yaml": "resources: [../hack/a.yaml]\n", "hack/a.yaml": APPLICATION % "old/k"}
    result = discover.DiscoveryResult(tree(tmp_path, **texts, **{"old/k/p.yaml": POLICY, "tests/policy.yaml": POLICY}))
    assert discover.sources(result)["kubernetes"]["manifests"] == ["hack/", "k/", "old/"]
    assert result.left_out == {"kubernetes": [tmp_path / "tests"]}


@pytest.mark.parametrize(("text", "read"), [(POLICY, "k/d.yaml"), ("apiVersion: v1\nkind: Service\n", "k/")])
def test_folder_with_a_skipped_manifest_is_not_read_as_a_whole(tmp_path: Path, text: str, read: str) -> None:
    result = discover.DiscoveryResult(tree(tmp_path, **{"k/d.yaml": DEPLOYMENT, "k/tests/a.yaml": text}))
    assert discover.sources(result)["kubernetes"]["manifests"] == [read]


@pytest.mark.parametrize("name", ["chainsaw-test.yaml", "steps.yaml"])
def test_expected_result_of_a_skipped_test_is_no_policy(tmp_path: Path, name: str) -> None:
    test = "apiVersion: chainsaw.kyverno.io/v1alpha1\nkind: Test\nspec: {assert: {file: ../k/p.yaml}}\n"
    result = discover.DiscoveryResult(tree(tmp_path, **{"k/p.yaml": POLICY, f"tests/{name}": test}))
    assert "kubernetes" not in discover.sources(result)


@pytest.mark.parametrize("live", [{}, {"k/d.yaml": DEPLOYMENT}])
@pytest.mark.parametrize(
    ("name", "is_listed"),
    [
        ("examples/deployment.yaml", True),
        ("examples/web-statefulset.yml", True),
        ("examples/k8s/web.yaml", True),
        ("examples/k8s/web.json", True),
        ("clusters/old/web.yaml", True),
        ("tests/users.json", False),
        ("tests/manifest.json", False),
        ("tests/test_tax_policy.yaml", False),
        ("tests/fixtures/deployments.yml", False),
        ("examples/docker-compose.yaml", False),
        ("examples/k8s/main.tf", False),
    ],
)
def test_skipped_folder_is_listed_if_names_suggest_manifests(
    tmp_path: Path, live: dict[str, str], name: str, is_listed: bool
) -> None:
    result = discover.DiscoveryResult(tree(tmp_path, **live, **{name: "{}"}))
    notes = [note.what for note in discover.notes(result) if "archives" in note.what and "kubernetes" in note.what]
    assert notes == ["examples, tests and archives that may have files for sources.kubernetes"] * is_listed
    assert ("# kubernetes: these paths" in initial_text(tmp_path)) == is_listed


FLUX = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec: {path: %s}\n"


@pytest.mark.parametrize(
    ("text", "other", "is_used"),
    [
        (FLUX % "./examples", "a.md", True),
        (FLUX % "./examples", "examples/kustomization.yaml", False),
        (FLUX % "./examples", "examples/a/kustomization.yaml", False),
        (FLUX % "./examples", "examples/a/Chart.yaml", False),
        (FLUX % "./examples", ".sourceignore", False),
        (FLUX % "./examples", "examples/a/.sourceignore", False),
        (FLUX % "./", "a.md", False),
        (FLUX % "../examples", "a.md", False),
        (APPLICATION % "examples, directory: {recurse: true}", "a.md", True),
        (APPLICATION % "examples, directory: {recurse: true, exclude: 'a/*'}", "a.md", False),
        (APPLICATION % "examples", "a.md", False),
    ],
)
def test_subfolders_of_a_deployed_example(tmp_path: Path, text: str, other: str, is_used: bool) -> None:
    tree(tmp_path, **{"apps/a.yaml": text, "examples/a/b/p.yaml": POLICY, other: "resources: []\n"})
    (tmp_path / "examples/loop").symlink_to(".")
    found = discover.DiscoveryResult(tmp_path).by_collector["kubernetes"].found
    assert (tmp_path / "examples/a/b/p.yaml" in found) == is_used


def test_audit_of_an_example_includes_all_files(tmp_path: Path) -> None:
    assert discover.DiscoveryResult(tree(tmp_path / "examples", **{".gocdnext/a.yaml": PIPELINE})).left_out == {}


def test_unreadable_folder_is_included(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Its pipelines are unknown, not missing."""
    folder = tree(tmp_path, **{".gocdnext/a.yaml": PIPELINE}) / ".gocdnext"
    scan = os.scandir

    def refuse(path):
        if Path(path) == folder:
            raise PermissionError(13, "Permission denied")
        return scan(path)

    monkeypatch.setattr(files.os, "scandir", refuse)
    assert discover.DiscoveryResult(tmp_path).by_collector["gocdnext"].found == [folder]


def test_repository_with_migrations_is_found(tmp_path: Path) -> None:
    assert discover.sources(discover.DiscoveryResult(tree(tmp_path, **{"db/migrations/001_x.sql": "SELECT 1;"}))) == {
        "repository": {"path": "."}
    }


@pytest.mark.parametrize(
    "text",
    [
        "apiVersion: policy.sigstore.dev/v1beta1\nkind: ClusterImagePolicy\nmetadata: {name: p}\n",
        "apiVersion: policy.sigstore.dev/v1alpha1\nkind: TrustRoot\nmetadata: {name: p}\n",
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: config-policy-controller}\n",
        'apiVersion: v1\nkind: Namespace\nmetadata: {name: prod, labels: {policy.sigstore.dev/include: "true"}}\n',
        "apiVersion: v1\nkind: Namespace\nmetadata: {name: prod, labels: {securesystemsengineering.connaisseur/webhook: ignore}}\n",
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: connaisseur-app-config}\n",
        "application:\n  validators: [{name: a, type: cosign, trustRoots: []}]\n  policy: []\n",
    ],
)
def test_admission_configuration_is_found(tmp_path: Path, text: str) -> None:
    """This includes policies and settings of each admission controller, namespaces with exceptions, and chart
    values."""
    (tmp_path / "a.yaml").write_text(text)
    assert [path.name for path in discover.DiscoveryResult(tmp_path).by_collector["kubernetes"].found] == ["a.yaml"]


@pytest.mark.parametrize(
    "text",
    [
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\ndata: {engine: connaisseur}\n",
        "application: {name: connaisseur}\n",
    ],
)
def test_unrelated_text_is_no_manifest(tmp_path: Path, text: str) -> None:
    (tmp_path / "a.yaml").write_text(text)
    assert not discover.DiscoveryResult(tmp_path).by_collector["kubernetes"].found


@pytest.mark.parametrize(
    ("values", "told"),
    [
        ("rollout: {enabled: false}\n", {"set": {"rollout.enabled": "true"}, "values_assumed": True}),
        ("rollout: {enabled: true}\n", {}),
        ("x: [", {}),
    ],
)
def test_optional_rollout_is_enabled(tmp_path: Path, values: str, told: dict[str, object]) -> None:
    """If the chart values disable the rollout, the audit enables it and records the assumption."""
    folder = tree(tmp_path, **{"charts/a/Chart.yaml": "name: a\n", "charts/a/values.yaml": values})
    assert discover.sources(discover.DiscoveryResult(folder))["helm"] == {"charts": [{"path": "charts/a", **told}]}
    shown = [(entry.what, entry.value) for entry in assume(folder)[1]]
    assert (("rollout.enabled of charts/a", "true") in shown) == bool(told)


@pytest.mark.parametrize(
    ("folder", "name", "production"),
    [
        ("shop-test", "shop", False),
        ("shop", "shop-demo", False),
        ("dev", "dev", False),
        ("shop", "shop", True),
        ("latest", "latest", True),
        ("dev-portal", "review-service", True),
        ("shop-test-prod", "a", True),
        ("staging/apps/shop", "shop", False),
        ("staging-eu-1/shop", "shop", False),
        ("dev-portal/charts/shop", "shop", True),
        ("staging/production/shop", "shop", True),
        ("production/qa/apps/shop", "shop", False),
    ],
)
def test_test_charts_are_not_production(tmp_path: Path, folder: str, name: str, production: bool) -> None:
    """The end of the chart name or folder name matters. The report contains the setting to change this."""
    tree(tmp_path, **{f"helm/{folder}/Chart.yaml": f"name: {name}\n"})
    entry = {"path": f"helm/{folder}"} | ({} if production else {"production": "if_deployed"})
    assert discover.sources(discover.DiscoveryResult(tmp_path))["helm"] == {"charts": [entry]}
    assert (
        f"deployment of helm/{folder} to production" in [assumption.what for assumption in assume(tmp_path)[1]]
    ) != production


def checkouts(root: Path, **texts: str) -> Path:
    """Write a service and a repository that contains only manifests."""
    for name in ("shop", "gitops"):
        config = f'[remote "origin"]\n\turl = git@github.com:acme/{name}.git\n'
        tree(root / name, **{".git/HEAD": "ref: refs/heads/main\n", ".git/config": config})
    return tree(root, **{"shop/.gocdnext/a.yaml": PIPELINE, "gitops/k/p.yaml": POLICY, **texts})


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("notes.md", ["gitops", "shop"]),
        ("auditor-baseline.yaml", ["gitops", "shop"]),
        ("cluster/p.yaml", [".", "gitops", "shop"]),
    ],
)
def test_a_folder_of_checkouts_is_a_repository_only_with_sources_of_its_own(
    tmp_path: Path, name: str, expected: list[str]
) -> None:
    result = discover.DiscoveryResult(checkouts(tmp_path, **{name: POLICY if "/" in name else "a: b\n"}))
    assert discover.sources(result)["repository"] == [{"path": path} for path in expected]


def test_the_owner_of_all_checkouts_is_the_organization(tmp_path: Path) -> None:
    assert "\norganization: acme\n" in initial_text(checkouts(tmp_path))


def test_the_suggested_declaration_can_be_pasted_into_the_initial_file(tmp_path: Path) -> None:
    text = initial_text(tree(tmp_path, **{".github/workflows/a.yml": "on: push\njobs: {}\n"}))
    line = '    actions: {"org/deploy": {deploys: "env.CLUSTER"}}\n'
    loaded = yaml.safe_load(text.replace("  github_actions:\n", f"  github_actions:\n{line}"))
    assert list(loaded["sources"]["github_actions"]) == ["actions", "path"]


@pytest.mark.parametrize(
    ("others", "is_read"),
    [
        ({"app/go.mod": ""}, False),
        ({"app/composer.json": "{}", "k/d.yaml": DEPLOYMENT}, False),
        ({"go.mod": ""}, True),  # a service with this name
        ({"app/go.mod": "", "k/kustomization.yaml": "resources: [../app/vendor/k8s/d.yaml]"}, True),
        ({"app/go.mod": "", "k/flux.yaml": FLUX % "./app/vendor/k8s"}, True),
    ],
)
def test_dependencies_are_opened_only_if_a_reference_leads_there(
    tmp_path: Path, others: dict[str, str], is_read: bool
) -> None:
    root = tree(tmp_path, **others, **{"app/vendor/k8s/d.yaml": DEPLOYMENT})
    with files.track_opened_files() as opened:
        result = discover.DiscoveryResult(root)
    assert ((root / "app/vendor/k8s/d.yaml").stat().st_ino in opened) == is_read
    assert ("app/" in str(discover.sources(result).get("kubernetes"))) == is_read
    notes = [note.value for note in discover.notes(result) if note.what.startswith("dependencies, ")]
    assert notes == ([] if is_read else ['["app/vendor"]'])


def test_deployment_files_of_dependencies_are_not_listed(tmp_path: Path) -> None:
    root = tree(tmp_path, **dict.fromkeys(["Gemfile", "vendor/a/Procfile", "apps/vendor/Procfile"], ""))
    assert unsupported_deployments.find(root) == {"Procfile": ["apps/vendor/Procfile"]}


@pytest.mark.parametrize(
    ("version", "kind", "is_found"),
    [
        ("v1", "Pod", True),
        ("v1", "ReplicationController", True),
        ("apps/v1", "ReplicaSet", True),
        ("example.com/v1", "Pod", False),
    ],
)
def test_each_evaluated_workload_is_a_source(tmp_path, version, kind, is_found):
    tree(tmp_path, **{"k/a.yaml": f"apiVersion: {version}\nkind: {kind}\nmetadata: {{name: a, namespace: prod}}\n"})
    assert ("kubernetes" in discover.sources(discover.DiscoveryResult(tmp_path))) == is_found


@pytest.mark.parametrize("folder", ["vendor", "hack"])
def test_app_of_apps_gets_values_from_an_application_that_people_apply_by_hand(tmp_path: Path, folder: str) -> None:
    texts = {
        "go.mod": "",
        "apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
        "apps/values.yaml": "path: old/a\n",
        "apps/other.yaml": "path: old/b\n",
        "apps/templates/a.yaml": APPLICATION % '"{{ .Values.path }}"',
        "old/a/p.yaml": DEPLOYMENT,
        "old/b/p.yaml": DEPLOYMENT,
        f"{folder}/root.yaml": APPLICATION % "apps, helm: {valueFiles: [other.yaml]}",
    }
    used = discover.DiscoveryResult(tree(tmp_path, **texts)).tree.used
    assert [path.parent.name for path in used if path.name == "p.yaml"] == ["b"]


@pytest.mark.parametrize("start", ["", DEPLOYMENT])
def test_a_large_file_is_read_only_if_it_begins_like_a_manifest(tmp_path: Path, start: str) -> None:
    opened: set[str] = set()
    with files.watch_reading(lambda path, _: opened.add(Path(path).name)):
        discover.DiscoveryResult(tree(tmp_path, **{"d.yaml": DEPLOYMENT, "large.yaml": start + "# text\n" * 400_000}))
    assert ("large.yaml" in opened) == bool(start)
