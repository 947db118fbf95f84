"""What Argo CD and Flux apply follows from `scope.production`, also if an entry does not list the job that commits."""

import pytest
import yaml

from tests import auditing
from tests.collect.resolve.handovers.commits import CHECKOUT, DEPLOYMENT, PUSH
from tests.helpers.handovers import script, workflow
from tests.helpers.service_entries import outcomes
from tests.helpers.workflows import write_file


@pytest.mark.parametrize(
    ("namespace", "outcome"),
    [("prod", "production-files"), ("pay-dev", "assumed"), ("pay", "question"), ("", "unlisted")],
)
def test_the_manifests_in_the_commit_of_an_unlisted_job_decide(tmp_path, namespace, outcome):
    edit = script('sed -i "s|image: .*|image: ghcr.io/my-org/pay@$DIGEST|" blue/pay.yaml\n' + PUSH)
    write_file(tmp_path, "my-org/pay/.github/workflows/deploy.yml", workflow(CHECKOUT + edit))
    sources = {"github_actions": {"path": "my-org/*/.github/workflows"}}
    if namespace:
        write_file(tmp_path, "my-org/gitops/blue/pay.yaml", DEPLOYMENT.format(namespace))
        sources["kubernetes"] = {"manifests": ["my-org/gitops"]}
    settings = {"organization": "my-org", "services": {"my-org/pay": {"jobs": []}}, "sources": sources}
    write_file(tmp_path, "auditor.yaml", yaml.safe_dump(settings))
    assert outcomes(auditing.consistent_evidence(tmp_path))["deploy"] == outcome
