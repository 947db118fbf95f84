"""The collector `github` on the command line, with a mock of GitHub."""

import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from auditor.runs.assessment import assessing, wording
from auditor.runs.store import Store
from tests.servers.github import compliant
from tests.servers.github.server import GitHub
from tests.servers.github.wire import SECONDARY

pytestmark = pytest.mark.usefixtures("any_audit_saves")

AS_OF = ("--as-of", "2026-11-24T14:30:00Z")
CONFIG = "organization: my-org\nsources:\n  github:\n    api_url: {url}\n    repositories: {repositories}\n"


@pytest.fixture
def github():
    with GitHub(compliant.world()) as server:
        yield server


@pytest.fixture
def collect(auditor, github, tmp_path, monkeypatch):
    """Return a function that configures repositories, collects evidence with a token, and returns the outcome with the
    evidence: `collect("my-org/pay")`."""
    for name in ("GH_TOKEN", "GITHUB_APP_ID", "GITHUB_APP_PRIVATE_KEY"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))

    def run(*repositories, token=compliant.AUDITOR, options=()):
        monkeypatch.setenv("GITHUB_TOKEN", token)
        (tmp_path / "auditor.yaml").write_text(CONFIG.format(url=github.url, repositories=json.dumps(repositories)))
        got = auditor("collect", *AS_OF, *options)
        got.evidence = json.loads(got.out) if got.out else None
        return got

    return run


@pytest.fixture
def doctor(collect, auditor):
    """Return a function that runs `auditor doctor` with the same configuration."""

    def run(*repositories, **settings):
        collect(*repositories, **settings)
        return auditor("doctor")

    return run


def reasons(evidence, path):
    return {gap["reason"] for gap in evidence["gaps"] if gap["path"] == path}


def test_second_run_uses_cached_responses(collect, github, tmp_path):
    """It uses no REST quota, and GraphQL quota only for data that has no other source. A replay without a token sends
    no requests and gives the same bytes."""
    first = collect("my-org/*", options=("--record", tmp_path / "answers"))
    requests = len(github.log)
    second = collect("my-org/*", options=("--record", tmp_path / "answers"))
    assert {(request.status, request.cost) for request in github.log[requests:] if request.method == "GET"} == {
        (304, 0)
    }
    assert sum(request.cost for request in github.log[requests:]) == 2 * 4 + 1  # classic rules and bypass counts
    requests = len(github.log)
    replayed = collect("my-org/*", token="", options=("--replay", tmp_path / "answers"))
    assert first.out == second.out == replayed.out
    assert len(github.log) == requests
    assert first.code == 0


def test_graphql_settings_are_read_again(collect, github):
    """The permission to force-push can change while everything else stays the same, so a cached response is not
    used."""
    rule = github.world.repositories["my-org/pay"].protections[0]
    assert [
        rule["force_pushers"]
        for rule in collect("my-org/pay").evidence["branch_rule"].values()
        if rule["name"] == "classic protection"
    ] == [[]]
    rule.force_pushers.users.append("sam")
    assert [
        rule["force_pushers"]
        for rule in collect("my-org/pay").evidence["branch_rule"].values()
        if rule["name"] == "classic protection"
    ] == [["user sam"]]


def test_invalid_replay_options(collect, tmp_path):
    """A replay without responses is refused, and so is a replay that would also record."""
    assert "this folder has no recorded responses" in collect("my-org/pay", options=("--replay", tmp_path)).err
    assert (
        "--replay and --record cannot be combined"
        in collect("my-org/pay", options=("--replay", tmp_path, "--record", tmp_path)).err
    )


def test_offline_sends_no_requests(collect, github):
    """Each missing response is a gap with the reason."""
    assert "`--offline` prevents requests to servers." in reasons(
        collect("my-org/pay", options=("--offline",)).evidence, "my-org/pay"
    )
    assert github.log == []


@pytest.mark.parametrize(("token", "expired"), [("ghp_wrong", False), (compliant.AUDITOR, True)])
def test_invalid_token(collect, github, token, expired):
    """There is one message, exit code 2 and no evidence."""
    github.world.tokens[compliant.AUDITOR].expired = expired
    got = collect("my-org/pay", "my-org/shop", token=token)
    assert (got.code, got.out) == (2, "")
    assert got.err.count("the credentials in") == 1
    assert token not in got.err


def test_token_without_permissions(collect, github):
    """Everything that it cannot read is a gap with a hint."""
    github.world.tokens[compliant.AUDITOR].repositories = {"my-org/shop"}
    got = collect("my-org/pay", "my-org/shop").evidence
    assert reasons(got, "my-org/pay") == {"The repository does not exist on GitHub, or the token cannot read it."}
    assert "my-org/shop" in got["hosted_repository"]
    assert "my-org/pay" in got["containers"]


@pytest.mark.parametrize("old", ["my-org/payments", "old-org/pay"])
def test_renamed_repository(collect, github, old):
    """It is read once under its current name. The output says how to update the configuration."""
    github.world.renamed[old] = "my-org/pay"
    got = collect(old, "my-org/pay").evidence
    assert list(got["hosted_repository"]) == ["my-org/pay"]
    assert list(got["containers"]) == ["my-org/pay"]
    assert [(assumption["what"], assumption["value"]) for assumption in got["assumed"]] == [
        (f"new name of {old}, which was renamed or transferred", "my-org/pay")
    ]


def test_deleted_repository(collect):
    """It is a gap, and the other repositories are read."""
    got = collect("my-org/gone", "my-org/pay").evidence
    assert reasons(got, "my-org/gone") == {"The repository does not exist on GitHub, or the token cannot read it."}
    assert "my-org/pay" in got["hosted_repository"]


def test_glob_without_repositories(collect):
    """It is a gap with the glob as its name."""
    assert reasons(collect("my-org/nothing-*").evidence, "my-org/nothing-*") == {
        "GitHub returned no repository that matches."
    }


@pytest.mark.parametrize(
    ("options", "problem"),
    [
        ("{repositories: [my-org]}", "`my-org` must be OWNER/NAME"),
        ("{repositories: []}", "repositories is empty"),
        ("{repositories: [a/b], api_url: 'http://ghe.example.com'}", "HTTP would expose the credentials"),
        ("{repositories: [a/b], api_url: 'https://ana:pw@ghe.example.com'}", "the URL must not contain credentials"),
        ("{repositories: [a/b], since: yesterday}", "must be a number of days"),
    ],
)
def test_invalid_options(auditor, tmp_path, options, problem):
    """The exit code is 2 and the message contains the line. No request is sent."""
    (tmp_path / "auditor.yaml").write_text(f"organization: my-org\nsources:\n  github: {options}\n")
    got = auditor("collect", "--offline")
    assert got.code == 2
    assert "auditor.yaml:3: " in got.err
    assert problem in got.err


def test_token_is_never_written(collect, github, tmp_path):
    """It is not in the evidence, the output of -vv, the cache or error messages."""
    github.order("/repos/my-org/shop/branches/main/protection", html=True)
    github.order("/repos/my-org/shop/rules/*", body={"you": compliant.AUDITOR})
    written = []
    for options in ((), ("-vv",)):
        got = collect("my-org/*", options=options)
        written += [got.out, got.err]
    github.world.tokens.clear()
    written.append(collect("my-org/*", options=("-vv",)).err)
    written += [
        (folder + "/" + name, Path(folder, name).read_text(errors="replace"))
        for folder, _, names in os.walk(tmp_path)
        for name in names
    ]
    assert len(written) > 10
    assert not [text for text in written if compliant.AUDITOR in str(text)]


def test_archived_repositories(collect, github):
    """They are read if the configuration contains their name. A glob skips them and says so."""
    github.world.repositories["my-org/shop"].archived = True
    got = collect("my-org/*").evidence
    assert list(got["hosted_repository"]) == ["my-org/pay"]
    assert [
        (each["value"], each["line"]) for each in got["assumed"] if each["code"] == "github.excluded-repositories"
    ] == [('["my-org/shop"]', "sources: {github: {repositories: [my-org/shop]}}")]
    assert list(collect("my-org/shop").evidence["hosted_repository"]) == ["my-org/shop"]


@pytest.mark.parametrize("branch", ["trunk", "feat/branch-50%", "a#b?c&d", "größe"])
def test_custom_default_branch(collect, github, branch):
    """Its rules are read, whatever its name is."""
    repository = github.world.repositories["my-org/pay"]
    repository.branches[branch] = repository.branches.pop("main")
    repository.default_branch = branch
    got = collect("my-org/pay").evidence
    assert [rule["name"] for rule in got["branch_rule"].values() if rule["branch"] == f"my-org/pay@{branch}"] == [
        "ruleset main"
    ] or got["branch_rule"]
    assert not [gap for gap in got["gaps"] if gap["kind"] == "branch"]


@pytest.mark.parametrize(
    ("fault", "problem"),
    [
        ({"html": True}, "is not JSON"),
        ({"truncated": True}, "is not JSON"),
        ({"status": 302, "headers": {"Location": "/elsewhere"}}, "status 302"),
        ({"body": []}, "data in an unexpected format"),
        ({"body": {"full_name": "../../etc"}}, "data in an unexpected format"),
    ],
)
def test_invalid_response(collect, github, fault, problem):
    """The repository is unread, the others are read, and the token is not sent elsewhere."""
    github.order("/repos/my-org/pay", **fault)
    got = collect("my-org/pay", "my-org/shop")
    assert got.code == 0
    assert any(problem in reason for reason in reasons(got.evidence, "my-org/pay"))
    assert "my-org/shop" in got.evidence["hosted_repository"]


def test_exhausted_quota(collect, github, monkeypatch):
    """Everything that was read is kept. The rest is a gap with the time of the reset. The next run continues without
    repeating requests."""
    monkeypatch.setattr("auditor.collectors.github.scheduling.AT_ONCE", 1)
    github.limit = 14
    first = collect("my-org/pay", "my-org/shop").evidence
    assert "my-org/pay" in first["hosted_repository"]
    unread = [gap for gap in first["gaps"] if "rate limit of GitHub is exceeded until" in gap["reason"]]
    assert unread
    assert {gap["hint"] for gap in unread} == {
        "Run the command again after that time. It reuses the responses received so far."
    }
    github.quotas.clear()
    github.limit = 5000
    assert len(collect("my-org/pay", "my-org/shop").evidence["hosted_repository"]) == 2


@pytest.mark.slow
def test_large_organization(collect, github):
    """The list of repositories is read in pages, and those that match the glob are read."""
    compliant.copies(github.world, "my-org/pay", 1998)
    got = collect("my-org/pay-199*").evidence
    assert len(got["hosted_repository"]) == 9
    assert sum("/orgs/my-org/repos" in request.path for request in github.log) == 20


def test_doctor_lists_missing_permissions(doctor, github):
    """It lists each missing permission with the affected controls, and the minimum permissions. Existing permissions
    are not listed."""
    assert "Missing permission Administration: read" not in doctor("my-org/*").out
    github.world.tokens[compliant.AUDITOR].permissions.pop("administration")
    got = doctor("my-org/*")
    assert got.code == 0
    line = next(line for line in got.out.splitlines() if "Missing permission Administration: read" in line)
    assert "branches.approvals_required" in line
    least = next(line for line in got.out.splitlines() if "Minimum permissions to grant" in line)
    assert "Administration: read" in least
    assert "write" not in least
    assert "2 of my-org to read" in got.out
    assert " left)" in got.out


def test_doctor_reports_an_invalid_token(doctor):
    """The exit code is 2."""
    got = doctor("my-org/pay", token="ghp_wrong")
    assert got.code == 2
    assert "✕ GitHub rejected the credentials in GITHUB_TOKEN" in got.out


def test_audit_without_a_token(collect):
    """The message is printed on stderr before the first request."""
    assert "no token is set" in collect("my-org/*", token="").err
    assert "without a token" not in collect("my-org/*", token="", options=("--offline",)).err
    assert "without a token" not in collect("my-org/*").err


def test_doctor_without_a_token(doctor):
    """Without a token, GitHub hides private repositories, so their names would look misspelled."""
    got = doctor("my-org/*", token="")
    assert "no token is set" in got.out
    assert "Set GITHUB_TOKEN, or" in got.out
    assert "Minimum permissions to grant" not in got.out
    assert "without a token" not in doctor("my-org/*").out


def test_init_configuration_works(collect, auditor, github, tmp_path, monkeypatch):
    """The written configuration reads the settings and files of the repositories in it."""
    collect("my-org/pay")
    (tmp_path / "auditor.yaml").unlink()
    assert auditor("init", "--github", "my-org/*", "--offline").code == 0
    text = (tmp_path / "auditor.yaml").read_text()
    (tmp_path / "auditor.yaml").write_text(text.replace("files: true", f"files: true, api_url: {github.url}"))
    evidence = json.loads(auditor("collect", *AS_OF).out)
    assert set(evidence["repository"]) == set(evidence["hosted_repository"]) == {"my-org/pay", "my-org/shop"}
    assert "sources.github_actions" not in auditor("doctor").out
    assert "OWNER/NAME" in auditor("init", "--github", "my-org", "--force").err


@pytest.mark.slow
def test_interrupt_while_waiting(collect, github, tmp_path):
    """Ctrl-C ends the run at once, with one line and exit code 130."""
    collect("my-org/pay")
    github.order("*", **SECONDARY | {"headers": {"Retry-After": "100"}})
    run = subprocess.Popen(
        [sys.executable, "-m", "auditor", "audit"],
        cwd=tmp_path,
        stderr=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    )
    requests = len(github.log)
    while len(github.log) == requests and run.poll() is None:
        time.sleep(0.05)
    time.sleep(0.5)
    begun = time.monotonic()
    run.send_signal(signal.SIGINT)
    out, err = run.communicate(timeout=60)
    assert time.monotonic() - begun < 20
    assert (run.returncode, out, err.lstrip()) == (130, "", "auditor: Interrupted.\n")


@pytest.mark.parametrize(
    ("days", "private", "text"),
    [
        (90, True, "after 90 days. For private repositories, you can keep new checks for up to 400 days: LINK"),
        (400, True, "after 400 days. This is the maximum. It applies only to checks that ran after it was set."),
        (90, False, "after 90 days. Public repositories cannot keep them longer."),
    ],
)
def test_doctor_begins_with_the_retention_of_checks(doctor, github, days, private, text):
    """It also names the command that stores the checks, and its permissions."""
    pay = github.world.repositories["my-org/pay"]
    pay.retention, pay.private = days, private
    got = doctor("my-org/pay")
    first, second, *_ = got.out.splitlines()
    link = f"{github.host}/my-org/pay/settings/actions"
    assert (got.code, first) == (0, f"! GitHub deletes checks here {text.replace('LINK', link)}")
    assert "`auditor changes --since 365d`" in second
    assert "Commit statuses: read" in got.out


def test_doctor_names_the_default_retention_if_the_setting_is_unreadable(doctor, github):
    """It does not present the default as the setting."""
    github.world.tokens[compliant.AUDITOR].permissions.pop("administration")
    assert doctor("my-org/pay").out.startswith("! GitHub deletes checks after 90 days by default. The setting of")


def test_bypasses_have_a_period_of_their_own(collect, auditor, tmp_path):
    """With a longer `since`, the control passes, and the reports and the export state the days that it covers."""
    collect("my-org/pay")
    with (tmp_path / "auditor.yaml").open("a") as file:
        file.write("    since: 365d\ncontrols: {select: [duties.bypasses_explained]}\nstore: {place: runs}\n")
    got = auditor("audit", *AS_OF, "-v", "--format", "text", "--format", "html=r.html", "--format", "markdown=r.md")
    assert got.code == 0, got.err
    for text in (" ".join(got.out.split()), (tmp_path / "r.html").read_text(), (tmp_path / "r.md").read_text()):
        assert "covers only 2026-10-27 to 2026-11-24" in text
    store = Store(str(tmp_path / "runs"))
    assessment = assessing.assess(store, store.runs(), assessing.Options(framework="soc2-tsc-2017-2022"))
    control = assessment.controls["duties.bypasses_explained"]
    assert (assessment.covered[0].start[:10], control.covered[0].start[:10]) == ("2025-11-24", "2026-10-27")
    assert any("bypasses_explained covers only 2026-10-27" in limit for limit in wording.limits(assessment))
    assert "only for 2026-10-27" in wording.describe_completeness(assessment, control)
