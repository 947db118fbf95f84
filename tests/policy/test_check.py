"""Only problems that can change a result stop an audit with the user's policies."""

import msgspec
import pytest

from auditor.api.projects import load_policies
from auditor.errors import PolicyError
from auditor.policy.check import errors_and_advice
from auditor.policy.library import load, load_stored
from auditor.policy.scaffold import scaffold
from tests import auditing
from tests.policy.sources import SOURCE

RULES = "# The resources to evaluate."
STYLE = {
    "comment": (RULES, f"# {'word ' * 40}\n{RULES}"),
    "title": ("container images\n", "container images.\n"),
    "pattern": ('image.digest == ""', r'regex.match("^node\\:", image.reference)'),
    "keyword": (RULES, f"import future.keywords.in\n\n{RULES}"),
    "helper": ("in input.job\n}", "in jobs\n}\n\njobs := input.job"),
    "parameter": ("#   per:", "#   parameters: {limit: {default: 1, schema: {type: integer}}}\n#   per:"),
}
WORKFLOW = "on: push\njobs: {test: {runs-on: ubuntu-24.04, container: 'node:latest', steps: [{run: pytest}]}}"


def create(folder, name, old, new):
    policy, _ = scaffold(f"team.{name}", folder)
    policy.write_text(policy.read_text().replace(old, new))


def test_controls_of_one_family_run_despite_style_problems_and_broken_tests(tmp_path):
    folder = tmp_path / "policies"
    for name, edit in STYLE.items():
        create(folder, name, *edit)
    (folder / "team/title_test.rego").write_text("package controls.team.title_test\n\ntest_unfinished if {")
    (tmp_path / ".github/workflows").mkdir(parents=True)
    (tmp_path / ".github/workflows/test.yml").write_text(WORKFLOW)

    errors, advice = errors_and_advice(load_policies([folder]), only_users=True)
    report = auditing.judge(auditing.collect(tmp_path), folders=(folder,))

    assert {error.path for error in errors} == {"policies/team/title_test.rego"}
    assert {note.path for note in advice if note.code != "tests"} == {f"policies/team/{name}.rego" for name in STYLE}
    assert auditing.controls_with(report, "fail") >= {f"team.{name}" for name in STYLE}


@pytest.mark.parametrize(
    ("rule", "message"),
    [
        ('failure contains {"subject": "a"}', "`failure` must be private"),
        (
            'failure contains {"subject": "a"}\n_all := [failure | some failure in failures]',
            "`failure` must be private",
        ),
        ("_unnamed if not input.job.a", "S1"),
        ("_names contains job.nmae if some job in input.job", "no field `nmae`"),
        ("import rego.v1\n_unnamed if not input.job.a", "S1"),
        (r'_digits if regex.match("^\\d$", input.job.a.name)', "outside of ASCII"),
        (r'_word if regex.match("\bnode", input.job.a.name)', "backspace"),
        ("import data.lib.fixes", "S13"),
        ("# " + "é" * 600, "602 columns"),
    ],
    ids=[
        "misspelled rule",
        "variable with its name",
        "not",
        "field",
        "not in v1",
        "class",
        "escape",
        "import",
        "long line",
    ],
)
def test_a_style_problem_does_not_hide_a_problem_that_stops_the_audit(tmp_path, rule, message):
    create(tmp_path, "images", RULES, f"# {'word ' * 40}\n{rule}\n\n{RULES}")
    with pytest.raises(PolicyError, match=message):
        load_policies([tmp_path])


def test_a_file_that_no_control_uses_gets_advice(tmp_path):
    create(tmp_path, "images", 'image.digest == ""', "image.digest == data.maintenance.none")
    (tmp_path / "maintenance.rego").write_text('package maintenance\n\nnone := ""\n')
    (tmp_path / "main.rego").write_text("package main\n\ndeny contains id if some id, _ in input.job\n")
    (tmp_path / "broken.rego").write_text("deny contains 1\n")
    errors, advice = errors_and_advice(load([tmp_path]), only_users=True)
    assert {error.path for error in errors} == {f"{tmp_path.name}/broken.rego"}
    assert [(note.path, note.code) for note in advice] == [(f"{tmp_path.name}/main.rego", "unused")]


def test_a_test_in_the_package_of_its_control_gets_the_right_package(tmp_path):
    create(tmp_path, "images", "", "")
    (tmp_path / "team/images_test.rego").write_text("package controls.team.images\n\ntest_pass_empty if true\n")
    errors, _ = errors_and_advice(load([tmp_path]), only_users=True)
    assert [error.message.rpartition(". ")[2] for error in errors] == ["Write `package controls.team.images_test`"]


def test_a_built_in_control_needs_the_style_and_its_first_version(tmp_path):
    create(tmp_path / "own", "images", *STYLE["title"])
    library = load_policies([tmp_path / "own"])
    path = "own/team/images.rego"
    built_in = msgspec.structs.replace(
        library,
        modules={path: library.modules[path]},
        controls={"team.images": library.controls["team.images"]},
        ours=frozenset({path, "own/team/images_test.rego"}),
        test_files={name: file for name, file in library.test_files.items() if name.startswith("own/")},
    )
    errors, advice = errors_and_advice(built_in)
    assert [error.message for error in errors] == [
        "`title` must not end with a period",
        "add `added_in`, the first version with this control",
    ]
    assert advice == []


def test_a_fact_type_in_brackets_must_be_listed(tmp_path):
    create(tmp_path, "images", "in input.job\n}", 'in input["gate"]\n}')
    with pytest.raises(PolicyError, match="does not list `gate`"):
        load_policies([tmp_path])


def test_a_field_that_can_be_unread_must_be_listed(tmp_path):
    create(tmp_path, "images", "reads: [job.name, job.images]", "reads: [job.name]")
    with pytest.raises(PolicyError, match=r"images.rego:\d+.*does not list `job.images`"):
        load_policies([tmp_path])


def test_the_other_annotations_of_opa_are_accepted(tmp_path):
    keys = "# scope: package\n# authors: [Ada]\n# organizations: [Acme]\n# related_resources: [https://example.com]\n"
    create(tmp_path, "images", "# custom:", f"{keys}# custom:")
    assert [link.ref for link in load_policies([tmp_path]).controls["team.images"].links] == ["https://example.com"]


def test_a_built_in_family_is_reserved(tmp_path):
    scaffold("duties.images", tmp_path / "policies")
    with pytest.raises(PolicyError, match="family `duties` is built in"):
        load_policies([tmp_path / "policies"])


@pytest.mark.parametrize(
    ("rule", "library", "is_refused"),
    [
        ("input.gate[_].overrides != []", "", True),
        ("data.lib.mine.has_labels(input.gate[_])", 'has_labels(gate) if gate["overrides"] != []', True),
        ("data.lib.mine.overrides(input.gate[_])", "overrides(gate) if gate.required > 1", False),
    ],
)
def test_a_removed_field_is_an_error_also_in_a_library(tmp_path, rule, library, is_refused):
    create(tmp_path, "labels", RULES, f"_raised if {rule}\n\n{RULES}")
    policy = tmp_path / "team/labels.rego"
    policy.write_text(policy.read_text().replace("#   per:", "#   looks_up: [gate]\n#   per:"))
    (tmp_path / "mine.rego").write_text(f"package lib.mine\n\n{library}\n")
    errors, _ = errors_and_advice(load([tmp_path]), only_users=True)
    assert any("`gate.overrides` was removed" in error.message for error in errors) == is_refused


def test_the_policy_of_a_stored_run_can_name_a_removed_field():
    source = SOURCE.replace("#   per:", "#   reads: [gate.overrides]\n#   per:")
    assert load_stored({"controls/own/named.rego": source}).controls["own.named"].reads == ["gate.overrides"]
