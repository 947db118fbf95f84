"""Create a control from templates. They pass `auditor policy check` and `test`, and the tests of this project."""

import re
from pathlib import Path

from auditor import __version__
from auditor.errors import UsageError
from auditor.model.control import FAMILIES, PREREQUISITES
from auditor.policy.frameworks import frameworks

ROOT = Path(__file__).resolve().parents[2]
"""The checkout of this project, or `site-packages`."""

_POLICY = """# METADATA
# title: Jobs name the version of their container images
# description: |
#   - Each image of a job or service needs a digest, or a tag other than `latest`.
#   - A variable whose value is not in the file does not count as a version.
# custom:
#   risk: The image of a job can change without a review
#   summary: Each job must name the version of its container images.
#   severity: medium
#   aspects: [design]
#   processes: [gated, reviewed]
#   subjects: [job]
#   subjects_description: jobs of GitHub Actions and gocdnext
#   reads: [job.name, job.images]
#   per: repository
#   remediation: Add a version to the image.
#   remediation_examples:
#     gocdnext: "image: node:22"
#     GitHub Actions: |
#       jobs:
#         test:
#           container: node:22
#   examples:
#     passes: |
#       image: node:22
#     fails: |
#       image: node:latest    # can be another image in each run
package controls.{family}.{name}

# The resources to evaluate. Both CI systems have the same facts: to list them, run `auditor collect`.
subjects contains id if {{
	some id, _ in input.job
}}

# One entry for each problem. A resource without an entry passes, unless a field in `reads` is unread.
failures contains {{"subject": id, "message": message, "at": image.at}} if {{
	some id in subjects
	job := input.job[id]
	is_array(job.images) # an unread value can be null, and must not cause a finding
	some image in job.images
	image.role in {{"image", "service"}}
	image.digest == ""
	image.tag in {{"", "latest"}}
	message := sprintf("Job `%v` runs `%v`, which names no version.", [job.name, image.reference])
}}
"""

_TEST = """package controls.{family}.{name}_test

_at := {{"source": "s1", "line": 1, "column": 1, "pointer": ""}}

_node(tag) := {{"reference": sprintf("node:%v", [tag]), "role": "image", "tag": tag, "digest": "", "at": _at}}

_document(images) := {{"job": {{"repo#ci/test": {{"name": "test", "images": images, "at": _at}}}}}}

test_pass_version if {{
	doc := _document([_node("22")])
	data.controls.{family}.{name}.subjects == {{"repo#ci/test"}} with input as doc
	count(data.controls.{family}.{name}.failures) == 0 with input as doc
}}

test_fail_latest if {{
	doc := _document([_node("latest")])
	failures := data.controls.{family}.{name}.failures with input as doc
	{{failure.message | some failure in failures}} == {{"Job `test` runs `node:latest`, which names no version."}}
}}

test_unknown_images_unread if {{
	doc := _document(null)
	data.controls.{family}.{name}.subjects == {{"repo#ci/test"}} with input as doc
	count(data.controls.{family}.{name}.failures) == 0 with input as doc
}}
"""


_FRAMEWORKS = """#   frameworks:
#     {framework}: [{clause}]
"""

_REMEDIATION = """{family}.{name}:
  - {{paste: 1, trap: gocdnext/{folder}, file: .gocdnext/prod.yaml, at: [jobs, smoke-prod]}}
"""

_MISCONFIGURATION = """title: "The image of a job has no version (`{family}.{name}`)."
base: gocdnext-0.93
fails: [{family}.{name}, digests.plugins_pinned]
changes:
  .gocdnext/prod.yaml: {{jobs: {{smoke-prod: {{image: "node:latest"}}}}}}
"""

_GROUP = """    "The image has no version ({family}.{name})": [{folder}]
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
    metadata = f'#   added_in: "{__version__}"\n{_family_metadata(family)}'
    policy.write_text(text.replace("#   remediation:", f"{metadata}#   remediation:", 1), encoding="utf-8")

    names = {"family": family, "name": name, "folder": f"{family}-{name}".replace("_", "-")}
    misconfiguration = root / "fixtures/traps/gocdnext" / names["folder"] / "trap.yaml"
    misconfiguration.parent.mkdir(parents=True, exist_ok=True)
    misconfiguration.write_text(_MISCONFIGURATION.format(**names), encoding="utf-8")

    before, groups, after = catalogue.read_text(encoding="utf-8").partition("\ngroups:\n")
    after = after.replace("  gocdnext:\n", "  gocdnext:\n" + _GROUP.format(**names), 1)
    catalogue.write_text(before + groups + after, encoding="utf-8")

    remediations = root / f"tests/policies/remediations/{family}.yaml"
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
    numbers = [number for number, title in PREREQUISITES.items() if title == FAMILIES[family]]
    lines = [f"#   prerequisite: {number}\n#   safeguard: false\n" for number in numbers]
    return "".join([*lines, _FRAMEWORKS.format(framework=framework, clause=clause)])


def scaffold(control: str, folder: Path) -> list[Path]:
    """Write FAMILY/NAME.rego and its test to `folder`, and return their paths. Raises UsageError for an invalid name or
    an existing file."""
    match = re.fullmatch(r"([a-z][a-z0-9_]*)\.([a-z][a-z0-9_]*)", control)
    if match is None:
        raise UsageError(f"{control}: not a valid control ID", "Use the form family.name, such as team.image_versions.")
    family, name = match.groups()
    written = []
    for suffix, text in (("", _POLICY), ("_test", _TEST)):
        path = folder / family / f"{name}{suffix}.rego"
        if path.exists():
            raise UsageError(f"{path}: the file already exists", "Use another name, or delete the file.")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text.format(family=family, name=name), encoding="utf-8")
        written.append(path)
    return written
