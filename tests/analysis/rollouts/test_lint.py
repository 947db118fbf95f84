"""Compare the reported defects with those of Argo's linter. It only checks single Rollouts without templates, and not
the schema."""

import subprocess
from pathlib import Path

import pytest

from tests import auditing, real
from tests.analysis.rollouts.reading import rollout

SOUND = (auditing.FIXTURES / "base/rollouts/cluster/app.yaml").read_text(encoding="utf-8")
SERVICES = "canaryService: new, stableService: old, "
ALB = "alb: {ingress: app, servicePort: 80%s}"
ISTIO = "trafficRouting: {managedRoutes: [{name: r}], istio: {virtualService: {name: app}}}, "
SUBSETS = (
    "istio: {virtualService: {name: app}, destinationRule: {name: app, canarySubsetName: new, stableSubsetName: old}}"
)
PLUGIN = "plugins: {argoproj-labs/gatewayAPI: {httpRoute: app}}"
PAIR = "pingPong: {pingService: a, pongService: b}, "
WEIGHED = "steps: [{experiment: {templates: [{name: a, specRef: canary, weight: 5}]}}]"


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("", ""),
        ("setWeight: 50", "setWeight: 120"),
        ("labels: {app: app}", "labels: {app: x}"),
        ("        - setWeight: 50\n", "        - pause: {duration: 1d}\n"),
    ],
)
def test_what_the_linter_refuses_is_a_defect(old, new, tmp_path: Path):
    """The linter rejects a Rollout exactly if a defect is reported."""
    compare(SOUND.replace(old, new) if old else SOUND, tmp_path)


@pytest.mark.parametrize(
    "canary",
    [
        *(
            SERVICES + f"trafficRouting: {{{router}}}"
            for router in (
                "nginx: {stableIngress: app}",
                "ambassador: {mappings: [app]}",
                ALB % "",
                SUBSETS,
                PLUGIN,
                "smi: {}",
            )
        ),
        *(
            f"trafficRouting: {{{router}}}"
            for router in (
                "nginx: {stableIngress: app}",
                "ambassador: {mappings: [app]}",
                ALB % "",
                SUBSETS,
                PLUGIN,
                "smi: {}",
                "appMesh: {}",
            )
        ),
        *(
            PAIR + f"trafficRouting: {{{router}}}"
            for router in (
                "nginx: {stableIngress: app}",
                ALB % "",
                ALB % ", rootService: app",
                "istio: {virtualService: {name: app}}",
                PLUGIN,
            )
        ),
        *(
            SERVICES + f"trafficRouting: {{{router}}}, {WEIGHED}"
            for router in ("nginx: {stableIngress: app}", "smi: {}", PLUGIN, "plugins: {}")
        ),
        PAIR,
        "pingPong: {pingService: a, pongService: a}",
        "canaryService: a, stableService: a",
        *(
            f"{routing}{field}"
            for routing in ("", SERVICES + ISTIO)
            for field in (
                "scaleDownDelaySeconds: 60",
                "dynamicStableScale: true",
                "dynamicStableScale: false",
                "dynamicStableScale: true, scaleDownDelaySeconds: 60",
            )
        ),
        *(
            f"antiAffinity: {affinity}"
            for affinity in (
                "{}",
                "{requiredDuringSchedulingIgnoredDuringExecution: {}}",
                "{preferredDuringSchedulingIgnoredDuringExecution: {weight: 0}}",
                "{preferredDuringSchedulingIgnoredDuringExecution: {weight: 9}}",
            )
        ),
        *(
            f"{SERVICES}{ISTIO}steps: [{{{step}}}]"
            for step in (
                "setWeight: 10, setCanaryScale: {weight: 5}",
                "setWeight: 10, pause: {}",
                "setCanaryScale: {replicas: 1}, setHeaderRoute: {name: r}",
                "setHeaderRoute: {name: s}",
                "setMirrorRoute: {name: r}",
                "setHeaderRoute: {name: r, match: [{headerName: a, headerValue: {exact: b}}]}",
                "setHeaderRoute: {name: r, match: [{headerName: a, headerValue: {exact: b, prefix: b}}]}",
                "analysis: {}, pause: {}",
                "setWeight: -1",
                "experiment: {templates: [{name: a, specRef: canary}]}",
            )
        ),
        "maxSurge: 0, maxUnavailable: 0",
        "maxSurge: 0%, maxUnavailable: 1",
        SERVICES + "trafficRouting: {maxTrafficWeight: 1000, nginx: {stableIngress: app}}, steps: [{setWeight: 500}]",
        SERVICES + "trafficRouting: {maxTrafficWeight: 1000, smi: {}}",
    ],
)
def test_canaries_that_the_linter_refuses_have_defects(canary, tmp_path: Path):
    """Each rule in the table corresponds to a rule of the linter."""
    compare(SOUND[: SOUND.index("    canary:")] + f"    canary: {{{canary}}}\n", tmp_path)


@pytest.mark.parametrize(
    ("fields", "strategy"),
    [
        ("minReadySeconds: 600", "canary: {}"),
        ("minReadySeconds: 599", "canary: {}"),
        ("minReadySeconds: 20, progressDeadlineSeconds: 20", "canary: {}"),
        ("revisionHistoryLimit: 1", "blueGreen: {activeService: a, scaleDownDelayRevisionLimit: 2}"),
        ("revisionHistoryLimit: 2", "blueGreen: {activeService: a, scaleDownDelayRevisionLimit: 2}"),
        ("paused: false", "blueGreen: {activeService: a, previewService: a}"),
        ("paused: false", "blueGreen: {activeService: a, antiAffinity: {}}"),
    ],
)
def test_rollouts_that_the_linter_refuses_have_defects(fields, strategy, tmp_path: Path):
    """This also applies to rules outside of `canary`."""
    text = SOUND[: SOUND.index("    canary:")] + f"    {strategy}\n"
    compare(text.replace("  replicas: 20\n", "".join(f"  {field}\n" for field in fields.split(", "))), tmp_path)


def compare(text: str, folder: Path) -> None:
    file = folder / "rollout.yaml"
    file.write_text(text, encoding="utf-8")
    done = subprocess.run(
        [real.tool("kubectl-argo-rollouts"), "lint", "-f", str(file)],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    found = [defect.message for defect in rollout(text).defects]
    assert (done.returncode != 0) is bool(found), (found, done.stdout, done.stderr)
