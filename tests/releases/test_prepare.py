"""Each release has its version, the hashes of its policies, its samples and its section of the changelog."""

import shutil
import subprocess

import pytest

from auditor import __version__
from auditor.policy import library
from tests.auditing import ROOT
from tests.releases import layouts, prepare, samples

POLICIES = {"policies/lib/a.rego": "package lib.a\n"}


def write_empty_samples(folder):
    folder.mkdir(parents=True, exist_ok=True)
    for name in samples.FILES:
        (folder / name).touch()


def write_empty_layout(name, checkout):
    (checkout / "auditor/releases/pages" / name).mkdir(parents=True, exist_ok=True)
    (checkout / "auditor/releases/pages" / name / "layout.json").touch()


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    """A checkout in which release 1.9.0 is prepared. Its samples are empty files."""
    monkeypatch.setattr(samples, "write_samples", write_empty_samples)
    monkeypatch.setattr(layouts, "record_release", write_empty_layout)
    (tmp_path / "auditor/releases").mkdir(parents=True)
    (tmp_path / "auditor/__init__.py").write_text('"""Text."""\n\n__version__ = "1.9.0.dev0"\n')
    (tmp_path / "CHANGELOG.md").write_text("# Changelog\n\n## 1.9.0\n")
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    prepare.prepare(tmp_path, "1.9.0", POLICIES)
    return tmp_path


def test_the_releases_of_this_checkout_are_complete():
    assert list(prepare.find_missing(ROOT, __version__, library.load().modules)) == []


def test_a_prepared_release_has_its_version_and_lacks_nothing(checkout):
    assert (checkout / "auditor/__init__.py").read_text() == '"""Text."""\n\n__version__ = "1.9.0"\n'
    assert list(prepare.find_missing(checkout, "1.9.0", POLICIES)) == []


@pytest.mark.parametrize("version", ["1.9.0", "1.10.0.dev0"])
@pytest.mark.parametrize("path", ["auditor/releases/1.9.0.json", "fixtures/formats/1.9.0/evidence.zip"])
def test_a_missing_file_is_named_also_in_later_versions(checkout, version, path):
    (checkout / path).unlink()
    assert list(prepare.find_missing(checkout, version, POLICIES)) == [
        f"Release 1.9.0 lacks {path}. Run `make release VERSION=1.9.0`."
    ]


@pytest.mark.parametrize(
    ("version", "text"),
    [
        ("1.10.0", "Release 1.10.0 lacks auditor/releases/1.10.0.json, auditor/releases/pages/1.10.0/"),
        ("1.10.0", "CHANGELOG.md lacks the section `## 1.10.0`"),
        ("1.8.0.dev0", "is lower than the release 1.9.0"),
        ("1.9.0.dev0", "precedes the release 1.9.0"),
    ],
)
def test_a_version_that_was_set_without_the_command_is_reported(checkout, version, text):
    assert text in " ".join(prepare.find_missing(checkout, version, POLICIES))


def test_changed_policies_need_a_development_version(checkout):
    changed = {"policies/lib/a.rego": "package lib.b\n"}
    [message] = prepare.find_missing(checkout, "1.9.0", changed)
    assert "set `__version__` to 1.10.0.dev0" in message
    (checkout / "CHANGELOG.md").write_text("## 1.10.0\n\n## 1.9.0\n")
    assert list(prepare.find_missing(checkout, "1.10.0.dev0", changed)) == []


@pytest.mark.parametrize(
    ("version", "text"),
    [("", "not a version"), ("v2.0.0", "not a version"), ("1.8.9", "is later"), ("1.10.0", "lacks the section")],
)
def test_an_unusable_version_is_refused(checkout, version, text):
    assert text in prepare.find_obstacle(checkout, version)


def test_a_release_can_be_prepared_again_until_it_has_a_tag(checkout):
    assert prepare.find_obstacle(checkout, "1.9.0") == ""
    git = ["git", "-c", "user.name=ada", "-c", "user.email=ada@example.com"]
    subprocess.run([*git, "commit", "-q", "--allow-empty", "-m", "Release"], cwd=checkout, check=True)
    subprocess.run([*git, "tag", "v1.9.0"], cwd=checkout, check=True)
    assert "is published" in prepare.find_obstacle(checkout, "1.9.0")


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("openssl"), reason="openssl is not installed")
def test_this_version_writes_each_sample(tmp_path, monkeypatch):
    monkeypatch.setattr(samples, "write_cluster", lambda _: None)  # tested in tests/cluster, which has an API server
    samples.write_samples(tmp_path / "samples", cases="unsupported-*")
    written = {path.name for path in (tmp_path / "samples").iterdir() if path.stat().st_size}
    assert written == set(samples.FILES) - set(samples.CLUSTER_FILES)
