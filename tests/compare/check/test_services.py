"""`auditor check` counts the jobs that `services` lists before or after a change, and reports weakened entries."""

import json

import pytest

from auditor.cli import run
from tests.compare.check.clones import ASSUME_REVIEW, commit
from tests.helpers.repositories import git
from tests.helpers.workflows import call, job, step, write, write_file

SHIP = job(step("aws s3 sync ./out s3://shop", "SHOP_KEY"))
GALLERY = job(step("aws s3 sync ./out s3://gallery", "GALLERY_KEY"))
LINT = job(step("make lint", ""))
CONTROLS = ("duties.production_gated", "duties.two_people_at_least", "credentials.workload_identity")


def entry(*jobs):
    return f"services:\n  my-org/shop:\n    jobs: [{', '.join(jobs)}]\n"


class Shop:
    """A clone with one workflow."""

    def __init__(self, root, capfd):
        self.root, self.capfd = root, capfd

    def write(self, settings, jobs, file="main"):
        for path in (self.root / "auditor.yaml", *self.root.glob(".github/workflows/*")):
            path.unlink(missing_ok=True)
        if settings:
            write_file(self.root, "auditor.yaml", settings)
        write(self.root, {"lint": LINT, **jobs}, file=file)

    def start(self, settings, jobs):
        self.write(settings, jobs)
        commit(self.root, "begin")

    def run(self, *options):
        controls = [word for name in CONTROLS for word in ("--control", name)]
        code = run(["check", "--offline", "--base", "HEAD", "--fail-on", "low", *controls, *ASSUME_REVIEW, *options])
        return code, self.capfd.readouterr().out

    def ask(self):
        """Return the exit code, and the IDs of the new questions."""
        code, output = self.run("--format", "json")
        return code, json.loads(output)["comparison"].get("questions")

    def check(self):
        """Return the exit code, the changed results of jobs, and what the new rules disable."""
        code, output = self.run("--format", "json")
        comparison = json.loads(output)["comparison"]
        differences = (one for one in comparison.get("differences", ()) if "#" in one["subject"])
        changed = {(one["subject"].rpartition("/")[2], one["change"]) for one in differences}
        return code, changed, [text for one in comparison.get("settings", ()) for text in one.get("switches_off", ())]


@pytest.fixture
def shop(tmp_path, monkeypatch, capfd):
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://github.com/my-org/shop.git")
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    return Shop(tmp_path, capfd)


LISTED = entry("main.yml/ship"), {"ship": SHIP}
HARMLESS = {
    "first entry lists the guess": (("", {"ship": SHIP}), LISTED),
    "existing job is added": (
        (entry("main.yml/ship"), {"ship": SHIP, "gallery": GALLERY}),
        (entry("main.yml/ship", "main.yml/gallery"), {"ship": SHIP, "gallery": GALLERY}),
    ),
    "job is renamed": (LISTED, (entry("main.yml/live"), {"live": SHIP})),
    "workflow is renamed": (LISTED, (entry("deploy.yml/ship"), {"ship": SHIP}, "deploy")),
    "misspelled job is corrected": ((entry("main.yml/shp"), {"ship": SHIP}), LISTED),
    "entry of another repository is added": (LISTED, (LISTED[0] + "  my-org/mail: {jobs: [a.yml/b]}\n", LISTED[1])),
    "process becomes gated": ((LISTED[0] + "process: reviewed\n", LISTED[1]), LISTED),
}


@pytest.mark.parametrize("name", HARMLESS)
def test_a_declaration_that_hides_nothing_is_harmless(shop, name):
    before, after = HARMLESS[name]
    shop.start(*before)
    shop.write(*after)
    assert shop.check() == (0, set(), [])


HIDING = {
    "first entry": (("", {"ship": SHIP}), (entry(), {"ship": SHIP})),
    "first entry with another job": (("", {"ship": SHIP}), (entry("main.yml/lint"), {"ship": SHIP})),
    "removed line": (LISTED, (entry(), {"ship": SHIP})),
    "removed line of a renamed job": (LISTED, (entry(), {"live": SHIP})),
    "exact name outranks a glob": (
        ('services:\n  my-org/*: {jobs: ["*/ship"]}\n', {"ship": SHIP}),
        ('services:\n  my-org/*: {jobs: ["*/ship"]}\n  my-org/shop: {jobs: []}\n', {"ship": SHIP}),
    ),
}


@pytest.mark.parametrize("name", HIDING)
def test_an_entry_that_hides_a_finding_is_a_weakened_rule(shop, name):
    before, after = HIDING[name]
    shop.start(*before)
    shop.write(*after)
    code, changed, disabled = shop.check()
    assert (code, changed) == (1, set())
    assert any(text.startswith("the finding of duties.production_gated for my-org/shop#main.yml/") for text in disabled)


def test_a_code_owner_can_approve_an_entry(shop):
    shop.start("", {"ship": SHIP})
    shop.write(entry(), {"ship": SHIP})
    assert "adds `/auditor.yaml @OWNER` to CODEOWNERS" in " ".join(shop.run()[1].split())
    write_file(shop.root, ".github/CODEOWNERS", "/auditor.yaml @my-org/security\n")
    shop.start("", {"ship": SHIP})
    shop.write(entry(), {"ship": SHIP})
    code, _, disabled = shop.check()
    assert (code, bool(disabled)) == (0, True)


@pytest.mark.parametrize("before", [LISTED, ("", {"ship": SHIP | {"environment": "production"}})])
def test_a_job_that_is_added_with_its_line_is_production(shop, before):
    shop.start(*before)
    shop.write(entry("main.yml/ship", "main.yml/gallery"), before[1] | {"gallery": GALLERY})
    code, changed, _ = shop.check()
    assert (code, ("gallery", "newly failing") in changed) == (1, True)


def test_a_job_that_is_deleted_with_its_line_is_fixed(shop):
    shop.start(entry("main.yml/ship", "main.yml/gallery"), {"ship": SHIP, "gallery": GALLERY})
    shop.write(*LISTED)
    assert shop.check() == (0, {("gallery", "gone")}, [])


@pytest.mark.parametrize(
    ("settings", "jobs", "line"),
    [(LISTED[0], {"shipping": SHIP}, 3), ("\n" + entry("main.yml/ship", "main.yml/lnt"), {"ship": SHIP}, 4)],
)
def test_a_listed_job_that_does_not_exist_is_reported_at_its_line(shop, settings, jobs, line):
    shop.start(*LISTED)
    shop.write(settings, jobs)
    code, output = shop.run("--format", "github")
    (annotation,) = (text for text in output.splitlines() if "Did you mean" in text)
    assert (code, f"file=auditor.yaml,line={line}," in annotation) == (3, True)


@pytest.mark.parametrize(
    ("added", "code", "change"),
    [
        (job(step("aws s3 sync ./out s3://other", "SHOP_KEY")), 1, "newly failing"),
        (GALLERY | {"environment": "production"}, 1, "newly failing"),
        (job(step("aws s3 sync ./out s3://gallery-production", "GALLERY_KEY")), 3, "newly unknown"),
    ],
)
def test_an_entry_does_not_hide_a_new_job(shop, added, code, change):
    shop.start(*LISTED)
    shop.write(LISTED[0], {"ship": SHIP, "extra": added})
    found = shop.check()
    assert (found[0], ("extra", change) in found[1]) == (code, True)


LINES = (
    "my-org/shop: {jobs: [main.yml/ship, main.yml/gallery]}",
    'scope: {production: {excluded_jobs: ["my-org/shop#main.yml/gallery"]}}',
)
ASKED = (3, ["my-org/shop#unlisted-jobs"])
WORKER = job(step("npx wrangler deploy", "CLOUDFLARE_API_TOKEN"))
SHIP_WITH_OTHER_KEY = job(step("aws s3 sync ./out s3://shop", "OTHER_KEY"))


@pytest.mark.parametrize("output_format", ["text", "markdown", "github", "json"])
def test_a_new_unlisted_deployment_is_a_question_with_both_lines(shop, output_format):
    shop.start(*LISTED)
    shop.write(LISTED[0], {"ship": SHIP, "gallery": GALLERY})
    code, output = shop.run("--format", output_format)
    text = output.replace('\\"', '"')
    assert (code, [line for line in LINES if line not in text], "Assumed: `main" in text) == (3, [], False)


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (LINT, GALLERY),
        (GALLERY, job(*GALLERY["steps"], *WORKER["steps"])),
        (LINT, job(step("./run.sh", "SSH_KEY"))),
        (LINT, job(step("gh workflow run deploy.yml --repo acme/platform", "GH_TOKEN"))),
    ],
)
def test_an_unlisted_job_that_starts_to_deploy_is_a_question(shop, before, after):
    shop.start(entry(), {"extra": before})
    shop.write(entry(), {"extra": after})
    assert shop.ask() == ASKED


QUIET = {
    "renamed": ({"pictures": GALLERY},),
    "moved": ({"gallery": GALLERY}, "other"),
    "edited": ({"gallery": job(step("npm ci", ""), step("aws s3 sync ./dist s3://gallery", "GALLERY_KEY"))},),
    "removed": ({},),
    "message": ({"gallery": job(*GALLERY["steps"], step("./notify.sh", "SLACK_WEBHOOK_URL"))},),
    "staging": ({"gallery": GALLERY, "staging": WORKER},),
    "lint": ({"gallery": GALLERY, "style": job(step("npx eslint .", "NPM_TOKEN")), "shared": call("lint")},),
}


@pytest.mark.parametrize("name", QUIET)
def test_other_unlisted_jobs_are_no_question(shop, name):
    shop.start(entry(), {"gallery": GALLERY})
    shop.write(entry(), *QUIET[name])
    assert shop.check()[0] == 0


def test_a_job_that_replaces_another_deployment_is_a_question(shop):
    shop.start(entry(), {"gallery": GALLERY})
    shop.write(entry(), {"pictures": SHIP})
    assert shop.ask() == ASKED


@pytest.mark.parametrize("added", [GALLERY, job(step("vercel deploy --prod", "VERCEL_TOKEN")), SHIP_WITH_OTHER_KEY])
@pytest.mark.parametrize(("owners", "code"), [("", 1), ("/auditor.yaml @my-org/security\n", 0)])
def test_the_same_change_can_exclude_a_new_job_with_a_code_owner(shop, added, owners, code):
    write_file(shop.root, ".github/CODEOWNERS", owners)
    shop.start(*LISTED)
    shop.write(LISTED[0] + LINES[1], {"ship": SHIP, "gallery": added})
    found = shop.check()
    assert (found[:2], "main.yml/gallery as a production job" in found[2][0]) == ((code, set()), True)


def test_the_line_for_excluded_jobs_fits_an_existing_scope(shop):
    settings = LISTED[0] + "scope:\n  production:\n    excluded_jobs: [main.yml/lint]\n"
    shop.start(settings, LISTED[1])
    shop.write(settings, {"ship": SHIP, "gallery": GALLERY})
    assert '"my-org/shop#main.yml/gallery"' in map(str.strip, shop.run()[1].splitlines())


def test_a_new_unlisted_job_of_gocdnext_is_a_question(shop):
    pipeline = "name: release\nstages: [run]\njobs:\n  test: {stage: run, image: alpine, script: [make test]}\n"
    write_file(shop.root, ".gocdnext/release.yaml", pipeline)
    shop.start(entry(), {})
    pipeline += "  site: {stage: run, image: alpine, secrets: [FLY_API_TOKEN], script: [flyctl deploy]}\n"
    write_file(shop.root, ".gocdnext/release.yaml", pipeline)
    assert shop.ask() == ASKED


def test_a_new_unlisted_publisher_is_a_stated_assumption(shop):
    shop.start(entry(), {})
    shop.write(entry(), {"gallery": job(step("npm publish", "NPM_TOKEN"))})
    code, output = shop.run("--format", "markdown")
    assert (code, "Assumed:" in output, "main.yml/gallery" in output) == (0, True, True)
    assert "does not change production. To count a job, add it to `jobs` of" in output


@pytest.mark.parametrize(
    ("added", "name"),
    [("process: reviewed\n", ""), ("  my-org/mail: {jobs: [], process: reviewed}\n", " of `my-org/mail`")],
)
def test_a_change_to_reviewed_is_a_weakened_rule_without_any_effect(shop, added, name):
    shop.start(entry(), {})
    shop.write(entry() + added, {})
    code, _, (disabled,) = shop.check()
    assert (code, disabled.endswith(f"`process`{name} changes from `gated` to `reviewed`")) == (1, True)


def test_production_false_is_a_weakened_rule_also_for_an_unread_repository(shop):
    shop.start(*LISTED)
    shop.write(LISTED[0] + "  my-org/docs: {production: false}\n", LISTED[1])
    text = "the controls for the branches and changes of my-org/docs, because it has `production: false`"
    assert shop.check() == (1, set(), [text])


@pytest.mark.parametrize(("after", "has_error"), [("", True), (LISTED[0], False)])
def test_a_first_deployment_needs_another_entry_than_production_false(shop, after, has_error):
    before = "services:\n  my-org/shop: {production: false}\n"
    shop.start(before, {})
    shop.write(after or before, LISTED[1])
    code, output = shop.run()
    assert (code != 0, "declares `production: false`" in " ".join(output.split())) == (True, has_error)
