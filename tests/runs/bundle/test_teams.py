"""The register and the bundle of teams without an approval gate, which audit their organization without checkouts."""

import csv
import html
import io
import json
import re
import zlib
from dataclasses import replace

import pytest

from auditor.browser.reading import Reading
from auditor.readers.text import times
from auditor.runs.bundle import verifying
from auditor.runs.bundle.primitives import Primitives
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.bundle import teams
from tests.runs.bundle.registers import export
from tests.servers.github import compliant, history, platforms
from tests.servers.github.server import GitHub

pytestmark = pytest.mark.usefixtures("any_audit_saves")

# ruff: noqa: F811

CONFIG = """\
organization: my-org
sources: {{github: {{api_url: "{url}", repositories: ["my-org/*"], files: true, since: 14d}}}}
store: {{place: store}}
"""
DECLARATION = """\
process: reviewed
services:
  my-org/shop: {entry}
"""
FEW_CONTROLS = (
    "controls: {{select: [duties.two_people_at_least, pipelines.production_manual_only, duties.no_gate_bypass]}}\n"
)
CHANGES = ("changes", "--since", "14d", "--format", "json")


@pytest.fixture
def serve(monkeypatch, tmp_path, request):
    """Return a function that serves the organization of a team, writes its `auditor.yaml` and returns the world."""

    def start(setup, declaration=DECLARATION):
        world = teams.create_world(setup)
        github = GitHub(world, checked=False).__enter__()
        request.addfinalizer(lambda: github.__exit__(None, None, None))
        monkeypatch.setattr(times, "now", lambda: world.now)
        monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
        monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
        (tmp_path / "auditor.yaml").write_text(CONFIG.format(url=github.url) + declaration.format(entry=setup.entry))
        return world

    return start


def append(tmp_path, text):
    with (tmp_path / "auditor.yaml").open("a") as file:
        file.write(text)


def read_page(files):
    return " ".join(html.unescape(re.sub(r"<[^>]+>", "", files["index.html"].decode())).split())


def unproven(auditor):
    checks = json.loads(auditor("verify", "evidence.zip", "--format", "json").out)["checks"]
    states = {check["what"]: check["state"] for check in checks}
    return {name for name in ("contents", "judgement", "register", "pages") if states.get(name) != "proven"} | {
        name for name, state in states.items() if state == "wrong"
    }


def deviations(files):
    return list(csv.DictReader(io.StringIO(files["tables/deviations.csv"].decode("utf-8-sig"))))


def failed_rows(outcome):
    return [row["id"] for row in json.loads(outcome.out)["rows"] if row["status"] != "pass"]


@pytest.mark.slow
@pytest.mark.parametrize("name", teams.TEAMS)
def test_an_unreviewed_change_appears_in_the_register(auditor, serve, name):
    setup = teams.TEAMS[name]
    world = serve(setup)
    register = auditor(*CHANGES)
    deployed = [len(row["deployments"]) for row in json.loads(register.out)["rows"]]
    assert (register.code, deployed) == (0, [0, 0] if name == "CircleCI" else [1, 1]), register.out

    world.now = "2026-11-26T14:30:00Z"
    teams.merge(world.repositories[teams.REPOSITORY], setup, "2026-11-25", "ada")
    register = auditor(*CHANGES)
    assert (register.code, failed_rows(register)) == (1, ["my-org/shop#3"])


@pytest.mark.slow
def test_the_bundle_states_the_number_the_process_and_the_assumption(auditor, serve, tmp_path):
    serve(teams.TEAMS["Vercel"])
    auditor("audit")
    screen = read_page(export(auditor, tmp_path))
    assert "A change to production through Git needs 2 people. This relies on 1 assumption." in screen
    assert "reviewed for my-org/shop, declared since 2026-11-24" in screen
    assert "Assumed: Vercel deploys only main" in screen


@pytest.mark.slow
def test_a_deployment_of_another_commit_is_one_deviation_with_a_response(auditor, serve, tmp_path):
    made = serve(teams.TEAMS["Vercel"], DECLARATION + FEW_CONTROLS).repositories[teams.REPOSITORY]
    commit = platforms.unmerged_commit(made, "bo", "2026-11-20T08:00:00Z")
    platforms.vercel(made, "2026-11-20T08:10:00Z", commit=commit, stage="Preview")
    identity = f"{teams.REPOSITORY}#deployments/{platforms.vercel(made, '2026-11-20T09:00:00Z', commit=commit).id}"
    register = auditor(*CHANGES)
    assert (register.code, failed_rows(register)) == (1, [identity])

    response = "deviation: 2026-11-20, response: The preview was promoted by mistake., by: ada, date: 2026-11-24"
    append(tmp_path, f'responses: [{{control: duties.no_gate_bypass, subject: "{identity}", {response}}}]\n')
    auditor("audit")
    files = export(auditor, tmp_path)
    [deviation] = [row for row in deviations(files) if row["Resource"] == identity]
    assert "promoted by mistake" in " ".join(deviation.values())
    assert not unproven(auditor)
    path = tmp_path / "evidence.zip"
    for step in verifying.verify_in_steps(path, path.name, verifying.TrustAnchors(), Primitives(), 0, lambda _: None):
        if isinstance(step, verifying.VerifiedBundle):
            tables = repr(Reading(step, "verdict").list_tables())
    assert "F Deployed as reviewed" in tables


@pytest.mark.slow
def test_the_bundle_discloses_the_change_to_reviewed(auditor, serve, tmp_path):
    setup = teams.TEAMS["GitHub Actions"]
    world = serve(setup, FEW_CONTROLS)
    assert auditor(*CHANGES).code == 1
    auditor("audit")
    world.now = "2026-11-25T14:30:00Z"
    append(tmp_path, DECLARATION.format(entry=setup.entry))
    auditor("audit")
    screen = read_page(export(auditor, tmp_path))
    assert "declared since 2026-11-25" in screen
    assert "Before: gated by default from 2026-11-24" in screen
    assert "2 changes from before the declaration of reviewed have no recorded approval" in screen
    assert "1 found: 1 ended with a change of the rules" in screen
    assert "Changed rules" in screen
    assert "declared since 2026-11-25" in read_page(export(auditor, tmp_path, "--pseudonyms"))
    assert unproven(auditor) == {"register"}


@pytest.mark.slow
def test_pseudonyms_replace_the_creator_of_a_record(auditor, serve, tmp_path):
    world = serve(teams.TEAMS["CircleCI"], FEW_CONTROLS)
    history.people(world, "xavier")
    made = world.repositories[teams.REPOSITORY]
    platforms.vercel(made, "2026-11-19T09:00:00Z")
    commit = platforms.unmerged_commit(made, "bo", "2026-11-20T08:00:00Z")
    platforms.deploy(made, "2026-11-20T09:00:00Z", creator="xavier", commit=commit)
    assert "xavier" in auditor("audit", "--format", "json").out
    files = export(auditor, tmp_path, "--pseudonyms")
    contents = (zlib.decompress(data, 47) if "/contents/" in path else data for path, data in files.items())
    assert not [data[:300] for data in contents if b"xavier" in data]
    assert "records of deployments by vercel[bot], which services does not declare" in read_page(files)


POSTPONED = 'controls: {advise: ["signatures.*", "digests.*", "migrations.*", "rollouts.*", "attestations.*"]}\n'
COMPANY = """\
company_controls:
  - {id: CM-1, text: A second engineer reviews each change., controls: [duties.changes_reviewed]}
  - {id: CM-2, text: Releases are gradual., controls: ["rollouts.*"]}
  - {id: HR-1, text: New employees are screened.}
"""


@pytest.mark.slow
def test_the_bundle_begins_with_the_unreviewed_hotfix(auditor, serve, tmp_path):
    setup = teams.TEAMS["GitHub Actions"]
    image = b"      - run: docker build -t ghcr.io/my-org/shop:latest . && docker push ghcr.io/my-org/shop:latest\n"
    world = serve(replace(setup, files=setup.files | {".github/workflows/deploy.yml": teams.DEPLOY + image}))
    append(tmp_path, POSTPONED + COMPANY)
    auditor(*CHANGES)
    auditor("audit")
    world.now = "2026-11-25T14:30:00Z"
    teams.merge(world.repositories[teams.REPOSITORY], setup, "2026-11-25", "ada", title="fix: hotfix for the checkout")
    auditor("audit")
    files = export(auditor, tmp_path)
    assert "#3 fix: hotfix for the checkout, written by ada, approved by no one" in read_page(files)
    assert (deviations(files)[0]["Type"], deviations(files)[0]["Company controls"]) == ("unreviewed change", "CM-1")
    assert b"attestations." in files["tables/observations.csv"]
    assert b"attestations." not in files["tables/deviations.csv"]
    assert not unproven(auditor)
    path = tmp_path / "evidence.zip"
    steps = verifying.verify_in_steps(path, path.name, verifying.TrustAnchors(), Primitives(), 0, lambda _: None)
    for step in steps:
        if isinstance(step, verifying.VerifiedBundle):
            titles = [table["title"] for table in Reading(step, "verdict").list_tables()]
    assert titles[:3] == ["Deviations", "Company controls", "Observations"]

    append(tmp_path, "  - {id: X, text: x, controls: [duties.changes_reviewd]}\n")
    for command in ("audit", "export"):
        error = " ".join(auditor(command).err.split())
        assert "auditor.yaml:12: company_controls: there is no control" in error
        assert "duties.changes_reviewed" in error


@pytest.mark.slow
def test_advising_the_review_hides_no_unreviewed_change(auditor, serve, tmp_path):
    """The tests of the register are always in force."""
    setup = teams.TEAMS["Vercel"]
    world = serve(setup, DECLARATION + "controls: {{select: [duties.changes_reviewed], advise: ['*']}}\n")
    append(tmp_path, COMPANY)
    teams.merge(world.repositories[teams.REPOSITORY], setup, "2026-11-23", "ada")
    auditor(*CHANGES)
    auditor("audit")
    first = deviations(export(auditor, tmp_path))[0]
    assert (first["Source"], first["Type"], first["Resource"]) == ("register", "unreviewed change", "my-org/shop#3")
    files = export(auditor, tmp_path, "--pseudonyms")
    contents = (zlib.decompress(data, 47) if "/contents/" in path else data for path, data in files.items())
    assert not [data[:300] for data in contents if b"second engineer" in data]
