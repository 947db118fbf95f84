"""A team declares a service in one line, and the commands follow its row."""

import json
import shutil

import pytest

from auditor.cli import run
from tests.analysis.readiness.folders import DEPLOYMENT, build, write_shop
from tests.compare.check.clones import ASSUME_REVIEW, commit

FOLDERS = {"services/api/Dockerfile": "", "services/web/Dockerfile": ""}
PUSHED = FOLDERS | {".github/workflows/build.yml": build("api", "web")}
API = {"k8s/api.yaml": DEPLOYMENT.replace("NAME", "api")}
APPROVAL = "reason: Later., requested_by: ana, approved_by: ben, expires: 2027-03-01"


def require(name, mark="rollouts"):
    return f'controls: {{parameters: {{readiness.required: {{services: ["{name}"], prerequisites: [{mark}]}}}}}}\n'


@pytest.fixture
def shop(tmp_path, monkeypatch, capfd):
    """Return a function that writes files, runs a command, and returns its exit code and output."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)

    def command(files, *arguments):
        write_shop(tmp_path, files)
        code = run([*arguments, "--offline", *(() if "init" in arguments else ("--as-of", "2026-12-01T00:00:00Z"))])
        return code, "".join(capfd.readouterr())

    return command


def required(shop, files):
    results = json.loads(shop(files, "audit", "--format", "json", "-q")[1])["results"]
    return {each["subject"]: each["status"] for each in results if each["control"] == "readiness.required"}


def test_explain_prints_the_lines_that_confirm_and_remove_an_assumed_row(shop):
    assert "web (assumed)" in shop(FOLDERS, "explain", "signatures")[1]

    _, output = shop({}, "explain", "web")
    confirming, removing = (line for line in output.splitlines() if line.startswith("  acme/shop:web: "))

    assert "assumed to run" not in shop({"auditor.yaml": f"services:\n{confirming}\n"}, "explain", "web")[1]
    assert "There is no control or service" in shop({"auditor.yaml": f"services:\n{removing}\n"}, "explain", "web")[1]


def test_init_proposes_an_entry_for_each_folder_that_has_none(shop):
    _, output = shop(PUSHED | {"auditor.yaml": "services: {acme/shop:api: {path: services/api}}"}, "init", "--services")

    assert "\n  acme/shop:api: {path: services/api}\n" in output
    assert "\n  # acme/shop:web: {path: services/web}  # assumed" in output


@pytest.mark.parametrize(
    ("entry", "message"),
    [
        ("acme/shop:api: {path: services/apii}", "Did you mean `services/api`?"),
        ("acme/shop:api: {path: ../other}", "outside of its repository"),
        ("acme/shop:api: {path: services/api, jobs: []}", "cannot have `jobs`"),
        ("acme/shop:api: {path: services/api, production: false}", "cannot have `path`"),
        ("acme/shop:api: {}", "needs `path`"),
        ("acme/shop:api: services/api", "needs `path`"),
        ("acme/shop: {path: services/api}", "acme/shop:api"),
        ("acme/shopp:api: {path: services/api}", "Did you mean `acme/shop`?"),
    ],
)
def test_a_wrong_entry_is_reported_with_its_line(shop, entry, message):
    code, output = shop(FOLDERS | {"auditor.yaml": f"services:\n  {entry}\n"}, "audit")

    assert code == 2
    assert "auditor.yaml:2" in output
    assert message in " ".join(output.split())


def test_an_assumed_row_never_fails_the_requirement(shop):
    files = PUSHED | API | {"k8s/web.tmpl": DEPLOYMENT.replace("NAME", "web")}
    api, web = "acme/shop#readiness/api/rollouts", "acme/shop#readiness/web/rollouts"

    assert required(shop, files | {"auditor.yaml": require("acme/shop")}) == {api: "fail"}
    assert required(shop, {"auditor.yaml": require("*")}) == {api: "fail", web: "unknown"}
    entry = "services: {acme/shop:web: {path: services/web}}\n"
    assert required(shop, {"auditor.yaml": require("*") + entry}) == {api: "fail", web: "fail"}


@pytest.mark.parametrize("former", ["acme/shop#readiness/rollouts", "acme/shop#readiness/api/rollouts"])
def test_upgrade_maps_the_ids_of_rows_that_split_or_get_a_name(shop, tmp_path, former):
    files = PUSHED | API | {"k8s/web.yaml": DEPLOYMENT.replace("NAME", "web")}
    waiver = f"waivers:\n  - {{control: readiness.required, subject: '{former}', {APPROVAL}}}\n"
    entry = "services: {acme/shop:orders: {path: services/api, images: [ghcr.io/acme/api]}}\n"
    shop(files | {"auditor.yaml": require("*") + entry + waiver}, "upgrade")

    assert required(shop, {}) == {
        "acme/shop#readiness/orders/rollouts": "waived",
        "acme/shop#readiness/web/rollouts": "fail" if "api" in former else "waived",
    }


def check(shop, folder, before, change):
    """Return the exit code and the comparison for a change."""
    commit(write_shop(folder, before), "begin")
    change()
    code, output = shop({}, "check", "--base", "HEAD", "--format", "json", "-q", *ASSUME_REVIEW)
    return code, json.loads(output)["comparison"]


def test_check_reports_a_removed_row_as_a_weaker_rule(shop, tmp_path):
    entry = {"auditor.yaml": "services: {acme/shop:web: {production: false}}"}
    code, comparison = check(shop, tmp_path, PUSHED, lambda: write_shop(tmp_path, entry))

    assert code != 0
    assert comparison["settings"][0]["switches_off"] == [
        "the marks of acme/shop:web, because it has `production: false`"
    ]


@pytest.mark.parametrize("is_updated", [True, False])
def test_check_follows_a_folder_only_if_the_change_updates_its_entry(shop, tmp_path, is_updated):
    entry = "services: {acme/shop:web: {path: services/web}}"
    before = FOLDERS | API | {"auditor.yaml": entry, ".github/CODEOWNERS": "* @acme/team\n"}

    def move():
        shutil.move(tmp_path / "services/web", tmp_path / "site")
        write_shop(tmp_path, {"auditor.yaml": entry.replace("services/web", "site")} if is_updated else {})

    commit(write_shop(tmp_path, before), "begin")
    move()

    assert shop({}, "check", "--base", "HEAD", *ASSUME_REVIEW)[0] == (0 if is_updated else 2)


def test_check_pairs_a_new_folder_with_no_other_service(shop, tmp_path):
    before = {"services/api/Dockerfile": "", "auditor.yaml": require("acme/shop"), **API}
    code, comparison = check(shop, tmp_path, before, lambda: write_shop(tmp_path, FOLDERS))

    assert (code, comparison.get("marks"), comparison["differences"]) == (0, None, [])


def test_a_repository_that_deploys_one_of_its_assumed_rows_still_fails_the_requirement(shop):
    deploy = (
        "on: {push: {branches: [main]}}\njobs: {deploy: {runs-on: x, environment: production, steps: [{run: COMMAND}]}}"
    )
    command = "'kubectl -n prod set image deployment/shop app=${{ vars.IMAGE }}:latest'"
    files = {
        ".github/workflows/deploy.yml": deploy.replace("COMMAND", command),
        "auditor.yaml": require("acme/shop", "digests"),
    }

    assert required(shop, FOLDERS | files) == {"acme/shop#readiness/digests": "fail"}


def test_the_page_marks_an_assumed_row_and_keeps_its_link(shop):
    _, page = shop(FOLDERS, "audit", "--format", "html", "-q")

    assert '<a href="#service=web"><bdi>web</bdi></a> (assumed)' in page
    assert "acme/shop:web: {path: services/web}" in page
