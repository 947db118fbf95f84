"""A name that nothing can have is rejected with its line and the closest valid name."""

from pathlib import Path

import pytest

from auditor.config import load_text
from auditor.errors import ConfigurationError
from tests.helpers.service_entries import collect
from tests.helpers.workflows import job, write

PATH = Path("auditor.yaml")
PRODUCTION, ENTRY = "scope:\n  production:\n", "services:\n  o/shop:\n    jobs: []\n"


@pytest.mark.parametrize(
    ("start", "key", "name", "closest"),
    [
        (PRODUCTION, "namespaces", "Shop-Prod", "shop-prod"),
        (PRODUCTION, "namespaces", "Prod_*", "prod-*"),
        (PRODUCTION, "namespaces", "prod-{eu,US}", "prod-us"),
        (PRODUCTION, "namespaces", "shop, pay", "[shop, pay]"),
        (PRODUCTION, "environments", "live ", "live"),
        (PRODUCTION, "clusters", "eu,us", "[eu, us]"),
        (PRODUCTION, "images", "ghcr.io/My-Org/*", "ghcr.io/my-org/*"),
        (PRODUCTION, "images", "https://ghcr.io/o/shop/", "ghcr.io/o/shop"),
        (PRODUCTION, "secrets", "PROD-KEY", "PROD_KEY"),
        (PRODUCTION, "secrets", "secrets.PROD_KEY", "PROD_KEY"),
        (PRODUCTION, "repositories", "https://github.com/o/shop.git", "o/shop"),
        (PRODUCTION, "branches", "refs/heads/release/*", "release/*"),
        ("scope:\n  stage:\n", "namespaces", "QA", "qa"),
        ("scope:\n", "machine_accounts", "@release-user", "release-user"),
        (ENTRY, "namespaces", "Shop", "shop"),
        (ENTRY, "images", "ghcr.io/O/shop", "ghcr.io/o/shop"),
    ],
)
def test_an_impossible_name_has_its_line_and_the_closest_valid_name(start, key, name, closest):
    text = f'{start}    {key}:\n      - valid\n      - "{name}"\n'
    with pytest.raises(ConfigurationError, match=f"auditor.yaml:{len(text.splitlines())}: ") as raised:
        load_text(PATH, text)
    assert f"`{closest}`" in raised.value.hint


def test_an_empty_name_is_rejected():
    with pytest.raises(ConfigurationError, match="cannot be the name of an environment"):
        load_text(PATH, PRODUCTION + '    environments: [""]\n')


def test_names_and_globs_that_can_match_are_accepted():
    lists = """\
    namespaces: ["*", "prod-*", "*-prod", "prod-[!A-Z]?", "{shop,pay}-prod"]
    environments: [Production, "Production - web", web/eu/]
    clusters: ["arn:aws:eks:eu-west-1:111122223333:cluster/Prod"]
    images: ["localhost:5000/shop:V1", "*.azurecr.io/*", "ghcr.io/o/shop@sha256:*"]
    secrets: ["PROD_*", deploy_key]
    repositories: [My-Org/Shop, "o/*", "o/shop.gi[t]"]
    branches: ["release/*"]
"""
    assert len(load_text(PATH, PRODUCTION + lists).scope.production.namespaces) == 6


def test_an_image_of_an_owner_with_capital_letters_has_the_name_that_can_be_declared(tmp_path):
    names = {"id": "names", "uses": "docker/metadata-action@v6", "with": {"images": "ghcr.io/My-Org/shop"}}
    push = {"uses": "docker/build-push-action@v7", "with": {"push": True, "tags": "${{ steps.names.outputs.tags }}"}}
    write(tmp_path, {"build": job(names, push)})
    (build,) = collect(tmp_path).job.values()
    assert {each.image for each in build.publishes} == {"ghcr.io/my-org/shop"}


def test_the_configuration_of_a_stored_run_keeps_its_impossible_name():
    stored = load_text(PATH, PRODUCTION + "    namespaces: [Shop-Prod]\n", is_stored=True)
    assert stored.scope.production.namespaces == ["Shop-Prod"]
