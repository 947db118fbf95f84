"""Read the sign of each change: what the declarations and the names in its job show about its stage."""

import re
from collections.abc import Iterator
from itertools import pairwise

from msgspec.structs import replace

from auditor.analysis.production.changes import (
    PAGES_TOOLS,
    Change,
    Sign,
    has_access,
    has_declared_targets,
    is_deployment,
    list_credentials,
)
from auditor.analysis.production.other_stages import is_preview, publishes_documentation
from auditor.analysis.production.signs import JobSigns, Word, find_word
from auditor.analysis.scope.declared import list_targets, matches_any
from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.effects.deployment_repository import may_be_deployed
from auditor.analysis.vocabulary.purposes import (
    Stage,
    names_deployment,
    names_image_cleanup,
    names_maintenance,
    names_other_work,
    names_version,
    stages_of_arguments,
    stages_of_name,
)
from auditor.analysis.vocabulary.stages import (
    DISTINCT_WORDS,
    ends_with_other_environment,
    may_be_product_name,
    names_other_environment,
    names_production,
    resembles_production,
)
from auditor.analysis.vocabulary.words import split_words
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Touch

_LOGIN_URL = re.compile(r"^https?://\S+/(?:tokens?|login|access_tokens?)/?$")
_HOST = re.compile(r"https?://[^/]+")
_DOMAIN = re.compile(r"(://(?:[\w-]+\.){0,5})([\w-]+\.[a-z]+)(?![\w.-])")
"""A registered domain that can be named after its owner, such as `acme-dev.com`."""
_PHASE = re.compile(r"(?i)(?<! to)(?<! on) stage$")
NAME = re.compile(r"\w[\w-]*")


def read_changes(job: JobSigns, scope: Scope) -> list[Change]:
    """Return the changes of a job with their signs. Changes with the same target have the same sign."""
    changes = [Change(job, number, touch, scope) for number, touch in enumerate(job.actions.touches)]
    for change in changes:
        change.stage, change.word = _find_stage(change)
        change.sign = _find_sign(change)
    for change, model in _find_models(changes) if len(changes) > 1 else ():
        change.sign = "production" if model.sign == "declared" else model.sign
        change.stage, change.word = model.stage, model.word
    return changes


def _find_models(changes: list[Change]) -> Iterator[tuple[Change, Change]]:
    """Yield each change of a job that has the target of another one, with this other change."""
    places = [(t.tool, t.environment, t.namespace, t.cluster, t.credential) for t in (each.touch for each in changes)]
    possible = {places[each.number]: each for each in changes if each.sign in {"production", "unnamed"}}
    for each in changes:  # the title of a step cannot separate the deployments to one place
        is_own = each.touch.verb == "deploy" and each.touch.environment != each.job.context.environment
        if each.sign == "other" and is_own and (model := possible.get(places[each.number])):
            yield each, model
    direct = [each for each in changes if not each.touch.commits]
    by_sign = {each.sign: each for each in direct if is_deployment(each.touch, each.job)}
    if "other" not in by_sign and (model := by_sign.get("production") or by_sign.get("declared")):
        yield from ((each, model) for each in direct if each.sign == "unnamed" and not list_targets(each.touch))
    deployments = [each for each in direct if each.touch.verb == "deploy"]
    if all(each.sign == "other" for each in deployments):
        by_namespace = {each.touch.namespace: each for each in deployments if each.touch.namespace}
        unnamed = (each for each in direct if each.sign == "unnamed")
        yield from ((each, model) for each in unnamed if (model := by_namespace.get(each.touch.namespace or "")))


def _find_stage(change: Change) -> tuple[Stage | None, Word]:
    """Return the stage in the target of a change, or else in the nearest name. Staging can use a cluster that is named
    after production."""
    touch, job = change.touch, change.job
    if touch.verb == "observe":
        return None, Word()
    for names in ({"environment": touch.environment, "namespace": touch.namespace or ""}, {"cluster": touch.cluster}):
        if stages := [(stage, part) for part, name in names.items() for stage in stages_of_name(name)]:
            stage, part = max(stages)  # production counts more
            return stage, Word(find_word(names[part], stage), part, job.locations.get(part))
    if job.environment_stage:
        return job.environment_stage, Word(found_in="variables")
    if touch.commits or touch.tool in PAGES_TOOLS:
        return next(((stage, job.find_named_word(stage)) for stage in sorted(job.named_stages)), (None, Word()))
    namespaces = [value for option, value in pairwise(change.clues.arguments) if option in {"--namespace", "-n"}]
    is_shown = bool(namespaces) and all("$" not in name and names_other_environment(name) for name in namespaces)
    return job.find_stage_word(touch.at, has_unknown_value=touch.namespace is None and not is_shown)


def _find_sign(change: Change) -> Sign:
    touch, job = change.touch, change.job
    if touch.verb == "observe":
        return "other"
    if change.declaration == "production":
        return "declared"
    has_listed_key = matches_any(change.scope.production.secrets, touch.credential)
    if has_listed_key or (has_declared_targets(change.scope) and change.is_in_scope):
        return "unclear" if touch.namespace is None else "declared"
    is_elsewhere = change.declaration or has_listed_stage(change) or deploys_preview(change)
    if is_elsewhere or deletes_images(change) or has_own_cluster(change):
        return "other"
    if _has_unknown_namespace(change):
        return "unclear"
    if has_unlisted_target(change):
        return "unclear" if any(map(resembles_production, list_targets(touch))) else "other"
    if touch.commits and not has_target_stage(change):
        return _read_commit(touch, job)
    if touch.tool in PAGES_TOOLS and not has_target_stage(change):
        return _read_site(touch, job)
    if lacks_access(change):
        is_possible = touch.verb != "migrate" and (change.stage == "production" or is_deployment(touch, job))
        return "unclear" if is_possible else "other"
    if touch.tool == "curl" and (sign := _read_request(change)):
        return sign
    if _has_copied_name(change):
        return "unclear"
    return change.stage or ("unnamed" if is_deployment(touch, job) else "other")


def has_target_stage(change: Change) -> bool:
    """Return whether the environment, namespace or cluster of a change names a stage."""
    return any(map(stages_of_name, list_targets(change.touch))) or change.job.environment_stage is not None


def has_listed_stage(change: Change) -> bool:
    """Return whether `scope.stage` lists the target of a change."""
    stage, namespace = change.scope.stage, change.touch.namespace or ""
    is_listed = matches_any(stage.environments, change.touch.environment) and not names_production(namespace)
    return is_listed or matches_any(stage.namespaces, namespace)


def has_unlisted_target(change: Change) -> bool:
    """Return whether a change has a target, and `scope.production` lists only others."""
    return has_declared_targets(change.scope) and bool(list_targets(change.touch))


def _has_unknown_namespace(change: Change) -> bool:
    """Return whether a namespace that the files do not contain can decide about a change."""
    touch, job = change.touch, change.job
    if touch.namespace is not None:
        return False
    is_possible = change.clues.is_possible and (job.actions.possible_targets or not job.is_elsewhere(touch.at))
    return bool(has_declared_targets(change.scope) or touch.commits or is_possible)


def deletes_images(change: Change) -> bool:
    """Return whether a change only cleans up a registry."""
    is_change = change.touch.verb == "change" and change.touch.tool != "ssh"
    return is_change and any(names_image_cleanup(name, change.clues.arguments) for name in change.job.names)


def has_own_cluster(change: Change) -> bool:
    """Return whether a change has no credential, and its job starts a cluster."""
    return change.job.actions.has_own_cluster and not list_credentials(change.touch, change.job)


def deploys_preview(change: Change) -> bool:
    """Return whether a change is for one pull request. Cloudflare Pages uses the branch of a pull request by default."""
    touch, job = change.touch, change.job
    is_branch = touch.tool == "wrangler" and job.is_for_requests and "pages" in change.clues.arguments
    is_inferred = not has_declared_targets(change.scope)
    return (is_branch and not has_target_stage(change)) or (is_inferred and is_preview(touch, job))


def lacks_access(change: Change) -> bool:
    """Return whether a change has neither a known target nor access to another system."""
    touch = change.touch
    has_target = has_target_stage(change) or (touch.verb == "deploy" and list_targets(touch))
    is_known = has_target or change.stage == "other" or touch.commits or touch.tool in PAGES_TOOLS
    return not (is_known or has_access(touch, change.job))


def _has_copied_name(change: Change) -> bool:
    """Return whether only the name of a job indicates another stage, although it deploys releases to an environment."""
    touch, job = change.touch, change.job
    is_release = touch.verb == "deploy" and bool(job.context.environment) and {"tag", "release"} >= set(job.causes)
    if change.stage != "other" or not is_release or has_target_stage(change):
        return False
    return replace(job, names=[]).find_stage(touch.at) is None


def _read_request(change: Change) -> Sign | None:
    """Return the sign of an HTTP request that is not known to deploy. It can also log in, or report an event."""
    touch, job = change.touch, change.job
    if touch.verb == "change" and _only_logs_in(change.clues.arguments):
        return "other"
    hosts = [match[0] for match in map(_HOST.match, change.clues.arguments) if match]
    is_for_production = bool(touch.credential) and stages_of_arguments(hosts) == {"production"}
    has_key = job.is_releasing and (is_for_production or job.context.may_deploy_with(touch.credential))
    if change.stage is None:
        is_open = has_key and not is_deployment(touch, job)
    else:
        is_open = change.stage == "production" and not _requests_deployment(touch, job)
    sends_version = has_key and any(map(names_version, change.clues.arguments))  # no name can explain this
    return ("other" if is_other_work(touch, job) and not sends_version else "unclear") if is_open else None


def _read_site(touch: Touch, job: JobSigns) -> Sign:
    """Return the sign of a site on GitHub Pages, which can be the application or its documentation."""
    is_named = job.is_for_production_site
    is_possible = job.is_releasing and (is_named or not job.is_for_documentation) and not job.is_elsewhere(touch.at)
    return "other" if not is_possible else "production" if is_named else "unnamed"


def _read_commit(touch: Touch, job: JobSigns) -> Sign:
    """Return the sign of a commit. The manifests that it changes count more, see `collect/resolve/commit_targets.py`."""
    commit = touch.commits[0]
    if (list_targets(touch) and not job.has_gate) or commit.repository.endswith(".wiki"):
        return "other"
    names = [*job.clues(touch.at).titles, *job.all_names]
    is_named = any(map(names_deployment, names))
    if len(job.named_stages) == 1 and (is_named or touch.images) and not job.has_gate:
        if job.named_stages == {"production"}:
            return "production"
        return "other" if job.is_elsewhere(touch.at) else "unnamed"
    is_other = job.named_stages == {"other"} or (job.branches and all(map(names_other_environment, job.branches)))
    if (is_other and job.is_elsewhere(touch.at)) or (publishes_documentation(job) and not touch.images):
        return "unclear"
    has_manifests = touch.images or any(file.endswith((".yaml", ".yml")) for file in commit.files)
    may_deploy = is_named or has_manifests or job.has_gate or may_be_deployed(commit.repository)
    return "unnamed" if may_deploy or "production" in job.named_stages else "unclear"


def _only_logs_in(arguments: list[str]) -> bool:
    """Return whether each URL of a request is that of a login."""
    urls = [word for word in arguments if word.startswith(("http://", "https://"))]
    return bool(urls) and all(map(_LOGIN_URL.search, urls))


def is_other_work(touch: Touch, job: JobSigns) -> bool:
    """Return whether the name of a step or job shows that a change is no deployment."""
    names = [*job.clues(touch.at).titles, *job.explaining_names]
    return any(names_other_work(name) or names_maintenance(name) for name in names)


def _requests_deployment(touch: Touch, job: JobSigns) -> bool:
    """Return whether an HTTP request is named as a deployment. The name of the pipeline can describe another job."""
    clues = job.clues(touch.at)
    names = [*clues.titles, *clues.arguments, *job.names, *job.unexplained_pipeline_names]
    return touch.verb == "deploy" or bool(touch.environment) or any(map(names_deployment, names))


def ignore_weak_words(changes: list[Change]) -> list[Change]:
    """Return the changes of a repository in which all names suggest other stages, without the words that have a second
    meaning. "Deploy Stage" can name a phase of the pipeline, and `demo` a product."""
    jobs = {change.job.identity: change for change in changes}.values()
    renamed = [(each.job, replace(each.job, names=[_PHASE.sub("", name) for name in each.job.names])) for each in jobs]
    changes = [replace(change, job=job) for job, phase in renamed for change in read_changes(phase, changes[0].scope)]
    return [replace(change, sign=_read_only_target(change)) for change in changes]


def _read_only_target(change: Change) -> Sign:
    touch, job = change.touch, change.job
    if change.sign != "other" or touch.verb != "deploy" or not job.is_releasing or change.declaration:
        return change.sign
    if touch.environment == job.default_branch and stages_of_arguments(change.clues.settings) == {"production"}:
        return "unnamed"  # the only environment is named after the default branch
    names = list(filter(stages_of_name, list_targets(touch)))
    if not names and _has_stage_only_in_domain(touch, job):
        return "unnamed"
    is_product = bool(names) and all(map(may_be_product_name, names))
    if not names and "other" not in job.pipeline_stages:
        words = [word for word in change.clues.arguments if stages_of_arguments([word])]
        is_product = bool(words) and all(
            NAME.fullmatch(word) and not ends_with_other_environment(word) for word in words
        )
    if touch.environment or not is_product:
        return "other"
    return "unnamed" if names or job.named_stages == {"production"} else "unclear"


def _has_stage_only_in_domain(touch: Touch, job: JobSigns) -> bool:
    """Return whether only the registered domain in a URL names another stage. It can be the name of the owner."""
    clues = job.clues(touch.at)
    renamed = replace(clues, arguments=[_DOMAIN.sub(_remove_domain, word) for word in clues.arguments])
    context = replace(job.context, actions=Actions(clues={touch.at: renamed}))
    return renamed != clues and replace(job, context=context).find_stage(touch.at) is None


def _remove_domain(url: re.Match[str]) -> str:
    """Return the start of a URL without its registered domain, unless the domain has a word such as `staging`."""
    return url[1] if DISTINCT_WORDS.isdisjoint(split_words(url[2])) else url[0]
