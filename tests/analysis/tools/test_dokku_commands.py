"""Deployments with commands of Dokku over SSH."""

import pytest

from tests.analysis.steps.effects.servers import WATCHED, results
from tests.helpers.workflows import job, read_job, step, write

IMAGE = "ghcr.io/my-org/shop"
PUSH = f"docker build -t {IMAGE}:latest .\ndocker push {IMAGE}:latest\n"
LOOKUP = f"""REF="$(\n docker inspect --format='{{{{join .RepoDigests "\\n"}}}}' {IMAGE}:latest \\\n | grep -F {IMAGE} || true\n)"\n"""


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        (f"ssh dokku@shop.example git:from-image shop {IMAGE}:1", "pass"),
        ("ssh -l dokku shop.example 'ps:rebuild shop'", "pass"),
        ("ssh root@shop.example dokku git:sync --build shop https://git.example/shop", "pass"),
        ("ssh dokku@shop.example ps:rebuild shop || true", "fail"),
        ("ssh -f dokku@shop.example ps:rebuild shop", "fail"),
        ("ssh dokku@shop.example git:sync shop https://git.example/shop", "unknown"),
        ("ssh app@shop.example ps:rebuild shop", "unknown"),
    ],
)
def test_dokku_waits_for_the_new_version(tmp_path, command, expected):
    write(tmp_path, {"deploy": job(step(command, "SSH_KEY"))})
    assert results(tmp_path, WATCHED) == {"deploy": expected}


@pytest.mark.parametrize("login", ["dokku@shop.example", "root@shop.example dokku"])
@pytest.mark.parametrize(
    ("before", "reference", "expected"), [(PUSH + LOOKUP, '"$REF"', "pass"), (PUSH, f"{IMAGE}:latest", "fail")]
)
def test_the_image_is_traced(tmp_path, login, before, reference, expected):
    write(tmp_path, {"deploy": job(step(f"{before}ssh {login} git:from-image shop {reference}", "SSH_KEY"))})
    assert results(tmp_path, "digests.deploy_by_digest") == {"deploy": expected}


def test_selecting_the_digest_of_an_image_is_no_comparison(tmp_path):
    assert read_job(tmp_path, PUSH + LOOKUP).digest_checks == []


@pytest.mark.parametrize(("source", "expected"), [("shop", "unknown"), (f"{IMAGE}:old", "fail")])
def test_a_loaded_image_can_be_the_build_of_the_run(tmp_path, source, expected):
    script = f"docker load -i shop.tar\ndocker tag {source} {IMAGE}:latest\ndocker push {IMAGE}:latest\n{LOOKUP}"
    deploy = job(step(f'{script}ssh dokku@shop.example git:from-image shop "$REF"', "SSH_KEY"), needs="build")
    write(tmp_path, {"build": job(step("docker build -t shop .", "")), "deploy": deploy})
    assert results(tmp_path, "digests.preflight_match") == {"deploy": expected}


@pytest.mark.parametrize(
    ("make", "inputs", "expected"),
    [
        ("docker build -t shop .", {}, "pass"),
        ("docker pull shop", {}, "unknown"),
        ("docker build -t shop .", {"run-id": "7", "github-token": "${{ github.token }}"}, "unknown"),
    ],
)
def test_an_artifact_transfers_the_build_of_the_run(tmp_path, make, inputs, expected):
    upload = {"uses": "actions/upload-artifact@v4", "with": {"name": "shop", "path": "out/shop.tar"}}
    download = {"uses": "actions/download-artifact@v4", "with": {"name": "shop", **inputs}}
    script = f"docker load -i shop.tar\ndocker tag shop {IMAGE}:latest\ndocker push {IMAGE}:latest\n{LOOKUP}"
    deploy = job(download, step(f'{script}ssh dokku@shop.example git:from-image shop "$REF"', "SSH_KEY"), needs="build")
    write(tmp_path, {"build": job(step(f"{make}\ndocker save -o out/shop.tar shop", ""), upload), "deploy": deploy})
    assert results(tmp_path, "digests.preflight_match") == {"deploy": expected}


@pytest.mark.parametrize(
    ("load", "expected"),
    [
        ("gunzip -c in/shop.tgz | docker load", "pass"),
        ("cat in/shop.tgz | gzip -d | docker image load -q", "pass"),
        ("docker load < in/shop.tgz", "pass"),
        ("docker load --input=in/shop.tgz", "pass"),
        ("gunzip -c other.tgz | docker load", "unknown"),
        ("cat other.tgz in/shop.tgz | docker load", "unknown"),
        ("cat in/shop.tgz | zork | docker load", "unknown"),
        ("cat in/shop.tgz | docker load --input=other.tgz", "unknown"),
    ],
)
def test_an_archive_of_compose_is_followed_through_the_standard_input(tmp_path, load, expected):
    upload = {"uses": "actions/upload-artifact@v4", "with": {"name": "shop", "path": "shop.tgz"}}
    download = {"uses": "actions/download-artifact@v4", "with": {"name": "shop", "path": "in"}}
    build = job(step("docker compose build\ndocker save shop-web | gzip > shop.tgz", ""), upload)
    script = f"{load}\ndocker tag shop-web {IMAGE}:latest\ndocker push {IMAGE}:latest\n{LOOKUP}"
    deploy = job(download, step(f'{script}ssh dokku@shop.example git:from-image shop "$REF"', "SSH_KEY"), needs="build")
    write(tmp_path, {"build": build, "deploy": deploy})
    assert results(tmp_path, "digests.preflight_match") == {"deploy": expected}
    assert results(tmp_path, "signatures.release_signs_digest") == {"deploy": "fail"}
