"""Describe the choice that selects the target of a job, and keep the secrets of its options apart."""

from collections.abc import Callable, Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production.signs import Selection
from auditor.analysis.tools.suggestions import TARGET_INPUTS
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.github_actions.credentials.job_secrets import list_secrets
from auditor.collectors.github_actions.jobs.legs import MAX_LEGS, can_run
from auditor.collectors.github_actions.jobs.targets import names_environment_input
from auditor.collectors.github_actions.parsing.workflow import Action
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import Touch
from auditor.readers.github_expressions import known


def describe_selection(variants: Sequence[Lookup], find_action: Callable[[str], Action | None]) -> Selection | None:
    """Return the choice for whose options a job has variants, None if there is not exactly one."""
    names = {name for variant in variants for name in variant.chosen if "#" not in name}  # others are outputs
    if len(names) != 1 or not all(names.issubset(variant.chosen) for variant in variants):
        return None
    (name,), secrets = names, dict[str, set[str]]()
    for variant in variants:
        for option in variant.chosen[name].texts or ("",):
            secrets.setdefault(option, set()).update(secret.name for secret in list_secrets([variant], find_action))
    return Selection(variants[0].run.dispatch_input(name).texts or (), secrets, names_environment_input(name))


def list_other_options(lookup: Lookup) -> list[str]:
    """Return the options of a manual start that name another environment than production, and for which a job is
    skipped or changes that environment. This must hold for each input that has the option."""
    inputs = [each for event in lookup.run.events for each in event.trigger.inputs.items()]
    avoids: dict[str, bool] = {}
    for name, declared in inputs:
        for option in filter(names_other_environment, declared.options[:MAX_LEGS]):
            chosen = replace(lookup, chosen={name: known(option)})
            avoids[option] = avoids.get(option, True) and _avoids_production(chosen)
    return [option for option, is_avoided in avoids.items() if is_avoided]


def _avoids_production(lookup: Lookup) -> bool:
    job = lookup.node.job
    passed = [text for key, text in job.inputs.items() if key.lower() in TARGET_INPUTS or names_environment_input(key)]
    targets = [lookup.value_of(text).texts for text in ([job.environment.name] if job.environment else passed)]
    is_other = bool(targets) and all(texts and all(map(names_other_environment, texts)) for texts in targets)
    return is_other or not can_run(lookup)


def remove_other_secrets(touch: Touch, selection: Selection | None) -> Touch:
    """Return a change without the secrets that only the options for other environments receive. A change keeps them if
    no other secret remains."""
    if selection is None or not isinstance(touch.access, list):
        return touch
    others, access = selection.other_secrets, touch.access
    touch = replace(touch, vpn_keys=[key for key in touch.vpn_keys or () if key.name not in others] or UNSET)
    kinds = {item.kind for item in access if item.name not in others}
    return replace(touch, access=[item for item in access if item.name not in others or item.kind not in kinds])
