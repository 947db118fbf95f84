"""Decide which jobs Google Cloud lets use their service account. This uses no code of `auditor`."""

import re
from collections.abc import Iterator

import yaml

from tests.journeys.clone import Clone

_CONDITION = "assertion.repository_owner == 'tidewell'"


def list_rejected(infra: Clone, *clones: Clone) -> list[str]:
    """Return the jobs of the clones whose token no binding of their service account accepts."""
    text = infra.read("prod/ci.tf")
    assert re.findall(r'attribute_condition = "(.*)"', text) == [_CONDITION], "A condition applies to all accounts"
    blocks = re.findall(r'(?s)resource "(\w+)" "(\w+)" {(.*?)\n}', text)
    accounts = {
        name: "{1}@{0}.iam.gserviceaccount.com".format(*re.findall(r'(?:project|account_id) +=\s"(.*)"', body))
        for kind, name, body in blocks
        if kind == "google_service_account"
    }
    members = {
        (accounts[re.search(r"google_service_account\.(\w+)\.name", body)[1]], member)
        for kind, _, body in blocks
        if kind.startswith("google_service_account_iam")
        for member in re.findall(r'"principal(?:Set)?://[^"]*?\.name}/([^"]+)"', body)
    }
    logins = [login for clone in (infra, *clones) for login in _list_logins(clone)]
    assert len(logins) >= 6
    return [job for job, account, names in logins if not any((account, name) in members for name in names)]


def _list_logins(clone: Clone) -> Iterator[tuple[str, str, list[str]]]:
    """Yield each job with its service account, and the principals that its token has."""
    repository = clone.team.repository
    for path in sorted(clone.folder.glob(".github/workflows/*.yml")):
        for name, job in yaml.safe_load(path.read_text())["jobs"].items():
            context = "pull_request" if "pull_request" in job.get("if", "") else "ref:refs/heads/main"
            context = f"environment:{job['environment']}" if "environment" in job else context
            for account in re.findall(r"'service_account': '(\S+?)'", str(job)):
                names = [f"attribute.repository/{repository}", f"subject/repo:{repository}:{context}"]
                yield f"{path.name}/{name}", account, names
