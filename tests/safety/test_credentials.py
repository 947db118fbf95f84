"""A credential goes only to the server that the environment names."""

import json

import pytest

from auditor import api
from auditor.collectors.github.credentials.auth import Credentials
from auditor.collectors.github.credentials.installation import installation_token
from auditor.errors import UsageError
from auditor.readers.github_servers import find_recipient
from auditor.readers.http.authentication import FixedHeader, Recipient
from auditor.readers.http.transport import HttpTransport
from auditor.readers.oci.accounts import Accounts
from tests.safety.hosts import CLUSTER_TOKEN, LOGIN, PASSWORD, write_docker_login, write_kubeconfig
from tests.safety.team import CONFIG, PIPELINE, TOKEN
from tests.servers.github.server import GitHub

GOCDNEXT_TOKEN = "invented-gocdnext-Zr48"


@pytest.mark.parametrize(
    ("url", "is_sent"),
    [
        ("https://git.example.com/api/v3", True),
        ("https://GIT.example.com:443", True),
        ("http://git.example.com", False),
        ("https://git.example.com:8443", False),
        ("https://git.example.com.example.net", False),
        ("https://api.git.example.com", False),
        ("https://git.example.com@example.net", False),
        ("http://127.0.0.1:8080", False),
    ],
)
def test_transport_compares_scheme_host_and_port(url, is_sent):
    login = FixedHeader("Bearer invented", "TOKEN", Recipient("https://git.example.com/", "SERVER"))
    if is_sent:
        HttpTransport(url, login)  # it sends nothing before `send`
    else:
        with pytest.raises(
            UsageError, match=r"TOKEN was not sent to .*, because it belongs to https://git\.example\.com"
        ):
            HttpTransport(url, login)


def test_credential_without_a_recipient_goes_nowhere():
    with pytest.raises(UsageError, match="was not sent"):
        HttpTransport("http://127.0.0.1:8080", FixedHeader("Bearer invented"))


def test_key_of_an_app_signs_no_request_for_another_server(start_host):
    other = start_host()
    with pytest.raises(UsageError, match="KEY was not sent"):
        installation_token(other.url, Credentials(app="1", key="invented", owner="my-org", name="KEY"))
    assert not other.requests


@pytest.mark.parametrize(
    ("variables", "url"),
    [
        ({}, "https://api.github.com"),
        ({"GH_HOST": "github.com"}, "https://api.github.com"),
        ({"GH_HOST": "Git.Example.com"}, "https://git.example.com/api/v3"),
        ({"GH_HOST": "my-org.ghe.com"}, "https://api.my-org.ghe.com"),
        ({"GH_HOST": "git.example.com", "GITHUB_API_URL": "https://api.github.com/"}, "https://api.github.com"),
        (
            {"GITHUB_API_URL": "https://api.github.com", "AUDITOR_API_URL": "https://a.example/v3/"},
            "https://a.example/v3",
        ),
        ({"GITHUB_API_URL": "https://bo:secret@git.example.com/api/v3"}, "https://git.example.com/api/v3"),
        ({"GITHUB_API_URL": "https://[broken"}, ""),
    ],
)
def test_environment_names_the_github_server(variables, url, monkeypatch):
    monkeypatch.setattr("os.environ", variables)
    assert find_recipient().url == url


@pytest.mark.parametrize(
    "command", ["audit", "collect", "doctor", "changes", "access", "baseline", "explain 1", "init --services"]
)
def test_each_command_refuses_another_api_url_before_any_request(team, start_host, command):
    other = start_host()
    team.replace(CONFIG, team.github.url, other.url)
    team.merge()
    outcome = team.run(*command.split(), GITHUB_API_URL=None)
    text = " ".join((outcome.out + outcome.err).split())
    assert (outcome.code, other.requests) == (2, [])
    assert (
        f"auditor.yaml:2: GITHUB_TOKEN was not sent to {other.url}, because it belongs to https://api.github.com"
        in text
    )
    assert f"set GITHUB_API_URL to {other.url}" in text


def test_python_api_refuses_another_api_url(team, start_host, monkeypatch):
    other = start_host()
    team.replace(CONFIG, team.github.url, other.url)
    monkeypatch.setenv("GITHUB_TOKEN", TOKEN)
    with pytest.raises(UsageError, match="GITHUB_TOKEN was not sent"):
        api.collect(team.folder)
    assert not other.requests


def test_wrong_gocdnext_server_ends_the_audit_before_github_is_read(team, start_host):
    own, other = start_host(), start_host()
    team.write(".gocdnext/test.yaml", PIPELINE)
    team.add_source(f"gocdnext: {{url: '{other.url}', project: pay}}")
    outcome = team.audit(GOCDNEXT_TOKEN=GOCDNEXT_TOKEN, GOCDNEXT_SERVER_URL=own.url)
    assert (outcome.code, other.requests, team.github.log) == (2, [], [])


def test_doctor_names_the_missing_variable_of_gocdnext(team, start_host):
    own = start_host()
    team.write(".gocdnext/test.yaml", PIPELINE)
    team.add_source(f"gocdnext: {{url: '{own.url}', project: pay}}")
    outcome = team.run("doctor", GOCDNEXT_TOKEN=GOCDNEXT_TOKEN)
    assert (outcome.code, own.requests) == (2, [])
    assert f"set GOCDNEXT_SERVER_URL to {own.url}" in outcome.out


def test_option_of_init_names_the_server_only_for_this_command(team):
    (team.folder / CONFIG).unlink()
    outcome = team.run("init", "--api-url", team.github.url, GITHUB_API_URL=None)
    assert any(request.secret for request in team.github.log)
    assert f"set GITHUB_API_URL to {team.github.url}" in " ".join(outcome.err.split())
    assert team.audit(GITHUB_API_URL=None).code == 2


def test_enterprise_server_in_both_places_is_read_by_audit_and_check(team):
    with GitHub(team.github.world, ghes="3.19.1", checked=False) as server:
        team.replace(CONFIG, team.github.url, server.url)
        team.merge()
        results = json.loads(team.audit("--format", "json").out)["results"]
        assert {each["status"] for each in results if each["control"] == "branches.no_force_push"} == {"pass"}
        server.log.clear()
        team.write("README.md", "pay\n")
        assert (team.check()[0], bool(server.log)) == (0, True)


def test_own_registry_and_gocdnext_get_their_credentials(team, start_host):
    registry, gocdnext = start_host(asks_for_login=True), start_host()
    write_docker_login(team.home, registry)
    team.write(".gocdnext/test.yaml", PIPELINE)
    team.add_source(f"registry: {{images: ['{registry.name}/my-org/pay:v1']}}")
    team.add_source(f"gocdnext: {{url: '{gocdnext.url}', project: pay}}")
    team.audit(GOCDNEXT_TOKEN=GOCDNEXT_TOKEN, GOCDNEXT_SERVER_URL=gocdnext.url)
    assert (registry.has_received(LOGIN), gocdnext.has_received(GOCDNEXT_TOKEN)) == (True, True)


def test_mirror_gets_the_login_that_is_stored_for_it(team, start_host):
    mirror = start_host(asks_for_login=True)
    write_docker_login(team.home, mirror)
    team.add_source(f"registry: {{images: [ghcr.io/my-org/pay:v1], hosts: {{ghcr.io: {{url: '{mirror.url}'}}}}}}")
    team.audit()
    assert mirror.has_received(LOGIN)


@pytest.mark.parametrize(
    ("key", "url", "is_found"),
    [
        ("registry.example.com", "https://registry.example.com", True),
        ("registry.example.com", "http://registry.example.com", False),
        ("registry.example.com", "https://registry.example.com:8443", False),
        ("http://registry.example.com", "http://registry.example.com", True),
        ("https://index.docker.io/v1/", "https://registry-1.docker.io", True),
    ],
)
def test_docker_login_belongs_to_its_scheme_host_and_port(key, url, is_found, tmp_path):
    logins = json.dumps({"auths": {key: {"auth": LOGIN}}})
    accounts = Accounts({"DOCKER_AUTH_CONFIG": logins, "HOME": str(tmp_path), "XDG_RUNTIME_DIR": str(tmp_path)})
    assert accounts.find(url).secret == (PASSWORD if is_found else "")


def test_context_comes_from_the_kubeconfig_of_the_user_and_not_of_the_checkout(team, start_host):
    pytest.importorskip("kubernetes")
    own, other = start_host(), start_host()
    own_login = write_kubeconfig(team.home / "kubeconfig", own)
    logins = [write_kubeconfig(team.folder / name, other) for name in ("kubeconfig", ".kube/config")]
    team.audit("--context", "prod", KUBECONFIG=str(team.home / "kubeconfig"))
    assert (own_login.exists(), own.has_received(CLUSTER_TOKEN)) == (True, True)
    assert (other.requests, [login for login in logins if login.exists()]) == ([], [])
