"""The OIDC login at Pulumi Cloud replaces only the stored token of Pulumi."""

import json

import pytest
import yaml

from auditor.cli import run

LOGIN = {"uses": "pulumi/auth-actions@v1", "with": {"organization": "my-org"}}
UP = {"uses": "pulumi/actions@v6", "with": {"command": "up", "stack-name": "my-org/prod"}}


def with_secret(name):
    return UP | {"env": {name: "${{ secrets." + name + " }}"}}


@pytest.mark.parametrize(
    ("steps", "token", "expected"),
    [
        ([LOGIN, UP], "write", {"pass"}),
        ([LOGIN, {"run": "pulumi up --yes --stack prod"}], "write", {"pass"}),
        ([LOGIN, UP], "none", {"unknown"}),
        ([UP, LOGIN], "write", {"unknown"}),
        ([LOGIN, UP, {"run": "kubectl apply -f app.yaml -n prod"}], "write", {"unknown"}),
        ([LOGIN, with_secret("PULUMI_ACCESS_TOKEN")], "write", {"fail"}),
        ([LOGIN, with_secret("AWS_SECRET_ACCESS_KEY")], "write", {"fail"}),
        ([LOGIN, with_secret("SCW_SECRET_KEY")], "write", {"fail", "unknown"}),
    ],
)
def test_the_login_passes_only_without_other_access(tmp_path, monkeypatch, capfd, steps, token, expected):
    job = {"runs-on": "ubuntu-24.04", "environment": "prod", "permissions": {"id-token": token}, "steps": steps}
    path = tmp_path / ".github/workflows/deploy.yml"
    path.parent.mkdir(parents=True)
    path.write_text(yaml.safe_dump({"on": "workflow_dispatch", "jobs": {"deploy": job}}))
    monkeypatch.chdir(tmp_path)
    run(["audit", "--offline", "--format", "json", "--control", "credentials.workload_identity"])
    (result,) = json.loads(capfd.readouterr().out)["results"]
    assert result["status"] in expected
