"""Determine the stage of a dispatch from the names around it, in case the receiving workflow is not read."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.effects.dispatches import TARGET_KEY
from auditor.analysis.vocabulary.purposes import (
    names_deployment,
    names_other_work,
    names_test_suite,
    stages_of_arguments,
    stages_of_name,
    stages_of_title,
)
from auditor.analysis.vocabulary.secrets import is_for_git_host, is_harmless
from auditor.analysis.vocabulary.stages import ends_with_other_environment, ends_with_production
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Credential, Dispatch, ImageSetting, ProductionReason, Touch
from auditor.readers.text.references import mask_references


def list_dispatch_targets(job: JobSigns, scope: Scope) -> Iterator[Touch]:
    """Yield a change for each dispatch whose job is declared, or whose names agree on a stage."""
    declaration = job.declaration(scope)
    for dispatch in job.actions.dispatches:
        stages = _list_stages(dispatch, job, scope)
        touch = Touch(
            verb="deploy", tool=dispatch.event, namespace="", environment="", cluster="", credential="", at=dispatch.at
        )
        is_named = stages == {"production"} and _is_deployment(dispatch, job)
        if declaration == "excluded" or (stages == {"other"} and not declaration):
            yield touch
        elif is_named or (declaration and not job.actions.touches):
            yield replace(
                touch,
                production="declared" if declaration else "named",
                production_reason=ProductionReason(
                    rule="listed-job" if declaration else "named-dispatch", at=dispatch.at
                ),
                unread=True,
                images=_list_images(dispatch),
                access=_list_tokens(dispatch, job),
            )


def _list_stages(dispatch: Dispatch, job: JobSigns, scope: Scope) -> set[str]:
    """Return the stages that the request, its repository, step and job name, or else the pipeline. Only the receiving
    repository excludes production, because a title can name the source of a promotion."""
    repository = mask_references(dispatch.repository).rpartition("/")[2].partition(".")[0]
    targets = [dispatch.environment, job.context.environment]
    targets += [repository] if ends_with_production(repository) or ends_with_other_environment(repository) else []
    titles = [*job.clues(dispatch.at).titles, *job.names]
    stages = set[str]().union(*map(stages_of_name, targets), *map(stages_of_title, titles)) or set(job.named_stages)
    is_computed = "$" in dispatch.name or any(TARGET_KEY.search(value.name) for value in dispatch.values)
    declared = [*scope.production.environments, *scope.production.namespaces]
    is_other = stages_of_arguments([repository]) == {"other"}
    is_doubtful = is_computed or not is_other or any(map(ends_with_other_environment, declared))
    return set() if is_doubtful and stages == {"other"} else stages


def _is_deployment(dispatch: Dispatch, job: JobSigns) -> bool:
    """Return whether the nearest name that shows a purpose is that of a deployment. Otherwise, an image shows this."""
    names = [dispatch.name, dispatch.repository.rpartition("/")[2], *job.clues(dispatch.at).titles, *job.telling_names]
    if not job.is_releasing or job.actions.touches or job.is_for_documentation:
        return False
    for name in (*names, *job.unexplained_pipeline_names):
        if names_other_work(name) or names_test_suite(name) or "deployed" in name.lower():
            return False
        if names_deployment(name):
            return True
    return bool(_list_images(dispatch))


def _list_images(dispatch: Dispatch) -> list[ImageSetting]:
    """Return the digests in a request, or else its images."""
    digests = [value for value in dispatch.values if "digest" in value.name.lower()]
    values = digests or [
        value for value in dispatch.values if value.name.lower() in {"image", "image-tag", "image_tag"}
    ]
    return [
        ImageSetting(key=value.name, form="digest" if digests else "reference", trace=value.trace, at=dispatch.at)
        for value in values
    ]


def _list_tokens(dispatch: Dispatch, job: JobSigns) -> list[Credential]:
    """Return the tokens for GitHub that reach a request, or else the only secret of its step."""
    clues = job.clues(dispatch.at)
    tokens = {name for name in clues.credentials if name in job.git_tokens or is_for_git_host(name)}
    passed = {name for name in clues.passed if not is_harmless(name)}
    names = (tokens & passed or tokens or (passed if len(passed) == 1 else set())) - {"GITHUB_TOKEN"}
    return [Credential(kind="key", name=name, platform="github", at=dispatch.at) for name in sorted(names)]
