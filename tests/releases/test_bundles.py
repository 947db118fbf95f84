"""Each signed bundle of a release verifies with 0, whatever words this version uses, and no edit of its pages does."""

import ast
import json
import os
import random
import re
import shutil
import subprocess
import sys

import pytest

from auditor.model.layout import PACKAGE
from auditor.runs.bundle import layouts, pages, sentences, verifying
from auditor.runs.bundle.signing import public_key
from tests.auditing import ROOT
from tests.releases import bundles, page_edits, rewording
from tests.releases.layouts import list_lost
from tests.runs.bundle import making, manipulations, upgrades

CHECKS = dict(line.split(maxsplit=1) for line in (bundles.STORED / "checks.txt").read_text().splitlines())
KEYLESS = [name for name in bundles.list_signed() if name.endswith(bundles.KEYLESS)]


@pytest.mark.slow
@pytest.mark.parametrize("name", CHECKS)
def test_a_stored_bundle_keeps_the_states_of_its_checks(tmp_path, name):
    """A signed one gives 0. The tests of the nightly job verify those with a keyless signature."""
    (tmp_path / "evidence.zip").write_bytes(upgrades.read_bundle(name))
    key = (bundles.STORED / name).with_suffix(".pub")
    trusted = verifying.TrustAnchors(key=public_key(key.read_bytes(), "key") if key.is_file() else None)
    verification = verifying.verify(tmp_path / "evidence.zip", trusted)
    states = [f"{check.what}={check.state.replace(' ', '_')}" for check in verification.checks]
    assert states == CHECKS[name].split()
    assert (verification.exit_code == 0) == (name in bundles.list_signed())


def test_each_signed_bundle_has_its_states_and_each_release_its_layout():
    assert set(bundles.list_signed()) - set(KEYLESS) <= CHECKS.keys()
    assert {name.partition("/")[0] for name in bundles.list_signed()} == set(layouts.list_recorded())


def test_the_code_still_has_each_recorded_sentence():
    """If this fails, follow "Change the pages of a bundle" in docs/contributing/report-formats.md."""
    catalog = json.loads(layouts.CATALOG.read_bytes())
    assert list_lost(catalog, sentences.read_catalog(PACKAGE)) == []


def test_each_wording_belongs_to_a_pattern_and_uses_only_its_values():
    patterns = {pattern for patterns in json.loads(layouts.CATALOG.read_bytes()).values() for pattern in patterns}
    for release in layouts.list_recorded():
        for pattern, wordings in layouts.read_record(release).sentences.items():
            numbers = [int(number) for wording in wordings for number in sentences.PLACEHOLDER.findall(wording)]
            assert pattern in patterns
            assert max(numbers, default=-1) < len(sentences.PLACEHOLDER.findall(pattern))


class _Rewriter(ast.NodeTransformer):
    count = 0

    def visit_Compare(self, node):
        return node  # a text in a comparison is not shown, but must match stored data

    def visit_Constant(self, node):
        if isinstance(node.value, str) and (text := rewording.reword(node.value, "")) != node.value:
            self.count += 1
            return ast.Constant(re.sub(rf"{rewording.FILLER}\w+", "so", text))  # the name of a sheet must stay short
        return node


def copy_with_other_words(target):
    """Copy the package and its policies, with another word in each sentence that a verification can use."""
    shutil.copytree(PACKAGE, target / "auditor", ignore=shutil.ignore_patterns("regorus"))
    shutil.copytree(ROOT / "policies", target / "policies")
    rewriter = _Rewriter()
    for folder in ("analysis", "compare", "evidence", "model", "policy", "reports", "runs"):
        for file in (target / "auditor" / folder).rglob("*.py"):
            if not file.is_relative_to(target / "auditor/analysis") or any(map(file.match, _OF_ANALYSIS)):
                file.write_text(ast.unparse(rewriter.visit(ast.parse(file.read_bytes()))), encoding="utf-8")
    others = ("auditor/reports/**/*.j2", "auditor/runs/**/*.j2", "auditor/policy/frameworks.yaml", "policies/**/*.rego")
    for file in (file for pattern in others for file in target.glob(pattern)):
        text = re.sub(r" (the|is|are) (?=[a-z]+ )", r" \1 really ", file.read_text(encoding="utf-8"))
        file.write_text(text, encoding="utf-8")
    return rewriter.count


_OF_ANALYSIS = ("analysis/*.py", "questions/*.py", "readiness/*.py", "scope/*.py")


@pytest.mark.slow
def test_each_signed_bundle_verifies_after_all_sentences_were_reworded(tmp_path):
    pytest.importorskip("sigstore")
    assert copy_with_other_words(tmp_path) > 2000
    command = [sys.executable, "-m", bundles.__name__]
    environment = os.environ | {"PYTHONPATH": os.pathsep.join([str(tmp_path), str(ROOT)])}
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == {name: [] for name in bundles.list_signed()}


@pytest.mark.slow
def test_a_register_with_two_values_for_a_key_is_refused(tmp_path):
    """Another program could read the first value."""
    files = making.read_zip(upgrades.read_bundle("2.0.0/evidence.zip"))
    files["register/register.json"] = files["register/register.json"].replace(b"{", b'{"rows": [],', 1)
    (tmp_path / "evidence.zip").write_bytes(manipulations.sign_again(files))
    trusted = verifying.TrustAnchors(key=public_key(making.PUBLIC, "key"))
    check = verifying.verify(tmp_path / "evidence.zip", trusted).checks[-1]
    assert (check.what, check.state, "rows" in check.said) == ("register", "wrong", True)


@pytest.fixture(
    scope="module", params=["this version", "2.0.0/evidence.zip", "1.3.0/adoption.zip", "1.1.0/approvals.zip"]
)
def honest_files(request):
    if request.param == "this version":
        return manipulations.claim_other_build(making.read_zip(manipulations.honest_bundle()))
    return making.read_zip(upgrades.read_bundle(request.param))


@pytest.mark.slow
@pytest.mark.parametrize("kind", page_edits.KINDS)
def test_an_edited_page_is_refused_although_the_bundle_is_signed_again(honest_files, kind, tmp_path, monkeypatch):
    """The runs stay the same, so their checks run only for the honest bundle, and the pages are derived once."""
    derive, derived = pages.derive, []
    monkeypatch.setattr(pages, "derive", lambda *arguments: derived[0] if derived else derive(*arguments))
    monkeypatch.setattr(verifying, "CHECKS", ("file", "contents", "signature", "runs", "register", "pages"))

    def check_pages(files):
        (tmp_path / "evidence.zip").write_bytes(manipulations.sign_again(files))
        trusted = verifying.TrustAnchors(key=public_key(making.PUBLIC, "key"))
        return verifying.verify(tmp_path / "evidence.zip", trusted, on_pages=derived.append).checks[-1]

    assert (check_pages(honest_files).what, check_pages(honest_files).state) == ("pages", "proven")
    version = json.loads(honest_files["inputs.json"])["version"].partition("+")[0]
    is_complete = version not in layouts.list_recorded() or layouts.read_record(version).is_complete
    for seed in range(int(os.environ.get("AUDITOR_EDITS", "5"))):
        description, files = page_edits.edit(honest_files, kind, random.Random(seed))
        check = check_pages(files)
        assert (check.what, check.state) == ("pages", "wrong" if is_complete else "not proven"), description
