"""An organization that needs more than one rate limit: estimates, waiting, resuming and several credentials."""

import json
import os
import re
import shutil
import threading
import time
from collections import Counter
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from auditor.cli import common
from auditor.collectors.github import api, scheduling, shortcuts
from auditor.collectors.github.credentials import installation
from auditor.readers.http import rate_limits
from auditor.readers.http.client import Client
from auditor.readers.text import times
from tests.cli.conftest import auditor  # noqa: F401 - a fixture
from tests.servers.github import compliant
from tests.servers.github.server import GitHub
from tests.servers.github.wire import SECONDARY
from tests.servers.github.world import App, Token

ADA, BO, HOUR = compliant.ADMINISTRATOR, "ghp_" + "b" * 36, 3600
LIMIT = 45
"""Enough for about two of the six repositories."""


class Clock:
    """The clock of the client and the server. It starts at 03:00 UTC, and sleeping only moves it.

    It moves only while no other thread sends a request. Otherwise, this request could take an hour.
    """

    def __init__(self, monkeypatch):
        self.now, self.waits = time.time() // 86400 * 86400 + 3 * HOUR, []
        self._sending, self._changed = set(), threading.Condition()
        monkeypatch.setattr(time, "time", lambda: self.now)
        monkeypatch.setattr(times, "now", lambda: times.format_time(datetime.fromtimestamp(self.now, UTC)))
        monkeypatch.setattr(rate_limits, "time", SimpleNamespace(**{**vars(time), "monotonic": time.time}))
        monkeypatch.setattr(rate_limits, "sleep", self._during(self._sleep, is_sending=False))
        monkeypatch.setattr(
            Client, "_request_with_retries", self._during(Client._request_with_retries, is_sending=True)
        )

    def _sleep(self, seconds, _):
        end = self.now + seconds
        with self._changed:
            assert self._changed.wait_for(lambda: not self._sending, timeout=60)
            self.waits.append(seconds)
            self.now = max(self.now, end)
        return True

    def _during(self, function, *, is_sending):
        """Return a function that records whether the calling thread sends a request."""

        def call(*arguments, **options):
            before = self._set_sending(is_sending)
            try:
                return function(*arguments, **options)
            finally:
                self._set_sending(before)

        return call

    def _set_sending(self, is_sending):
        """Return the previous state of this thread."""
        thread = threading.get_ident()
        with self._changed:
            before = thread in self._sending
            (self._sending.add if is_sending else self._sending.discard)(thread)
            self._changed.notify_all()
        return before


@pytest.fixture
def clock(monkeypatch):
    return Clock(monkeypatch)


@pytest.fixture
def github(clock):
    world = compliant.world()
    world.repositories["my-org/pay"].environments[0].refs = None  # the limits below do not include its requests
    compliant.copies(world, "my-org/pay", 6)
    world.organizations["my-org"].owners.add("bo")
    world.tokens[BO] = Token(BO, "bo")
    with GitHub(world, checked=False) as server:
        yield server


@pytest.fixture
def run(auditor, github, tmp_path, monkeypatch):  # noqa: F811
    """Return a function that runs a command with tokens and further options of the source."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    for name in ("GH_TOKEN", "GITHUB_APP_ID", "GITHUB_APP_PRIVATE_KEY"):
        monkeypatch.delenv(name, raising=False)

    def start(*tokens, command=("collect",), **options):
        for name, token in zip(("GITHUB_TOKEN", "GITHUB_TOKEN_2"), (*tokens, "", ""), strict=False):
            monkeypatch.setenv(name, token)
        source = {"api_url": github.url, "repositories": ["my-org/pay-*"], **options}
        (tmp_path / "auditor.yaml").write_text(json.dumps({"organization": "my-org", "sources": {"github": source}}))
        github.log.clear()
        outcome = auditor(*command, *(() if command == ("doctor",) else ("--as-of", github.world.now)))
        outcome.evidence = json.loads(outcome.out) if command[0] == "collect" and outcome.out else None
        return outcome

    return start


@pytest.fixture
def sequential(monkeypatch):
    """Read one repository at a time, so that it is certain which ones come before the limit."""
    monkeypatch.setattr(scheduling, "AT_ONCE", 1)


@pytest.fixture
def complete(run, github, tmp_path):
    """The facts of a run without a limit. The next run starts with an empty cache and a full quota."""
    evidence = run(ADA, command=("collect", "--record", str(tmp_path / "complete"))).evidence
    github.refill()
    assert len(evidence["hosted_repository"]) == 6
    return facts(evidence)


@pytest.fixture(scope="module")
def pem():
    key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    form = serialization.PrivateFormat.TraditionalOpenSSL
    return key.private_bytes(serialization.Encoding.PEM, form, serialization.NoEncryption()).decode()


def facts(evidence):
    kinds = ("hosted_repository", "branch", "branch_rule", "bypass", "team", "change", "repository_access", "gaps")
    return {kind: evidence[kind] for kind in kinds}


def unread(evidence):
    return {name for gap in evidence["gaps"] if "rate limit" in gap["reason"] for name in repository_in(gap["path"])}


def repository_in(text):
    return re.findall(r"pay-\d+", text)


def spent(github):
    """Return the requests and points of the last run."""
    points = sum(request.cost for request in github.log if "graphql" in request.path)
    return github.spent() - points, points


def amounts(text):
    return [tuple(map(int, match)) for match in re.findall(r"about (\d+) requests and (\d+) GraphQL points", text)]


def test_doctor_estimates_what_runs_take(run, github):
    """The estimates match a first and a second run. They omit the requests for the organization."""
    github.limit = 100
    out = run(ADA, command=("doctor",)).out
    assert re.search(r"\d+ GraphQL points are left for GITHUB_TOKEN. The limit resets at 04:00 UTC", out)
    assert "Set `sources.github.max_wait: 2h`" in out
    github.refill()
    github.limit = 5000
    for requests, points in amounts(out) or pytest.fail(out):
        run(ADA)
        shared = sum(request.cost for request in github.log if request.path.startswith("/orgs/"))
        assert spent(github) == (pytest.approx(requests + shared, rel=0.1), points)


@pytest.mark.usefixtures("sequential")
@pytest.mark.slow
def test_progress_and_one_line_without_a_terminal(run, github, monkeypatch):
    """The progress line estimates the rest of the run. A run that does not fit announces it once, except with -q."""
    steps = []
    monkeypatch.setattr(common.Progress, "__call__", lambda _, step: steps.append(step))
    assert "GitHub" not in run(ADA).err
    assert any(re.search(r"github 2/6: needs 56 requests, 4,9\d\d left, reset 04:00 UTC", step) for step in steps)
    github.refill()
    github.limit = 85
    assert run(BO).err.count("unread repositories of my-org need about") == 1
    assert not run(BO, command=("collect", "-q")).err


@pytest.mark.slow
def test_a_run_waits_for_resets(complete, run, github, clock):
    """With `max_wait`, one run reads an organization that needs three limits, and also waits for a secondary limit."""
    github.limit = LIMIT
    github.order("/repos/my-org/pay-0003/environments", **SECONDARY, times=1)
    outcome = run(ADA, max_wait="3h")
    assert facts(outcome.evidence) == complete
    assert sum(wait > 3000 for wait in clock.waits) == outcome.err.count("Waiting until") == 2


def test_a_limit_without_a_wait_is_not_doubled():
    """A second thread that meets the same limit must not move the reset by another hour."""
    backoff = rate_limits.Backoff(threading.Event())
    assert [backoff.record_limit(backoff.wait(), HOUR) for _ in range(2)] == [HOUR, HOUR]


def test_max_wait_is_a_total(run, github, clock):
    """After the allowed time, the rest is unknown, with one message."""
    github.limit = LIMIT
    outcome = run(ADA, max_wait="90m")
    assert len(clock.waits) == 1
    assert outcome.err.count(f"the results for {len(unread(outcome.evidence))} of 6 repositories are unknown") == 1
    assert "again after 05:00 UTC" in outcome.err


def test_hourly_runs_finish(complete, run, github, clock):
    """Each run continues the previous one, and names the time of what it reuses. The run after them reads everything."""
    github.limit = LIMIT
    counts = []
    while not counts or counts[-1]:
        evidence = run(ADA).evidence
        counts.append(len(unread(evidence)))
        clock.now += HOUR + 2
        assert len(counts) <= 3
    assert facts(evidence) == complete
    assert any(re.match("unchanged since .*T03:00:00Z", note["value"]) for note in evidence["assumed"])
    run(ADA)
    assert spent(github) == (0, 6 * 3)


@pytest.mark.slow
@pytest.mark.parametrize("tokens", [(ADA,), (ADA, BO)], ids=["one", "two"])
def test_hourly_runs_finish_with_shortcuts(run, github, clock, monkeypatch, tokens):
    """The entry in the list of repositories replaces the first request of each attempt."""
    monkeypatch.setattr(shortcuts, "MIN_REPOSITORIES", 1)
    github.limit = 30
    assert unread(run(*tokens).evidence)
    for _ in range(4):
        clock.now += HOUR + 2
        if not unread(evidence := run(*tokens).evidence):
            break
    assert any("unchanged since" in note["value"] for note in evidence["assumed"])
    github.refill()
    assert facts(evidence) == facts(run(*tokens).evidence)
    assert not unread(evidence)


def exhaust_points(run, github, clock):
    """Fill the cache, and leave only enough points for half of an unchanged run. Return the repositories without a
    result."""
    run(ADA)
    github.limit = 11
    clock.now += HOUR + 2
    missing = unread(run(ADA).evidence)
    assert len(missing) == 3
    return missing


@pytest.mark.usefixtures("sequential")
@pytest.mark.slow
def test_the_next_day_reuses_nothing(run, github, clock):
    """The run starts with the unread repositories, and those of yesterday are unknown instead of passing."""
    missing = exhaust_points(run, github, clock)
    clock.now += 24 * HOUR
    evidence = run(ADA).evidence
    assert unread(evidence) == {f"pay-000{number}" for number in range(1, 7)} - missing
    assert not any("unchanged since" in note["value"] for note in evidence["assumed"])


@pytest.mark.usefixtures("sequential")
@pytest.mark.slow
def test_resuming_notices_changes(run, github, clock):
    """A changed repository is read again completely. With `resume: false`, all are."""
    missing = exhaust_points(run, github, clock)
    assert "pay-0001" not in missing
    github.limit = 5000
    clock.now += HOUR + 2
    folder = Path(os.environ["XDG_CACHE_HOME"])
    shutil.copytree(folder, folder.with_name("copy"))
    github.world.repositories["my-org/pay-0001"].protections.clear()
    github.world.repositories["my-org/pay-0001"].rulesets.clear()
    resumed = run(ADA).evidence
    assert spent(github)[1] < 6 * 3
    shutil.rmtree(folder)
    folder.with_name("copy").rename(folder)
    assert facts(run(ADA, resume=False).evidence) == facts(resumed)
    assert spent(github)[1] >= 5 * 3


@pytest.mark.usefixtures("sequential")
@pytest.mark.parametrize("max_wait", ["0m", "3h"])
@pytest.mark.slow
def test_a_change_is_not_forgotten_at_the_limit(run, github, clock, max_wait):
    """The limit interrupts a repository after its change was noticed. Its earlier responses are not reused later."""
    exhaust_points(run, github, clock)
    github.limit = 5000
    clock.now += HOUR + 2
    repository = github.world.repositories["my-org/pay-0001"]
    repository.activity = [*repository.activity[:-1], {**repository.activity[-1], "timestamp": github.world.now}]
    github.order("/graphql", **{**SECONDARY, "headers": {"Retry-After": str(HOUR)}}, times=1)
    evidence = run(ADA, max_wait=max_wait).evidence
    if max_wait == "0m":
        assert "pay-0001" in unread(evidence)
        clock.now += HOUR + 2
        evidence = run(ADA).evidence
    (note,) = [note for note in evidence["assumed"] if "unchanged since" in note["value"]]
    assert "of 2 repositories" in note["what"], "only the two other finished repositories are resumed"


@pytest.mark.slow
def test_an_app_resumes_with_a_new_token(run, github, clock, pem, monkeypatch):
    """The ETags of its previous token are invalid, so it checks each finished repository with one request."""
    monkeypatch.setenv("GITHUB_APP_ID", "7003")
    monkeypatch.setenv("GITHUB_APP_PRIVATE_KEY", pem)
    github.limit = 60
    for _ in range(4):
        installation._authenticate_installation.cache_clear()
        if not unread(evidence := run().evidence):
            break
        clock.now += HOUR + 2
    assert not unread(evidence)
    assert len(evidence["hosted_repository"]) == 6


@pytest.mark.slow
def test_a_job_without_a_cache_continues_from_the_store(run, github, clock, tmp_path):
    """The store keeps the responses and the checkpoint."""
    github.limit = LIMIT
    command = ("audit", "--store", str(tmp_path / "store"))
    messages = []
    for _ in range(3):
        shutil.rmtree(tmp_path / "cache", ignore_errors=True)
        outcome = run(ADA, command=command)
        assert outcome.code != 2, outcome.err
        messages.append("repositories are unknown" in outcome.err)
        clock.now += HOUR + 2
    assert messages == [True, True, False]


@pytest.mark.parametrize("case", ["resumed", "handed over"])
@pytest.mark.slow
def test_the_bundle_matches_its_responses(run, auditor, github, clock, tmp_path, case):  # noqa: F811
    """`verify` compares all responses of runs that reach the limit or use several credentials."""
    store = ("--store", str(tmp_path / "store"))
    github.limit, tokens, runs = (LIMIT, [ADA], 2) if case == "resumed" else (5000, [BO, ADA], 1)
    github.world.tokens[BO] = Token(BO, "rita")
    for _ in range(runs):
        assert run(*tokens, command=("audit", *store)).code != 2
        clock.now += HOUR + 2
    assert auditor("export", *store, "-o", "bundle.zip").code == 0
    outcome = auditor("verify", "bundle.zip")
    assert outcome.code == 3  # unsigned
    assert re.search(r"✓ proven +responses", outcome.out), outcome.out


def readers(tmp_path):
    """Return the audience of the stored responses of each repository."""
    entries = [json.loads(path.read_text()) for path in (tmp_path / "cache").rglob("requests/*.json")]
    return {(name, entry["audience"]) for entry in entries for name in repository_in(entry["request"])}


@pytest.mark.slow
def test_two_tokens_share_the_work(complete, run, github, tmp_path):
    """Neither limit is enough alone. Each repository stays with its token, and no file contains a token."""
    github.limit = 95
    outcome = run(ADA, BO)
    assert facts(outcome.evidence) == complete
    first = readers(tmp_path)
    assert len(first) == 6
    assert len(Counter(audience for _, audience in first)) == 2
    github.refill()
    run(BO, ADA)
    assert readers(tmp_path) == first
    assert not [request for request in github.log if request.cost and request.path.startswith("/repos/")]
    written = outcome.out + outcome.err + "".join(path.read_text() for path in (tmp_path / "cache").rglob("*.json"))
    assert ADA not in written
    assert BO not in written


@pytest.mark.parametrize(
    "error",
    [*(pytest.param(name, marks=pytest.mark.slow) for name in ("revoked", "some repositories")), "few permissions"],
)
def test_a_token_hands_over(complete, run, github, tmp_path, error):
    """The evidence is that of the better token, also in a replay."""
    github.world.tokens[BO] = {
        "revoked": Token(BO, "bo", expired=True),
        "some repositories": Token(BO, "bo", repositories={"my-org/pay-0002"}),
        "few permissions": Token(BO, "rita"),
    }[error]
    outcome = run(BO, ADA)
    assert facts(outcome.evidence) == complete
    assert ("GitHub rejected GITHUB_TOKEN" in outcome.err) == (error == "revoked")
    assert facts(run(command=("collect", "--replay", str(tmp_path / "cache/auditor/answers"))).evidence) == complete


def test_the_handover_does_not_depend_on_the_words_of_a_hint(run, github, monkeypatch, tmp_path):
    """Whichever token is tried first, the one with all permissions reads the repository."""
    monkeypatch.setattr(api, "permission_hint", lambda needs, *_: "Get more rights." if needs else "")
    github.world.tokens[BO] = Token(BO, "ada", permissions={"metadata": "read", "contents": "read"})
    github.order("/repos/*/rulesets/rule-suites*", status=403, message="Forbidden")
    alone, *together = (
        run(*tokens, repositories=["my-org/pay"], command=("collect", "--record", str(tmp_path / str(number)))).evidence
        for number, tokens in enumerate([(ADA,), (ADA, BO), (BO, ADA)])
    )
    assert [facts(evidence) for evidence in together] == [facts(alone)] * 2


@pytest.mark.slow
def test_a_token_that_is_revoked_during_the_run(complete, run, github):
    """The other token reads the interrupted repository from its beginning."""
    github.order("/repos/*/environments", status=401, message="Bad credentials", after=1, times=1)
    assert facts(run(ADA, BO).evidence) == complete


@pytest.mark.slow
def test_repositories_of_a_revoked_token_are_unknown(run, github):
    """They do not disappear from the audit, although the other token cannot list them."""
    github.world.tokens[BO].repositories = {"my-org/pay-0002"}
    run(BO, ADA)
    github.world.tokens[ADA].expired = True
    evidence = run(BO, ADA).evidence
    assert list(evidence["hosted_repository"]) == ["my-org/pay-0002"]
    assert len({gap["path"] for gap in evidence["gaps"] if gap["kind"] == "hosted_repository"}) == 5


@pytest.mark.slow
def test_changes_of_two_tokens_can_be_replayed(run, github, tmp_path):
    """Each token can list and read one of the repositories."""
    github.world.tokens[ADA].repositories = {"my-org/pay-0001"}
    github.world.tokens[BO].repositories = {"my-org/pay-0002"}
    registers = []
    for tokens, option in (((ADA, BO), "--record"), ((), "--replay")):
        options = ("--store", str(tmp_path / option[2:]), option, str(tmp_path / "responses"), "--format", "json")
        registers.append(json.loads(run(*tokens, command=("changes", "--since", "30d", *options)).out))
    assert {row["repository"] for row in registers[0]["rows"]} == {"my-org/pay-0001", "my-org/pay-0002"}
    assert registers[0]["rows"] == registers[1]["rows"]
    assert not any(register.get("notices") for register in registers)


def test_all_tokens_are_rejected(run, github):
    """This ends the run, as with one token."""
    github.world.tokens[BO].expired = github.world.tokens[ADA].expired = True
    outcome = run(ADA, BO)
    assert (outcome.code, "GitHub rejected the credentials" in outcome.err) == (2, True)


@pytest.mark.slow
def test_doctor_names_tokens_of_one_user(run, github):
    """Their limit is counted once."""
    assert "same user" not in run(ADA, BO, command=("doctor",), repositories=["my-org/pay"]).out
    github.world.tokens[BO].user = "ada"
    out = run(ADA, BO, command=("doctor",), repositories=["my-org/pay"]).out
    assert "GITHUB_TOKEN and GITHUB_TOKEN_2 belong to the same user" in out
    assert out.count(" are left for ") == 1


@pytest.mark.slow
def test_several_apps(run, github, pem, monkeypatch, tmp_path):
    """Each installation has its own limit. An App without an installation for this owner is skipped."""
    github.world.apps["second"] = App("second", 7004, "my-org", dict(compliant.READS))
    github.world.apps["foreign"] = App("foreign", 7005, "other-org", dict(compliant.READS))
    for suffix, app in (("", "7005"), ("_2", "7003"), ("_3", "7004")):
        monkeypatch.setenv(f"GITHUB_APP_ID{suffix}", app)
        monkeypatch.setenv(f"GITHUB_APP_PRIVATE_KEY{suffix}", pem)
    github.limit = 85
    evidence = run().evidence
    assert (len(evidence["hosted_repository"]), unread(evidence)) == (6, set())
    assert len({audience for _, audience in readers(tmp_path)}) == 2


@pytest.mark.parametrize("value", ["3", "1d", "-5m", ""])
def test_invalid_max_wait(run, value):
    """The message names the file and valid values."""
    outcome = run(ADA, max_wait=value)
    assert outcome.code == 2
    assert re.search(r"auditor.yaml:1.*max_wait.*such as 90m or 3h", outcome.err)
