"""Find workflow files, and check them together."""

from pathlib import Path

import pytest

from auditor.collect.discover import DiscoveryResult, sources
from auditor.collectors.github_actions import repository_folder
from auditor.collectors.github_actions.parsing.lockfile import lock_key
from auditor.collectors.github_actions.parsing.workflow_files import MAX_BYTES, read_workflows
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.text.globs import expand_path, may_exist
from tests.collectors.github_actions.workflows import messages

FOLDER = ".github/workflows"
WORKFLOW = "on: push\njobs: {a: {runs-on: x, steps: [{run: make}]}}\n"
CALLED = "on: {workflow_call: {inputs: {env: {type: string, required: true}}, secrets: {KEY: {required: true}}}}\n"
JOB = "jobs: {b: {runs-on: x, permissions: {packages: write}}}\n"


@pytest.fixture
def read(tmp_path):
    """Write workflow files, given by name, and read them."""

    def read(**files: str):
        folder = tmp_path / FOLDER
        folder.mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            (folder / name).write_text(text)
        return read_workflows(folder, CollectContext(tmp_path, "2026-12-24T00:00:00Z", Scope(organization="my-org")))

    return read


def refused(files) -> dict[str, list[str]]:
    """Return the reasons why GitHub rejects each file."""
    return {doc.uri.rsplit("/", 1)[-1]: messages(file.refused) for doc, file in files.parsed if file.refused}


def test_only_yaml_files_in_the_folder_are_workflows(read, tmp_path):
    """Subfolders and other files are not read."""
    (tmp_path / FOLDER / "old.yml").mkdir(parents=True)
    files = read(**{"a.yml": WORKFLOW, "b.yaml": WORKFLOW, "README.md": "", "c.yml.bak": WORKFLOW, "d.json": "{}"})
    assert [file.workflow.path for _, file in files.parsed] == [f"{FOLDER}/a.yml", f"{FOLDER}/b.yaml"]
    assert (files.root, files.folder, files.unreadable) == (tmp_path, FOLDER, [])


def test_a_generated_workflow_names_its_source(read):
    """Changes belong into the Markdown file from which a workflow was generated."""
    files = read(**{"triage.lock.yml": WORKFLOW, "triage.md": "# Triage", "other.lock.yml": WORKFLOW})
    assert [file.generated_from for _, file in files.parsed] == ["", "triage.md"]


def test_large_files_and_links_are_refused(read):
    """GitHub starts no run of them. They are not opened."""
    folder = read(**{"a.yml": WORKFLOW, "large.yml": WORKFLOW + "#" * MAX_BYTES}).root / FOLDER
    (folder / "link.yml").symlink_to("a.yml")
    assert refused(read()) == {
        "large.yml": ["the file is larger than 500 KB, so GitHub starts no run"],
        "link.yml": ["the file is a symbolic link, which GitHub does not follow"],
    }


def test_an_unreadable_file_is_a_gap(read):
    """The other files are read."""
    (read(**{"a.yml": WORKFLOW}).root / FOLDER / "b.yml").write_bytes(b"name: caf\xe9\n")
    files = read()
    assert [(path.name, "not UTF-8" in reason) for path, reason in files.unreadable] == [("b.yml", True)]
    assert len(files.parsed) == 1


@pytest.mark.parametrize(
    ("call", "message"),
    [
        ("uses: ./.github/workflows/none.yml", "calls `.github/workflows/none.yml`, which does not exist"),
        ("uses: ./.github/workflows/plain.yml", "which has no `on.workflow_call`"),
        ("uses: ./.github/workflows/broken.yml", "which GitHub rejects"),
        ("uses: ./.github/workflows/empty.yml", "which contains no workflow"),
        ("uses: ./.github/workflows/called.yml, with: {env: a}", "does not set the secret `KEY`"),
        ("uses: ./.github/workflows/called.yml, secrets: inherit", "does not set the input `env`"),
        ("uses: ./.github/workflows/called.yml, secrets: inherit, with: {env: a, where: b}", "has no input `where`"),
        ("uses: ./.github/workflows/called.yml, secrets: {KEY: a, KEYS: b}, with: {env: a}", "has no secret `KEYS`"),
        (
            "uses: ./.github/workflows/called.yml, secrets: inherit, with: {env: a}, permissions: {packages: read}",
            "needs a permission that the job does not give it: `packages: write`",
        ),
    ],
)
def test_an_invalid_call_is_refused(read, call, message):
    """GitHub starts no job of a workflow with an invalid call."""
    files = read(
        **{
            "caller.yml": f"on: push\njobs: {{a: {{{call}}}}}\n",
            "called.yml": CALLED + JOB,
            "plain.yml": WORKFLOW,
            "broken.yml": "on: workflow_call\njobs: {a: {needs: b}}\n",
            "empty.yml": "# on: push\n# jobs: {}\n",
        }
    )
    reasons = refused(files)["caller.yml"]
    assert len(reasons) == 1
    assert message in reasons[0]
    assert next(file for doc, file in files.parsed if doc.uri.endswith("caller.yml")).workflow is None


def test_a_valid_call_is_accepted(read):
    """Names of inputs are compared without case. Without `permissions`, the settings of the repository decide."""
    call = "{uses: ./.github/workflows/called.yml, secrets: {key: x}, with: {ENV: a}}"
    assert refused(read(**{"a.yml": f"on: push\njobs: {{a: {call}}}\n", "called.yml": CALLED + JOB})) == {}


@pytest.mark.parametrize(
    ("declared", "value", "message"),
    [
        ("type: boolean", "always", "must be `true` or `false`, not the text `always`"),
        ("type: boolean", "'true'", "must be `true` or `false`, not the text `true`"),
        ("type: boolean", "1", "must be `true` or `false`, not `1`"),
        ("type: number", "'3'", "must be a number, not the text `3`"),
        ("type: number", "~", "must be a number, not empty"),
        ("type: boolean, default: 'false'", "true", "the default of the input `level` must be `true` or `false`"),
        ("type: boolean", "True", ""),
        ("type: number, default: 1.5", "'${{ fromJSON(vars.LEVEL) }}'", ""),
        ("type: string, default: 3", "false", ""),
    ],
)
def test_the_inputs_of_a_call_must_have_their_types(read, declared, value, message):
    files = read(
        **{
            "a.yml": f"on: push\njobs: {{a: {{uses: ./.github/workflows/called.yml, with: {{LEVEL: {value}}}}}}}\n",
            "called.yml": f"on: {{workflow_call: {{inputs: {{level: {{{declared}}}}}}}}}\n{JOB}",
        }
    )
    assert [message in reason for reason in refused(files).get("a.yml", [])] == ([True] if message else [])


def test_workflows_that_call_each_other_are_refused(read):
    """Also a workflow that calls one of them."""
    call = "on: [push, workflow_call]\njobs: {{a: {{uses: ./.github/workflows/{}.yml}}}}\n"
    names = {"a": "b", "b": "c", "c": "b", "d": "d"}
    files = read(**{f"{name}.yml": call.format(other) for name, other in names.items()}, **{"e.yml": WORKFLOW})
    assert set(refused(files)) == {"a.yml", "b.yml", "c.yml", "d.yml"}


LOCKFILE = """
version: 'v0.0.3'
workflows:
    '.github/workflows/a.yml':
        - 'github/codeql-action@v4'
        - 'my-org/missing@v1'
dependencies:
    'github/codeql-action@v4':
        ref: 'v4'
        commit: 'sha1-33d7b85da1a04171e211befe2c739303b9a4c066'
    'actions/checkout@v7':
        commit: 'sha1-3d3c42e5aac5ba805825da76410c181273ba90b1'
"""


def test_the_lockfile_pins_the_actions_of_listed_workflows(read):
    """Folders in a repository share a commit. A workflow that is not listed is not locked."""
    files = read(**{"a.yml": WORKFLOW, "b.yml": WORKFLOW, "actions.lock": LOCKFILE})
    locked = files.locked_actions(f"{FOLDER}/a.yml")
    assert locked.get(lock_key("GitHub/codeql-action/init@v4")) == "33d7b85da1a04171e211befe2c739303b9a4c066"
    assert [
        locked.get(lock_key(uses)) for uses in ("github/codeql-action@V4", "actions/checkout@v7", "my-org/missing@v1")
    ] == [None] * 3
    assert dict(files.locked_actions(f"{FOLDER}/b.yml")) == {}


def test_an_invalid_lockfile_is_a_gap(read):
    """It is unknown what GitHub does with it."""
    files = read(**{"a.yml": WORKFLOW, "actions.lock": "a: [\n"})
    assert [path.name for path, _ in files.unreadable] == ["actions.lock"]
    assert dict(files.locked_actions(f"{FOLDER}/a.yml")) == {}


def test_configured_paths(tmp_path):
    """A path can be a pattern. Its repository contains `.github`."""
    for name in ("shop", "pay"):
        (tmp_path / name / FOLDER).mkdir(parents=True)
    paths = expand_path(f"*/{FOLDER}", tmp_path)
    assert [repository_folder(path).name for path in paths] == ["pay", "shop"]
    assert [may_exist(path) for path in expand_path(FOLDER, tmp_path)] == [False]


def test_discovery_finds_the_workflows_of_each_repository(tmp_path):
    """GitHub does not read the workflows in subfolders of a repository, such as templates."""
    for name in ("shop", "shop/template", "pay"):
        (tmp_path / name / FOLDER).mkdir(parents=True)
        (tmp_path / name / FOLDER / "ci.yml").write_text(WORKFLOW)
    found = DiscoveryResult(tmp_path)
    assert sources(found)["github_actions"] == [{"path": f"pay/{FOLDER}"}, {"path": f"shop/{FOLDER}"}]
    assert found.left_out["github_actions"] == [Path(tmp_path / "shop/template" / FOLDER)]
