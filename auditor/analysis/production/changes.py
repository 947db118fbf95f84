"""Describe one change of a job: whether it deploys, and with which access."""

import re
from typing import Literal

from msgspec import Struct

from auditor.analysis.production.signs import TYPED_COMMAND, JobSigns, Word
from auditor.analysis.scope.declared import on_production
from auditor.analysis.steps.context import Clues
from auditor.analysis.tools.loading import has_trait
from auditor.analysis.vocabulary.purposes import (
    Stage,
    names_deployment,
    names_other_work,
    names_publication,
    names_test,
    stages_of_arguments,
    stages_of_secret,
    stages_of_title,
)
from auditor.model.configuration import TARGET_SETTINGS, Scope
from auditor.model.facts.actions import Touch

_DEPLOYING_COMMANDS = frozenset(
    {"create-invalidation", "run-command", "send-command", "ssh", "start-instance-refresh", "update-container"}
)
"""Commands of cloud clients that run commands on servers, replace servers, or publish the files of a site."""
OUTPUTS = "(?:_site|build|dist|out|public)"
_FILLS_BUCKET = re.compile(rf"sync (?:-\S+ ){{0,4}}(?:\S{{1,200}}/)?{OUTPUTS}/? (?:gs|s3)://[\w.-]+/?(?: |$)")
"""The output of a build becomes the content of a whole bucket, as for a site."""
PAGES_TOOLS = frozenset({"gh-pages", "github-pages"})
_BYPRODUCT = re.compile(
    r"(?:aws s3|gcloud storage|gsutil) (?:cp|r?sync) (?:\./)?"
    r"(?:\.\w*cache|coverage|htmlcov|(?:allure|coverage|playwright|test)-(?:reports?|results))/? "
    r"|aws (?:cloudwatch put-metric-data|ecr create-repository) |gcloud (?:artifacts repositories create|firebase test) "
    r"|aws (?:bedrock-runtime invoke-model|sagemaker-runtime invoke-endpoint) "
)
Sign = Literal["declared", "production", "other", "unnamed", "unclear"]
"""What the declarations and names of a job show about one of its changes. `other`: another stage, or no deployment;
`unnamed`: a deployment without a stage word; `unclear`: the signs are incomplete or contradict each other."""
Result = Literal["declared", "named", "assumed", "question", "assumed_no", "no"]
"""Whether a change belongs to production. The first three results mean that it does."""


class Change(Struct):
    """An entry of `touches`, with what the rules read about it."""

    job: JobSigns
    number: int
    """Its position in the `touches` of the job."""
    touch: Touch
    scope: Scope
    sign: Sign = "unclear"
    stage: Stage | None = None
    """The stage that the nearest name indicates."""
    word: Word = Word()
    """The word for this stage."""
    is_side_site: bool = False
    """Whether it deploys the main site of another project than the production jobs."""
    result: Result | None = None
    """The result of its rule. Only an entry of `services` replaces it."""
    is_listed: bool = False
    """Whether it is production because an entry of `services` lists its job, or the job that calls it."""
    may_deploy: bool = False
    """Set if that entry does not list its job: whether it may be a deployment, and names no other stage."""

    @property
    def clues(self) -> Clues:
        return self.job.clues(self.touch.at)

    @property
    def declaration(self) -> str:
        """Whether `auditor.yaml` lists or excludes its job."""
        return self.job.declaration(self.scope)

    @property
    def is_in_scope(self) -> bool:
        """Whether the configured or inferred scope contains the target or the credential of a change."""
        return self.touch.verb != "observe" and on_production(self.touch, self.scope)


def has_declared_targets(scope: Scope) -> bool:
    """Return whether `auditor.yaml` lists the targets that are production."""
    return any(setting in scope.places for setting in TARGET_SETTINGS)


def is_deployment(touch: Touch, job: JobSigns) -> bool:
    """Return whether a change counts as a deployment."""
    if touch.verb == "observe":
        return False
    titles = [*job.clues(touch.at).titles, *job.names]
    if touch.verb != "deploy" and any(map(names_test, job.names)) and not any(map(names_deployment, titles)):
        return False
    return (
        touch.verb != "change"
        or has_trait(touch.tool, "changes_services")
        or touch.tool == TYPED_COMMAND
        or touch.tool.startswith("wrangler ")
        or bool(touch.commits or touch.environment)
        or any(map(names_deployment, [*titles, *job.pipeline_names]))
        or not _DEPLOYING_COMMANDS.isdisjoint(job.clues(touch.at).arguments[:4])
        or (bool(_FILLS_BUCKET.search(" ".join(job.clues(touch.at).arguments))) and not job.is_for_documentation)
        or ("sync" in job.clues(touch.at).arguments and any(map(names_publication, titles)))
    )


def list_credentials(touch: Touch, job: JobSigns) -> set[str]:
    """Return the secrets and cloud roles with which a change may be made."""
    logins = [login for login in job.actions.logins if login.target != "registry"]
    secrets = {touch.credential, *job.clues(touch.at).credentials, *(login.secret for login in logins)}
    roles = {login.cloud.role for login in logins if login.cloud is not None}
    return {*filter(job.context.may_deploy_with, secrets - job.git_credentials), *roles} - {""}


def has_production_credential(touch: Touch, job: JobSigns) -> bool:
    """Return whether a credential of a change is named after production."""
    return any(stages_of_secret(name) == {"production"} for name in (touch.credential, *list_credentials(touch, job)))


def has_access(touch: Touch, job: JobSigns) -> bool:
    """Return whether a change can reach a system outside of the job. A migration needs a secret or login for this."""
    context = job.context
    if touch.tool == "git" or job.is_unread_deployment:  # the token of the job can push, and a call has credentials
        return True
    if touch.tool == "curl" and touch.verb == "deploy":  # the URL of a hook is its key
        return True
    if touch.credential or list_credentials(touch, job) or context.login_credentials() or context.identity_tokens:
        return not (touch.verb == "migrate" and context.actions.has_services and not context.environment)
    has_secrets = any(
        context.may_deploy_with(name) or touch.tool.upper() in name.split("_")
        for name in context.secrets - job.git_credentials
    )
    is_possible = (
        job.has_own_runner or (job.has_identity and bool(touch.unread)) or bool(context.environment) or has_secrets
    )
    return is_possible if touch.verb != "migrate" else _migrates_with_identity(touch, job)


def _migrates_with_identity(touch: Touch, job: JobSigns) -> bool:
    """Return whether the command or step of a migration names production, and the job can fetch the password with its
    OIDC token or its own runner. A job for migrations can also receive it from an earlier job."""
    clues = job.clues(touch.at)
    stages = stages_of_arguments([*clues.arguments, *clues.settings]).union(*map(stages_of_title, clues.titles))
    has_login = job.has_identity or job.has_own_runner
    is_named = job.context.earlier_jobs and job.is_releasing and "migrat" in job.names[0].lower()
    if is_named and not any(map(names_other_work, job.names)):
        stages, has_login = stages or job.named_stages, True
    if job.has_own_runner and any(each.verb == "deploy" for each in job.actions.touches):
        tests = (check.at for check in job.actions.checks if check.of == "tests")
        is_tested = any(at.source == touch.at.source and at.line >= touch.at.line for at in tests)
        is_for_tests = is_tested or any(map(names_other_work, clues.titles))
        stages = stages or (set() if is_for_tests else job.named_stages)
    return has_login and stages == {"production"} and not job.actions.has_services


def is_byproduct(touch: Touch, job: JobSigns) -> bool:
    """Return whether a change only stores a cache, report or metric, prepares a registry, queries a model, or
    runs tests."""
    variants = job.clues(touch.at).variants if touch.verb == "change" else ()
    return bool(variants) and all(_BYPRODUCT.match(" ".join(words)) for words in variants)
