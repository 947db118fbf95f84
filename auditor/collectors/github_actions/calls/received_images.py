"""Find the image that a called workflow pushes, if a script computes its tags from a name that the caller passes."""

import re
from collections.abc import Iterator

from auditor.analysis.steps.context import Actions
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup

WHOLE_NAME = re.compile(r"[a-z0-9-]+(?:\.[a-z0-9-]+)+(?::\d+)?(?:/[a-z0-9._-]+)+")
"""Matches the name of an image with its registry."""
_STEP_OUTPUT = re.compile(r"\$\{\{ *steps\.([\w-]+)\.outputs\.[\w-]+ *\}\}")


def list_received_images(lookup: Lookup, actions: Actions) -> list[str]:
    """Return the only name of an image that the caller passes to the steps whose outputs the job pushes. The list is
    empty if there are several names, or if the build also uses this one in another way, such as for its base image."""
    node = lookup.node
    if node.caller is None:
        return []
    pushed = [build.image for build in actions.builds if build.pushes] + [each.image for each in actions.publishes]
    naming_steps = {match[1] for image in pushed if (match := _STEP_OUTPUT.fullmatch(image))}
    if not naming_steps:
        return []
    passed = {text for name in node.caller.job.inputs for text in lookup(("inputs", name.lower())).texts or ()}
    received: set[str] = set()
    used_otherwise: set[str] = set()
    for step in node.job.steps:
        texts = list(_list_texts(step, lookup))
        if step.id in naming_steps:
            variables = {**node.inherited_env, **node.job.env}
            texts += [lookup.fill(value.text) for value in variables.values()]
            received.update(WHOLE_NAME.findall(" ".join(texts)))
        elif any(match[1] in naming_steps for text in texts for match in _STEP_OUTPUT.finditer(text)):
            used_otherwise.update(WHOLE_NAME.findall(" ".join(texts)))
    names = (received & passed) - used_otherwise
    return list(names) if len(names) == 1 else []


def _list_texts(step: Step, lookup: Lookup) -> Iterator[str]:
    """Yield the inputs, the variables and the script of a step, with the known values of their expressions."""
    for value in (*step.inputs.values(), *step.env.values()):
        yield lookup.fill(value.text)
    if step.run is not None:
        yield lookup.fill(step.run.text)
