"""Find the environment that conditional steps, keys or the output of an earlier job select for a run."""

import re
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from auditor.analysis.production.options import MAY_BE_PRODUCTION
from auditor.analysis.production.signs import JobSigns
from auditor.analysis.vocabulary.purposes import Stage, stages_of_secret, stages_of_title
from auditor.analysis.vocabulary.secrets import is_for_infrastructure, may_deploy_with
from auditor.analysis.vocabulary.stages import PRODUCTION_WORDS, ends_with_other_environment, names_production
from auditor.collectors.github_actions.credentials.secrets import find_secrets, secret_names
from auditor.collectors.github_actions.jobs.targets import names_environment_input
from auditor.collectors.github_actions.values.conditions import can_be_skipped, is_possible, may_run
from auditor.collectors.github_actions.values.lookup import Lookup, output_key
from auditor.readers.github_expressions import ANY_STATUS, known
from auditor.readers.text.located import Text
from auditor.readers.text.references import list_references

_LITERAL = re.compile(r"""['"]([\w-]+)['"]""")
_COMPARISON = re.compile(r"[!=]= *'[^']*'")
_SETS_VALUES = re.compile(r"GITHUB_(?:ENV|OUTPUT)\b")
_COMPARED_OUTPUT = re.compile(r"\bneeds\.([\w-]+)\.outputs\.([\w-]+)\s*==")


def note_selected_stage(signs: JobSigns, variants: Sequence[Lookup]) -> None:
    """Add the environment that all variants of a job select to its signs."""
    stages, environment = set(map(_find_configured_stage, variants)), variants[0].node.job.environment
    stage = stages.pop() if len(stages) == 1 else None
    if stage is not None and environment is not None and "${{" in environment.name.text:
        signs.environment_stage = stage
    elif environment is not None and _is_alternative(signs.context.environment, environment.name.text):
        signs.environment_stage = "other"
    elif not (signs.choices or signs.named_stages):
        stage = stage or ("other" if all(map(selects_other_keys, variants)) else None)
        names = {"production": ["production"], "other": ["staging"]}
        signs.choices = names[stage] if stage is not None else list(_list_required_targets(variants[0]))


def selects_other_keys(lookup: Lookup) -> bool:
    """Return whether an expression selects the key of a server or cloud, and the events leave the job only with keys of
    other stages."""
    steps = lookup.node.job.steps
    tables = (*lookup.env, *(table for step in steps for table in (step.env, step.inputs)))
    texts = [text.text for table in tables for text in table.values()]
    offered = {name for text in texts if "||" in text for name in secret_names(text) if is_for_infrastructure(name)}
    if all(stages_of_secret(name) == {"other"} for name in offered):
        return False
    roles = (step.inputs.get(name) for step in steps for name in ("role-to-assume", "service_account", "client-id"))
    if any(role is not None and offered.isdisjoint(secret_names(role.text)) for role in roles):  # another login
        return False
    texts += [step.run.text for step in steps if step.run is not None]
    keys = {name for text in texts for name in find_secrets(text, lookup) if may_deploy_with(name)}
    return not offered.isdisjoint(keys) and all(stages_of_secret(name) == {"other"} for name in keys)


def fill_other_stages(word: str, lookup: Lookup) -> str:
    """Replace each expression in an argument or input by one of its values, if all of them name other stages."""
    for reference in list_references(word) if "${{" in word and "secrets." not in word else ():
        values = lookup.value_of(Text(reference, lookup.node.job.at)).texts if "." in reference else None
        if values and len(values) > 1 and all(map(_is_other_stage, values)):
            word = word.replace(reference, max(values))
    return word


def _is_other_stage(value: str) -> bool:
    """Return whether a value names another stage. Beside suffixes such as `-qa`, production often has no value."""
    return value[:1].isalpha() and "$" not in value and ends_with_other_environment(value)


def _is_alternative(name: str, expression: str) -> bool:
    """Return whether an expression selects an environment instead of `production`. A region can also be production."""
    names = _LITERAL.findall(_COMPARISON.sub("", expression)) if "${{" in expression else []
    is_offered = name in names and not names_production(name) and not MAY_BE_PRODUCTION.search(name)
    return is_offered and not PRODUCTION_WORDS.isdisjoint(map(str.lower, names))


def _find_configured_stage(lookup: Lookup) -> Stage | None:
    """Return the kind of environment whose variables a job sets, if it skips the step that sets those of the other."""
    possible, certain, skipped = set[Stage](), set[Stage](), set[Stage]()
    for step in lookup.node.job.steps:
        if step.condition is None or step.run is None or not _SETS_VALUES.search(step.run.text):
            continue
        stages, inner = stages_of_title(step.name or step.id), replace(lookup, env=(step.env, *lookup.env))
        if stages:
            (possible if may_run(step, inner) else skipped).update(stages)
            certain.update(() if can_be_skipped(step, inner) else stages)
    return min(certain) if len(certain) == 1 and possible == certain and skipped - certain else None


def _list_required_targets(lookup: Lookup) -> Iterator[str]:
    """Yield the values of an output with the environment for which a job and its callers run."""
    for node in lookup.node.chain:
        condition, position = node.job.condition, replace(lookup, node=node, leg={}, env=())
        for need, name in _COMPARED_OUTPUT.findall(condition.text) if condition is not None else ():
            key = output_key(node, "needs", need, name)
            for text in (lookup.run.output(key).texts or ()) if names_environment_input(name) else ():
                chosen = replace(position, chosen={**lookup.chosen, key: known(text)})
                if is_possible(condition, chosen, ANY_STATUS):
                    yield text
