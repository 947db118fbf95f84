"""Write a GitOps repository whose deliveries use Argo CD or Flux, and a chart, a kustomization or plain files."""

from dataclasses import dataclass
from pathlib import Path

from auditor import api
from tests.helpers.repositories import git

URL = "https://github.com/acme/gitops.git"
DIGEST = "@sha256:" + "9f" * 32
DECLARED = "organization: acme\nscope:\n  production: {namespaces: [till, front], images: ['ghcr.io/acme/*']}\n"
FORMS = [(tool, packaging) for tool in ("argo", "flux") for packaging in ("kustomization", "chart", "files")]


@dataclass
class Delivery:
    """A delivery of one Deployment."""

    name: str = "pay"
    path: str = "apps/pay"
    file: str = "deliveries/pay.yaml"
    namespace: str = "till"
    revision: str = "main"
    cluster: str = ""
    url: str = URL
    image: str = "ghcr.io/acme/pay:1.0"

    @property
    def workload(self):
        return self.image.partition("acme/")[2].partition(":")[0].partition("@")[0]

    def content(self, packaging):
        """Return the files of the folder or chart."""
        name, image = self.workload, "{{ .Values.image }}" if packaging == "chart" else self.image
        deployment = f"""apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - name: {name}
          image: "{image}"
"""
        files = {
            "files": {"deployment.yaml": deployment},
            "kustomization": {"deployment.yaml": deployment, "kustomization.yaml": "resources: [deployment.yaml]\n"},
            "chart": {
                "Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n",
                "values.yaml": f"image: {self.image}\n",
                "templates/deployment.yaml": deployment,
            },
        }
        return {f"{self.path}/{file}": text for file, text in files[packaging].items()}

    def declare(self, tool, packaging, values=""):
        """Return the objects that deliver the folder. `values`: inline values for a chart, in flow style."""
        if tool == "argo":
            cluster = f"name: {self.cluster}" if self.cluster else "server: 'https://kubernetes.default.svc'"
            helm = f", helm: {{valuesObject: {values}}}" if values else ""
            return f"""apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {{name: {self.name}, namespace: argocd}}
spec:
  source: {{repoURL: "{self.url}", path: {self.path}, targetRevision: {self.revision}{helm}}}
  destination: {{{cluster}, namespace: {self.namespace}}}
  syncPolicy: {{automated: {{}}}}
"""
        reference = f"sourceRef: {{kind: GitRepository, name: source-{self.name}}}"
        kind, content = "kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization", f"path: ./{self.path}\n  {reference}"
        if packaging == "chart":
            kind = "helm.toolkit.fluxcd.io/v2\nkind: HelmRelease"
            content = f"chart: {{spec: {{chart: ./{self.path}, {reference}, reconcileStrategy: Revision}}}}\n  values: {values or '{}'}"
        content += f"\n  kubeConfig: {{secretRef: {{name: {self.cluster}}}}}" if self.cluster else ""
        return f"""apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {{name: source-{self.name}, namespace: flux-system}}
spec: {{url: "{self.url}", ref: {{branch: {self.revision}}}}}
---
apiVersion: {kind}
metadata: {{name: {self.name}, namespace: flux-system}}
spec:
  targetNamespace: {self.namespace}
  {content}
"""

    def files(self, tool, packaging):
        return self.content(packaging) | {self.file: self.declare(tool, packaging)}


WEB = Delivery("web", "apps/web", "deliveries/web.yaml", "front", image=f"ghcr.io/acme/web{DIGEST}")


def commit(folder: Path, files: dict[str, str], url: str = URL) -> Path:
    """Write and commit files. Create the repository if it is new."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    if not (folder / ".git").exists():
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", url)
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "Change the manifests")
    return folder


def collect(folder: Path):
    with api.Runtime(offline=True) as runtime:
        return api.collect(folder, runtime)


def is_evaluated(evidence, name="pay"):
    """Return whether a workload or chart with this name counts as production."""
    charts = (chart.name for chart in evidence.chart.values() if chart.production)
    return name in {*charts, *(workload.name for workload in evidence.workload.values())}
