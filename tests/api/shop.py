"""The repository of the example organization that has deliberate gaps."""

from tests.collect.resolve.scope.gitops import deployment

JOB = "on: workflow_dispatch\njobs: {deploy: {runs-on: a, steps: [{run: 'helm upgrade shop ./chart -n prod -f %s'}]}}\n"
SHOP = {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/templates/a.yaml": deployment("shop").replace(":1", ":{{ .Values.tag }}"),
    "eu.yaml": "tag: eu\n",
    "us.yaml": "tag: us\n",
    ".github/workflows/deploy.yml": JOB % "eu.yaml",
}
