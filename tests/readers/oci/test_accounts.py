"""Where the credentials for a registry come from."""

import base64
import json
import os

import pytest

from auditor.readers.oci.accounts import NO_ACCOUNT, Account, Accounts


def entry(user):
    return {"auth": base64.b64encode(f"{user}:secret".encode()).decode()}


def auths(**users):
    return {"auths": {name: entry(user) for name, user in users.items()}}


@pytest.fixture
def home(tmp_path):
    """Write the user's files: path -> JSON."""

    def write(files=None, **variables):
        for path, value in (files or {}).items():
            (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / path).write_text(value if isinstance(value, str) else json.dumps(value))
        return Accounts({"HOME": str(tmp_path), "XDG_RUNTIME_DIR": str(tmp_path / "run")} | variables)

    write.folder = tmp_path
    return write


FILES = ["own.json", ".docker/config.json", "run/containers/auth.json", ".config/containers/auth.json"]


@pytest.mark.parametrize("first", range(5))
def test_the_sources_have_an_order(home, first):
    """The environment comes before files. A source without credentials for the registry is skipped."""
    configurations = [auths(**{"ghcr.io" if number >= first else "example.com": str(number)}) for number in range(5)]
    files = dict(zip(FILES, configurations[1:], strict=True))
    variables = {"DOCKER_AUTH_CONFIG": json.dumps(configurations[0]), "REGISTRY_AUTH_FILE": str(home.folder / FILES[0])}
    accounts = home(files, **variables)
    assert accounts.find("https://ghcr.io", "my-org/app") == Account(str(first), "secret")
    assert accounts.find("https://quay.io", "my-org/app") == NO_ACCOUNT


@pytest.mark.parametrize(
    ("repository", "user"),
    [
        ("my-org/team/app", "app"),
        ("my-org/team/other", "organization"),
        ("my-org/team/app-2", "organization"),
        ("my-org-2/app", "registry"),
        ("", "registry"),
    ],
)
@pytest.mark.parametrize("path", [".docker/config.json", "run/containers/auth.json"])
def test_the_most_specific_entry_counts(home, path, repository, user):
    """As with Podman: for the repository, its parents, and the registry."""
    entries = {"quay.io": "registry", "quay.io/my-org": "organization", "quay.io/my-org/team/app": "app"}
    assert home({path: auths(**entries)}).find("https://quay.io", repository) == Account(user, "secret")


@pytest.mark.parametrize(
    ("key", "registry"),
    [
        ("https://index.docker.io/v1/", "docker.io"),
        ("index.docker.io", "docker.io"),
        ("docker.io/my-org", "docker.io"),
        ("https://quay.io", "quay.io"),
        ("https://quay.io/v2/", "quay.io"),
        ("http://127.0.0.1:5000/", "127.0.0.1:5000"),
    ],
)
def test_a_registry_can_be_named_by_a_url(home, key, registry):
    """Each tool writes another one."""
    accounts = home({".docker/config.json": auths(**{key: "me"})})
    assert accounts.find(f"https://{registry}", "my-org/app") == Account("me", "secret")
    assert accounts.find("example.com", "my-org/app") == NO_ACCOUNT


def test_an_unreadable_source_hides_no_other(home):
    """It is named only if there are no credentials."""
    broken = {"DOCKER_AUTH_CONFIG": "{"}
    assert (
        home({".docker/config.json": auths(**{"ghcr.io": "docker"})}, **broken).find("https://ghcr.io").user == "docker"
    )
    assert home(**broken).find("https://quay.io") == Account(problem="`DOCKER_AUTH_CONFIG` is not valid JSON.")
    accounts = home({".docker/config.json": "{}", "run/containers/auth.json": "["})
    assert accounts.find("https://quay.io").problem == "The Podman configuration is not valid JSON."


def test_a_credential_helper_runs_once(home, monkeypatch):
    """Not for each image of the registry."""
    program = home.folder / "docker-credential-once"
    program.write_text(f'#!/bin/sh\necho >> {home.folder}/runs\necho \'{{"Username": "me", "Secret": "secret"}}\'\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{home.folder}{os.pathsep}{os.environ['PATH']}")
    accounts = home({".docker/config.json": {"credHelpers": {"ghcr.io": "once"}}})
    for number in range(3):
        assert accounts.find("https://ghcr.io", f"my-org/app-{number}") == Account("me", "secret")
    assert (home.folder / "runs").read_text() == "\n"
