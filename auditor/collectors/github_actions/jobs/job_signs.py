"""Collect the names, events and credentials that show whether a job deploys to production."""

import re
from collections.abc import Iterable, Mapping
from itertools import pairwise
from pathlib import PurePosixPath

from msgspec.structs import replace

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.context import Clues, Invocation, JobContext, Login, remove_marks
from auditor.analysis.steps.effects.clues import MAX_ARGUMENTS, list_settings
from auditor.analysis.tools.suggestions import TARGET_INPUTS
from auditor.analysis.vocabulary.purposes import names_cleanup, names_deployment, names_free_text, remove_sentences
from auditor.analysis.vocabulary.secrets import is_for_hosting
from auditor.analysis.vocabulary.stages import (
    ENVIRONMENT_PARENTS,
    ends_with_other_environment,
    may_be_product_name,
    names_production,
    names_stage,
    resembles_production,
)
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.credentials.job_secrets import find_all_secrets, list_git_tokens
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.events.pipelines import Pipeline, list_excluded_branches
from auditor.collectors.github_actions.jobs.runners import has_own_runner
from auditor.collectors.github_actions.jobs.targets import (
    find_target,
    names_environment_input,
    uses_input,
)
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.place import At
from auditor.readers.text.references import split_words
from auditor.readers.text.word_lists import WordLists

_LOCATION_INPUTS = frozenset({"aws-region", "location", "project_id", "region", "subscription-id"})
"""Inputs with which an action selects where later commands act."""
_TEXT_INPUTS = WordLists(__file__, "job_signs.yaml").words("text_inputs")
"""Inputs of actions whose text does not name a target."""
_CAUSES = {"deployment": "dispatch", "registry_package": "upstream", "release": "release"}
"""Events that start a release, although their general cause does not show this."""
_BRANCH_ENDS = frozenset({"delete", "pull_request", "pull_request_target"})
_REQUEST_NUMBER = re.compile(r"(?i)(?:pr|pull[-_]?request)(?:[-_]?(?:id|num|number))?")
_PREFIXED_VERSION = re.compile(r"([a-z]+)[-_/]v?(?:[\d.*+]|\[0-9\])+")
"""A pattern such as `staging-v*`. With more words, as in `dev-portal-v*`, it names a component."""
_COMPARED_INPUT = re.compile(r"\binputs\.[\w-]+ *== *'([\w-]+)'")
_WHOLE_VALUE = re.compile(r"\$\{\{ *(?:github\.event\.)?inputs\.[\w-]+ *(?:\|\|[^{}]*)?\}\}")
_PAYLOAD_VALUE = re.compile(r"\$\{\{ *(?:[\w.-]+ *\|\| *)*github\.event\.client_payload\.[\w.-]+ *(?:\|\|[^{}]*)?\}\}")
_SOURCE = re.compile(
    r"(?i)(?<![a-z])(?:artifacts?|base|build|cache|docker\w*|e2e|ecr|from|images?|origin|registry|source|src|tags?|tests?)"
    r"(?![a-z])"
)
"""Words in the name of an input that describes what is deployed, and not where. Production can promote from staging."""
_PLACE = re.compile(r"(?i)(?:^|[_-])(?:account|cluster|namespace|overlay|stack|workspace)(?:[_-]?name)?$")
_PATH = re.compile(r"[\w.-]+(?:/[\w.-]*)+")
_REF = re.compile(r"(?i)branch|(?<![a-z])ref(?![a-z])")


def describe_job(lookup: Lookup, pipeline: Pipeline, context: JobContext) -> JobSigns:
    """Return what shows whether a job changes production."""
    nodes = list(lookup.node.chain)
    titles = [[node.job.id, *([lookup.fill(node.job.name.text)] if node.job.name else [])] for node in nodes]
    workflow, target = nodes[-1].workflow, find_target(lookup)
    if lookup.node.problem and len(pipeline.graph.nodes) == 1 and names_deployment(workflow.name):
        titles[0].append(workflow.name)  # it can only describe this call
    branches, default = _list_branches(pipeline, lookup.node.id), pipeline.graph.run.default_branch
    return JobSigns(
        identity=context.identity,
        context=context,
        names=[name for names in titles for name in names],
        own_names=titles[0] if titles[1:] else (),
        pipeline_names=[
            PurePosixPath(workflow.path).stem,
            *([workflow.name] if workflow.name != workflow.path else []),
        ],
        locations={"job name": lookup.node.job.at, "pipeline name": workflow.at}
        | ({"environment": lookup.node.job.environment.name.at} if lookup.node.job.environment is not None else {}),
        is_called_for_other_stage=is_called_for_other_stage(nodes, lookup),
        causes={
            "push" if event.merged else _CAUSES.get(event.name, event.cause)
            for event in pipeline.events
            if not event.follows_request
        }
        or {"pull_request"},
        branches=[] if default in branches and not names_stage(default or "") else branches,
        listed_branches=branches,
        tags=_list_tags(pipeline),
        default_branch=branches[0] if branches == [default] else "",
        is_for_feature_branches=_is_for_feature_branches(pipeline),
        runs_for_pushes=any(event.name == "push" for event in pipeline.events),
        removes_previews=all(map(_is_for_one_branch, pipeline.events)) and all(map(names_cleanup, titles[0])),
        choices=[target] if target else _list_choices(lookup),
        has_gate=lookup.node.job.environment is not None,
        has_deploying_neighbor=any(node is not lookup.node for node in pipeline.graph.select_jobs(_names_deployment)),
        has_own_runner=has_own_runner(lookup),
        runner_labels=[text.text for text in lookup.node.job.runs_on if "$" not in text.text],
        has_all_secrets=bool(lookup.node.job.steps and find_all_secrets([lookup], lambda _: None)),
        offers_all_environments=_offers_all_environments(lookup),
        has_identity=permissions_of(lookup.node).allows_write("id-token"),
        git_tokens=list_git_tokens(lookup) if context.secrets else (),
    )


def _is_for_one_branch(event: Event) -> bool:
    """Return whether an event concerns a deleted branch or a pull request. A person can also enter its number."""
    inputs = event.trigger.inputs.items() if event.cause == "manual" else ()
    has_number = bool(inputs) and all(each.required and _REQUEST_NUMBER.fullmatch(name) for name, each in inputs)
    return event.name in _BRANCH_ENDS or has_number


def _names_deployment(node: JobNode) -> bool:
    return names_deployment(node.id)


def _offers_all_environments(lookup: Lookup) -> bool:
    """Return whether the person who starts a run can enter or select any environment."""
    environment = lookup.node.job.environment
    if environment is None or not any(name in environment.name.text for name in ("inputs.", "client_payload.")):
        return False
    text = lookup.fill(environment.name.text)
    if any(event.name == "repository_dispatch" for event in lookup.run.events) and _PAYLOAD_VALUE.fullmatch(text):
        return True
    types = {"environment", "string"} if _WHOLE_VALUE.fullmatch(text) else {"environment"}
    inputs = (item for event in lookup.run.events if event.cause == "manual" for item in event.trigger.inputs.items())
    return any(each.type in types and f"inputs.{name}" in text for name, each in inputs)


def _list_tags(pipeline: Pipeline) -> list[str]:
    if not all(event.cause == "tag" and event.trigger.tags for event in pipeline.events):
        return []
    tags = [tag for event in pipeline.events for tag in event.trigger.tags if not tag.startswith("!")]
    return [match[1] if (match := _PREFIXED_VERSION.fullmatch(tag)) else "" for tag in tags]


def _list_branches(pipeline: Pipeline, job: str) -> list[str]:
    """Return the branches whose pushes start a job, [] if a tag or every branch does."""
    events = [event for event in pipeline.events if event.cause not in {"manual", "pull_request"}]
    if not all(event.trigger.branches and event.cause != "tag" for event in events):
        return []
    branches = {name for event in events for name in event.trigger.branches if not name.startswith("!")}
    return sorted(branches - set(list_excluded_branches(pipeline, job)))


def _is_for_feature_branches(pipeline: Pipeline) -> bool:
    default = pipeline.graph.run.default_branch or "main"
    events = [event for event in pipeline.events if event.cause not in {"manual", "pull_request"}]
    return bool(events) and all(
        event.cause == "push" and (default in event.trigger.branches_ignore or f"!{default}" in event.trigger.branches)
        for event in events
    )


def _list_choices(lookup: Lookup) -> list[str]:
    """Return the values of the input with which a person selects the target of a job that has no environment. For
    a call that was not read, return the target that it passes."""
    job = lookup.node.job
    passed = [text for name, text in job.inputs.items() if name.lower() in TARGET_INPUTS]
    if passed := passed[:1] or [text for name, text in job.inputs.items() if names_environment_input(name)]:
        return [value for text in passed for value in lookup.value_of(text).texts or ()]
    inputs = {name: each for event in lookup.run.events for name, each in event.trigger.inputs.items()}
    names = [name for name in inputs if name.lower() in TARGET_INPUTS or names_environment_input(name)]
    names = [name for name in names if uses_input(lookup, name)]
    defaults = [text.text for name in names if (text := inputs[name].default) is not None]
    options = [value for name in names for value in lookup.run.dispatch_input(name).texts or ()]
    if all(event.cause == "call" for event in lookup.run.events):  # no person can enter a compared value
        return options or list(filter(names_production, defaults))
    conditions = [each.text for each in (job.condition, *(step.condition for step in job.steps)) if each and names]
    return options or list(filter(names_production, [*defaults, *_COMPARED_INPUT.findall(" ".join(conditions))]))


def note_step(
    step: Step, lookup: Lookup, context: JobContext, places: Iterable[At], stored: set[str], *, handles_failure: bool
) -> None:
    """Add the name, inputs and secrets of a step to the clues of its effects, which are at `places`. `stored`: the secrets
    that earlier steps kept, such as an SSH key."""
    actions, places = context.actions, set(places)
    secrets = available_secrets(step, lookup) if places else set()
    passed = stored.union(*(find_secrets(text, lookup) for text in step.texts if secrets))
    roles = _list_current_roles(actions.logins) if places else set()
    for at in places:
        clues = actions.clues.setdefault(at, Clues())
        clues.credentials |= secrets | stored
        clues.passed |= passed
        clues.roles |= roles
        clues.handles_failure |= handles_failure
        clues.titles += [lookup.fill(step.name)] if step.name else []
        if not clues.assignments:
            clues.assignments = _list_assignments(step, lookup)
        if step.uses is not None and not clues.arguments:
            names = [name for name in step.inputs if not (name.lower() in _TEXT_INPUTS or names_free_text(name))]
            inputs = (remove_sentences(lookup.fill(step.inputs[name].text)) for name in names)
            clues.arguments = [word for text in inputs for word in _split(text)]
            clues.settings += list_settings(context.variables)
            words = [f"{name.lower()}={lookup.fill(text.text)}" for name, text in step.inputs.items()]
            words = [step.uses.text.partition("@")[0].lower(), *sorted(words)]
            variables, files = dict(context.variables), dict(actions.files)
            clues.invocations.append(Invocation(words, "", variables, files, [*actions.preparations]))
    selected = (lookup.fill(text.text) for name, text in step.inputs.items() if name.lower() in _LOCATION_INPUTS)
    actions.preparations += selected


def _list_current_roles(logins: Iterable[Login]) -> set[str]:
    """Return the roles that can be in effect after these logins. A login replaces the earlier ones at its cloud."""
    roles: dict[str, set[str]] = {}
    for login in (login for login in logins if login.target == "cloud"):
        roles[login.platform] = {login.role, *(roles.get(login.platform, ()) if login.is_optional else ())}
    return set[str]().union(*roles.values())


def note_unexplained_key(step: Step, lookup: Lookup, context: JobContext, counts: Mapping[str, int]) -> None:
    """Record an unknown effect for a release tool that receives the key of a server or platform, because its plugins
    can deploy. `counts`: the numbers of effects before the step."""
    if created := context.actions.tag_creations[counts["tag_creations"] :]:
        names = (name for text in step.env.values() for name in find_secrets(text.text, lookup))
        if any(is_for_hosting(name) or "KUBE" in name or "AWS_SECRET" in name for name in names):
            context.add_unknown_effect("a plugin of the release tool may deploy", created[0].at, "release", "hidden")


def _list_assignments(step: Step, lookup: Lookup) -> list[str]:
    """Return the variables of a step, and the parameters that it passes to a template, as `NAME=VALUE`."""
    words = [f"{name}={lookup.fill(text.text)}" for name, text in step.env.items()]
    if (parameters := step.inputs.get("parameters")) is not None:
        words += split_words(lookup.fill(parameters.text))
    return [remove_marks(word) for word in words[:MAX_ARGUMENTS]]


def _split(text: str) -> list[str]:
    """Return the words of an input, unless it is a script or contains expressions."""
    return [text] if "\n" in text.strip() or "${{" in text else text.split()


def available_secrets(step: Step, lookup: Lookup) -> set[str]:
    """Return the secrets that a step receives: through `env`, its inputs and its script."""
    texts = [text.text for layer in lookup.env for text in layer.values()]
    texts += [text.text for text in step.inputs.values()] + ([step.run.text] if step.run is not None else [])
    return {name for text in texts for name in find_secrets(text, lookup)}


def is_called_for_other_stage(nodes: Iterable[JobNode], lookup: Lookup) -> bool:
    """Return whether an input of a call names another stage, and none names production. `nodes`: a job and its callers."""
    inputs = [
        (name, replace(lookup, node=node, call=None)(("inputs", name.lower())).texts or ())
        for node in nodes
        if node.caller is not None
        for name in node.caller.job.inputs
        if not _SOURCE.search(name)
    ]
    is_other = any(values and all(_names_other_stage(name, value) for value in values) for name, values in inputs)
    return is_other and not any(resembles_production(value) for _, values in inputs for value in values)


def _names_other_stage(name: str, value: str) -> bool:
    """Return whether an input selects another stage, as `account: dev` and `path: env/dev/shop` do."""
    if not _PATH.fullmatch(value):
        return bool(_PLACE.search(name)) and ends_with_other_environment(value) and not may_be_product_name(value)
    parts = pairwise(["", *value.removesuffix(".tfvars").split("/")])
    return any(
        parent in ENVIRONMENT_PARENTS or not (_REF.search(name) or "test" in part or may_be_product_name(part))
        for parent, part in parts
        if part.isalnum() and ends_with_other_environment(part)
    )
