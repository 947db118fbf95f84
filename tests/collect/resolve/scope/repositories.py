"""The files of a repository with a release, a workload and an admission policy."""

from tests.collect.resolve.scope.charts import REMOTE

DEPLOYMENT = """apiVersion: apps/v1
kind: Deployment
metadata: {name: web%s}
spec: {template: {spec: {containers: [{name: web, image: 'ghcr.io/my-org/web:v1'}]}}}
"""
POLICY = """apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: signed}
spec:
  rules:
    - name: signed
      match: {any: [{resources: {kinds: [Pod]}}]}
      verifyImages:
        - imageReferences: ["ghcr.io/my-org/*"]
          failureAction: Enforce
          attestors: [{entries: [{keyless: {issuer: "https://token.actions.githubusercontent.com", subject: "https://github.com/my-org/a/.github/workflows/a.yaml@refs/heads/main", rekor: {url: "https://rekor.sigstore.dev"}}}]}]
"""
GIT = {".git/config": REMOTE, ".git/HEAD": "ref: refs/heads/main\n"}
OWNERS = {"CODEOWNERS": "* @my-org/ops\n"}


def deployment(namespace: str = "", name: str = "") -> str:
    return DEPLOYMENT % (name + (f", namespace: {namespace}" if namespace else ""))


def release(namespace: str, target: str = "") -> str:
    """A HelmRelease of Flux with a chart of another publisher."""
    more = f"targetNamespace: {target}, " if target else ""
    return f"""apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {{name: redis, namespace: {namespace}}}
spec: {{{more}chart: {{spec: {{chart: redis, version: 1.2.3, sourceRef: {{kind: HelmRepository, name: charts}}}}}}}}
"""
