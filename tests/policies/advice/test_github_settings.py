"""Fixes that are commands for GitHub mend what they were given for, in every trap; the commands are carried out by
tests/helpers/github_settings.py."""

import re

import pytest

from tests import answering, auditing
from tests.policies.advice.remediations import audited, filled, lay, pasteable, results

TRAPS = [folder.name for folder in auditing.changing(answering.NAME, "github/*")]


@pytest.mark.slow
@pytest.mark.parametrize("trap", TRAPS)
def test_commands_of_fixes_mend_what_they_were_given_for(trap, tmp_path):
    """A control of which each finding has a command passes once those were run, each alone."""
    report = audited(f"github/{trap}")
    for control in sorted(auditing.controls_with(report, "fail")):
        accused = results(report, control, "fail")
        fixes = dict.fromkeys(finding.fix for result in accused.values() for finding in result.findings)
        commands = [block for fix in fixes for block in pasteable(fix) if re.match(r"(\w+=\$\()?gh api ", block)]
        if len(commands) < len(fixes) or any("free plan" in fix for fix in fixes):
            continue
        folder = lay(f"github/{trap}", tmp_path / control)
        names = {"APP_ID": "7002"} if "APP_ID" in commands[0] else {}
        (folder / answering.CHANGES).write_text("\n".join(filled(command, names) for command in commands))
        after = auditing.audit(folder)
        assert accused.keys() <= results(after, control, "pass").keys(), auditing.describe(after, [control])
