"""`auditor upgrade` gives waivers and baseline entries current IDs and bounds, and keeps what they accept."""

import re
import shutil
from pathlib import Path

import pytest

from auditor import api, config
from auditor.api.collection import collect_project
from auditor.api.projects import load_project
from auditor.cli import run
from auditor.policy.upgrade.entries import accept_as_earlier
from tests import auditing
from tests.helpers.repositories import git
from tests.helpers.upgrades import upgrade
from tests.helpers.workflows import job, step, write

FILE, BASELINE = Path("auditor.yaml"), Path("auditor-baseline.yaml")
NIGHT = {"replay": Path("answers"), "as_of": "2026-11-25T14:30:00Z"}
FORWARD, PUSH, RESET = "migrations.forward_only", "prisma db push --accept-data-loss", "prisma migrate reset --force"
SERVICES = "services:\n  my-org/shop:\n    jobs: [deploy.yml/*]\n"
POLICY = """\
# METADATA
# title: There are no jobs
# description: Each job fails.
# custom: {severity: low, aspects: [design], subjects: [job], per: repository, remediation: Fix., aliases: [custom.old]}
package controls.custom.mine

subjects contains id if some id, _ in input.job

failures contains {"subject": id, "message": "It exists.", "at": job.at} if some id, job in input.job
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def list_accepted(*, as_earlier=False, **options):
    with api.Runtime(**(options or {"offline": True})) as runtime:
        project = load_project(None, runtime)
        report = api.evaluate(collect_project(project, runtime))
    report = accept_as_earlier(report, project.library) if as_earlier else report
    waived = {result.key for result in report.results if result.status == "waived"}
    return waived | {line.key for line in report.known if line.state == "known"}


def unpack(release):
    shutil.unpack_archive(auditing.FIXTURES / "formats" / release / "adoption-project.zip")


def commit():
    git(Path.cwd(), "add", ".")
    git(Path.cwd(), "commit", "-qm", "Change")


def create_shop(**commands):
    git(Path.cwd(), "init", "-q", "-b", "main")
    git(Path.cwd(), "remote", "add", "origin", "https://github.com/my-org/shop.git")
    steps = {name: [step(f"npx {each}", "DATABASE_URL") for each in texts] for name, texts in commands.items()}
    jobs = {name: job(*own, step("flyctl deploy"), environment="production") for name, own in steps.items()}
    write(Path.cwd(), jobs, file="deploy")
    FILE.write_text(SERVICES)


def write_waiver(keys):
    expires = f"{api.Runtime().time()[:4]}-12-31"
    approval = f"reason: Q3  # ours\n    requested_by: ana\n    approved_by: ben\n    expires: {expires}"
    FILE.write_text(f"{SERVICES}waivers:\n  - {approval}\n    {keys}\n")


@pytest.mark.parametrize("release", ["1.1.0", "1.2.0"])
def test_stored_entries_are_narrowed_once_and_accept_the_same(release):
    unpack(release)
    FILE.write_bytes(FILE.read_bytes().replace(b"\n", b"\r\n") + b"# Ours\r\n")
    accepted = list_accepted(as_earlier=True, **NIGHT)

    outcome = upgrade(**NIGHT)

    assert "  digests.deploy_by_digest:my-org/pay#deploy.yml/deploy" in outcome.changed
    assert any("no commit" in line for line in outcome.open)
    assert BASELINE.read_text().count("count:") == 1  # the findings of `pipelines.failure_notified` have no items
    assert list_accepted(**NIGHT) == accepted
    written = FILE.read_bytes(), BASELINE.read_bytes()
    assert written[0].endswith(b"# Ours\r\n")
    assert written[0].count(b"\n") == written[0].count(b"\r\n")
    assert upgrade(**NIGHT).changed == []
    assert (FILE.read_bytes(), BASELINE.read_bytes()) == written


def test_entries_stay_if_a_server_can_show_further_findings():
    unpack("1.1.0")
    BASELINE.write_text(BASELINE.read_text().replace('    items:\n      - "app release-bot"\n', ""))
    accepted = list_accepted(as_earlier=True, **NIGHT)

    outcome = upgrade(offline=True, as_of=NIGHT["as_of"])

    assert {"  branches.tags_restricted:my-org/pay", "  duties.code_owners_valid:my-org/pay"} <= set(outcome.open)
    assert list_accepted(as_earlier=True, **NIGHT) == accepted
    upgrade(**NIGHT)
    assert list_accepted(**NIGHT) == accepted
    assert '"app release-bot"' in BASELINE.read_text()


@pytest.mark.parametrize("keys", ["{}\n    {}\n    count: 1", "findings:\n      - {{{}, {}}}"])
def test_the_items_that_a_waiver_gets_need_the_review_of_a_new_waiver(keys, capfd):
    create_shop(deploy=[PUSH])
    write_waiver(keys.format(f"control: {FORWARD}", 'subjects: ["*"]'))
    commit()

    upgrade()

    assert (PUSH in FILE.read_text(), "count" in FILE.read_text(), "# ours" in FILE.read_text()) == (True, False, True)
    assert (FORWARD, "design", "my-org/shop#deploy.yml/deploy") in list_accepted()
    assert run(["check", "--base", "main", "--offline"]) == 1
    assert "relaxes the audit" in " ".join(capfd.readouterr().out.split())


def test_the_alias_of_a_control_is_replaced(capfd):
    create_shop(deploy=[PUSH])
    Path("policies/custom").mkdir(parents=True)
    Path("policies/custom/mine.rego").write_text(POLICY)
    write_waiver('control: custom.old  # alias\n    subjects: ["*"]')
    FILE.write_text(f"policies: [policies]\n{FILE.read_text()}")
    commit()

    upgrade()

    assert "control: custom.mine  # alias" in FILE.read_text()
    run(["check", "--base", "main", "--offline"])
    assert "audit.waivers_sound" not in capfd.readouterr().out


def test_a_count_stays_if_its_items_would_cover_a_failed_resource():
    create_shop(one=[PUSH], other=[RESET], both=[PUSH, RESET])
    write_waiver(f'control: {FORWARD}\n    subjects: ["*"]\n    count: 1')

    outcome = upgrade()

    assert (outcome.changed, outcome.open[1:]) == ([], [f"  {FORWARD}:*"])


@pytest.mark.parametrize("is_shallow", [False, True])
def test_the_findings_of_the_commit_need_the_whole_history(is_shallow):
    create_shop(deploy=[PUSH])
    BASELINE.write_text('version: "1.0.0"\nknown: []\n')
    commit()
    if is_shallow:
        Path(".git/shallow").write_text(Path(".git/refs/heads/main").read_text())

    outcome = upgrade()

    assert any("shallow clone" in line for line in outcome.open) == is_shallow
    assert (FORWARD in BASELINE.read_text(), "1.0.0" in BASELINE.read_text()) == (not is_shallow, is_shallow)
    assert upgrade().changed == []


def test_the_number_of_people_is_taken_from_the_message():
    create_shop(deploy=[PUSH])
    entry = "{control: duties.two_people_at_least, subject: ., since: 2026-01-01, findings: [1 person is enough.]}"
    BASELINE.write_text(f"known:\n  - {entry}\n")
    upgrade()
    assert re.search(r"since: 2026-01-01\n +people: 1\n", BASELINE.read_text())


@pytest.mark.parametrize("other", ["", "    namespaces: [shop]\n"])
def test_the_placeholder_for_images_is_removed(other):
    start = f"scope:\n  production:\n{other}"
    FILE.write_text(f"{start}    images: []   # images that production can run, such as ghcr.io/my-org/*\n{SERVICES}")
    upgrade()
    assert FILE.read_text() == start + SERVICES
    assert "production.images" not in config.load(FILE).scope.places
