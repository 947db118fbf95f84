"""Audit a workflow together with its build files."""

from tests import auditing
from tests.analysis.steps.images.cases import fill, find_status

PRODUCTION = {"environment": "production", "env": {"DEPLOY_KEY": "${{ secrets.DEPLOY_KEY }}"}}


def evaluate(root, control, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(fill(text))
    return find_status(auditing.audit(root).results, control)
