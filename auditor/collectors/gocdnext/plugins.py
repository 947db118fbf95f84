"""Determine which plugin a job runs, and its inputs: `uses` with `with`, or the older `image` with `settings`.

References to the same plugin differ (`gocdnext/cosign@v1`, `ghcr.io/klinux/gocdnext-plugin-cosign:v1`,
`...@sha256:...`), but its name is always the same. gocdnext passes inputs as variables `PLUGIN_...`, which variables of
the job override. An empty value selects the default of the plugin.
"""

import functools
import re
from collections.abc import Mapping

from auditor.collectors.gocdnext import Version
from auditor.collectors.gocdnext.catalogue import load_manifests
from auditor.collectors.gocdnext.pipeline import Job, Pipeline, Plugin, PluginIdentity
from auditor.readers.text.images import split
from auditor.readers.text.located import Text
from auditor.readers.text.text_cache import cache_by_text

NOTIFICATION_STAGE = "_notifications"
_IMAGE_PREFIX = "gocdnext-plugin-"
_VARIABLE_PREFIX = "PLUGIN_"


@cache_by_text
def parse_identity(reference: str) -> PluginIdentity:
    """Parse a reference: NAME, NAME@VERSION, NAME:TAG or NAME@sha256:..., with or without a registry."""
    name, tag, suffix = split(reference)
    digest = suffix if suffix.startswith("sha256:") else ""
    last = name.rsplit("/", 1)[-1]
    return PluginIdentity(last.removeprefix(_IMAGE_PREFIX), tag if digest else suffix or tag, digest, last)


def plugin_of(job: Job, version: Version, pipeline: Pipeline) -> Plugin | None:
    """Return the plugin that a job runs. Return None for a script, an approval gate, or a job that runs nothing.

    `pipeline`: the pipeline whose variables also apply to the job.
    """
    if job.approval is not None:
        return None
    environment = _plugin_variables(job, pipeline.variables)
    if job.uses is not None and job.uses.text.strip():
        return _build_plugin(job.uses, job.inputs, environment, version)
    if job.image is not None and job.image.text and job.settings is not None and not job.script:
        return _build_plugin(job.image, job.settings, environment, version)
    return None


def notification_jobs(pipeline: Pipeline, version: Version) -> list[Job]:
    """Convert notifications to jobs, because each of them runs a plugin after the pipeline has ended."""
    jobs = []
    for number, notification in enumerate(pipeline.notifications or ()):
        if notification.uses is not None and notification.uses.text.strip():
            jobs.append(
                Job(
                    name=f"_notify_{number}",
                    at=notification.at,
                    stage=Text(NOTIFICATION_STAGE, notification.at),
                    uses=notification.uses,
                    inputs=notification.inputs,
                    secrets=list(notification.secrets),
                )
            )
            jobs[-1].plugin = plugin_of(jobs[-1], version, pipeline)
    return jobs


def _plugin_variables(job: Job, variables: Mapping[str, Text]) -> dict[str, Text]:
    """Return the `PLUGIN_...` variables of the job. For secrets and matrix dimensions, the value is a reference."""
    # upstream: klinux/gocdnext server/internal/scheduler/assignment.go, up to 0.93
    texts = {name: text for name, text in {**variables, **job.variables}.items() if name.startswith(_VARIABLE_PREFIX)}
    for name, values in (job.matrix or {}).items():
        if values and name.startswith(_VARIABLE_PREFIX):
            texts[name] = Text(f"${{{name}}}", values[0].at)
    for secret in job.secrets:
        if secret.text.startswith(_VARIABLE_PREFIX):
            texts[secret.text] = Text(f"${{{{ {secret.text} }}}}", secret.at)
    return texts


def _build_plugin(
    reference: Text, written_inputs: dict[str, Text], environment: Mapping[str, Text], version: Version
) -> Plugin:
    identity = parse_identity(reference.text)
    manifest = load_manifests(version).get(identity.name)
    known = _inputs_by_variable(manifest.name, version) if manifest is not None else {}
    # upstream: klinux/gocdnext agent/internal/runner/plugin.go, up to 0.93
    by_variable = {variable_name(name): (name, text) for name, text in written_inputs.items()}
    for variable, text in environment.items():
        name = variable.removeprefix(_VARIABLE_PREFIX).lower().replace("_", "-")
        by_variable[variable] = by_variable[variable][0] if variable in by_variable else name, text
    inputs = {known.get(variable, name): text for variable, (name, text) in by_variable.items() if text.text}
    return Plugin(identity, reference, written_inputs, inputs, manifest)


@functools.cache
def _inputs_by_variable(plugin: str, version: Version) -> Mapping[str, str]:
    """Return the inputs of a plugin in the catalog by their variables."""
    return {variable_name(name): name for name in load_manifests(version)[plugin].inputs}


@cache_by_text
def variable_name(name: str) -> str:
    """Return the variable that contains an input. `exit-code`, `exit_code` and `exitCode` have the same one."""
    # upstream: klinux/gocdnext agent/internal/runner/plugin.go, up to 0.93
    return _VARIABLE_PREFIX + re.sub(r"[-. ]", "_", re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name)).upper()
