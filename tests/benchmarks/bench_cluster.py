"""What an audit costs where many repositories deploy to one cluster: each has a pipeline with one job, and the cluster
a rollout of each."""

from pathlib import Path

CONFIGURATION = """\
organization: my-org
scope: {production: {namespaces: [prod], images: ['ghcr.io/my-org/*']}}
sources:
  gocdnext: {path: services/*/.gocdnext}
  kubernetes: {manifests: [cluster/]}
"""
PIPELINE = """\
name: prod
when: {event: [manual]}
stages: [deploy]
jobs:
  deploy:
    stage: deploy
    image: ghcr.io/my-org/release-tools:1
    script: ["kubectl argo rollouts set image NAME app=ghcr.io/my-org/NAME:v1 --namespace prod"]
"""
ROLLOUT = """\
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: NAME, namespace: prod}
spec:
  replicas: 20
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec: {containers: [{name: app, image: "ghcr.io/my-org/NAME:v1"}]}
  strategy:
    canary:
      steps: [{setWeight: 10}, {analysis: {templates: [{templateName: NAME}]}}, {setWeight: 50}, {pause: {duration: 5m}}]
---
apiVersion: argoproj.io/v1alpha1
kind: AnalysisTemplate
metadata: {name: NAME, namespace: prod}
spec:
  metrics:
    - name: errors
      interval: 30s
      count: 5
      failureLimit: 0
      successCondition: result[0] < 0.01
      provider: {prometheus: {address: "http://prometheus:9090", query: "errors{app='NAME'}"}}
"""


def services(folder: Path, count: int) -> Path:
    """A configuration with `count` such services below `folder`."""
    cluster = folder / "cluster"
    cluster.mkdir(parents=True)
    (folder / "auditor.yaml").write_text(CONFIGURATION)
    for name in (f"s{number:04}" for number in range(count)):
        pipelines = folder / "services" / name / ".gocdnext"
        pipelines.mkdir(parents=True)
        (pipelines / "prod.yaml").write_text(PIPELINE.replace("NAME", name))
        (cluster / f"{name}.yaml").write_text(ROLLOUT.replace("NAME", name))
    return folder
