"""`auditor init` and `auditor doctor` lead to a working setup, which a team can adopt step by step."""

import json
import re
import shutil
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

import pytest
import yaml

from auditor import config
from auditor.collect.runner import create_tasks
from auditor.collectors.github.setup import PARAMETERS
from tests import auditing, real
from tests.helpers import screen
from tests.helpers.repositories import git

FILE = Path("auditor.yaml")


@pytest.fixture
def shop(auditor, tmp_path):
    """Create the repository of the tutorial in the current folder, without a remote."""
    shutil.copytree(auditing.FIXTURES / "tutorial", tmp_path, dirs_exist_ok=True)
    git(tmp_path, "init", "-q", "-b", "main")
    return tmp_path


def edit(path, old, new):
    assert old in Path(path).read_text()
    Path(path).write_text(Path(path).read_text().replace(old, new))


def links(text):
    return {
        url.partition("?")[0]: dict(parse_qsl(urlsplit(url).query)) for url in re.findall(r"https://\S+\?\S+", text)
    }


@pytest.mark.parametrize("remote", ["https://github.com/acme/shop.git", "git@github.com:acme/shop"])
def test_init_writes_the_remote_and_no_guesses(auditor, shop, remote):
    git(shop, "remote", "add", "origin", remote)
    settings = yaml.safe_load(auditor("init", "--stdout").out)
    assert settings["sources"]["github"] == {"repositories": ["acme/shop"]}
    assert settings["scope"] == {"production": {"namespaces": ["prod"]}}
    hosted = yaml.safe_load(auditor("init", "--stdout", "--github", "acme/*").out)
    assert (hosted["scope"], "allow_unknown" in hosted) == (None, False)


@pytest.mark.parametrize(
    ("host", "site"), [("git.example.com", "git.example.com"), ("acme.ghe.com", "acme.ghe.com"), ("gitlab.com", "")]
)
def test_other_hosts_get_no_token_without_a_decision(auditor, shop, host, site):
    """Their source is a comment. Without the comment sign, `auditor doctor` links to their forms."""
    git(shop, "remote", "add", "origin", f"https://{host}/acme/shop.git")
    auditor("init")
    assert "github" not in yaml.safe_load(FILE.read_text())["sources"]
    FILE.write_text(FILE.read_text().replace("# github: ", "github: "))
    forms = ["settings/personal-access-tokens/new", "organizations/acme/settings/apps/new"] if site else []
    assert list(links(auditor("doctor", "--offline").out)) == [f"https://{site}/{form}" for form in forms]


def test_values_of_the_pipeline_are_not_copied(auditor, shop):
    """Each audit reads them from the job, and renders the chart with an example for each variable."""
    real.needs_helm()
    (shop / "chart/templates").mkdir(parents=True)
    (shop / "chart/Chart.yaml").write_text("name: shop\nversion: 0.1.0\n")
    manifest = Path("k8s/shop.yaml").rename("chart/templates/shop.yaml")
    manifest.write_text(re.sub("@sha256.*", ":{{ .Values.image.tag }}", manifest.read_text()))
    command = "helm upgrade -i shop ./chart -n prod --set image.tag=${{ github.sha }}"
    edit(".github/workflows/deploy.yml", "kubectl apply -n prod -f k8s/", command)
    auditor("init")
    assert yaml.safe_load(FILE.read_text())["sources"]["helm"] == {"charts": [{"path": "chart"}]}
    [chart] = auditing.collect(shop).chart.values()
    assert [container.image for container in chart.containers] == ["ghcr.io/acme/shop:1.0.0"]


def test_doctor_links_to_forms_with_all_read_permissions(auditor, shop):
    git(shop, "remote", "add", "origin", "https://github.com/acme/shop.git")
    token, app = links(auditor("doctor", "--offline").out).values()
    assert (token["target_name"], token["members"], app["checks"], "checks" in token) == ("acme", "read", "read", False)
    sources = "".join(path.read_text() for path in (auditing.ROOT / "auditor/collectors/github").rglob("*.py"))
    needed = re.findall(r'"([A-Z][a-z]+(?:[ -][a-z]+)*: read(?: \(of the organization\))?)"', sources)
    assert set(needed) == PARAMETERS.keys()
    assert {app[name] for name in PARAMETERS.values()} == {"read"}


def test_lines_of_doctor_can_be_pasted(auditor, shop):
    git(shop, "remote", "add", "origin", "https://github.com/acme/shop.git")
    start = "sources:\n  repository: {path: .}\n"
    FILE.write_text(start)
    lines = re.findall(r"Add below `sources:`\n((?:  .*\n)+)", auditor("doctor", "--offline").out)
    assert "  github: {repositories: [acme/shop]}\n" in lines
    assert any("manifests: [k8s/]" in line for line in lines)
    for line in lines:
        FILE.write_text(start + line)
        assert len({task.name for task in create_tasks(config.load(FILE))}) == 2


def test_printed_waiver_can_be_appended(auditor, shop):
    auditor("init", "--store", shop / "runs")
    waiver = auditor("explain", "duties.production_gated", "deploy", "--waiver").out
    for value in ("Replaced in March", "ana", "ben"):
        waiver = waiver.replace("TODO", value, 1)
    FILE.write_text(FILE.read_text() + waiver)
    results = json.loads(auditor("audit", "--no-store", "--format", "json").out)["results"]
    assert [result["status"] for result in results if result["control"] == "duties.production_gated"] == ["waived"]


@pytest.mark.parametrize(("is_chosen", "code"), [(False, 1), (True, 0)])
def test_choice_only_reports_the_prerequisites(auditor, shop, is_chosen, code):
    """It applies to `audit` and `check`. A finding about access fails both."""
    auditor("init")
    edit(FILE, "  production:\n", "  production:\n    images: [ghcr.io/acme/*]\n")
    if is_chosen:
        edit(FILE, "# controls:\n#   advise", "controls:\n  advise")
    output = auditor("audit").out
    [marks] = screen.read_marks(output).values()
    assert (marks[4], " postponed · " in output) == ("!" if is_chosen else "✕", is_chosen)
    auditor("baseline")
    git(shop, "add", "-A")
    git(shop, "commit", "-q", "-m", "Start")
    manifest = Path("k8s/shop.yaml")
    manifest.write_text(re.sub("@sha256.*", ":latest", manifest.read_text()))
    assert [auditor(command).code for command in ("audit", "check")] == [code, code]
    edit(".github/workflows/deploy.yml", "  push:\n", "  pull_request:\n  push:\n")
    assert [auditor(command).code for command in ("audit", "check")] == [1, 1]


def test_values_in_quotes_are_read(auditor, shop):
    parameters = "{duties.two_people_at_least: {minimum: '3'}, migrations.expand_contract: {older: 'true'}}"
    FILE.write_text(f"controls: {{parameters: {parameters}}}\n")
    controls = json.loads(auditor("audit", "--format", "json").out)["controls"]
    assert controls["duties.two_people_at_least"]["values"]["minimum"] == 3
    assert controls["migrations.expand_contract"]["values"]["older"] is True
    FILE.write_text("sources: {github: {repositories: [a/b], files: 'true'}}\n")
    assert create_tasks(config.load(FILE))[0].options.files is True


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("controls:\n  ignore:\n    - duties.*\n    - signatures", "Did you mean `signatures.*`?"),
        ("controls:\n  parameters:\n    duties.gate_qorum: {}", "there is no control"),
        ("controls:\n  parameters:\n    duties.gate_quorum:\n      minimun: 3", "has no parameter"),
        ("controls:\n  parameters:\n    duties.gate_quorum:\n      minimum: '0'", ": 0 is less than"),
        ("allow_unknown:\n  - duties.*\n  - nothing", "there is no control"),
        ("waivers:\n  - control: duties.gate_quorum\n    subject: a\n    expires: soon", "must be a date"),
        ("fail_on: high\nsources: {kubernetes: [{context: a}, {context: b}]}", "two different connections"),
        ("store:\n  place: s4://bucket", "not a valid location"),
        ("store:\n  place: s3://", "names no bucket"),
        ("fail_on: high\nbaseline: k8s", "must be a file"),
    ],
)
def test_errors_name_their_line(auditor, shop, text, message):
    FILE.write_text(text)
    outcome = auditor("audit", "--offline")
    assert outcome.code == 2
    assert f"auditor.yaml:{len(text.splitlines())}: " in outcome.err
    assert message in outcome.err


def test_examples_of_the_guide_are_valid(auditor, shop):
    examples = re.findall(r"(?ms)^```yaml\n(.*?)^```$", (auditing.ROOT / "docs/guides/adopt.md").read_text())
    assert len(examples) >= 2
    for example in examples:
        FILE.write_text(example)
        assert auditor("doctor", "--offline").code == 0, example
