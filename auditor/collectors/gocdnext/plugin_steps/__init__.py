"""Record the effects of plugins, based on their inputs and defaults (manifests and entry points of version 0.93.0).

The rows of the plugins are in `auditor/analysis/tools/catalog/general/gocdnext.yaml`. The other modules contain their hooks.
"""

from msgspec.structs import replace

from auditor.analysis.steps.commands.declared_steps import DeclaredStep
from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.tools.effects import record_effect
from auditor.analysis.tools.loading import load_hook, load_tool
from auditor.analysis.tools.matching import Call, select_row
from auditor.analysis.tools.suggestions import suggest_action
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.pipeline import Plugin
from auditor.collectors.gocdnext.plugin_steps import deploying
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.readers.text.images import split

_TARGET_INPUTS = ("namespace", "kubeconfig", "cluster", "environment")


def run_plugin(plugin: Plugin, context: JobContext, pipeline_context: PipelineContext) -> None:
    """Record the effects of a plugin."""
    step, tool = Step(plugin, context, pipeline_context), load_tool("gocdnext")
    context.actions.current["folder"] = step.value("working-dir")
    call = select_row(tool, plugin.name, tool.plugins.get(plugin.name, ()), [], step.read)
    lacks_command = plugin.manifest is not None and plugin.manifest.runs_without_shell and not step.value("command")
    if call is None or lacks_command:
        _record_unknown(step)
    elif call.rule.hook:
        load_hook(call.rule.hook, __name__)(replace(step, program=call.rule.tool or plugin.name))
    else:
        _record_row(call, plugin.name, step)


def _record_unknown(step: Step) -> None:
    """Record an unknown plugin. If its inputs name a cluster or namespace, it is a deployment to that target."""
    name = step.plugin.reference.text[:120]
    message, context = f"the effect of the plugin {name} is unknown", step.context
    key = split(name.partition("@")[0])[0]  # the image without its version
    found = context.workspace.tools.find_action(key)
    call = found and select_row(*found, found[0].actions[found[1]], [], step.read)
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


def _record_row(call: Call, name: str, step: Step) -> None:
    """Record the command and the effect of a plugin's row."""
    if words := call.fill_words(call.rule.runs):
        prefix = {variable: step.read(value) for variable, value in call.rule.env.items()}
        interpret(step.command(words, prefix=prefix), step.context)
    rule = replace(call.rule, tool=call.rule.tool or name)
    record_effect(replace(call, rule=rule), step.command([name]), step.context)
