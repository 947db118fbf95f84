"""Secrets that contain settings, and uses that outweigh a name."""

import pytest

from auditor.analysis.steps.scripts.printed_values import trace_output
from auditor.analysis.steps.scripts.traced_values import EMPTY
from auditor.analysis.vocabulary.secrets import gives_no_access, is_confidential
from tests.analysis.steps.effects.servers import messages
from tests.helpers.workflows import job, step, write


@pytest.mark.parametrize(
    "name", ["TABLE_NAME_ORDERS", "SHOP_PROJECT_NUMBER", "GA_PROPERTY_BLOG", "DnsZone", "AZURE_VNET"]
)
def test_setting(name):
    assert gives_no_access(name)
    assert not is_confidential(name)
    assert not gives_no_access(name, "KUBECONFIG")


@pytest.mark.parametrize(
    "name",
    ["SHOP_ID_RSA", "CLUSTER_ADMIN", "SHOP_TOKEN_SERVER", "NAME_API_KEY", "HOST_ENV_FILE", "CARD_NUMBER", "BUCKET_SAS"],
)
def test_key_with_the_noun_of_a_setting(name):
    assert not gives_no_access(name)
    assert is_confidential(name)


@pytest.mark.parametrize(
    ("secret", "variable", "command", "counts"),
    [
        ("PROD_TABLE_NAME_ORDERS", "VALUE", "npm test", False),
        ("PROD_SLACK_WEBHOOK", "HOOK", "npm test", False),
        ("PROD_DEPLOY_WEBHOOK", "VALUE", "npm test", True),
        ("PROD_SLACK_WEBHOOK_SECRET", "VALUE", "npm test", True),
        ("PROD_APP", "KUBECONFIG", "npm test", True),
        ("PROD_APP", "DATABASE_URL", "npm test", True),
        ("PROD_TEAM", "VALUE", 'vercel pull --token "$VALUE"', True),
    ],
)
def test_default_pattern(tmp_path, secret, variable, command, counts):
    write(tmp_path, {"test": job(step(command, env={variable: f"${{{{ secrets.{secret} }}}}"}))}, "pull_request")
    assert (secret in messages(tmp_path, "credentials.scoped")) == counts


@pytest.mark.parametrize(
    ("command", "counts"),
    [
        ("docker run -d --name shop --env GOOGLE_CREDENTIALS=@ shop:1", False),
        ("docker run --rm -e GOOGLE_CREDENTIALS=@ hashicorp/terraform apply", True),
        ("docker run -d -e GOOGLE_CREDENTIALS=@ proxy\nGOOGLE_CREDENTIALS=@ terraform apply", True),
        ("GOOGLE_CREDENTIALS=@ terraform apply", True),
        ("./deploy -d -e GOOGLE_CREDENTIALS=@", True),
        ("vercel deploy --prod --token @", True),
    ],
)
def test_login(tmp_path, command, counts):
    deploy = step(command.replace("@", "${{ secrets.SHOP_TEAM }}"), "")
    write(tmp_path, {"deploy": job(deploy, environment="production", **{"runs-on": "self-hosted"})})
    assert ("SHOP_TEAM" in messages(tmp_path, "credentials.workload_identity")) == counts


@pytest.mark.parametrize("query", [".author.login", ".author.name", ".author.login, .body", ".", ".title", ".comments"])
def test_only_a_login_is_one_word(query):
    forms = []
    arguments = [EMPTY.part(text) for text in ("pr", "view", f"--jq={query}")]
    trace_output("gh", arguments, EMPTY, EMPTY, lambda _, form: forms.append(form) or EMPTY)
    assert (forms == ["word"]) == (query == ".author.login")


def test_the_address_of_a_gateway_is_not_confidential():
    assert not is_confidential("API_GATEWAY_URL_PROD")
    assert all(map(is_confidential, ["API_GATEWAY_KEY", "API_GATEWAY_URL_TOKEN", "SMS_GATEWAY_URL"]))
