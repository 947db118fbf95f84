"""Record the effects of plugins, based on their inputs and defaults (manifests and entry points of version 0.93.0)."""

from __future__ import annotations

from auditor.analysis.steps.context import JobContext
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.pipeline import Plugin
from auditor.collectors.gocdnext.plugin_steps import checking, deploying, images, releasing, security
from auditor.collectors.gocdnext.plugin_steps.step import Step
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
    step.context.add_unknown_effect(f"the effect of the plugin {name} is unknown", step.at, name)
    if any(name in step.plugin.inputs for name in _TARGET_INPUTS):
        deploying.record_unknown_deployment(step)


__all__ = ["Step", "plugin"]
