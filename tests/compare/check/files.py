"""The files of the repositories that several tests check."""

WORKFLOW = """\
on:
  push:
    branches: [main]
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - run: kubectl apply -f app.yaml --namespace prod
        env: {KUBECONFIG_DATA: "${{ secrets.PROD_KUBECONFIG }}"}
"""
DIGEST = "@sha256:" + "a" * 64
WEB = f"""apiVersion: apps/v1
kind: Deployment
metadata: {{name: web, namespace: prod}}
spec: {{template: {{spec: {{containers: [{{name: web, image: "ghcr.io/my-org/web{DIGEST}"}}]}}}}}}
"""
PINNED = "@sha256:" + "a" * 64
DEPLOYMENT = f"""apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
  namespace: prod
spec:
  template:
    spec:
      containers:
        - name: app
          image: ghcr.io/my-org/NAME{PINNED}
"""
FLUX = """apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec:
  path: ./k8s/shop
  targetNamespace: prod
  sourceRef: {kind: GitRepository, name: flux-system}
  postBuild:
    substituteFrom: [{kind: ConfigMap, name: versions}]
"""
REPLACEMENT = """resources: [copy.yaml]
replacements:
  - sourceValue: nginx
    targets: [{select: {name: other}, fieldPaths: [spec.template.spec.containers.0.image]}]
"""
POLICY = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: signed}\nspec: {rules: []}\n"
FILES = {
    "auditor.yaml": "sources:\n  kubernetes: {manifests: [k8s/]}\nscope:\n  production: {namespaces: [prod]}\n",
    "k8s/flux.yaml": FLUX,
    "k8s/later.yaml": FLUX.partition("  postBuild")[0].replace("kustomize.toolkit.fluxcd.io", "example.com"),
    "k8s/policy.yaml": POLICY,
    "k8s/versions.yaml": f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: versions}}\ndata: {{PIN: '{PINNED}'}}\n",
    "k8s/shop/kustomization.yaml": "resources: [api.yaml, mail.yaml, web.yaml]\npatches: [{path: patch.yaml}]\n",
    "k8s/shop/mail.yaml": DEPLOYMENT.replace("NAME", "mail").replace(PINNED, "${PIN}"),
    "k8s/shop/patch.yaml": DEPLOYMENT.replace("NAME", "web"),
    "k8s/copy/kustomization.yaml": REPLACEMENT,
    "k8s/built/skaffold.yaml": "build: {artifacts: [{image: ghcr.io/my-org/built}]}\n",
} | {
    f"k8s/{path}.yaml": DEPLOYMENT.replace("NAME", path.rpartition("/")[2])
    for path in ("shop/api", "shop/web", "plain", "copy/copy", "built/built")
}
UNPIN = (PINNED, ":latest")
