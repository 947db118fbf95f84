"""Remediations mend: what a control says to paste is laid over an input that it fails, and it passes.

Which input and where is data, a file for each family: tests/policies/remediations/FAMILY.yaml.

    signatures.fail_closed:
      - paste: 1                        # which indented block of METADATA's `remediation`, or `fix`: those of the findings
        trap: kubernetes/A07            # a folder of fixtures/traps that the control fails
        file: cluster/signed.yaml       # what the block is laid over, and
        at: [spec, rules, signed]       # where (tests/helpers/pasting.py)
        replace: {my-app: shop}         # what a reader puts in place of names of the example
        without: '^ *mode: warn\n'      # what the prose says to take out: a regular expression
        removes: true                   # the fix removes the failed resources, and another one passes
"""

import re
from pathlib import Path

import msgspec
import pytest

from auditor.model.control import with_named_examples
from auditor.policy.parameters import with_defaults
from tests import auditing, real
from tests.helpers.pasting import paste
from tests.policies.advice.remediations import audited, filled, lay, pasteable, results

FILES = Path(__file__).parents[1] / "remediations"
LIBRARY = auditing.library()
READ = "pipelines.honoured_keys"
GITHUB = ("GitHub Actions", "GitHub Actions (CODEOWNERS)")
"""Names of the examples for workflows, which tests/policies/advice/test_workflow_examples.py tries. They are the last ones of a control."""
ONLY_GITHUB = {
    "branches.required_checks",
    "credentials.not_on_argv",
    "credentials.workload_identity",  # tests/policies/advice/test_complete_advice.py pastes it
    "pipelines.failure_notified",
}
"""Controls whose findings have text to paste only for GitHub Actions."""
WITH_STARTER = {
    "rollouts.deployments_forbidden",
    "rollouts.production_uses_rollouts",
    "signatures.release_signs_digest",
}
"""Controls whose misconfigurations get the starter. test_gitops_steps.py and test_pasted_fixes.py test the other setups."""


class Case(msgspec.Struct, forbid_unknown_fields=True, kw_only=True):
    paste: int | str
    trap: str
    file: str
    at: list[str | int] | str | None = None
    replace: dict[str, str] = {}
    without: str = ""
    removes: bool = False


CASES = [
    (control, case)
    for path in sorted(FILES.glob("*.yaml"))
    for control, cases in msgspec.yaml.decode(path.read_bytes(), type=dict[str, list[Case]]).items()
    for case in cases
]


@pytest.mark.parametrize(
    ("control", "case"), CASES, ids=lambda part: part if isinstance(part, str) else f"{part.paste}:{part.trap}"
)
def test_what_is_pasted_mends_it(control, case, tmp_path):
    """With the block laid over it every failed subject passes, or is waived if that was pasted; no other fails or is
    unknown, and the product reads the file."""
    if case.trap.startswith("helm/"):
        real.needs_helm()
    before = audited(case.trap)
    accused = results(before, control, "fail")
    assert accused, f"{case.trap} does not fail it"
    said = (
        [finding.whole_fix for result in accused.values() for finding in result.findings]
        if case.paste == "fix"
        else [with_defaults(LIBRARY.controls[control]).fix]
    )
    code = [block for text in dict.fromkeys(said) for block in pasteable(text)]
    assert code, "its findings have no fix to paste"
    folder = lay(case.trap, tmp_path / "tree")
    if case.without:
        text, count = re.subn(case.without, "", (folder / case.file).read_text(), flags=re.MULTILINE)
        assert count, f"{case.without} is not in the file"
        (folder / case.file).write_text(text)
    for block in code if case.paste == "fix" else [code[int(case.paste) - 1]]:
        first, *others = filled(block, case.replace).split("\n---\n")
        paste(first, folder / case.file, case.at)
        for number, document in enumerate(others):
            paste(document, (folder / case.file).with_name(f"added-{number}.yaml"))
    after = auditing.audit(folder)
    refused = results(after, READ, "fail").keys() - results(before, READ, "fail").keys()
    assert not refused, (
        f"the product does not read it\n{auditing.describe(after, [READ])}\n{(folder / case.file).read_text()}"
    )
    bad = results(after, control, "fail", "error", "unknown").keys() - results(before, control, "unknown").keys()
    passed = results(after, control, "pass", "waived").keys()
    mended = bool(passed) if case.removes else accused.keys() <= passed
    assert mended and not bad, f"{auditing.describe(after, [control])}\n{(folder / case.file).read_text()}"


@pytest.mark.parametrize("control", LIBRARY.controls.values(), ids=lambda control: control.id)
def test_everything_to_paste_is_tried(control):
    """Each block of a remediation has a case, and so have the fixes of findings that hold a block."""
    examples = {name: text for name, text in control.remediation_examples.items() if name not in GITHUB}
    assert list(control.remediation_examples)[: len(examples)] == list(examples)
    wanted: set[int | str] = set(range(1, len(pasteable(with_named_examples(control.remediation, examples))) + 1))
    code = LIBRARY.modules[control.path].partition("\npackage ")[2]
    if control.id in ONLY_GITHUB | WITH_STARTER:
        pass
    elif re.search(r'"example"|"settings": (?:\[_)?setting|\n\n    |\\n\\n    ', code):  # Rego is indented by tabs
        wanted.add("fix")
    assert wanted == {case.paste for name, case in CASES if name == control.id}, (
        f"name them in tests/policies/remediations/{control.family}.yaml"
    )
