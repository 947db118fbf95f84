"""Record the effects of plugins, based on their inputs and defaults (manifests and entry points of version 0.93.0)."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.steps.commands.declared_steps import DeclaredStep
from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.tools.effects import record_effect
from auditor.analysis.tools.matching import Call, select_row
from auditor.analysis.tools.suggestions import suggest_action
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.pipeline import Plugin
from auditor.collectors.gocdnext.plugin_steps import checking, deploying, images, releasing, security
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.readers.text.images import split
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "plugin_steps.yaml")

STEPS = {
    **images.STEPS,
    **security.STEPS,
    **checking.STEPS,
    **deploying.STEPS,
    **releasing.STEPS,
}
# Plugins that send notifications or upload reports, which no control evaluates.
WITHOUT_EFFECT = _LISTS.words("plugins_without_effect")
_TARGET_INPUTS = ("namespace", "kubeconfig", "cluster", "environment")


def run_plugin(plugin: Plugin, context: JobContext, pipeline_context: PipelineContext) -> None:
    """Record the effects of a plugin."""
    step = Step(plugin, context, pipeline_context)
    context.actions.current["folder"] = step.value("working-dir")
    handler = STEPS.get(plugin.name)
    if handler is not None and not (
        plugin.manifest is not None and plugin.manifest.runs_without_shell and not step.value("command")
    ):
        handler(step)
    elif plugin.name not in WITHOUT_EFFECT:
        _record_unknown(step)


def _record_unknown(step: Step) -> None:
    """Record an unknown plugin. If its inputs name a cluster or namespace, it is a deployment to that target."""
    name = step.plugin.reference.text[:120]
    message, context, key = f"the effect of the plugin {name} is unknown", step.context, _name_plugin(name)
    found = context.workspace.tools.find_action(key)
    call = found and select_row(*found, found[0].actions[found[1]], [], lambda name: _read(step, name))
    if found and call and call.rule.is_described:
        with DeclaredStep(key, found[0].locate(found[1]), context) as evaluated:
            context.add_unknown_effect(message, step.at, name)
        evaluated.apply([call], lambda each: _record_row(each, key, step), may_add=True)
        return
    context.add_unknown_effect(message, step.at, name)
    if "/" in key:
        hint = suggest_action(key, step.plugin.inputs, (), context.workspace.tools)
        context.actions.clues.setdefault(step.at, Clues()).hint = hint
    if any(name in step.plugin.inputs for name in _TARGET_INPUTS):
        deploying.record_unknown_deployment(step)


def _name_plugin(reference: str) -> str:
    """Return the image of a plugin without its version."""
    return split(reference.partition("@")[0])[0]


def _read(step: Step, name: str) -> str:
    """Return an input, or a variable or secret for `$NAME`."""
    if not name.startswith("$"):
        return step.value(name)
    return name if name[1:] in step.context.secrets else step.command([]).variable(name[1:])


def _record_row(call: Call, name: str, step: Step) -> None:
    """Record the command and the effect of the row that a user wrote for a plugin."""
    if words := call.fill_words(call.rule.runs):
        interpret(
            step.command(words, prefix={key: _read(step, value) for key, value in call.rule.env.items()}), step.context
        )
    record_effect(
        replace(call, rule=replace(call.rule, tool=call.rule.tool or name)), step.command([name]), step.context
    )


__all__ = ["Step", "plugin"]
