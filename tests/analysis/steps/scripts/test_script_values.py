"""Which values of a script reach its commands, and which of its secrets are deployment keys."""

import pytest

from tests.analysis.steps.effects.servers import messages, results
from tests.analysis.steps.images.released import IMAGE
from tests.helpers.workflows import job, read_job, step, write

ARGV, IDENTITY = "credentials.not_on_argv", "credentials.workload_identity"
LEAK = 'tool --token "$API_TOKEN"'


def list_secrets(*names: str) -> dict[str, str]:
    return {name: f"${{{{ secrets.{name} }}}}" for name in names}


@pytest.mark.parametrize(
    ("script", "tag"),
    [
        ("T=${GITHUB_REF##refs/tags/}", "${GITHUB_REF_NAME}"),
        ("T=${GITHUB_REF##*/}", "${GITHUB_REF_NAME}"),
        ("T=${GITHUB_REF:10}", "${GITHUB_REF_NAME}"),
        ("T=${GITHUB_REF#refs/tags/v}", "${GITHUB_REF_NAME#v}"),
        ("T=${GITHUB_REF_NAME#v}", "${GITHUB_REF_NAME#v}"),
        ("R=app-$ID; T=${R#app-}", "${ID}"),
        ("R=$ID-rc; T=${R%-rc}", "${ID}"),
        ("R=$ID-rc; T=${R%-beta}", "${ID}-rc"),
        ("T=${GITHUB_REF#v}", "${GITHUB_REF}"),
    ],
)
def test_a_tag_lacks_the_text_that_the_script_removes(tmp_path, script, tag):
    assert read_job(tmp_path, f"{script}; docker push {IMAGE}:$T").publishes[0].tag == tag


@pytest.mark.parametrize(("trim", "rest"), [("%.azurecr.io", ""), ("%%.*", ""), ("", ".azurecr.io")])
def test_a_registry_has_its_domain_once(tmp_path, trim, rest):
    script = f'R="${{{{ vars.ACR }}}}"; az acr import -n "${{R{trim}}}" --source a.example/shop:1 -t shop:latest'
    assert f"${{{{ vars.ACR }}}}{rest}/shop" in repr(read_job(tmp_path, script).publishes)


@pytest.mark.parametrize(
    ("script", "leaks"),
    [
        (f'if [ -z "$API_TOKEN" ]; then API_TOKEN=$(pass show a); fi; {LEAK}', True),
        (f'[ -n "$API_TOKEN" ] || export API_TOKEN=none; {LEAK}', True),
        (f"if [ -f a ]; then API_TOKEN=a; else API_TOKEN=b; fi; {LEAK}", False),
        (f"if [ -f a ]; then API_TOKEN=a; {LEAK}; fi", False),
        (f'if [ "$CI" != true ]; then {LEAK}; fi', False),
        (f'if [ -z "${{GITHUB_ACTIONS:-}}" ]; then {LEAK}; fi', False),
        (f'if [ "$CI" = true ]; then {LEAK}; fi', True),
        (f'unset CI; if [ "$CI" != true ]; then {LEAK}; fi', True),
        (f'CI=false; if [ "$CI" != true ]; then {LEAK}; fi', True),
        ("./local.sh", False),
        ("CI= ./local.sh", True),
        ("env -u CI ./local.sh", True),
        ("sudo --preserve-env=API_TOKEN ./local.sh", True),
    ],
)
def test_a_secret_leaks_only_on_paths_that_can_run(tmp_path, script, leaks):
    (tmp_path / "local.sh").write_text(f'#!/bin/bash\nif [ "$CI" != true ]; then {LEAK}; fi\n')
    write(tmp_path, {"ship": job(step(script))})
    assert ("API_TOKEN" in messages(tmp_path, ARGV)) is leaks


def test_a_job_can_replace_the_variable_ci(tmp_path):
    write(tmp_path, {"ship": job(step("./unknown", ""), step(f'[ -n "$CI" ] || {LEAK}'), env={"CI": ""})})
    assert results(tmp_path, ARGV) == {"ship": "fail"}


@pytest.mark.parametrize(
    ("test", "staging"),
    [
        ("[[ $GITHUB_REF == refs/heads/main ]]", False),
        ('[ "${{ github.ref }}" = refs/heads/main ]', False),
        ("[[ $GITHUB_REF == refs/heads/m* ]]", True),
        ("[[ $GITHUB_REF != refs/heads/next ]]", True),
    ],
)
def test_a_script_runs_for_the_refs_that_select_its_environment(tmp_path, test, staging):
    environment = "${{ github.ref == 'refs/heads/main' && 'production' || 'staging' }}"
    write(tmp_path, {"ship": job(step(f"if {test}; then {LEAK}; fi"), environment=environment)}, "workflow_dispatch")
    statuses = results(tmp_path, ARGV)
    assert (statuses["ship (production)"], statuses.get("ship (staging)") == "fail") == ("fail", staging)


def test_a_message_quotes_the_option_and_item_with_the_secret(tmp_path):
    values = f"{'A' * 120}=1,B=$(grep B file | cut -d = -f2),TOKEN=$API_TOKEN,C=1"
    write(tmp_path, {"ship": job(step(f'tool run shop --quiet --values "{values}"'))})
    assert "--values ...,TOKEN=${API_TOKEN}" in messages(tmp_path, ARGV)


@pytest.mark.parametrize(
    ("names", "leaks"),
    [
        (["SHOP_IMAGENAME"], False),
        (["SHOP_IMAGENAME_TOKEN"], True),
        (["CRM_URL", "CRM_USER", "CRM_PASSWORD"], False),
        (["CRM_URL", "CRM_TOKEN"], True),
        (["CRM_URL", "ERP_USER", "ERP_PASSWORD"], True),
        (["DATABASE_URL", "DATABASE_USER", "DATABASE_PASSWORD"], True),
    ],
)
def test_names_and_urls_with_a_separate_login_may_be_arguments(tmp_path, names, leaks):
    write(tmp_path, {"ship": job(step("tool $" + " $".join(names), "", env=list_secrets(*names)))})
    assert (f"`{names[0]}`" in messages(tmp_path, ARGV)) is leaks


@pytest.mark.parametrize(
    ("options", "is_key"),
    [
        ('--set pg.password="${{ secrets.PG_PASSWORD }}"', False),
        ("--set-string=a=1,pg.password=$PG_PASSWORD", False),
        ("--kube-token $PG_PASSWORD", True),
        ("--set pg.password=$PG_PASSWORD --kube-token $PG_PASSWORD", True),
    ],
)
def test_a_value_of_a_chart_is_not_the_deployment_key(tmp_path, options, is_key):
    login = step('echo "$SSH_KEY" > ~/.ssh/id_rsa; scp app@shop.example:.kube/config .', "SSH_KEY")
    deploy = step(f"helm upgrade shop . --kubeconfig config {options}", "PG_PASSWORD" if "$PG" in options else "")
    write(tmp_path, {"ship": job(login, deploy, environment="production")})
    assert results(tmp_path, IDENTITY) == {"ship": "fail"}
    assert ("PG_PASSWORD" in messages(tmp_path, IDENTITY)) is is_key
