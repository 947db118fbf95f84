"""What counts as production in a folder without auditor.yaml, and what an audit says there."""

from pathlib import Path

import pytest

from auditor.collect.defaults import assume
from auditor.readers.text import files
from tests import auditing
from tests.collect.resolve.scope.charts import APPLICATION, CD, REMOTE, ROLLOUT, SERVED

GATE = "approve: {stage: gate, approval: {approver_groups: [a, b], required: 2}}"
DEPLOYMENT = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a, namespace: %s}\n"
USUAL = ["prod", "production"]


def pipeline(name: str, namespace: str, *, gate: bool = False, more: str = "") -> str:
    jobs = [GATE] if gate else []
    jobs.append(
        f"deploy: {{stage: deploy, image: alpine, secrets: [KUBECONFIG], {more} script: ['kubectl apply -n {namespace} -f a.yaml']}}"
    )
    return f"name: {name}\nwhen: {{event: [manual]}}\nstages: [gate, deploy]\njobs:\n" + "".join(
        f"  {job}\n" for job in jobs
    )


def folder(root: Path, **texts: str) -> Path:
    for path, text in texts.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text, encoding="utf-8")
    return root


def namespaces(root: Path) -> list[str]:
    return assume(root)[0].scope.production.namespaces


@pytest.mark.parametrize(
    ("namespace", "gate", "assumed"),
    [
        ("shop-prod", True, ["shop-prod"]),
        ("shop-prod", False, ["shop-prod"]),
        ("live", False, ["live"]),
        ("shop", True, ["shop"]),
        ("shop", False, ["shop"]),
        ("shop-staging", True, USUAL),
        ("nonprod", True, USUAL),
        ("pre-prod", False, USUAL),
    ],
)
def test_production_is_where_jobs_deploy(tmp_path: Path, namespace: str, gate: bool, assumed: list[str]) -> None:
    """What is called production, gated or not, and what is deployed to, unless its name says stage, test or dev; where
    there is none, the usual names."""
    assert namespaces(folder(tmp_path, **{".gocdnext/a.yaml": pipeline("a", namespace, gate=gate)})) == assumed


def test_a_missing_gate_takes_nothing_out(tmp_path: Path) -> None:
    """Each gate that is taken away is found missing: the deployment stays one to production."""
    root = folder(tmp_path, **{".gocdnext/a.yaml": pipeline("a", "shop")})
    statuses = auditing.statuses(auditing.audit(root))
    assert [status for (control, _, _), status in statuses.items() if control == "duties.production_gated"] == ["fail"]


def test_beside_production_others_need_a_gate_to_count(tmp_path: Path) -> None:
    """Where something is called production, a job without a gate that deploys to `tools` does not."""
    root = folder(
        tmp_path,
        **{
            ".gocdnext/a.yaml": pipeline("a", "shop-prod"),
            ".gocdnext/b.yaml": pipeline("b", "tools"),
            ".gocdnext/c.yaml": pipeline("c", "shop", gate=True),
        },
    )
    assert namespaces(root) == ["shop", "shop-prod"]


def test_a_name_beside_tells_where_it_is(tmp_path: Path) -> None:
    """An environment of production makes its namespace production; one that is stage's too is told apart by the environment alone."""
    root = folder(tmp_path, **{".gocdnext/a.yaml": pipeline("a", "shop", more="environment: production,")})
    assert namespaces(root) == ["shop"]
    folder(tmp_path, **{".gocdnext/b.yaml": pipeline("b", "shop", more="environment: stage,")})
    assert namespaces(root) == USUAL
    assert assume(root)[0].scope.production.environments == ["production"]


def test_all_repositories_are_asked(tmp_path: Path) -> None:
    """What one of two repositories gates is production in the other."""
    root = folder(
        tmp_path,
        **{
            "a/.gocdnext/a.yaml": pipeline("a", "shop", gate=True),
            "b/.gocdnext/b.yaml": pipeline("b", "shop"),
            "b/k/d.yaml": DEPLOYMENT % "live",
        },
    )
    assert namespaces(root) == ["live", "shop"]


@pytest.mark.parametrize(
    ("named", "assumed"), [("shop-prod", ["shop-prod"]), ("delivery", USUAL), ("product", USUAL), ("preprod", USUAL)]
)
def test_workloads_name_namespaces(tmp_path: Path, named: str, assumed: list[str]) -> None:
    """A plain Deployment is no policy to be read, and says where production is all the same; examples do not."""
    root = folder(tmp_path, **{"k/d.yaml": DEPLOYMENT % named, "examples/d.yaml": DEPLOYMENT % "other-prod"})
    assert namespaces(root) == assumed


@pytest.mark.parametrize(
    ("kind", "name", "spec", "assumed"),
    [
        ("Application", "shop-prod", "source: {path: charts/shop}, destination: {namespace: shop}", ["shop"]),
        (
            "Application",
            "shop",
            "sources: [{path: charts/shop, helm: {valueFiles: [../envs/prod/values.yaml]}}], destination: {namespace: shop}",
            ["shop"],
        ),
        (
            "ApplicationSet",
            "shop",
            "template: {spec: {source: {path: overlays/production}, destination: {namespace: shop}}}",
            ["shop"],
        ),
        ("Application", "shop-staging", "source: {path: charts/shop}, destination: {namespace: shop}", USUAL),
        ("Application", "certs-prod", "source: {chart: cert-manager}, destination: {namespace: certs}", USUAL),
        ("Application", "shop-prod", "source: {path: a}, destination: {namespace: '{{name}}'}", USUAL),
    ],
)
def test_what_is_delivered_to_production_names_it(
    tmp_path: Path, kind: str, name: str, spec: str, assumed: list[str]
) -> None:
    """Where no namespace says production, those count into which Argo CD delivers the repository's own files for production."""
    assert (
        namespaces(
            folder(
                tmp_path,
                **{
                    "apps/a.yaml": APPLICATION % (kind, name, spec),
                    "k/p.yaml": "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: p}\n",
                },
            )
        )
        == assumed
    )


STORE = "apiVersion: external-secrets.io/v1\nkind: ClusterSecretStore\nmetadata: {name: a}\nspec: {conditions: [{namespaces: [%s]}]}\n"
POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: p}\nspec: {rules: []}\n"


@pytest.mark.parametrize(
    ("text", "status"),
    [
        (APPLICATION.replace("name: %s", "name: %s, namespace: shop-prod") % ("ApplicationSet", "web", ""), None),
        (STORE % "shop-prod", None),
        (STORE % "production", None),
        (DEPLOYMENT % "shop-prod", "fail"),
    ],
)
def test_nothing_is_refused_where_nothing_runs(tmp_path: Path, text: str, status: str | None) -> None:
    """A namespace with objects of Argo CD alone, or that a condition names, needs no policy against Deployments; one
    with a workload does."""
    rows = auditing.statuses(auditing.audit(folder(tmp_path, **{"k/a.yaml": text, "k/p.yaml": POLICY})))
    asked = {
        subject: status for (control, _, subject), status in rows.items() if control == "rollouts.deployments_forbidden"
    }
    assert set(asked.values()) == {status or "not_applicable"}


def test_an_unreadable_pipeline_takes_nothing_out_of_production(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The file that gates `shop` is lost: the other one deploys there with the credential of production."""
    root = folder(
        tmp_path,
        **{
            ".gocdnext/a.yaml": pipeline("a", "shop", gate=True),
            ".gocdnext/b.yaml": pipeline("b", "shop"),
            ".gocdnext/c.yaml": pipeline("c", "live", gate=True),
        },
    )
    lost, read = root / ".gocdnext/a.yaml", files.read

    def refuse(path: Path, **settings: object) -> bytes:
        if Path(path) == lost:
            raise files.Unreadable("permission denied")
        return read(path, **settings)

    monkeypatch.setattr(files, "read", refuse)
    rows = auditing.statuses(auditing.audit(root))
    asked = {
        subject.partition("#")[2]: status
        for (control, _, subject), status in rows.items()
        if control == "duties.production_gated"
    }
    assert asked == {"": "unknown", "b/deploy": "fail", "c/deploy": "pass"}


@pytest.mark.parametrize(
    ("texts", "assumed"),
    [
        ({"k/a.yaml": ROLLOUT % ("a", "cora")}, ["cora"]),
        (
            {
                "k/a.yaml": ROLLOUT % ("a", "cora"),
                "k/b.yaml": ROLLOUT % ("b", "cora"),
                "k/c.yaml": ROLLOUT % ("c", "cora-test"),
                "examples/a.yaml": ROLLOUT % ("d", "other"),
            },
            ["cora"],
        ),
        ({"k/a.yaml": ROLLOUT % ("a", "cora"), "k/b.yaml": ROLLOUT % ("b", "shop")}, USUAL),
        ({"k/a.yaml": ROLLOUT % ("a", "cora-test")}, USUAL),
        ({"k/a.yaml": ROLLOUT % ("a", "cora"), "k/b.yaml": DEPLOYMENT % "live"}, ["live"]),
        ({"k/a.yaml": DEPLOYMENT % "kyverno"}, USUAL),
    ],
)
def test_the_only_namespace_of_rollouts_is_production(
    tmp_path: Path, texts: dict[str, str], assumed: list[str]
) -> None:
    """Where nothing is called production. One called after tests is not, of several nobody can tell which, and plain
    Deployments may be those of tools."""
    assert namespaces(folder(tmp_path, **texts)) == assumed


DELIVERING = "apiVersion: %s\nkind: %s\nmetadata: {name: a, namespace: tools}\nspec: {%s}\n"


@pytest.mark.parametrize(
    "text",
    [
        STORE % "shop-prod",
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {namespace: prod}\n",
        DELIVERING
        % ("helm.toolkit.fluxcd.io/v2", "HelmRelease", "targetNamespace: tools, values: {watch: {namespace: prod}}"),
        DELIVERING
        % (
            "argoproj.io/v1alpha1",
            "Application",
            "source: {path: a, helm: {valuesObject: {namespace: live}}}, ignoreDifferences: [{namespace: prod}]",
        ),
    ],
)
def test_a_setting_or_condition_keeps_no_job_out_of_production(tmp_path: Path, text: str) -> None:
    """Nothing runs in a namespace for its name standing there, so the job without a gate still deploys to production."""
    assert namespaces(folder(tmp_path, **{".gocdnext/a.yaml": pipeline("a", "shop"), "k/a.yaml": text})) == ["shop"]


SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: a}\n"
FLUX = "apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: a}\n"
RELEASE = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: a}\nspec: {%s}\n"


@pytest.mark.parametrize(
    ("texts", "runs"),
    [
        ([SERVICE], True),
        ([CD], False),
        ([FLUX, CD], False),
        ([CD, SERVICE], True),
        ([RELEASE % "chart: {}"], True),
        ([RELEASE % "targetNamespace: web"], False),
        ([POLICY.replace("ClusterPolicy", "Policy")], True),
        ([POLICY], False),
        ([STORE % "a"], False),
        (["{{ if a }}\n"], True),
        (["a: [\n"], True),
        ([], False),
    ],
)
def test_a_kustomization_makes_a_namespace_production_by_what_runs_there(
    tmp_path: Path, texts: list[str], runs: bool
) -> None:
    """Also by way of others; what only has something run elsewhere does not, and what cannot be read may."""
    names = [f"{number}.yaml" for number in range(len(texts))]
    files = {f"base/{name}": text for name, text in zip(names, texts, strict=True)}
    base = f"resources: [{', '.join(names)}]\n"
    over = "namespace: shop-prod\nresources: [../base]\n"
    folder(tmp_path, **files, **{"base/kustomization.yaml": base, "over/kustomization.yaml": over})
    assert namespaces(tmp_path) == (["shop-prod"] if runs else USUAL)


@pytest.mark.parametrize("more", ["resources: [https://example.com/a.yaml]", "helmCharts: [{name: a}]"])
def test_what_a_kustomization_fetches_may_run_there(tmp_path: Path, more: str) -> None:
    """Nobody sees here what it is."""
    assert namespaces(folder(tmp_path, **{"k/kustomization.yaml": f"namespace: shop-prod\n{more}\n"})) == ["shop-prod"]


@pytest.mark.parametrize(
    ("texts", "used", "forbidden"),
    [
        ({"x/d.yaml": SERVED % "d"}, {"Deployment/d": "fail"}, "not_applicable"),
        (
            {"x/d.yaml": SERVED % "d", "k/r.yaml": ROLLOUT % ("r", "prod")},
            {"Deployment/d": "fail", "Rollout/r": "pass"},
            "unknown",
        ),
        ({"x/d.yaml": SERVED % "d", "k/p.yaml": POLICY}, {"Deployment/d": "fail"}, "fail"),
        ({"x/d.yaml": SERVED % "d", "k/a.yaml": CD}, {"Deployment/d": "fail"}, "not_applicable"),
        ({"old/d.yaml": SERVED % "d", "k/r.yaml": ROLLOUT % ("r", "prod")}, {"Rollout/r": "pass"}, "unknown"),
    ],
)
def test_plain_workloads_are_judged_wherever_they_lie(
    tmp_path: Path, texts: dict[str, str], used: dict[str, str], forbidden: str
) -> None:
    """And where there is nothing else, no policy is missed: nobody knows which ones the cluster has."""
    root = folder(tmp_path, **texts, **{".git/config": REMOTE, ".git/HEAD": "ref: refs/heads/main\n"})
    found = auditing.statuses(auditing.audit(root))
    asked = {
        subject.removeprefix("default/prod/"): status
        for (control, _, subject), status in found.items()
        if control == "rollouts.production_uses_rollouts"
    }
    assert asked == used
    assert {status for (control, _, _), status in found.items() if control == "rollouts.deployments_forbidden"} == {
        forbidden
    }
    alone = {status for (control, _, _), status in found.items() if control.startswith("signatures.")}
    assert (alone == {"not_applicable"}) is (forbidden == "not_applicable")
