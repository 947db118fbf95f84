"""The functions of `auditor.api` give the results of the commands, and the examples in docs/reference/python.md work."""

import os
import re
import subprocess
import sys
import textwrap
import zipfile

import pytest

from auditor import api, errors, reports
from auditor.cli import cli
from auditor.cli.execution import run_guarded
from auditor.policy.scaffold import scaffold
from tests import auditing

PAGE = (auditing.ROOT / "docs/reference/python.md").read_text("utf-8")
EXAMPLES = re.findall(r"(?ms)^```python\n(.*?)^```$", PAGE)
PYTHON = os.environ.get("AUDITOR_TEST_PYTHON", sys.executable)
"""CI sets the interpreter of an installed wheel."""
GATE = ".gocdnext/prod.yaml"


def runtime(**options):
    return api.Runtime(as_of=auditing.AS_OF, offline=True, **options)


def command(*arguments):
    return run_guarded(cli, [*map(str, arguments), "--as-of", auditing.AS_OF, "--offline"])


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """Return a repository in which one person can approve a deployment."""
    monkeypatch.chdir(tmp_path)
    tree = auditing.lay(auditing.FIXTURES / "base/flow", None, tmp_path / "tree")
    (tree / GATE).write_text(re.sub(r"required: \d", "required: 1", (tree / GATE).read_text()))
    return tree


def test_the_documented_example_writes_the_same_report_as_the_command(folder, tmp_path):
    assert len(EXAMPLES[0].splitlines()) <= 10
    (tmp_path / "example.py").write_text(EXAMPLES[0])
    listed = subprocess.run([PYTHON, "-I", "example.py", folder], capture_output=True, text=True, check=True).stdout
    assert re.search(r"(?m)^duties\.gate_quorum \S+ .*1 approval", listed)
    page = (tmp_path / "report.html").read_bytes()
    time = re.search(rb"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", page)[0].decode()
    arguments = ["audit", folder, "--offline", "--as-of", time, "--format", "html=command.html"]
    assert subprocess.run([PYTHON, "-I", "-m", "auditor", *arguments], check=False).returncode == 1
    assert (tmp_path / "command.html").read_bytes() == page


def test_the_second_example_evaluates_the_example_organization(capsys):
    names = {}
    exec(EXAMPLES[1], names)
    assert re.fullmatch(r"[1-9]\d* jobs, [1-9]\d* findings\n", capsys.readouterr().out)
    assert {result.control.partition(".")[0] for result in names["report"].results} == {"duties"}


def test_the_stable_calls_outside_the_api_give_a_report(folder):
    (folder / "auditor.yaml").write_text("sources: {gocdnext: {}}\n")
    calls = textwrap.dedent(PAGE.partition("no other options:\n\n")[2])
    code = calls + "print(*(result.control for result in report.results if result.status == 'fail'))"
    failed = subprocess.run([PYTHON, "-I", "-c", code], cwd=folder, capture_output=True, text=True, check=True).stdout
    assert "duties.gate_quorum" in failed.split()


def test_the_page_names_each_function_and_option():
    assert [
        name for name in (*api.__all__, *api.Runtime.__struct_fields__) if not re.search(rf"[`.]{name}\b", PAGE)
    ] == []
    assert all(getattr(api, name).__doc__ for name in api.__all__)


def test_the_error_that_the_page_names_has_a_hint():
    error = errors.StoreError("The store is full.", "Prune it.")
    assert isinstance(error, errors.AuditorError)
    assert (str(error), error.hint) == ("The store is full.", "Prune it.")


def test_each_format_has_the_bytes_of_the_command(folder, tmp_path):
    assert run_guarded(cli, ["baseline", str(folder), "--offline"]) == 0
    (folder / GATE).write_text((folder / GATE).read_text().replace("manual", "push"))
    report = api.audit(folder, runtime())
    assert report.known
    assert command("audit", folder, *(f"--format={name}={name}.out" for name in reports.formats())) == report.exit_code
    for name in reports.formats():
        assert api.render(report, name) == (tmp_path / f"{name}.out").read_bytes(), name


def test_the_two_halves_give_the_report_of_an_audit(folder):
    expected = api.render(api.audit(folder, runtime(fail_on="low")), "json")
    api.write_evidence(api.collect(folder, runtime()), "evidence.json")
    for evidence in ("evidence.json", api.read_evidence("evidence.json")):
        assert api.render(api.evaluate(evidence, runtime(fail_on="low")), "json") == expected
    (folder / "report.json").write_bytes(expected)
    assert api.read_report(folder / "report.json").fail_on == "low"


def test_your_policies_are_found_in_the_audited_folder(folder):
    scaffold("team.stage_named", folder / "rules")
    with (folder / "auditor.yaml").open("a") as file:
        file.write("policies: [rules]\n")
    evidence = api.collect(folder, runtime())
    assert "team.stage_named" in api.evaluate(evidence, folder=folder).controls
    with pytest.raises(errors.EvidenceError, match="requires policies in rules"):
        api.evaluate(evidence)


def test_a_source_that_is_not_configured_has_a_hint(folder):
    with pytest.raises(errors.UsageError) as error:
        api.collect(folder, runtime(), sources="terraform")
    assert error.value.hint == "Add it to `sources` in auditor.yaml."


def test_runs_are_saved_and_exported(folder, tmp_path):
    notes = []
    shared = runtime(on_note=notes.append)
    first, second = (api.audit(folder, shared, store=tmp_path / "runs") for _ in range(2))
    assert (first.comparison, second.comparison.differences) == (None, [])
    assert any(note.startswith("Saved as run 2") for note in notes)
    bundle = api.export("evidence.zip", store=tmp_path / "runs")
    assert (bundle.runs, bundle.changes, bundle.is_signed) == (2, None, False)
    assert "index.html" in zipfile.ZipFile("evidence.zip").namelist()


def test_a_check_returns_the_regressions(tmp_path):
    tree = auditing.lay(auditing.FIXTURES / "base/flow", None, tmp_path / "tree")
    git = ["git", "-C", tree, "-c", "user.name=a", "-c", "user.email=a@example.com"]
    for arguments in (["init", "-q"], ["add", "."], ["commit", "-qm", "Start", "--allow-empty"]):
        subprocess.run([*git, *arguments], check=True)
    (tree / GATE).write_text(re.sub(r"required: \d", "required: 1", (tree / GATE).read_text()))
    comparison = api.check(tree, runtime(), base="HEAD").comparison
    assert comparison.exit_code == 1
    assert "duties.gate_quorum" in {difference.control for difference in comparison.differences}


def test_the_outermost_block_releases_the_resources():
    with api.Runtime(demo=True) as outer:
        with outer:
            copy = outer.demo_folder
        assert copy.is_dir()
    assert not copy.exists()
    with outer:
        assert outer.demo_folder.is_dir()


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda: api.audit("missing"), "missing: no such folder"),
        (lambda: api.Runtime(jobs=-1), "out of range"),
        (lambda: api.audit(runtime=api.Runtime(demo=True), imports="missing.sarif"), "--import missing.sarif"),
        (lambda: api.Runtime(fail_on="severe"), "not a severity"),
        (
            lambda: api.audit(runtime=api.Runtime(demo=True, controls="duties.none")),
            "there is no control `duties.none`",
        ),
        (lambda: api.audit(runtime=api.Runtime(demo=True), publish="github"), "not a list of destinations"),
        (lambda: api.render(None, "htm"), "there is no such format"),
        (lambda: api.evaluate("missing.json"), "missing.json"),
        (lambda: api.check(runtime=api.Runtime(config="auditor.yaml")), "merge base"),
        (lambda: api.export(signing=api.Signing(private_key="missing.pem")), "missing.pem: cannot read"),
    ],
)
def test_a_wrong_argument_has_a_message_and_a_next_step(call, message):
    with pytest.raises(errors.AuditorError, match=re.escape(message)) as error:
        call()
    assert error.value.hint
