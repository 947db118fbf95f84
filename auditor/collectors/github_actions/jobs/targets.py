"""Determine the target of a deployment from the environment of the job, or from the inputs of its workflow."""

import re
from itertools import pairwise

from msgspec.structs import replace

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.tools.suggestions import TARGET_INPUTS
from auditor.analysis.vocabulary.purposes import stages_of_name
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch

_ENVIRONMENT_INPUT = re.compile(r"(?i)(?:^|[_-])(?:env|environ|environment|stage|space|sandbox)(?:[_-]?name)?$")
_OTHER_INPUT = re.compile(r"(?i)(?:^|[_-])(?:source|src|from|origin|build|node|rails|rack|mix|test)[_-]")
_NAME = re.compile(r"[\w-]+")
_MEMBER = re.compile(r"(event\.)?\b(inputs|secrets)(?:\.|\[')([\w-]+)")


def name_target(touch: Touch, environment: str, lookup: Lookup) -> Touch:
    """Return a change with its target. The environment of the job shows the target, also if a secret contains the
    namespace."""
    if environment:
        return touch if touch.namespace is not None else replace(touch, namespace="")
    names = (touch.cluster, touch.namespace or "")
    if touch.environment or any(names_production(name) or names_other_environment(name) for name in names):
        return touch
    target = find_target(lookup)
    return replace(touch, environment=target, namespace=touch.namespace or "") if target else touch


def spell_as_declared(touch: Touch, environment: str, scope: Scope) -> Touch:
    """Return a change in the environment of its job with the spelling of `scope.production.environments`. GitHub does
    not distinguish upper and lower case in these names, but the scope does."""
    declared = scope.production.environments if "production.environments" in scope.places else []
    if not environment or touch.environment != environment or matches_any(declared, environment):
        return touch
    spellings = [name for name in declared if name.lower() == environment.lower()]
    if matches_any(declared, environment.lower()):  # also a glob
        spellings.append(environment.lower())
    return replace(touch, environment=spellings[0]) if spellings else touch


def find_target_input(lookup: Lookup) -> str:
    """Return the input of a called workflow or of a manual start that can name the environment of a job, "" if there is
    none. It is named like an environment, or it is the only input with a value that names production."""
    caller = lookup.node.caller
    if caller is None:
        inputs = {name: each.options for event in lookup.run.events for name, each in event.trigger.inputs.items()}
        values = {name: options for name, options in inputs.items() if uses_input(lookup, name)}
    else:
        values = {name: lookup(("inputs", name.lower())).texts or () for name in caller.job.inputs}
    stages = [
        name
        for name, texts in values.items()
        if any(map(names_production, texts)) and all(map(_NAME.fullmatch, texts)) and not _OTHER_INPUT.search(name)
    ]
    usual = [name for key in TARGET_INPUTS for name in stages or values if name.lower() == key]
    named = [name for name in (*usual, *stages) if names_environment_input(name)]
    return next(iter(named), stages[0] if len(stages) == 1 else "")


def find_target(lookup: Lookup) -> str:
    """Return the target that the caller of the workflow specifies, "" if there is none. Production counts if it is one
    of several targets."""
    for node, caller in pairwise(lookup.node.chain):
        passed = {name.lower() for name in caller.job.inputs}
        for name in (*TARGET_INPUTS, *sorted(filter(names_environment_input, passed))):
            texts = replace(lookup, node=node, call=None)(("inputs", name)).texts if name in passed else None
            if texts and any(texts if name in TARGET_INPUTS else map(stages_of_name, texts)):
                return next(filter(names_production, texts), texts[0]).strip()
    return ""


def names_environment_input(name: str) -> bool:
    """Return whether the name of an input shows that it contains an environment. `target` can also be a component."""
    return _ENVIRONMENT_INPUT.search(name) is not None and _OTHER_INPUT.search(name) is None


def find_target_choice(lookup: Lookup) -> str:
    """Return the input of `workflow_dispatch` whose options select the target of a job, "" if there is none."""
    inputs = {name: each.options for event in lookup.run.events for name, each in event.trigger.inputs.items()}
    names = [name for name in inputs if name.lower() in TARGET_INPUTS or names_environment_input(name)]
    names += [name for name, options in inputs.items() if any(map(names_production, options))]
    return next((name for name in names if inputs[name] and uses_input(lookup, name)), "")


def uses_input(lookup: Lookup, name: str) -> bool:
    """Return whether an input of `workflow_dispatch` reaches the steps or variables of a job. In a called workflow,
    `inputs` and `secrets` contain only the values that the caller passes."""
    node, texts = lookup.node, [text for step in lookup.node.job.steps for text in step.texts]
    texts += [text.text for layer in lookup.env for text in layer.values()]
    while True:
        relevant = (text for text in map(str.lower, texts) if "inputs" in text or "secrets" in text)
        read = {match.groups("") for text in relevant for match in _MEMBER.finditer(text)}
        if ("event.", "inputs", name.lower()) in read:
            return True
        if node.caller is None:
            return ("", "inputs", name.lower()) in read
        node = node.caller
        passed = {"inputs": node.job.inputs, "secrets": node.job.secrets}
        texts = [text.text for kind in passed for key, text in passed[kind].items() if ("", kind, key.lower()) in read]
