"""Templates, conditions, and the row that applies to a command."""

import pytest

from auditor.analysis.tools import templates
from auditor.analysis.tools.loading import Tool
from auditor.analysis.tools.matching import match_words
from auditor.analysis.tools.schema import Description, Rule

VALUES = {"app": "shop", "flags": "-a -b", "off": "false", "computed": "${{ inputs.wait }}"}


def read(name):
    return VALUES.get(name, "")


@pytest.mark.parametrize(
    ("template", "words"),
    [
        ("run {app} --app={app}", ["run", "shop", "--app=shop"]),
        ("{missing|app} {missing:web}", ["shop", "web"]),
        ("{flags} --flags={flags}", ["-a", "-b", "--flags=-a -b"]),
        ("run {missing} --app={missing}", ["run"]),
        ("{computed}", ["${{ inputs.wait }}"]),
    ],
)
def test_a_template_gives_words_and_omits_empty_values(template, words):
    assert templates.fill_words(template, read) == words


@pytest.mark.parametrize(
    ("condition", "words", "expected"),
    [
        ("with --wait", "--wait shop", True),
        ("with --wait", "--wait $APP", True),
        ("with --wait", "--wait=false", False),
        ("with --wait", "--wait=$WAIT", None),
        ("with --wait", "--wait-for-it", False),
        ("unless --detach -d", "-d", False),
        ("unless --mode=fast", "--mode fast", False),
        ("unless --mode=fast", "--mode=safe", True),
        ("unless --mode=fast", "--mode $MODE", None),
        ("with --wait computed", "--wait", True),
        ("with off", "", False),
        ("with app=shop", "", True),
        ("unless computed", "", None),
        ("unknown", "", None),
    ],
)
def test_a_condition_is_unknown_if_an_unknown_value_decides(condition, words, expected):
    assert templates.holds(condition, words.split(), read) is expected


TOOL = Tool(
    "ship",
    Description(
        defaults=Rule(waits="always"),
        commands={
            "release": [Rule(when="with --plan", effect="observe"), Rule(effect="deploy")],
            "release undo, * revert": "rollback",
            "log revert": "observe",
        },
    ),
)


@pytest.mark.parametrize(
    ("command", "effect", "waits"),
    [
        ("release shop", "deploy", "deployment"),
        ("release undo", "rollback", "deployment"),
        ("app revert", "rollback", "deployment"),
        ("log revert", "observe", ""),
        ("release --plan", "observe", ""),
        ("release --plan=$PLAN", "deploy", "deployment"),
        ("destroy", "unknown", "deployment"),
    ],
)
def test_the_longest_subcommand_applies_and_an_unknown_value_cannot_hide_a_change(command, effect, waits):
    words = command.split()
    call = match_words(TOOL, [word for word in words if not word.startswith("-")], words)
    assert (call.rule.effect, call.waiting()) == (effect, waits)
