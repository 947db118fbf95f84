"""Messages quote whole expressions, and their statements fit the tools of the job."""

import json

import pytest

from auditor.analysis.steps.inputs.sources import ADDRESS
from auditor.words import clip
from tests import auditing
from tests.analysis.steps.effects.servers import messages
from tests.helpers.workflows import job, step, write

CHECKOUT = {"uses": "actions/checkout@v4"}


def report_texts(root, *steps: dict) -> str:
    write(root, {"deploy-production": job(CHECKOUT, *steps)})
    report = auditing.audit(root)
    return " ".join(f"{finding.message} {finding.fix}" for result in report.results for finding in result.findings)


def test_a_cut_expression_is_closed():
    assert clip("v${{ inputs.version }}", 12) == "v${{ inputs ... }}"
    assert clip("v${{ a }}-linux", 12) == "v${{ a }}-li"


def test_an_address_includes_its_expressions():
    address = "https://example.com/v${{ inputs.version || '1' }}/a"
    assert ADDRESS.findall(f"$(curl {address} ${{{{ inputs.options }}}})") == [address]


def test_a_selected_secret_is_no_part_of_the_name_of_an_image(tmp_path):
    image = "${{ secrets[vars.REGISTRY] }}/shop:latest"
    script = f"docker build -t {image} .\ndocker push {image}\nkubectl -n production set image deploy/a a={image}"
    texts = report_texts(tmp_path, step(script, "KUBECONFIG"))
    assert "`*/shop" in texts
    assert "${{ * }}" not in texts


@pytest.mark.parametrize(
    ("command", "secret", "is_password"),
    [
        ("npx wrangler d1 migrations apply shop --remote", "CLOUDFLARE_API_TOKEN", False),
        ("npx prisma migrate deploy", "DATABASE_URL", True),
    ],
)
def test_only_database_passwords_get_advice_for_databases(tmp_path, command, secret, is_password):
    texts = report_texts(tmp_path, step(command, secret), step("npx wrangler deploy", "CLOUDFLARE_API_TOKEN"))
    assert ("database password" in texts) == is_password


@pytest.mark.parametrize(
    ("command", "script", "may_lint"),
    [
        ("npx vercel build", "next build", True),
        ("netlify deploy --build", "eslint . && vite build", True),
        ("Azure/static-web-apps-deploy@v1", "next build", True),
        ("Azure/static-web-apps-deploy@v1", "vite build", False),
        ("npx vercel build", "vite build --no-lint", False),
        ("npx vercel pull", "next build", False),
    ],
)
def test_a_hosting_tool_runs_the_build_script(tmp_path, command, script, may_lint):
    package = {"scripts": {"build": script, "lint": "eslint ."}, "devDependencies": {"eslint": "9"}}
    (tmp_path / "package.json").write_text(json.dumps(package))
    write(tmp_path, {"check": job(CHECKOUT, step("pytest", ""), step(command, ""))}, "pull_request")
    assert ("No recognized linter" in messages(tmp_path, "pipelines.pr_validates")) != may_lint


def test_a_selected_variable_has_no_placeholder(tmp_path):
    texts = report_texts(tmp_path, step("npx wrangler deploy ${{ vars[github.actor] }}", "CLOUDFLARE_API_TOKEN"))
    assert "`vars[...]`" in texts
    assert "*`" not in texts
