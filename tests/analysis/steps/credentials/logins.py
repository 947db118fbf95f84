"""Steps that log in with a key, and the keys that an audit reports."""

from tests.analysis.steps.effects.servers import messages
from tests.helpers.workflows import job, step, write


def login(role: str) -> dict:
    inputs = {"role-to-assume": f"arn:aws:iam::${{{{ secrets.PROD_ACCOUNT }}}}:role/{role}"}
    return {"uses": "aws-actions/configure-aws-credentials@v4", "with": inputs}


def action(name: str, key: str, secret: str = "SHOP_KEY", **inputs) -> dict:
    return {"uses": f"{name}@v2", "with": {key: f"${{{{ secrets.{secret} }}}}", **inputs}}


def report_keys(root, *steps: dict) -> str:
    write(root, {"ship": job(*steps, environment="production", permissions={"id-token": "write"})})
    return messages(root, "credentials.workload_identity")


UPLOAD = step("aws s3 sync dist s3://shop-prod", "")
