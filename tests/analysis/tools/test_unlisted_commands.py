"""Commands of known tools whose effect depends on an unlisted subcommand or an earlier command."""

import pytest

from tests.helpers.workflows import job, statuses, step, write


@pytest.mark.parametrize(
    ("command", "secret", "status"),
    [
        ("flyctl launch --now $OPTIONS", "FLY_API_TOKEN", "assumed"),
        ("flyctl zork $OPTIONS", "FLY_API_TOKEN", "unknown"),
        ("flyctl zork $build", "FLY_API_TOKEN", "unknown"),
        ("flyctl status $OPTIONS", "FLY_API_TOKEN", "no"),
        ("sam validate $OPTIONS", "AWS_SECRET_ACCESS_KEY", "no"),
        ("wrangler zork", "CLOUDFLARE_API_TOKEN", "unknown"),
        ("wrangler types", "CLOUDFLARE_API_TOKEN", "no"),
        ("kamal zork", "SSH_KEY", "unknown"),
        ("kamal registry login", "SSH_KEY", "no"),
        ("pulumi zork", "PULUMI_ACCESS_TOKEN", "unknown"),
        ("terragrunt zork", "AWS_SECRET_ACCESS_KEY", "unknown"),
        ("terraform fmt", "AWS_SECRET_ACCESS_KEY", "no"),
        ("helm zork", "KUBECONFIG", "unknown"),
        ("helmfile zork", "KUBECONFIG", "unknown"),
        ("helm -n shop lint chart", "KUBECONFIG", "no"),
        ("kubectl rollout zork sts/shop", "KUBECONFIG", "assumed"),
        ("kubectl rollout history sts/shop", "KUBECONFIG", "no"),
        ("kubectl rollout $OPTIONS status sts/shop", "KUBECONFIG", "no"),
        ("kubectl rollout -v 5 status sts/shop", "KUBECONFIG", "no"),
        ("kubectl rollout $OPTIONS restart sts logs", "KUBECONFIG", "assumed"),
        ("argocd app -N argo wait shop", "ARGOCD_AUTH_TOKEN", "no"),
        ("argocd app -N argo sync logs", "ARGOCD_AUTH_TOKEN", "unknown"),
        ("argocd app zork logs", "ARGOCD_AUTH_TOKEN", "unknown"),
        ("flux zork", "KUBECONFIG", "unknown"),
        ("argocd zork", "ARGOCD_AUTH_TOKEN", "unknown"),
    ],
)
def test_an_unlisted_subcommand_with_a_key_is_an_open_question(tmp_path, command, secret, status):
    write(tmp_path, {"go": job(step(command, secret))})
    assert statuses(tmp_path) == {"go": status}


@pytest.mark.parametrize(("remote", "is_change"), [("copy", True), ("origin", False)])
def test_a_push_goes_to_the_added_remote(tmp_path, remote, is_change):
    script = f"git remote add copy https://x:$API_TOKEN@github.com/acme/gitops.git\ngit push {remote} main"
    write(tmp_path, {"go": job(step(script))})
    assert (statuses(tmp_path) != {"go": "no"}) == is_change


@pytest.mark.parametrize(
    ("name", "command", "status"),
    [
        ("test", "serverless offline", "no"),
        ("build", "serverless zork", "unknown"),
        ("test-and-ship", "serverless zork", "assumed"),
        ("build", "aws s3 presign s3://shop/report", "no"),
        ("go", "terragrunt find", "no"),
        ("go", "flux install --export", "no"),
        ("build", "flux install", "unknown"),
    ],
)
def test_a_harmless_subcommand_is_no_open_question(tmp_path, name, command, status):
    write(tmp_path, {name: job(step(command, "AWS_SECRET_ACCESS_KEY"))})
    assert statuses(tmp_path) == {name: status}


@pytest.mark.parametrize(
    ("group", "unknown", "reading"),
    [
        ("argocd app", "zork shop", "diff shop"),
        ("aws zork", "update-thing", "list-things"),
        ("az storage account", "zork", "show"),
        ("gcloud builds", "zork", "list"),
        ("gcloud run", "zork listings", "services describe listings"),
        ("kubectl argo rollouts", "zork shop", "get rollout shop"),
        ("wrangler d1", "zork", "insights shop"),
        ("wrangler pages project", "zork", "validate dist"),
        ("wrangler pages", "zork", "functions build"),
        ("wrangler versions", "zork", "view 1"),
    ],
)
def test_an_unlisted_command_of_a_known_group_is_an_open_question(tmp_path, group, unknown, reading):
    write(tmp_path, {"ship": job(step("flyctl deploy --app shop-prod", "FLY_API_TOKEN"))}, file="ship")
    commands = {"one": unknown, "two": reading}
    write(tmp_path, {name: job(step(f"{group} {text}", "AWS_SECRET_ACCESS_KEY")) for name, text in commands.items()})
    assert statuses(tmp_path) == {"ship": "named", "one": "unknown", "two": "no"}
