"""The commands with `url` in the gocdnext source, against a fake server."""

import json
import re
import subprocess
import zipfile
from datetime import timedelta

import pytest

from tests.servers.gocdnext.accounts import ADMIN, MAINTAINER, VIEWER
from tests.servers.gocdnext.team import PROD, Team

pytestmark = pytest.mark.usefixtures("any_audit_saves")

COLLECT_ADMIN = ("collect", "--source", "gocdnext", "--admin-only")
ADMIN_CONTROLS = (
    "duties.approvals_after_evidence, duties.approvers_staffed, duties.author_excluded, "
    "duties.author_exclusion_in_force, duties.deployments_approved, duties.freezes_respected, duties.no_gate_bypass"
)
NAMES = re.compile(r"(?i)\b(alice|bob|carol|dave|erin|frank|vera|hauser|laptop|zoe)\b|my-org\.example")


@pytest.fixture
def team(auditor, tmp_path, monkeypatch, request):
    """Return a team with one approved deployment. The token has the role `admin`. A parameter adds later events."""
    with Team(tmp_path) as team:
        team.day(3)
        team.release()
        team.run = team.deploy(by="carol")
        getattr(request, "param", lambda _: None)(team)
        team.write_config()
        monkeypatch.chdir(team.folder)
        monkeypatch.setenv("GOCDNEXT_TOKEN", ADMIN)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        yield team


def add_breaches(team):
    team.day(9)
    team.merge("erin")
    team.release()
    team.deploy()
    team.redeploy()


with_breaches = pytest.mark.parametrize("team", [add_breaches], indirect=True)


def edit_config(team, old, new):
    path = team.folder / "auditor.yaml"
    path.write_text(path.read_text().replace(old, new, 1))


def declare_people(team, text):
    edit_config(team, "scope:\n", f"scope:\n  people: {text}\n")


def statuses(outcome):
    return {(r["control"], r["aspect"], r["subject"]): r["status"] for r in json.loads(outcome.out)["results"]}


def git(team, *arguments):
    identity = ["-c", "user.name=Bob", "-c", "user.email=bob@my-org.example"]
    subprocess.run(["git", *identity, *map(str, arguments)], cwd=team.folder, check=True, capture_output=True)


def test_admin_file_replaces_the_admin_token(auditor, team, tmp_path, monkeypatch):
    """The administrator has no checkout, and the file is private even if it replaces a public one."""
    expected = auditor("collect", "--kind", "deployment").out
    config, file = tmp_path / "small.yaml", tmp_path / "admin.json"
    config.write_text(f"sources: {{gocdnext: {{url: '{team.server.url}'}}}}\n")
    file.touch(0o644)
    assert auditor(*COLLECT_ADMIN, "-c", config, "-o", file).code == 0
    assert file.stat().st_mode & 0o777 == 0o600
    assert ADMIN not in file.read_text()
    assert auditor(*COLLECT_ADMIN, "-c", config).out == file.read_text()
    team.write_config({"admin_file": "../admin.json"})
    monkeypatch.setenv("GOCDNEXT_TOKEN", VIEWER)
    for text in (expected, auditor("collect", "--kind", "deployment").out):
        [deployment] = json.loads(text)["deployment"].values()
        assert [entry["by"] for entry in deployment["approvals"]] == ["carol@my-org.example", "erin@my-org.example"]
    assert re.search(r"✓ Users.* come from `admin_file` \(.*admin.json, 0 hours old\)", auditor("doctor").out)
    file.write_text(json.dumps(json.loads(file.read_text()) | {"collected": "2020-01-01T00:00:00Z"}))
    outdated = auditor("doctor")
    assert outdated.code == 2
    assert "more than 7 days old" in outdated.out


@pytest.mark.parametrize(
    ("sources", "options", "message"),
    [
        ("{}", [], "contain no gocdnext server"),
        ("[{url: 'URL'}, {path: b, url: 'URL/other'}]", [], "contains several gocdnext servers"),
        ("{url: 'URL'}", ["--public"], "cannot be combined with --public"),
        ("{url: 'URL'}", ["--kind", "job"], "cannot be combined with --kind"),
        ("{url: 'URL'}", ["--offline"], "cannot be combined with --offline"),
        ("{url: 'URL'}", ["--as-of", "2099-01-01T00:00:00Z"], "cannot be read until 2099"),
        ("{url: 'URL'}", [], "Set GOCDNEXT_TOKEN to a token with the role `admin`"),
    ],
)
def test_admin_only_explains_errors(auditor, team, monkeypatch, sources, options, message):
    monkeypatch.setenv("GOCDNEXT_TOKEN", VIEWER)
    (team.folder / "auditor.yaml").write_text(f"sources: {{gocdnext: {sources.replace('URL', team.server.url)}}}\n")
    got = auditor(*COLLECT_ADMIN, "-o", "admin.json", *options)
    assert got.code == 2
    assert message in " ".join(got.err.split())
    assert not (team.folder / "admin.json").exists()


def test_doctor_names_what_each_role_adds(auditor, team, monkeypatch):
    got = auditor("doctor")
    assert got.code == 0
    assert "service account auditor-admin, with the role `admin`" in got.out
    assert "Warning: A token with the role `admin`" in got.out
    assert f"come from GOCDNEXT_TOKEN (role `admin`). They add: {ADMIN_CONTROLS}\n" in got.out
    assert "✓ my-org/my-app: gocdnext project `my-app`" in got.out
    monkeypatch.setenv("GOCDNEXT_TOKEN", VIEWER)
    got = auditor("doctor")
    assert (got.code, "Warning" in got.out) == (0, False)
    assert "data for: credentials.server_secrets_rotated, pipelines.definition_drift\n" in got.out
    assert "Unknown results: pipelines.production_manual_only, pipelines.reviewed_definition_only\n" in got.out
    assert f"Unknown results: {ADMIN_CONTROLS}\n" in got.out
    team.write_config({"admin_url": team.server.url})
    monkeypatch.setenv("GOCDNEXT_ADMIN_TOKEN", ADMIN)
    monkeypatch.setenv("GOCDNEXT_ADMIN_URL", team.server.url)
    assert "come from the proxy in `admin_url`" in auditor("doctor").out


def test_doctor_warns_about_a_person_a_shallow_clone_and_the_clock(auditor, team):
    team.server.tokens[ADMIN] = team.people["vera"]
    team.server.faults.skew = timedelta(hours=3)
    (team.folder / ".git/shallow").write_text(f"{team.commits[-1]}\n")
    got = auditor("doctor")
    for text in ("the person vera@my-org.example", "A person's token", "git fetch --unshallow", "3 hours ahead"):
        assert text in got.out


def test_doctor_reports_missing_access(auditor, team, monkeypatch):
    team.write_config({"project": "other"})
    got = auditor("doctor")
    assert (got.code, "gocdnext has no project `other`" in got.out) == (2, True)
    team.write_config()
    for token, message in (("", "gocdnext requires a token"), ("gnk_sa_revoked", "GOCDNEXT_TOKEN")):
        monkeypatch.setenv("GOCDNEXT_TOKEN", token)
        got = auditor("doctor")
        assert (got.code, message in got.out, "gnk_sa" in got.out + got.err) == (2, True, False)
    team.server.faults.authentication_off = True
    assert "authentication is turned off" in auditor("doctor").out


def test_without_url_no_token_is_needed(auditor, team, monkeypatch):
    monkeypatch.delenv("GOCDNEXT_TOKEN")
    assert "gocdnext: no token is set" in auditor("collect").err
    team.write_config({"url": ""})
    assert "token" not in auditor("collect").err
    assert re.search(r"require sources.gocdnext.url in auditor.yaml: .*credentials.auth_enabled", auditor("doctor").out)


def test_replay_gives_the_same_evidence_without_the_server(auditor, team, tmp_path, monkeypatch):
    recorded = auditor("collect", "--record", tmp_path / "recorded")
    auditor("collect")
    count = len(team.server.requests)
    offline = auditor("collect", "--offline")
    monkeypatch.delenv("GOCDNEXT_TOKEN")
    replayed = auditor("collect", "--replay", tmp_path / "recorded")
    assert len(team.server.requests) == count
    deployments = json.loads(recorded.out)["deployment"]
    assert deployments
    assert json.loads(replayed.out)["deployment"] == deployments
    assert {"ci_server", "deployment"} <= {gap["kind"] for gap in json.loads(offline.out)["gaps"]}
    assert json.loads(replayed.out).get("gaps") == json.loads(recorded.out).get("gaps")
    files = [path for folder in ("recorded", "cache") for path in (tmp_path / folder).rglob("*") if path.is_file()]
    assert not any(ADMIN.encode() in data for data in [recorded.out.encode(), *(path.read_bytes() for path in files)])


@pytest.mark.slow
@with_breaches
@pytest.mark.parametrize("uses_file", [False, True])
def test_bundle_is_valid_and_names_what_is_not_compared(auditor, team, tmp_path, monkeypatch, uses_file):
    team.write_config({"admin_file": "../admin.json"} if uses_file else {}, store={"place": "../runs"})
    if uses_file:
        auditor(*COLLECT_ADMIN, "-o", "../admin.json")
        monkeypatch.setenv("GOCDNEXT_TOKEN", VIEWER)
    assert auditor("audit").code == 1
    for options in ([], ["--pseudonyms"]):
        assert auditor("export", "--store", "../runs", "-o", "../bundle.zip", *options).code == 0
        got = auditor("verify", "../bundle.zip")
        assert got.code == 3, got.out + got.err
        with zipfile.ZipFile(tmp_path / "bundle.zip") as bundle:
            text = "".join(bundle.read(name).decode(errors="replace") for name in bundle.namelist())
            tables = "".join(bundle.read(name).decode() for name in bundle.namelist() if name.endswith(".csv"))
        assert "gnk_sa_fake" not in text
        assert "Repeated deployment of sha256:" in tables
        assert "also started the run" not in tables
        assert bool(NAMES.search(tables)) != bool(options)
        if not options:
            said = " ".join(got.out.split())
            assert "match the evidence (1 fact)" in said
            assert "depend on the Git history" in said


@pytest.mark.slow
@with_breaches
def test_check_does_not_read_the_server(auditor, team, tmp_path):
    """A change of a pipeline differs from the server until it is merged, which is not a regression."""
    git(team, "add", "--force", "auditor.yaml")
    git(team, "commit", "--message=Add the configuration")
    git(team, "update-ref", "refs/remotes/origin/main", "HEAD")
    auditor("collect", "--public", "-o", tmp_path / "evidence.json")
    git(team, "checkout", "-b", "change")
    path, count = team.folder / PROD, len(team.server.requests)
    original = path.read_text()
    for options in ([], ["--evidence", tmp_path / "evidence.json"]):
        path.write_text(original.replace(team.tag, "v9.0.0"))
        got = auditor("check", "--base", "main", *options)
        assert got.code == 0, got.out + got.err
        path.write_text(original.replace("required: 2", "required: 1"))
        got = auditor("check", "--base", "main", *options)
        assert (got.code, "duties.gate_quorum" in got.out) == (1, True)
        assert not re.search("definition_drift|no_gate_bypass", got.out)
    assert len(team.server.requests) == count


@pytest.mark.slow
def test_check_with_evidence_does_not_apply_the_result_of_other_groups(auditor, team, tmp_path):
    """The evidence shows that no author is in the earlier groups, but not who is in a new one."""
    git(team, "add", "--force", "auditor.yaml")
    git(team, "commit", "--message=Add the configuration")
    git(team, "update-ref", "refs/remotes/origin/main", "HEAD")
    auditor("collect", "--public", "-o", tmp_path / "evidence.json")
    git(team, "checkout", "-b", "change")
    path = team.folder / PROD
    original = path.read_text()
    for old, new, expected in ((team.tag, "v9.0.0", "pass"), ("release-approvers", "developers", "unknown")):
        path.write_text(original.replace(old, new))
        got = auditor("check", "--base", "main", "--evidence", tmp_path / "evidence.json", "--all", "--format", "json")
        assert {status for key, status in statuses(got).items() if key[0] == "duties.author_excluded"} == {expected}


@pytest.mark.slow
def test_check_with_evidence_that_lacks_the_server(auditor, team, tmp_path):
    """Pipeline files in the evidence do not stand for the server."""
    team.write_config({"url": ""})
    auditor("collect", "-o", tmp_path / "evidence.json")
    team.write_config()
    git(team, "add", "--force", "auditor.yaml")
    git(team, "commit", "--message=Add the configuration")
    git(team, "update-ref", "refs/remotes/origin/main", "HEAD")
    git(team, "checkout", "-b", "change")
    path = team.folder / PROD
    path.write_text(path.read_text().replace(team.tag, "v9.0.0"))
    got = auditor("check", "--base", "main", "--evidence", tmp_path / "evidence.json", "--all", "--format", "json")
    assert {status for key, status in statuses(got).items() if key[0] == "credentials.auth_enabled"} == {"unknown"}


@pytest.mark.slow
def test_bundle_without_url_needs_no_responses(auditor, team):
    team.write_config({"url": ""}, store={"place": "../runs"})
    auditor("audit")
    auditor("export", "--store", "../runs", "-o", "../bundle.zip")
    assert "All evidence comes from files." in auditor("verify", "../bundle.zip").out


@pytest.mark.slow
def test_diff_reports_a_new_breach(auditor, team, tmp_path):
    auditor("audit", "--format", f"json={tmp_path / 'old.json'}")
    team.apply({PROD: {"jobs": {"approve-prod": {"approval": {"required": 1}}}}})
    auditor("audit", "--format", f"json={tmp_path / 'new.json'}")
    got = auditor("diff", tmp_path / "old.json", tmp_path / "new.json")
    assert (got.code, "pipelines.definition_drift" in got.out) == (1, True)


@pytest.mark.slow
def test_public_evidence_has_no_names_and_the_same_results(auditor, tmp_path, monkeypatch):
    with Team(tmp_path) as team:
        namesake = team.server.add_user("carol@other.example", "C. Other")
        team.server.add_member("sre", namesake)
        team.server.add_member("sre", team.people["vera"])
        team.day(3)
        team.release()
        team.deploy(voters=["carol", namesake])
        team.day(6)
        team.merge("erin")
        team.merge("bob", email="zoe@laptop")
        team.release()
        team.server.add_member("sre", team.people["bob"])
        team.deploy(voters=["bob", "erin"])
        team.rollback(team.deployments()[0].job.run, by="frank")
        team.apply({PROD: {"jobs": {"approve-prod": {"approval": {"approvers": ["Zoe Hauser"]}}}}})
        team.write_config()
        declare_people(team, "{Erin Hauser Smith: [erin@my-org.example, erin-gh], Dave: [dave@my-org.example]}")
        monkeypatch.chdir(team.folder)
        monkeypatch.setenv("GOCDNEXT_TOKEN", ADMIN)
        auditor("collect", "-o", "../private.json")
        auditor("collect", "--public", "-o", "../public.json")
    assert len({match[0].lower() for match in NAMES.finditer((tmp_path / "private.json").read_text())}) >= 10
    public = (tmp_path / "public.json").read_text()
    assert [public[max(m.start() - 60, 0) : m.end() + 20] for m in NAMES.finditer(public)] == []
    results = [statuses(auditor("evaluate", f"../{name}.json", "--format", "json")) for name in ("private", "public")]
    assert results[0] == results[1]


@pytest.mark.parametrize(
    ("people", "message"),
    [
        ("\n    dana: [d@example.com]\n    ben:\n      - D@example.com", ":6: scope.people: `D@example.com` is listed"),
        ("\n    dana: []", ":4: scope.people: `dana` has no accounts"),
        ("\n    dana: [Dana Smith]", ":4: scope.people: `Dana Smith` is not an e-mail address or a login"),
    ],
)
def test_people_are_validated(auditor, tmp_path, people, message):
    (tmp_path / "auditor.yaml").write_text(f"organization: my-org\nscope:\n  people:{people}\n")
    got = auditor("collect")
    assert (got.code, f"auditor.yaml{message}" in got.err) == (2, True), got.err


@pytest.mark.parametrize("scheduler", ["--gocdnext", "--github-workflow", "--cronjob"])
def test_scheduled_jobs_receive_the_token(auditor, team, scheduler):
    for url in (team.server.url, ""):
        team.write_config({"url": url}, store={"place": "s3://my-org-audit/runs", "every": "24h"})
        got = auditor("init", scheduler, "--stdout")
        assert (got.code, "GOCDNEXT_TOKEN" in got.out) == (0, bool(url)), got.err


def test_init_mentions_url_and_people(auditor, team):
    text = auditor("init", "--stdout", "--force").out
    assert "add `url: https://HOST`" in text
    assert "# people: {" in text


def trace(auditor, team, **fields):
    """Return the section about deployments for an image of the team, and its HTML page."""
    from msgspec.structs import replace

    from auditor import evidence as documents
    from auditor.model.facts.images import Image
    from auditor.runs.trace import html
    from auditor.runs.trace.image_page import trace_image

    evidence = documents.decode(auditor("collect").out.encode())
    [at] = [fact.at for fact in evidence.ci_server.values()]
    values = {"tagged": None, "observed": False, "own": True, "used_by": [], "platforms": []}
    image = Image(at=at, repository="ghcr.io/my-org/my-app", digest=team.digest, tag=team.tag, **values)
    page = trace_image(evidence, "organization/image/my-app", replace(image, **fields))
    statements = [line for section in page.sections if section.title == "Deployed" for line in section.statements]
    return [(line.state, line.text) for line in statements], html.render(page)


def test_trace_reaches_run_release_and_each_approval(auditor, team):
    """Carol started the run. In gocdnext, her approval counts."""
    lines, page = trace(auditor, team)
    time = r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC"
    expected = [
        (
            "pass",
            rf"Deployment of {team.digest[:19]} \(commit {team.commits[-1][:7]}\) to production on {time}, .*carol.*",
        ),
        ("", f"This version was released to staging from commit {team.commits[-2][:7]}"),
        ("pass", f"carol@my-org.example approved approve-prod on {time}"),
        ("pass", f"erin@my-org.example approved approve-prod on {time}"),
    ]
    for (state, text), (expected_state, pattern) in zip(lines, expected, strict=True):
        assert (state, bool(re.fullmatch(pattern, text))) == (expected_state, True), text
    assert f"{team.server.url}/runs/{team.run.id}" in page
    assert "erin@my-org.example approved" in page


@with_breaches
def test_trace_shows_breaches_and_gaps(auditor, team, monkeypatch):
    failures = [text for state, text in trace(auditor, team)[0] if state == "fail"]
    assert any(text.endswith("(also an author)") for text in failures)
    assert any(text.startswith("The deployment was a redeployment by erin") for text in failures)
    [(state, text)] = trace(auditor, team, digest=f"sha256:{'1' * 64}")[0]
    assert (state, text.startswith("gocdnext has no record")) == ("unknown", True)
    monkeypatch.setenv("GOCDNEXT_TOKEN", MAINTAINER)
    states = {state for state, _ in trace(auditor, team)[0]}
    assert "unknown" in states
    assert "pass" not in states


@with_breaches
def test_trace_of_a_deployed_version_needs_no_source_for_images(auditor, team):
    refused = auditor("trace", "other:v9")
    assert refused.code == 2
    assert "There is no deployed version `other:v9`" in refused.err
    versions = re.findall(r"sha256:\w+", refused.err)
    assert len(versions) == 2
    pages = [auditor("trace", version[:19]).out for version in versions]
    assert sorted("without a new approval" in " ".join(page.split()) for page in pages) == [False, True]
    assert all("approved approve-prod on" in page and "sources.registry.images" in page for page in pages)
    assert auditor("trace", f"ghcr.io/my-org/app@{versions[0]}").out == pages[0]
    assert "matches 2 deployed versions" in auditor("trace", "sha256:").err
