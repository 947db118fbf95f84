"""Commands as users run them: output streams, exit codes and messages."""

import json
import re
from pathlib import Path

import pytest

from tests.helpers import screen

CONFIG = "organization: my-org\nsources:\n  repository: {path: .}\n"


@pytest.fixture
def project(tmp_path):
    """Return the current folder, which contains an auditor.yaml and a CODEOWNERS file."""
    (tmp_path / ".github").mkdir()
    (tmp_path / ".github/CODEOWNERS").write_text("* @my-org/a @my-org/b\n")
    (tmp_path / "auditor.yaml").write_text(CONFIG)
    return tmp_path


def test_version(auditor):
    """`--version` prints the name and the version."""
    got = auditor("--version")
    assert got.code == 0
    assert got.out.startswith("auditor ")


def test_misspelled_command_gets_a_suggestion(auditor):
    """Usage errors have exit code 2."""
    got = auditor("adit")
    assert got.code == 2
    assert "Did you mean `audit`?" in got.err


def test_empty_folder(auditor):
    """If there is nothing to evaluate, the exit code is 4, not 0."""
    assert auditor("audit").code == 4


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("sources: {repositry: {path: .}}\n", "Did you mean `repository`?"),
        ("sources: {repository: {pth: .}}\n", "auditor.yaml:1: unknown key `pth`"),
        ("sources: {jenkins: {images: [x]}}\n", "unknown source `jenkins`"),
        ("controls: {ignore: [duties.gate_qourum]}\n", "Did you mean `duties.gate_quorum`?"),
        ("allow_unknown: [dutys.x]\n", "allow_unknown: there is no control `dutys.x`"),
        (
            'waivers: [{control: duties.gate_quorum, authors: ["renovate[bot]"]}]\n',
            "a waiver for duties.gate_quorum cannot have `authors`",
        ),
        ("waivers: [{control: duties.no_direct_pushes, approvers: [a]}]\n", "cannot have `approvers`"),
        ("waivers: [{control: duties.gate_quorm, subject: x}]\n", "Did you mean `duties.gate_quorum`?"),
        ("controls: {parameters: {duties.gate_quorum: {minimun: 3}}}\n", "no parameter `minimun`"),
        ("controls: {parameters: {duties.gate_quorum: {minimum: many}}}\n", "duties.gate_quorum.minimum"),
    ],
)
def test_invalid_configuration_stops_the_run(auditor, tmp_path, text, message):
    """The exit code is 2, the message contains the location or a suggestion, and there is no report."""
    (tmp_path / "auditor.yaml").write_text(text)
    got = auditor("audit")
    assert got.code == 2
    assert message in got.err
    assert got.out == ""


def test_configuration_in_a_parent_folder(auditor, project, monkeypatch):
    """In a Git repository, auditor.yaml is searched up to the root of the repository. The report names it."""
    (project / "services/pay").mkdir(parents=True)
    monkeypatch.chdir(project / "services/pay")
    assert "without auditor.yaml" in auditor("audit", "-v").out
    (project / ".git").mkdir()
    (project / ".git/HEAD").write_text("ref: refs/heads/main\n")
    assert re.search(r"(?m)^Scope: .* with auditor\.yaml on ", auditor("audit", "-v").out)
    (project / "auditor.yaml").write_text("sorces: {}\n")
    assert "../../auditor.yaml:1: unknown key `sorces`" in auditor("audit").err


def test_audit_of_another_folder(auditor, project, monkeypatch):
    """`audit PATH` gives the same report as `audit` in PATH. Paths of report files are relative to the current
    folder."""
    inside = auditor("audit", "--format", "json", "--as-of", "2026-11-24").out
    (project.parent / "elsewhere").mkdir(exist_ok=True)
    monkeypatch.chdir(project.parent / "elsewhere")
    auditor("audit", str(project), "--format", "json=report.json", "--as-of", "2026-11-24")
    assert Path("report.json").read_text() == inside


@pytest.mark.parametrize(
    ("path", "problem"),
    [
        ("nowhere", "no such folder"),
        ("auditor.yaml", "auditor audit -c auditor.yaml"),
        (".github/CODEOWNERS", "not a folder"),
    ],
)
def test_path_must_be_a_folder(auditor, project, path, problem):
    """Otherwise, the exit code is 2, and the message says what to do."""
    got = auditor("audit", path)
    assert got.code == 2
    assert problem in got.err


def test_only_one_format_on_stdout(auditor, project):
    """Two formats without a file are an error."""
    got = auditor("audit", "--format", "json", "--format", "csv")
    assert got.code == 2
    assert "Only one format can be written to stdout" in got.err


def test_reports_in_files(auditor, project):
    """If all reports are written to files, stdout is empty, and stderr ends with the verdict."""
    got = auditor("audit", "--format", "json=a.json", "--format", "html=a.html")
    assert got.out == ""
    assert "Wrote a.json" in got.err
    assert got.err.splitlines()[-1].startswith("Passed: ")
    assert json.loads((project / "a.json").read_text())["schema_version"] == "3"
    assert (project / "a.html").read_text().startswith("<!doctype html>")


def test_failed_write_keeps_the_old_file(auditor, project, monkeypatch):
    """If the disk is full, the exit code is 2, the old file is unchanged, and no temporary file is left."""
    import os

    (project / "out.json").write_text("old")

    def full(_descriptor):
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    before = sorted(path.name for path in project.iterdir())
    got = auditor("audit", "--format", "json=out.json")
    assert got.code == 2
    assert "out.json: cannot write the file: No space left on device" in got.err
    assert (project / "out.json").read_text() == "old"
    assert sorted(path.name for path in project.iterdir()) == before


@pytest.mark.slow
def test_audit_equals_collect_and_evaluate(auditor, project):
    """With the same time, both give the same report, byte for byte. So does `auditor report`."""
    time = ("--as-of", "2026-11-24T14:30:00Z")
    whole = auditor("audit", *time, "--format", "json")
    assert auditor("collect", *time, "-o", "evidence.json").code == 0
    apart = auditor("evaluate", "evidence.json", "--format", "json")
    assert apart.out == whole.out
    assert apart.code == whole.code
    (project / "report.json").write_text(whole.out)
    assert auditor("report", "report.json", "--format", "json").out == whole.out
    texts = auditor("report", "report.json", "-v").out, auditor("audit", *time, "-v").out
    assert len({re.sub(r"(?m)^Next: .*", "", each) for each in texts}) == 1


def test_evaluate_refuses_a_configuration_that_changes_collection(auditor, project):
    """Evidence cannot be evaluated with a configuration that would collect different data. Other settings can
    differ."""
    auditor("collect", "-o", "evidence.json")
    (project / "other.yaml").write_text(CONFIG + "scope: {production: {namespaces: [live]}}\n")
    got = auditor("evaluate", "evidence.json", "-c", "other.yaml")
    assert got.code == 2
    assert "different `scope.production.namespaces`" in got.err
    (project / "other.yaml").write_text(
        CONFIG + "controls: {parameters: {duties.code_owners_cover_risk: {paths: [auth/**]}}}\n"
    )
    assert "duties.code_owners_cover_risk.paths`" in auditor("evaluate", "evidence.json", "-c", "other.yaml").err
    (project / "other.yaml").write_text(CONFIG + "fail_on: critical\n")
    assert auditor("evaluate", "evidence.json", "-c", "other.yaml", "--format", "json").code != 2


@pytest.mark.parametrize("text", ["", "{", "[]", '{"schema_version": "9"}', "nonsense"])
@pytest.mark.parametrize("command", ["evaluate", "report"])
def test_invalid_documents_are_refused(auditor, tmp_path, command, text):
    """The exit code is 2, and the message names the file. There is no traceback."""
    (tmp_path / "x.json").write_text(text)
    got = auditor(command, "x.json")
    assert got.code == 2
    assert got.err.startswith("auditor: x.json")
    assert "Traceback" not in got.err


def test_options_from_the_environment(auditor, project, monkeypatch):
    """Each option can also be set as AUDITOR_NAME."""
    monkeypatch.setenv("AUDITOR_FORMAT", "csv")
    monkeypatch.setenv("AUDITOR_AS_OF", "2026-01-02T03:04:05Z")
    got = auditor("audit")
    assert got.out.startswith('"control",')
    assert "2026-01-02T03:04:05Z" in got.out


def test_invalid_time_is_a_usage_error(auditor, project):
    """`--as-of` requires an RFC 3339 time."""
    assert auditor("audit", "--as-of", "yesterday").code == 2


def test_init_writes_a_valid_configuration(auditor, tmp_path):
    """An existing file is not replaced without `--force`."""
    (tmp_path / "charts/app").mkdir(parents=True)
    (tmp_path / "charts/app/Chart.yaml").write_text("name: app\nversion: 1.0.0\n")
    assert auditor("init").code == 0
    assert auditor("audit", "--format", "json").code in {0, 1, 3, 4}
    again = auditor("init")
    assert again.code == 2
    assert "--force" in again.err


@pytest.mark.parametrize("name", ["evidence", "report", "config"])
def test_schemas(auditor, name):
    """Each document has a JSON Schema."""
    assert "$defs" in json.loads(auditor("schema", name).out)


def test_explain_and_controls(auditor):
    """The controls can be listed as text, as JSON and by framework, and each can be explained. A misspelled control
    gets a suggestion."""
    assert "duties.gate_quorum" in auditor("controls").out
    assert "duties.gate_quorum" in json.loads(auditor("controls", "--format", "json", "--family", "duties").out)
    assert "CC8.1" in auditor("controls", "--framework", "soc2").out
    assert "How to fix it" in auditor("explain", "duties.gate_quorum").out
    wrong = auditor("explain", "duties.gate_qourum")
    assert wrong.code == 2
    assert "Did you mean `duties.gate_quorum`?" in wrong.err


def test_doctor_reports_engines_and_sources(auditor, project):
    """The output lists the policy engines and the configured sources."""
    got = auditor("doctor")
    assert got.code == 0
    assert "Embedded Rego engine: regorus" in got.out
    assert "sources repository" in got.out


@pytest.mark.parametrize(
    ("text", "is_assumed"), [("waivers: []", True), ("scope: {production: {secrets: [A]}}", False)]
)
def test_configuration_without_sources_and_scope_lists_the_default_scope(auditor, tmp_path, text, is_assumed):
    (tmp_path / "auditor.yaml").write_text(text)
    path = tmp_path / ".github/workflows/deploy.yml"
    path.parent.mkdir(parents=True)
    path.write_text("on: push\njobs: {a: {runs-on: ubuntu-24.04, steps: [{run: kubectl apply -f a -n prod}]}}\n")
    assert ("scope: {production: {secrets:" in auditor("audit", "--offline", "-v").out) == is_assumed


def test_configuration_without_sources(auditor, tmp_path):
    """Nothing is read, so `audit` and `doctor` name the reason and the next step."""
    (tmp_path / "auditor.yaml").write_text("scope: {production: {namespaces: [shop]}}\n")
    got = auditor("audit")
    assert got.code == 4
    assert "auditor.yaml: there are no `sources`, so no file or system is read. To print" in got.err
    got = auditor("doctor")
    assert got.code == 2
    assert "✕ auditor.yaml: there are no `sources`" in got.out


@pytest.mark.parametrize(
    ("source", "path"),
    [
        ("repository: {path: [., gone]}", "gone"),
        ("repository: {path: ., migrations: [{path: db/sql}]}", "db/sql"),
        ("gocdnext: {path: pipelines}", "pipelines"),
        ("github_actions: {path: ci/workflows}", "ci/workflows"),
        ("kubernetes: {manifests: ['clusters/*']}", "clusters/*"),
        ("helm: {charts: [{path: charts/web}]}", "charts/web"),
        ("terraform: {paths: [infra]}", "infra"),
    ],
)
def test_doctor_reports_missing_paths(auditor, tmp_path, source, path):
    """A path in auditor.yaml that does not exist is a problem, until it exists."""
    (tmp_path / "auditor.yaml").write_text(f"organization: o\nsources: {{{source}}}\n")
    got = auditor("doctor")
    assert got.code == 2
    assert f"✕ sources.{source.partition(':')[0]}: There is no file or folder {path}. Correct" in got.out
    (tmp_path / path.replace("*", "prod")).mkdir(parents=True)
    assert "There is no file" not in auditor("doctor").out


@pytest.mark.parametrize(("system", "other"), [("github_actions", "gocdnext"), ("gocdnext", "github_actions")])
def test_doctor_recommends_no_second_ci_system(auditor, tmp_path, system, other):
    (tmp_path / "pipelines").mkdir()
    (tmp_path / "auditor.yaml").write_text(f"organization: o\nsources: {{{system}: {{path: pipelines}}}}\n")
    got = auditor("doctor").out
    assert "sources.github in auditor.yaml" in got
    assert f"sources.{other}" not in got


def test_c_locale_gets_ascii(auditor, monkeypatch):
    """`explain` and `doctor` replace signs that the locale does not support."""
    monkeypatch.setenv("LC_ALL", "C")
    assert auditor("explain", "duties.gate_quorum").out.isascii()
    assert auditor("doctor").out.isascii()


def test_exit_zero_changes_only_the_exit_code(auditor, project):
    """The output is the same."""
    (project / ".github/CODEOWNERS").write_text("")
    plain, zero = auditor("audit"), auditor("audit", "--exit-zero")
    assert plain.code == 1
    assert zero.code == 0
    assert plain.out == zero.out


def test_missing_document_is_named_once(auditor):
    """The message contains the name of the file only once."""
    for command in ("evaluate", "report"):
        assert auditor(command, "nope.json").err == "auditor: nope.json: no such file or directory\n  Check the path.\n"


def test_misspelled_control_names_the_option(auditor):
    """The message does not blame auditor.yaml for a value from the command line."""
    assert "--control: there is no control `tem.*`" in auditor("audit", "--demo", "--control", "tem.*").err


def test_policy_new_creates_a_folder_that_is_already_configured(auditor, tmp_path):
    """Users can add `policies` to auditor.yaml before they create the first control."""
    Path("auditor.yaml").write_text("policies: [first]\n")
    created = auditor("policy", "new", "team.named", "--dir", "first")
    assert (created.code, len(list(Path("first").rglob("named*.rego")))) == (0, 2)
    assert "policies:" not in created.err


def test_policy_test_runs_only_the_tests_of_the_user(auditor):
    Path("auditor.yaml").write_text("policies: [mine]\n")
    auditor("policy", "new", "team.named", "--dir", "mine")
    tested = auditor("policy", "test", "--coverage")
    assert (tested.code, tested.out, tested.err) == (0, "", "3 passed, 0 failed\n")


def test_first_fix_names_direct_access_to_a_cluster(auditor, tmp_path):
    folder = tmp_path / "gitops/prod"
    folder.mkdir(parents=True)
    (folder / "web.yaml").write_text(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: prod}\n"
        "spec: {template: {spec: {containers: [{name: web, image: ghcr.io/acme/web:1}]}}}\n---\n"
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: edit, namespace: prod}\n"
        "subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: developers}]\n"
        "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}\n"
    )
    (folder.parent / "app.yaml").write_text(
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web, namespace: argocd}\nspec:\n"
        "  source: {repoURL: https://github.com/acme/gitops.git, targetRevision: main, path: prod}\n"
        "  destination: {server: https://kubernetes.default.svc, namespace: prod}\n  syncPolicy: {automated: {}}\n"
    )
    first = screen.read_problems(auditor("audit", str(folder.parent), "--offline").out)[0]
    assert re.match(r"Group `developers` can change production .* --> prod/web.yaml:9 ", first)


@pytest.mark.slow
def test_policy_new_says_how_to_enable_the_control(auditor, tmp_path):
    """Its folder must be listed in auditor.yaml. Built-in control families are refused."""
    assert "policies: [mine]" in auditor("policy", "new", "team.named", "--dir", "mine").err
    (tmp_path / "auditor.yaml").write_text("policies: [mine]\n")
    assert "policies:" not in auditor("policy", "new", "team.other", "--dir", "mine").err
    assert auditor("policy", "check").code == 0
    refused = auditor("policy", "new", "duties.mine", "--dir", "mine")
    assert refused.code == 2
    assert "built in" in refused.err
    assert not (tmp_path / "mine/duties").exists()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("is_array(job.images)", "is_array(job.stagee)"),
        ("reads: [job.name,", "reads: [job.stagee,"),
        ("job := input.job[id]\n\tis_array(job.images)", "job := input.job[id]\n\tjob.stagee != 1"),
    ],
)
def test_unknown_fact_field_is_refused(auditor, tmp_path, old, new):
    """A misspelled field is always undefined in Rego, so the control would always pass."""
    auditor("policy", "new", "team.named", "--dir", "mine")
    (tmp_path / "auditor.yaml").write_text("policies: [mine]\n")
    policy = tmp_path / "mine/team/named.rego"
    policy.write_text(policy.read_text().replace(old, new))
    for command in (("policy", "check"), ("audit",)):
        got = auditor(*command)
        assert got.code != 0
        assert "`job` has no field `stagee` (Did you mean `stage`?)" in got.out + got.err


@pytest.mark.slow
def test_an_audit_stops_if_a_policy_reads_a_removed_field(auditor, tmp_path):
    auditor("policy", "new", "team.named", "--dir", "mine")
    (tmp_path / "auditor.yaml").write_text("policies: [mine]\n")
    policy = tmp_path / "mine/team/named.rego"
    policy.write_text(
        policy.read_text() + "\n_raised if {\n\tsome _, gate in input.gate\n\tcount(gate.overrides) > 0\n}\n"
    )
    audit = auditor("audit", "--offline")
    assert audit.code == 2
    assert "`gate.overrides` was removed. Read `quorum_override`" in audit.err


def test_report_lists_assumptions(auditor):
    """Without auditor.yaml, the report contains the lines that declare the assumed settings."""
    assert 'scope: {production: {secrets: ["PROD_*", "COSIGN_*"]}}' in auditor("audit", "-v").out.replace("\n    ", " ")


def test_swapped_documents_are_recognized(auditor, project):
    """If `evaluate` gets a report, or `report` gets evidence, the message contains the correct command."""
    auditor("collect", "-o", "evidence.json")
    auditor("audit", "--format", "json=report.json")
    assert (
        auditor("evaluate", "report.json").err
        == "auditor: report.json: this is a report\n  To convert a report, run `auditor report report.json`.\n"
    )
    assert (
        auditor("report", "evidence.json").err
        == "auditor: evidence.json: this is an evidence file\n  To evaluate it, run `auditor evaluate evidence.json`.\n"
    )


@pytest.mark.parametrize(
    "arguments",
    [
        ("report", "x.json", "-c", "a.yaml"),
        ("report", "x.json", "--as-of", "2026-01-01"),
        ("schema", "config", "-c", "a.yaml"),
        ("controls", "--as-of", "2026-01-01"),
        ("verify", "x.zip", "--engine", "opa"),
    ],
)
def test_options_without_effect_are_refused(auditor, arguments):
    """A command has only the global options that affect it."""
    got = auditor(*arguments)
    assert (got.code, got.out) == (2, "")
    assert "No such option" in got.err
    assert arguments[-2] in got.err


@pytest.mark.parametrize("command", ["audit", "collect", "export", "changes"])
@pytest.mark.parametrize("option", ["--record", "--replay"])
def test_the_demo_refuses_other_responses(auditor, tmp_path, command, option):
    got = auditor(command, "--demo", option, "responses")
    assert (got.code, list(tmp_path.iterdir())) == (2, [])
    assert f"--demo cannot be combined with {option}" in got.err


def test_environment_can_contain_options_of_other_commands(auditor, monkeypatch):
    """AUDITOR_NAME is ignored by commands without this option."""
    monkeypatch.setenv("AUDITOR_AS_OF", "2026-01-02T03:04:05Z")
    assert auditor("schema", "config").code == 0


def test_evaluation_time_is_that_of_the_evidence(auditor, project):
    """A different `--as-of` is refused. The same time is accepted, also in another time zone."""
    auditor("collect", "-o", "evidence.json", "--as-of", "2026-11-24T14:30:00Z")
    assert (
        "the time of this evidence is 2026-11-24T14:30:00Z"
        in auditor("evaluate", "evidence.json", "--as-of", "2026-12-01").err
    )
    assert auditor("evaluate", "evidence.json", "--as-of", "2026-11-24T15:30:00+01:00").code == 0


def test_controls_lists_user_controls(auditor, tmp_path):
    """It includes the controls in the folders that auditor.yaml lists."""
    auditor("policy", "new", "team.named", "--dir", "mine")
    (tmp_path / "auditor.yaml").write_text("policies: [mine]\n")
    assert "team.named" in auditor("controls", "--family", "team").out


def test_report_with_older_titles_is_accepted(auditor, project):
    """Titles can differ. A count that does not match the results is refused."""
    auditor("audit", "--format", "json=report.json")
    report = json.loads((project / "report.json").read_text())
    report["prerequisites"]["1"]["title"] = "Another title"
    (project / "report.json").write_text(json.dumps(report))
    assert auditor("report", "report.json").code == 0
    report["prerequisites"]["1"]["controls"] += 1
    (project / "report.json").write_text(json.dumps(report))
    assert "`prerequisites` does not match its results" in auditor("report", "report.json").err
