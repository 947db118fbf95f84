"""All users of the names of secrets share one list of words for each system."""

import pytest

from auditor.analysis.vocabulary import secrets


@pytest.mark.parametrize(
    ("name", "cloud", "cluster", "infrastructure"),
    [
        ("AWS_SECRET_ACCESS_KEY", True, True, True),
        ("ARM_CLIENT_SECRET", True, True, True),
        ("SERVICE_ACCOUNT_JSON", True, True, True),
        ("GOOGLE_CREDENTIALS", True, True, True),
        ("K8S_TOKEN", False, True, True),
        ("K8S_STAGING_CONTEXT", False, False, False),
        ("EKS_TOKEN", False, True, True),
        ("TF_API_TOKEN", True, False, True),
        ("FLY_API_TOKEN", False, False, True),
        ("ARGOCD_TOKEN", False, False, True),
        ("HCLOUD_TOKEN", True, False, False),
        ("GOOGLE_MAPS_API_KEY", False, False, False),
        ("SONARCLOUD_TOKEN", False, False, False),
        ("GITLEAKS_LICENSE", False, False, False),
        ("CARGO_TOKEN", False, False, False),
        ("ALARM_TOKEN", False, False, False),
    ],
)
def test_clouds_and_clusters(name, cloud, cluster, infrastructure):
    found = secrets.is_for_cloud(name), secrets.is_for_cluster(name), secrets.mentions_infrastructure(name)
    assert found == (cloud, cluster, infrastructure)


@pytest.mark.parametrize(
    ("name", "may_deploy"),
    [
        ("DOCKERHUB_TOKEN", False),
        ("GITHUB_TOKEN", False),
        ("other/github-action", True),
        ("HEX_API_KEY", False),
        ("SIGNATURE_HEX", True),
        ("PGP_KEY", False),
        ("PGPASSWORD", True),
        ("OPENAI_API_KEY", False),
        ("OPENAI_PROXY_KEY", True),
        ("SLACK_WEBHOOK", False),
        ("SLACK_BOT_DEPLOY_TOKEN", True),
        ("DOCKER_SERVER", False),
        ("DOCKER_SERVER_PASSWORD", True),
    ],
)
def test_the_position_of_a_word_counts(name, may_deploy):
    assert secrets.may_deploy_with(name) == may_deploy


@pytest.mark.parametrize("stage", ["PROD", "LIVE", "STAGING", "UAT", "PREVIEW"])
def test_a_stage_does_not_change_what_a_name_means(stage):
    assert secrets.gives_no_access(f"ROLE_{stage}")
    assert secrets.is_public_name(f"CLIENT_ID_{stage}")
    assert not secrets.is_confidential(f"{stage}_URL")
    assert secrets.is_confidential(f"DATABASE_URL_{stage}")
    assert secrets.is_confidential(f"ACCOUNT_{stage}")


@pytest.mark.parametrize(
    ("name", "is_chat"),
    [("MATTERMOST_DEPLOY_WEBHOOK", True), ("DISCORD_BOT_COOLIFY_WEBHOOK", False), ("WEBHOOK", False)],
)
def test_a_service_that_deploys_is_no_chat(name, is_chat):
    assert secrets.names_chat_service(name) == secrets.is_chat_webhook(name) == is_chat
    assert secrets.may_be_deploy_hook(name) != is_chat
