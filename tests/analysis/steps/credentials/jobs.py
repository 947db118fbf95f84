"""Jobs with credentials, and the results of their audit."""

import yaml

from tests import auditing

PUSH = {"push": {"branches": ["main"]}}
HELM = "helm upgrade --install shop ./chart --namespace prod"
ROLE = "arn:aws:iam::111122223333:role/shop"


def secret(name):
    return f"${{{{ secrets.{name} }}}}"


def run(command, **variables):
    return {"run": command, "env": {key: secret(name) for key, name in variables.items()}}


def login(role=ROLE):
    return {"uses": "aws-actions/configure-aws-credentials@v5", "with": {"role-to-assume": role, "aws-region": "x"}}


def job(*steps, **keys):
    return {"runs-on": "ubuntu-24.04", "steps": list(steps), **keys}


def workflow(on, env=None, **jobs):
    return {"on": on, **({"env": env} if env else {}), "jobs": jobs}


OIDC = {"permissions": {"id-token": "write"}}
FLY = run("flyctl deploy --app shop-prod", FLY_API_TOKEN="SHIP")
TEST = run("npx vitest run", TOKEN="SHIP")


def audit(root, **workflows):
    """Return the report for workflows by their file names."""
    folder = root / ".github" / "workflows"
    folder.mkdir(parents=True)
    for name, content in workflows.items():
        (folder / f"{name}.yml").write_text(yaml.safe_dump(content, width=1000, sort_keys=False))
    return auditing.audit(root)


def results(report, control):
    return {
        result.subject.partition("#")[2]: result
        for result in report.results
        if result.control == control and result.status != "not_applicable"
    }


def not_passed(report, control):
    return {name: result.status for name, result in results(report, control).items() if result.status != "pass"}


PRODUCTION = {"environment": "production"}
