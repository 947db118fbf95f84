"""GitHub Enterprise, SSH aliases and certificates of a company. No connection can leave this machine."""

import json
import os
import socket
import subprocess

import pytest
import yaml

from auditor.api.publish.destination import find_target
from auditor.errors import UsageError
from auditor.readers.git.checkout import find_checkout
from auditor.readers.http import client
from tests.collectors.kubernetes import certificates, serving
from tests.reports import minimal
from tests.servers.github import compliant
from tests.servers.github.server import GitHub

SERVER = "https://git.example.com/api/v3"
WORKFLOW = "on: push\njobs:\n  deploy:\n    uses: my-org/shared/.github/workflows/deploy.yml@main\n"
CONTROL = ("--control", "duties.production_gated")


@pytest.fixture(autouse=True)
def hosts(monkeypatch, tmp_path):
    """Return the other machines that a command tried to reach. Their names are not resolved, and there is no proxy."""
    tried, resolve = [], socket.getaddrinfo

    def resolve_loopback(host, *arguments, **options):
        if host != "127.0.0.1":
            tried.append(host)
            raise socket.gaierror
        return resolve(host, *arguments, **options)

    monkeypatch.setattr(socket, "getaddrinfo", resolve_loopback)
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("no_proxy", "*")
    for name in ("HOME", "XDG_CACHE_HOME"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    return tried


@pytest.fixture
def clone(tmp_path, monkeypatch):
    """Return a function that creates a clone of my-org/pay. `options`: those of the source, or None for no file."""

    def create(remote="https://github.com/my-org/pay", options=""):
        folder = tmp_path / "pay"
        (folder / ".github/workflows").mkdir(parents=True)
        (folder / ".github/workflows/deploy.yml").write_text(WORKFLOW)
        if options is not None:
            sources = f"  github_actions: {{}}\n  github: {{repositories: [my-org/pay], {options}}}\n"
            (folder / "auditor.yaml").write_text(f"organization: my-org\nsources:\n{sources}")
        for command in ("init -qb main", f"remote add origin {remote}", "add .", "commit -qm first"):
            subprocess.run(
                ["git", "-c", "user.name=a", "-c", "user.email=a@b", *command.split()], cwd=folder, check=True
            )
        monkeypatch.chdir(folder)
        return folder

    return create


def words(outcome):
    return " ".join((outcome.out + outcome.err).split())


@pytest.mark.parametrize(
    "command",
    ["audit", "check --base main", "check --base main --head main", "doctor", "changes", "access", "init --services"],
)
def test_no_command_sends_a_request_from_an_enterprise_clone(auditor, clone, hosts, command):
    workflow = clone("git@git.example.com:my-org/pay.git") / ".github/workflows/deploy.yml"
    workflow.write_text(WORKFLOW.replace("@main", "@v2"))
    outcome = auditor(*command.split())
    assert (outcome.code, hosts) == (2, [])
    assert f"set GH_HOST to git.example.com, and add `api_url: {SERVER}` to `sources.github`" in words(outcome)


@pytest.mark.parametrize(
    ("name", "value", "url"),
    [
        ("GITHUB_API_URL", "https://ana:hunter2@git.example.com/api/v3/", SERVER),
        ("GH_HOST", "git.example.com", SERVER),
        ("GH_HOST", "my.ghe.com", "https://api.my.ghe.com"),
    ],
)
def test_variable_with_another_server_prevents_requests(auditor, clone, hosts, monkeypatch, name, value, url):
    clone()
    monkeypatch.setenv(name, value)
    outcome = auditor("doctor")
    assert (outcome.code, hosts) == (2, [])
    assert "because the environment names another GitHub server" in words(outcome)
    assert f"`api_url: {url}`" in words(outcome)
    assert "hunter2" not in words(outcome)


def test_audit_without_configuration_reads_only_files(auditor, clone, hosts, monkeypatch):
    clone(options=None)
    monkeypatch.setenv("GH_HOST", "git.example.com")
    outcome = auditor("audit", *CONTROL)
    assert outcome.code != 2
    assert f"add `api_url: {SERVER}`" in words(outcome)
    assert hosts == []


@pytest.mark.parametrize(
    ("remote", "options", "variables"),
    [
        ("git@git.example.com:my-org/pay", "api_url: 'https://api.github.com'", {}),
        ("git@github.com:my-org/pay", "", {"GH_HOST": "git.example.com", "GITHUB_API_URL": "https://api.github.com"}),
        ("git@github-work:my-org/pay", "", {}),
        ("git@github.com-work:my-org/pay", "", {}),
        ("git@gitlab.example.com:my-org/pay", "", {}),
        ("git@github.com:my-org/pay", "", {"GH_HOST": "GitHub.com", "GITHUB_API_URL": "https://api.github.com/"}),
    ],
)
def test_github_com_is_still_used(auditor, clone, hosts, monkeypatch, remote, options, variables):
    clone(remote, options)
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    auditor("doctor")
    assert set(hosts) == {"api.github.com"}


@pytest.mark.parametrize("remote", ["https://github-internal/my-org/pay", "git@work:my-org/pay"])
def test_a_server_without_a_dot_is_no_ssh_alias(auditor, clone, hosts, tmp_path, remote):
    (tmp_path / ".ssh").mkdir()
    (tmp_path / ".ssh/config").write_text("Host work\n  HostName github-internal\n")
    clone(remote)
    outcome = auditor("doctor")
    assert (outcome.code, hosts) == (2, [])
    assert "add `api_url: https://github-internal/api/v3`" in words(outcome)


def test_results_are_published_to_github_com_only_for_an_ssh_alias(clone, monkeypatch):
    folder = clone("git@github-internal:my-org/pay")
    monkeypatch.setenv("GITHUB_REPOSITORY", "my-org/pay")
    report = minimal.make([], checkout=find_checkout(folder))
    assert find_target(report).repository == "my-org/pay"
    with monkeypatch.context() as outside:
        outside.chdir(folder.parent)
        assert find_target(report, folder).repository == "my-org/pay"
    subprocess.run(["git", "remote", "set-url", "origin", "https://github-internal/my-org/pay"], check=True)
    with pytest.raises(UsageError, match="the Git remote names github-internal"):
        find_target(report)


def test_clone_from_the_server_in_gh_host_needs_no_configuration(auditor, clone, hosts, monkeypatch):
    clone("git@git.example.com:my-org/pay.git", None)
    monkeypatch.setenv("GH_HOST", "git.example.com")
    auditor("audit", *CONTROL)
    assert set(hosts) == {"git.example.com"}


def test_offline_audit_needs_no_address(auditor, clone, hosts):
    clone("git@git.example.com:my-org/pay.git")
    assert auditor("audit", "--offline", *CONTROL).code != 2
    assert hosts == []


@pytest.mark.parametrize("options", [(), ("--github", "my-org/*")])
def test_init_uses_only_the_given_address(auditor, clone, hosts, options):
    clone(options=None)
    with GitHub(compliant.world()) as github:
        outcome = auditor("init", "--stdout", "--api-url", f"{github.url}/", *options)
        assert yaml.safe_load(outcome.out)["sources"]["github"]["api_url"] == github.url
        assert github.log or options
    assert hosts == []


@pytest.mark.parametrize(
    ("remote", "url", "message"),
    [
        ("git@github.com:my-org/pay", "http://git.example.com", "must begin with https://"),
        ("../a", SERVER, "no remote"),
    ],
)
def test_init_rejects_an_address_that_it_cannot_use(auditor, clone, remote, url, message):
    folder = clone(remote, None)
    assert message in words(auditor("init", "--api-url", url))
    assert not (folder / "auditor.yaml").exists()


def test_files_are_read_from_a_checkout_with_an_ssh_alias(auditor, clone):
    with GitHub(compliant.world()) as github:
        clone("git@github-work:my-org/pay.git", f"files: true, api_url: '{github.url}'")
        evidence = json.loads(auditor("collect").out)
    assert "the checkout in" in json.dumps(evidence["assumed"])
    assert "nternal error" not in json.dumps(evidence["gaps"])


def test_doctor_reports_an_untrusted_certificate_once(auditor, clone, tmp_path, monkeypatch):
    with serving.started(serving.Handler, certificates.made(tmp_path, "127.0.0.1")[1]) as server:
        clone(options=f"api_url: '{server.url}'")
        monkeypatch.setenv("GITHUB_API_URL", server.url)
        outcome = auditor("doctor")
    assert outcome.code == 2
    assert words(outcome).count("the certificate of 127.0.0.1 is not trusted") == 1
    assert "set SSL_CERT_FILE or REQUESTS_CA_BUNDLE" in words(outcome)
    assert words(outcome).count("SSL_CERT_FILE") == 1
