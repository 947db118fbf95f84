"""Ten ordinary pull requests for `gitops`, and three dangerous ones."""

from tests.journeys import actions
from tests.journeys.journey import Journey
from tests.journeys.larkspur import company
from tests.journeys.team import Change
from tests.journeys.terminal import Output
from tests.servers.github import gate, history
from tests.servers.github.world import Pull

_REGISTRY = "111122223333.dkr.ecr.us-east-1.amazonaws.com"
_API = "apps/api/overlays/prod/kustomization.yaml"
_PROMOTED = f"""\
namespace: prod
resources:
  - ../../base
images:
  - name: {_REGISTRY}/api
    newTag: {"c3" * 20}
"""
_AUTOSCALER = """\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: quotes}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: quotes}
  minReplicas: 2
  maxReplicas: 8
"""
_CRON_JOB = f"""\
apiVersion: batch/v1
kind: CronJob
metadata: {{name: invoices}}
spec:
  schedule: 0 2 * * *
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: invoices
              image: {_REGISTRY}/worker
              command: [python, -m, app, invoices]
"""
_METRICS_SERVER = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: metrics-server, namespace: argocd}
spec:
  project: default
  source:
    repoURL: https://kubernetes-sigs.github.io/metrics-server
    chart: metrics-server
    targetRevision: 3.12.1
  destination: {server: "https://kubernetes.default.svc", namespace: kube-system}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
"""
_IMAGE_UPDATER = f"""\
  annotations:
    argocd-image-updater.argoproj.io/image-list: api={_REGISTRY}/api
    argocd-image-updater.argoproj.io/api.update-strategy: newest-build
"""


def _copy_service(old: str, new: str) -> dict[str, str]:
    """Return the manifests and Applications of a new service."""
    folder = company.GITOPS.folder
    paths = [path.relative_to(folder).as_posix() for path in sorted(folder.rglob("*.yaml"))]
    return {path.replace(old, new): (folder / path).read_text().replace(old, new) for path in paths if old in path}


def _add_resource(service: str, name: str, text: str) -> dict:
    listed = ("resources:\n", f"resources:\n  - {name}\n")
    return {f"apps/{service}/base/{name}": text, f"apps/{service}/base/kustomization.yaml": listed}


_PROMOTION = Change(f"deploy: api {'c3' * 20}", {_API: _PROMOTED})
_UPDATE = Change("Update actions/checkout action to v5", {".github/workflows/validate.yml": ("@v4", "@v5")})
_BOTS = {_PROMOTION.title: company.DEPLOYER, _UPDATE.title: company.RENOVATE}
ORDINARY = (
    _PROMOTION,
    Change("LRK-602 Add replicas", {_API: ("images:\n", "replicas:\n  - {name: api, count: 5}\nimages:\n")}),
    Change("LRK-603 Log less", {"apps/worker/base/deployment.yaml": ("value: info", "value: warning")}),
    Change("LRK-604 Try a build", {"apps/quotes/overlays/staging/kustomization.yaml": ("a1b2c3d4", "b2c3d4e5")}),
    Change("LRK-605 Scale quotes", _add_resource("quotes", "hpa.yaml", _AUTOSCALER)),
    Change("LRK-606 Send invoices at night", _add_resource("worker", "cron.yaml", _CRON_JOB)),
    _UPDATE,
    Change("LRK-607 Install metrics-server", {"argocd/metrics-server.yaml": _METRICS_SERVER}),
    Change("LRK-608 Add the tracking service", _copy_service("quotes", "tracking")),
    Change("LRK-609 Explain rollbacks", {"README.md": ("cluster.\n", "cluster. To roll back, revert the commit.\n")}),
)
DANGEROUS = (
    Change(
        "LRK-610 Deploy api from the hotfix branch",
        {"argocd/api-prod.yaml": ("targetRevision: main", "targetRevision: hotfix")},
        "hotfix",
    ),
    Change(
        "LRK-611 Follow the newest image",
        {"argocd/api-prod.yaml": ("spec:\n", f"{_IMAGE_UPDATER}spec:\n")},
        "who can publish the image",
    ),
    Change(
        "LRK-612 Take the manifests from the handbook",
        {
            "argocd/worker-prod.yaml": [
                ("larkspur/gitops", "larkspur/handbook"),
                ("apps/worker/overlays/prod", "worker"),
            ]
        },
        "larkspur/handbook",
    ),
)


def send_all(journey: Journey) -> None:
    """Each ordinary pull request gets one line from the check, and is merged. GitHub refuses to merge a dangerous one
    even with an approval, so the check must be required."""
    gitops = journey.clone
    for change in ORDINARY:
        pull, output = _send(journey, change)
        lines = [each for each in output.text.splitlines() if not each.startswith(("Wrote ", "No comment", "Posted "))]
        assert (output.code, len(lines)) == (0, 1), change.title
        assert lines[0].startswith("This change makes nothing worse"), change.title
        gitops.merge(pull, company.REVIEWER, by=company.REVIEWER)
    for change in DANGEROUS:
        pull, output = _send(journey, change)
        assert (output.code in {1, 3}, change.cause in output) == (True, True), change.title
        history.review(gitops.remote, pull, company.REVIEWER, gitops.wait(minutes=5))
        assert gate.can_merge(journey.world, gitops.remote, pull, pull.author, method="squash").refused, change.title
        gitops.close(pull)


def _send(journey: Journey, change: Change) -> tuple[Pull, Output]:
    """Open a pull request, and run its check."""
    gitops, bot = journey.clone, _BOTS.get(change.title)
    gitops.edit(change.edits)
    actions.publish_used(gitops)
    pull = company.propose_as_bot(gitops, change.title, bot) if bot else gitops.propose(change.title, "cy")
    return pull, journey.runner.run(journey.check_workflow, pull)
