"""The built-in descriptions of tools, and their examples."""

from collections import Counter
from pathlib import Path
from typing import get_args

import msgspec
import pytest

from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.tools import loading, summary, templates
from auditor.analysis.tools.schema import ActionTrait, Description, Trait
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.readers.text.word_lists import parse_table
from tests.auditing import ROOT

FILES = [Path(path) for path in loading.list_files()]
TOOLS = [loading.Tool(file.stem, msgspec.convert(parse_table(file.read_bytes()), Description)) for file in FILES]
EXAMPLES = [example for tool in TOOLS for example in tool.description.examples.items()]


def list_rules(tool):
    return [tool.unlisted, *(rule for _, rules in tool.commands for rule in rules)]


@pytest.mark.parametrize(("command", "expected"), EXAMPLES, ids=[command for command, _ in EXAMPLES])
def test_the_command_of_an_example_has_exactly_its_effects(tmp_path, command, expected):
    workspace = Workspace((tmp_path,), CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="my-org")))
    effects = summary.list_effects(summary.evaluate_script(command, workspace)[1].actions)
    expected = expected if isinstance(expected, list) else [expected]
    assert len(effects) == len(expected), effects
    assert [
        {name: effect.get(name, "") for name in fields} for effect, fields in zip(effects, expected, strict=True)
    ] == expected


def test_each_file_program_action_and_key_has_one_description():
    names = Counter(("file", tool.name) for tool in TOOLS)
    names += Counter(("program", name) for tool in TOOLS for name in tool.description.programs)
    names += Counter(("action", name) for tool in TOOLS for name in tool.actions)
    names += Counter(("key", name) for tool in TOOLS for name in tool.description.keys)
    assert [name for name, count in names.items() if count > 1] == []


def test_the_examples_are_the_last_keys_so_that_an_audit_reads_everything_else():
    for tool in TOOLS:
        found = [
            *map(loading.find_program, tool.description.programs),
            *(loading.find_action(name)[0] for name in tool.actions),
            *(loading.load_tool(tool.name) for _ in (*tool.plugins, *tool.words("apps"))),
        ]
        assert found, tool.name
        assert {
            each.description == msgspec.structs.replace(tool.description, examples={}, action_examples=[])
            for each in found
        } == {True}, tool.name


def test_each_hook_exists():
    names = {tool.description.hook for tool in TOOLS}
    for rule in (rule for tool in TOOLS for rule in list_rules(tool)):
        names |= {rule.hook, rule.deployment_hook, rule.builds_hook}
    assert all(callable(loading.load_hook(name)) for name in names - {""})


def test_each_placeholder_and_condition_of_a_command_has_a_value():
    for tool in TOOLS:
        texts = [
            value for rule in list_rules(tool) for value in msgspec.structs.astuple(rule) if isinstance(value, str)
        ]
        tests = [test for rule in list_rules(tool) for test in rule.when.split()[1:]]
        names = {name for text in texts for name in templates.list_names(text)} | {t.partition("=")[0] for t in tests}
        assert {name for name in names if name[0].isalpha()} <= {*tool.values, "last"}, tool.name


def test_each_tool_that_describes_commands_has_an_example():
    assert [tool.name for tool in TOOLS if tool.description.commands and not tool.description.examples] == []


def test_each_wiping_row_has_an_example():
    for tool in (tool for tool in TOOLS if tool.description.wiping):
        wipes = [example.get("wipe", "") for example in tool.description.examples.values()]
        for key in tool.description.wiping:
            assert any(wipe.startswith(tuple(loading.split_key(key))) for wipe in wipes), (tool.name, key)


def test_the_guide_for_contributors_explains_each_trait_and_list():
    used = {name.partition(" of ")[0] for tool in TOOLS for name in tool.description.lists}
    guide = (ROOT / "docs/contributing/tools.md").read_text(encoding="utf-8")
    assert [name for name in (*get_args(Trait), *get_args(ActionTrait), *used) if f"`{name}`" not in guide] == []
