"""List the variants of a job: one for each matrix value, and for each input that selects its target."""

import itertools
import math
import re
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.production.other_stages import EARLY_CHANNELS
from auditor.analysis.vocabulary.purposes import names_other_work, stages_of_name
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.jobs.targets import find_target_choice
from auditor.collectors.github_actions.parsing.workflow import Job
from auditor.collectors.github_actions.values.conditions import is_possible
from auditor.collectors.github_actions.values.lookup import Lookup, RunContext, leg_key, unite
from auditor.readers.github_expressions import ANY_STATUS, Anything, Prefix, Values, known
from auditor.readers.github_expressions.values import Member
from auditor.readers.text.located import Text

_NAME = re.compile(r"[\w-]+")
_SEPARATOR = re.compile(r"[./_-]")
_COMPLEX = (dict, list, Prefix, Anything)
_INPUT = re.compile(r"\s*\$\{\{\s*(?:github\.event\.)?inputs\.([\w-]+)\s*\}\}\s*", re.IGNORECASE)
MAX_LEGS = 32


class EnvironmentLegs(Struct, frozen=True):
    """The variants of a job that run in the same environment."""

    environment: str | None
    """Name of the environment, "" for none. None if it depends on a value that the files do not contain."""
    lookups: tuple[Lookup, ...]
    run: RunContext
    """All runs of the pipeline. A variant has only those that select the environment."""
    stage: str = ""
    """The stage that the matrix or the branch names, if this stage is not production."""

    def combine_inputs(self) -> Lookup:
        """Return the contexts of the first variant, with the chosen inputs of all variants."""
        first, *others = self.lookups
        keys = [key for key in first.chosen if all(key in other.chosen for other in others)]
        chosen = {key: unite(lookup.chosen[key] for lookup in self.lookups) for key in keys}
        return replace(first, run=self.run, chosen=chosen)


def divide_by_environment(lookup: Lookup) -> list[EnvironmentLegs]:
    """Return the variants of a job, grouped by their environment. A job with more than MAX_LEGS variants has only one, in
    which the values of the matrix are unknown."""
    job = lookup.node.job
    legs = lookup.list_legs()
    lookups = [replace(lookup, leg=leg) for leg in legs] if 0 < len(legs) <= MAX_LEGS else [lookup]
    if job.environment is None:
        variants = [variant for leg in lookups for variant in _choose_targets(leg)]
        return [EnvironmentLegs("", tuple(variants if len(variants) <= MAX_LEGS else lookups), lookup.run)]
    name = job.environment.name
    calls = [call for leg in lookups for each in choose_computed_legs(leg, name) for call in _choose_calls(each, name)]
    variants = [variant for call in calls for variant in _choose_inputs(call, name)]
    variants = variants if len(variants) <= MAX_LEGS else lookups
    groups: dict[str, tuple[str | None, list[Lookup]]] = {}
    for value, variant in _name_variants(variants, lookup, name):
        groups.setdefault(value.lower() if value is not None else "\0", (value, []))[1].append(variant)
    return [EnvironmentLegs(name, tuple(variants), lookup.run) for name, variants in groups.values()]


def _name_variants(variants: list[Lookup], lookup: Lookup, name: Text) -> list[tuple[str | None, Lookup]]:
    """Return each variant with its environments: those that a run can select, or all if no run selects one."""
    if "${{" in name.text:
        from auditor.collectors.github_actions.events.environment_cases import list_run_cases

        cases, excluded = list_run_cases(lookup), _list_excluded_names(lookup.node.job, name)
        named = (each for variant in variants for each in _name_cases(variant, name, cases))
        if selected := [(value, variant) for value, variant in named if value not in excluded]:
            return selected
    return [each for variant in variants for each in _name_cases(variant, name, [])]


def _list_excluded_names(job: Job, name: Text) -> set[str]:
    """Return the environments that `exclude` removes from a matrix whose values are expressions."""
    entries = job.matrix.exclusions if job.matrix is not None else ()
    written = "".join(name.text.split())
    pairs = (pair for entry in entries if len(entry) == 1 for pair in entry.items())
    return {text.text for key, text in pairs if written == f"${{{{matrix.{key}}}}}"}


def _name_cases(lookup: Lookup, name: Text, cases: list[Event]) -> list[tuple[str | None, Lookup]]:
    """Return each environment of a variant, with the runs that select it. `cases`: the parts of its events."""
    names = environment_names(lookup.value_of(name))
    selecting: dict[str | None, list[Event]] = {each: [] for each in names}
    for case in cases:
        single = lookup.enter(lookup.run.select(case))
        if _is_chosen(single) and can_run(single):
            for value in environment_names(single.value_of(name)) or (None,):
                selecting.setdefault(value, []).append(case)
    if not cases or (not names and None in selecting):  # an unknown environment can be any of the others
        return [(value, lookup) for value in names or (None,)]
    return [
        (value, lookup if len(events) == len(cases) else lookup.enter(lookup.run.select(*events)))
        for value, events in selecting.items()
        if events
    ]


def _is_chosen(lookup: Lookup) -> bool:
    """Return whether the chosen inputs and outputs can occur in the runs of a variant."""
    for key, chosen in lookup.chosen.items():
        texts = (lookup.run.output(key) if "#" in key else lookup.run.dispatch_input(key)).texts
        if texts and chosen.texts and set(texts).isdisjoint(chosen.texts):
            return False
    return True


def find_stage_key(job: Job) -> str:
    """Return the key of a matrix whose values name production and another stage, "" if there is none."""
    legs = job.matrix.legs if job.matrix is not None and not job.uses else ()
    for key in legs[0] if 0 < len(legs) <= MAX_LEGS else ():
        names = [leg[key].text for leg in legs if key in leg and _NAME.fullmatch(leg[key].text)]
        if len(names) == len(legs) and any(map(names_production, names)) and any(map(names_other_environment, names)):
            return key
    return ""


def _find_counterpart_key(job: Job) -> str:
    """Return the key of a matrix that has a value again for another stage, as `fly.toml` and `fly.staging.toml`."""
    legs = job.matrix.legs if job.matrix is not None and not job.uses else ()
    for key in legs[0] if 0 < len(legs) <= MAX_LEGS else ():
        values = [_SEPARATOR.split(leg[key].text) for leg in legs if key in leg and "$" not in leg[key].text]
        plain = [[word for word in words if not stages_of_name(word)] for words in values]
        if any(rest != words and rest in values for words, rest in zip(values, plain, strict=True)):
            return key
    return ""


def divide_by_stage(variants: tuple[Lookup, ...]) -> list[EnvironmentLegs]:
    """Return the variants of a job without an environment, with a group for each stage other than production."""
    job, groups = variants[0].node.job, dict[str, list[Lookup]]()
    is_divided = not names_other_work(job.id)  # builds and plans would only repeat their findings
    key = (find_stage_key(job) or _find_counterpart_key(job)) if is_divided else ""
    for variant in variants:
        name = variant.leg[key].text.replace("/", "-") if key in variant.leg else ""
        is_apart = stages_of_name(name) == {"other"} or (name in EARLY_CHANNELS and find_stage_key(job))
        groups.setdefault(name if is_apart else "", []).append(variant)
    return [EnvironmentLegs("", tuple(members), variants[0].run, stage) for stage, members in groups.items()]


def count_legs(node: JobNode) -> int:
    """Return the number of variants that the matrix of a job gives."""
    count = len(node.job.matrix.legs) if node.job.matrix is not None else 0
    return count if 0 < count <= MAX_LEGS else 1


def is_free_text(lookup: Lookup) -> bool:
    """Return whether the person who starts a run enters the environment of the job as text, and the job has the same
    credentials in every environment."""
    environment = lookup.node.job.environment
    match = _INPUT.fullmatch(lookup.fill(environment.name.text)) if environment is not None else None
    return (
        match is not None
        and not _uses_variables(lookup.node.job)
        and any(
            declared.type == "string" and name.lower() == match[1].lower()
            for event in lookup.run.events
            if event.name == "workflow_dispatch"
            for name, declared in event.trigger.inputs.items()
        )
    )


def _uses_variables(job: Job) -> bool:
    """Return whether a step uses variables, which each environment can define differently."""
    texts = [text for step in job.steps for text in step.texts] + [text.text for text in job.env.values()]
    return any("vars." in text for text in texts)


def choose_computed_legs(lookup: Lookup, name: Text) -> list[Lookup]:
    """Return a variant for each job of the computed matrix of a job or its caller, if it selects the environment."""
    for node in lookup.node.chain if "${{" in name.text else ():
        legs = list_computed_legs(replace(lookup, node=node, leg={}, env=()))
        variants = [replace(lookup, chosen={leg_key(node): known(leg)}) for leg in legs]
        if any(variant.value_of(name) != lookup.value_of(name) for variant in variants):
            return variants
    return [lookup]


def _choose_calls(lookup: Lookup, name: Text) -> list[Lookup]:
    """Return a variant for each matrix value of the calling jobs, if these values select the environment."""
    nodes = list(itertools.islice(_split_callers(lookup.node, lookup), MAX_LEGS + 1)) if "${{" in name.text else []
    variants = [replace(lookup, node=node) for node in nodes]
    selects = any(variant.value_of(name) != lookup.value_of(name) for variant in variants)
    return variants if selects and len(variants) <= MAX_LEGS else [lookup]


def _split_callers(node: JobNode, lookup: Lookup) -> Iterator[JobNode]:
    """Yield a job once for each call of its workflow. The matrix of each caller contains only that call."""
    if node.caller is None:
        yield node
        return
    for caller in _split_callers(node.caller, lookup):
        matrix = caller.job.matrix
        if matrix is None or not matrix.legs:
            yield replace(node, caller=caller)
            continue
        for leg in replace(lookup, node=caller).list_legs():
            yield replace(node, caller=replace(caller, job=replace(caller.job, matrix=replace(matrix, legs=(leg,)))))


def _choose_inputs(lookup: Lookup, name: Text) -> list[Lookup]:
    """Return a variant for each value of the inputs that select the environment, if the job runs for it."""
    if "${{" not in name.text:
        return [lookup]
    inputs = {key for event in lookup.run.events for key in event.trigger.inputs}
    choices = {key: lookup.run.dispatch_input(key).options for key in sorted(inputs) if _selects(key, lookup, name)}
    parts = lookup.node.id.lower().split("/")  # only the outputs that the job or its callers read
    readers = tuple(f"{'/'.join(parts[: index + 1])}#" for index in range(len(parts)))
    for key in sorted({key for event in lookup.run.events for key in event.outputs if key.startswith(readers)}):
        if _selects(key, lookup, name, lookup.run.output(key)):
            choices[key] = lookup.run.output(key).options
    if math.prod(map(len, choices.values())) > MAX_LEGS:
        return [lookup]
    variants = [
        replace(lookup, chosen={**lookup.chosen, **dict(zip(choices, map(known, values), strict=True))})
        for values in itertools.product(*choices.values())
    ]
    return [variant for variant in variants if can_run(variant)] or [lookup]


def _choose_targets(lookup: Lookup) -> list[Lookup]:
    """Return a variant for each value of the input that selects the target of a job without an environment."""
    key = find_target_choice(lookup)
    options = lookup.run.dispatch_input(key).texts if key else None
    variants = [replace(lookup, chosen={key: known(option)}) for option in options or ()]
    return list(filter(can_run, variants)) or [lookup]


def _selects(key: str, lookup: Lookup, name: Text, values: Values | None = None) -> bool:
    """Return whether the environment depends on an input or output whose values are known."""
    values, names = values or lookup.run.dispatch_input(key), lookup.value_of(name)
    return values.texts is not None and any(
        replace(lookup, chosen={**lookup.chosen, key: known(option)}).value_of(name) != names
        for option in values.options
    )


def can_run(lookup: Lookup) -> bool:
    """Return whether the conditions of a job, and of the jobs that call it, allow the chosen inputs."""
    conditional = (node for node in lookup.node.chain if node.job.condition is not None)
    positions = (replace(lookup, node=node, leg={}, env=(), find_result=lambda _: "") for node in conditional)
    return all(is_possible(position.node.job.condition, position, ANY_STATUS) for position in positions)


def omit_skipped_runs(lookup: Lookup) -> Lookup:
    """Return the contexts of a job without the refs and payloads for which it is skipped."""
    from auditor.collectors.github_actions.events.environment_cases import list_run_cases

    cases = [case for case in list_run_cases(lookup) if can_run(lookup.enter(lookup.run.select(case)))]
    return lookup.enter(lookup.run.select(*cases)) if cases else lookup


def environment_names(values: Values) -> tuple[str, ...]:
    """Return the possible names of an environment, "" for none. Return () if they are unknown."""
    texts = tuple(
        "" if option in {None, False} else option for option in values.options if not isinstance(option, _COMPLEX)
    )
    names = tuple(dict.fromkeys(text.strip() for text in texts if isinstance(text, str)))
    return names if len(texts) == len(values.options) and all(isinstance(text, str) for text in texts) else ()


def list_computed_legs(lookup: Lookup) -> list[dict[str, Member]]:
    """Return the values of each job of a matrix such as `fromJSON(needs.plan.outputs.matrix)`, [] if they are unknown or
    too many. `exclude` is ignored."""
    matrix = lookup.node.job.matrix
    computed = {key: text for key, text in matrix.computed.items() if ":" not in key} if matrix is not None else {}
    if computed:
        options = itertools.product(*(lookup.value_of(text).options for text in computed.values()))
        documents: list[object] = [
            dict(zip(computed, values, strict=True)) for values in itertools.islice(options, MAX_LEGS + 1)
        ]
    else:
        whole = matrix.computed.get(":0") if matrix is not None else None
        documents = list(lookup.value_of(whole).options) if whole is not None else []
    expanded = list(map(_expand, documents))
    legs = [leg for each in expanded for leg in each]
    return legs if all(expanded) and len(legs) <= MAX_LEGS else []


def _expand(matrix: object) -> list[dict[str, Member]]:
    """Return the jobs of a matrix that has either lists of values or `include`, [] for any other one."""
    if not isinstance(matrix, dict) or not all(isinstance(values, list) for values in matrix.values()):
        return []
    vectors = {key.lower(): values for key, values in matrix.items() if key != "exclude"}
    if "include" in vectors:
        legs = vectors["include"]
        is_plain = len(vectors) == 1 and all(isinstance(leg, dict) for leg in legs)
        return [{key.lower(): value for key, value in leg.items()} for leg in legs] if is_plain else []
    combinations = itertools.islice(itertools.product(*vectors.values()), MAX_LEGS + 1)
    return [dict(zip(vectors, values, strict=True)) for values in combinations]
