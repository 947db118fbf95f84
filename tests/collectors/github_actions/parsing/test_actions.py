"""Read the actions of a repository."""

import pytest

from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.parsing.actions import read_action
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.text.files import Unreadable

ACTION = """
inputs:
  where: {required: true}
  level: {default: 3}
outputs:
  url: {value: "${{ steps.up.outputs.url }}"}
runs:
  using: composite
  steps:
    - id: up
      shell: bash
      run: ./deploy "${{ inputs.where }}"
"""


@pytest.fixture
def read(tmp_path):
    """Write a file of an action, and read the action."""

    def read(name: str, text: str):
        folder = tmp_path / ".github/actions/deploy"
        folder.mkdir(parents=True)
        (folder / name).write_text(text)
        context = CollectContext(tmp_path, "2026-12-24T00:00:00Z", Scope())
        return read_action(Workspace((tmp_path,), context), "./.github/actions/deploy")

    return read


def test_a_composite_action_has_steps(read):
    """Inputs, outputs and steps have locations."""
    action = read("action.yaml", ACTION)
    assert (action.path, action.using) == (".github/actions/deploy/action.yaml", "composite")
    assert (action.inputs["where"].required, action.inputs["level"].default.text) == (True, "3")
    assert action.outputs["url"].text == "${{ steps.up.outputs.url }}"
    assert [(step.id, step.run.text, step.run.at.line) for step in action.steps] == [
        ("up", './deploy "${{ inputs.where }}"', 12)
    ]


def test_a_docker_action_has_an_image(read):
    """The image can be a Dockerfile in the folder."""
    action = read("action.yml", "runs: {using: docker, image: Dockerfile}")
    assert (action.using, action.image.text) == ("docker", "Dockerfile")


def test_a_dockerfile_alone_is_an_action(read):
    """GitHub needs no `action.yml` for it."""
    assert read("Dockerfile", "FROM alpine").image.text == "Dockerfile"


def test_a_folder_without_an_action(read):
    """Other files are no action."""
    assert read("README.md", "") is None


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("name: [", "action.yml is not valid YAML"),
        ("", "is not an action: it has no `runs.using`"),
        ("- a", "is not an action: it has no `runs.using`"),
        ("runs: node24", "is not an action: it has no `runs.using`"),
    ],
)
def test_an_invalid_action_is_a_gap(read, text, reason):
    """The reason names the file."""
    with pytest.raises(Unreadable, match=reason):
        read("action.yml", text)
