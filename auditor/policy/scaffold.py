"""Create a control from templates. They pass `auditor policy check` and `test`, and the tests of this project."""

from __future__ import annotations

import re
from pathlib import Path

from auditor import __version__
from auditor.errors import UsageError
from auditor.model.control import FAMILIES, PREREQUISITES
from auditor.policy.frameworks import frameworks

ROOT = Path(__file__).resolve().parents[2]
"""The checkout of this project, or `site-packages`."""

_POLICY = """# METADATA
# title: Every job specifies its stage
# description: |
#   - Describe here how the control is evaluated.
# custom:
#   risk: A job can run in the wrong stage
#   summary: Each job must specify its `stage`.
#   severity: medium
#   aspects: [design]
#   subjects: [job.product]
#   subjects_description: jobs of gocdnext pipelines
#   reads: [job.stage]
#   per: repository
#   remediation: Add the stage to the job.
#   remediation_examples:
#     gocdnext: "stage: test"
#   examples:
#     passes: |
#       lint: {{stage: test, script: [make lint]}}
#     fails: |
#       lint: {{script: [make lint]}}    # no stage
#   added_in: "{version}"
package controls.{family}.{name}

import future.keywords.not

# GitHub Actions has no stages. To evaluate its jobs too, remove the last condition.
subjects contains id if {{
	some id, job in input.job
	not job.product == "GitHub Actions"
}}

failures contains {{"subject": id, "message": message, "at": job.at}} if {{
	some id in subjects
	job := input.job[id]
	not _named[id]
	message := "The job does not specify a stage."
}}

# A value that could not be read is null. It must not cause a finding.
_named contains id if {{
	some id, job in input.job
	job.stage != ""
}}
"""

_TEST = """package controls.{family}.{name}_test

_at := {{"source": "s1", "line": 1, "column": 1, "pointer": ""}}

_document(stage) := {{"job": {{"repo#pipeline/job": {{"stage": stage, "at": _at}}}}}}

test_pass_stage_named if {{
	doc := _document("build")
	data.controls.{family}.{name}.subjects == {{"repo#pipeline/job"}} with input as doc
	count(data.controls.{family}.{name}.failures) == 0 with input as doc
}}

test_fail_no_stage if {{
	doc := _document("")
	count(data.controls.{family}.{name}.failures) == 1 with input as doc
}}

test_not_applicable_github_actions if {{
	doc := {{"job": {{"repo#ci.yml/job": {{"product": "GitHub Actions", "stage": "", "at": _at}}}}}}
	count(data.controls.{family}.{name}.subjects) == 0 with input as doc
	count(data.controls.{family}.{name}.failures) == 0 with input as doc
}}

test_unknown_stage_unread if {{
	doc := _document(null)
	data.controls.{family}.{name}.subjects == {{"repo#pipeline/job"}} with input as doc
	count(data.controls.{family}.{name}.failures) == 0 with input as doc
}}
"""


_FRAMEWORKS = """#   frameworks:
#     {framework}: [{clause}]
"""

_REMEDIATION = """{family}.{name}:
  - {{paste: 1, trap: gocdnext/{folder}, file: .gocdnext/pr.yaml, at: [jobs, lint-go]}}
"""

_MISCONFIGURATION = """title: "The stage of a job is missing (`{family}.{name}`)."
base: gocdnext-0.93
fails: [{family}.{name}, pipelines.honoured_keys]
unknown: [{family}.{name}, credentials.not_on_argv, pipelines.pr_never_publishes, pipelines.pr_validates,
  pipelines.roles, pipelines.scan_blocks]
changes:
  .gocdnext/pr.yaml: {{jobs: {{lint-go: {{stage: null}}}}}}
"""

_GROUP = """    "The stage is missing ({family}.{name})": [{folder}]
"""


def scaffold_built_in(control: str, root: Path = ROOT) -> list[Path]:
    """Write a built-in control with everything that its tests require, and return the paths.

    Besides the policy and its test, these are a misconfiguration, its group, and a test of the text to paste. Raises
    UsageError if `root` is not a checkout of this project, or if the control family does not exist.
    """
    catalogue = root / "fixtures/traps/catalogue.yaml"
    if not catalogue.is_file():
        raise UsageError(
            "--built-in: this is not a checkout of the `auditor` project",
            "Run the command with the `auditor` of a checkout, or omit the option to create a control of your own.",
        )
    family, _, name = control.partition(".")
    if family not in FAMILIES and name:
        raise UsageError(
            f"{control}: there is no built-in control family `{family}`",
            f"Use one of these: {', '.join(FAMILIES)}. To add a family, start with `FAMILIES` in"
            " auditor/model/control.py and with auditor/policy/frameworks.yaml.",
        )
    policy, test = scaffold(control, root / "policies/controls")
    text = policy.read_text(encoding="utf-8")
    policy.write_text(
        text.replace("#   remediation:", f"{_family_metadata(family)}#   remediation:", 1), encoding="utf-8"
    )

    names = {"family": family, "name": name, "folder": f"{family}-{name}".replace("_", "-")}
    misconfiguration = root / "fixtures/traps/gocdnext" / names["folder"] / "trap.yaml"
    misconfiguration.parent.mkdir(parents=True, exist_ok=True)
    misconfiguration.write_text(_MISCONFIGURATION.format(**names), encoding="utf-8")

    before, groups, after = catalogue.read_text(encoding="utf-8").partition("\ngroups:\n")
    after = after.replace("  gocdnext:\n", "  gocdnext:\n" + _GROUP.format(**names), 1)
    catalogue.write_text(before + groups + after, encoding="utf-8")

    remediations = root / f"tests/remediations/{family}.yaml"
    with remediations.open("a", encoding="utf-8") as file:
        file.write(_REMEDIATION.format(**names))
    return [policy, test, misconfiguration, catalogue, remediations]


def _family_metadata(family: str) -> str:
    """Return the lines of METADATA that depend on a built-in family: its prerequisite and a related clause."""
    framework, clause = next(
        (key, number)
        for key, framework in frameworks().items()
        for number, clause in framework.clauses.items()
        if family in clause.families
    )
    lines = [f"#   prerequisite: {number}\n" for number, title in PREREQUISITES.items() if title == FAMILIES[family]]
    return "".join([*lines, _FRAMEWORKS.format(framework=framework, clause=clause)])


def scaffold(control: str, folder: Path) -> list[Path]:
    """Write FAMILY/NAME.rego and its test to `folder`, and return their paths. Raises UsageError for an invalid name or
    an existing file."""
    match = re.fullmatch(r"([a-z][a-z0-9_]*)\.([a-z][a-z0-9_]*)", control)
    if match is None:
        raise UsageError(f"{control}: not a valid control ID", "Use the form family.name, such as team.stage_named.")
    family, name = match.groups()
    written = []
    for suffix, text in (("", _POLICY), ("_test", _TEST)):
        path = folder / family / f"{name}{suffix}.rego"
        if path.exists():
            raise UsageError(f"{path}: the file already exists", "Use another name, or delete the file.")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text.format(family=family, name=name, version=__version__), encoding="utf-8")
        written.append(path)
    return written
