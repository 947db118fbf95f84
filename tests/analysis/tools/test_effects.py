"""The effects that the rows of a description record."""

import pytest

from auditor.analysis.tools.explanation import explain_command
from auditor.model.configuration import DeclaredTool

GATE = DeclaredTool(file="gate.yaml", description='{"programs": ["gate"], "commands": {"*": "check"}}')


@pytest.mark.parametrize(
    ("script", "blocks"), [("gate all", "true"), ('if [ -n "$FULL" ]; then gate all; fi', "false")]
)
def test_a_check_that_a_script_can_skip_does_not_block(tmp_path, script, blocks):
    effects = explain_command(script, tmp_path, [GATE]).effects
    assert [(effect["effect"], effect["blocks"]) for effect in effects] == [("check", blocks)]
