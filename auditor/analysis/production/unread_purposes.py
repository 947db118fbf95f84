"""Determine the purpose of an unknown command or action from its words and the names around it."""

import re

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.steps.commands.migrations.migration_names import requests_migration
from auditor.analysis.steps.context import Clues
from auditor.analysis.tools.hooks.ssh.server_effects import SERVICE_MANAGERS
from auditor.analysis.tools.unread import find_target
from auditor.analysis.vocabulary.purposes import (
    has_changing_verb,
    names_deployment,
    names_dns,
    names_maintenance,
    names_other_work,
    names_publication,
    names_start_of_deployment,
    names_test,
    stages_of_arguments,
    stages_of_name,
    stages_of_title,
)
from auditor.model.facts.actions import UnknownCommand

ACTION = re.compile(r"[\w.-]+/[\w./-]+@\S+")
SERVES = re.compile(
    r"(?i)inetpub|^iisreset|^(?:Stop|Start|Restart)-(?:WebAppPool|Website|IISSite)"
    rf"|^(?:{'|'.join(sorted(SERVICE_MANAGERS))})(?!.* (?:containerd|docker|mysql|postgres|redis)).* (?:re)?(?:start|load)"
)
"""Commands that change what a server runs, except for the services that a build needs."""
_SETS_UP = re.compile(
    r"\S+/set-(?:kubeconfig|kubectl|kubelogin|up)[\w-]*|(?:npx )?[\w-]+ (?:link|login|logout)(?: -.*)?"
)
_COMPARES = re.compile(
    r"(?:\w+ )?\S*/\S+ (?:diff|lint|plan|status|validate)(?!\S|.*\b(?:apply|deploy|publish|push|release|up)\b)"
)
"""A subcommand that only reads. It counts more than the path of its script, such as `deploy/cli.ts`."""
_APPLIES_OBJECT = re.compile(r"(?:npx )?[\w-]+ [a-z]+ (?:apply|reload)(?!\S|.*dry-run)")
"""A command such as `TOOL metadata apply`, in which the verb counts more than its object."""
_LOOPBACK = re.compile(r"\b(?:localhost|127\.0\.0\.1|0\.0\.0\.0)\b")
_TYPED = re.compile(r"\$\{\{ *(?:github\.event\.)?inputs\.")
_OPTION_VALUE = re.compile(r"(--(?:app|name|project|service))[ =]\S+")
_SCRIPT = re.compile(r"\.(?:[cm]?[jt]s|py|rb|php)(?: |$)")
_OUTPUT_FILE = re.compile(r" --out(?:put)?(?:-?file)?[ =][\w/-]*\.[\w./-]+(?!\S)")
_FOLDER = re.compile(r"(?i)(?<![\w-])deploy\w{0,5}/")
_PROMOTE = re.compile(r"(?i)promote")
_SOFTWARE = re.compile(r"(?i)artifact|build|canary|image|release|revision|slot|traffic|version|\b(?:app|tag)\b")
_WORKFLOWS = "/.github/workflows/"
"""What precedes this in a call is the name of a repository, such as `ci-cd`, which shows no purpose."""


def names_only_deployment(name: str) -> bool:
    """Return whether a name indicates a deployment, and no other work such as its test."""
    return names_deployment(name) and not names_other_work(name)


def reaches_infrastructure(credentials: list[str], job: JobSigns) -> bool:
    """Return whether a credential is for a server or cloud. "" stands for access without a secret."""
    return any(not name or job.context.is_for_infrastructure(name) for name in credentials)


def is_typed_command(effect: UnknownCommand) -> bool:
    """Return whether the person who starts the job types the whole command."""
    return _TYPED.match(effect.command) is not None


def list_names(effect: UnknownCommand, job: JobSigns) -> list[str]:
    """Return a command and the names around it, the nearest first."""
    return [effect.command.rpartition(_WORKFLOWS)[2], *job.clues(effect.at).titles, *job.names]


def is_maintenance(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command makes a change that is no deployment."""
    if ACTION.fullmatch(effect.command) and names_dns(effect.command) and not job.clues(effect.at).images:
        return True
    purpose = find_purpose(effect, job)
    is_migration = effect.command == "curl" and requests_migration(job.clues(effect.at).arguments)
    return names_maintenance(purpose) or (is_migration and not is_named_deployment(effect, job))


def names_change(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command or a name around it has a verb for a change. A command that only names production may
    read from it."""
    return is_maintenance(effect, job) or any(map(has_changing_verb, list_names(effect, job)))


def is_task(effect: UnknownCommand, credentials: list[str], job: JobSigns) -> bool:
    """Return whether a script of the application runs with its secrets, and no name suggests a deployment."""
    names = [*list_names(effect, job), *job.unexplained_pipeline_names]
    is_script = _SCRIPT.search(effect.command) is not None or "schedule" in job.causes
    has_access = job.has_own_runner or reaches_infrastructure(credentials, job)
    return is_script and not has_access and not any(names_deployment(name) or names_publication(name) for name in names)


def may_promote_data(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether only the word `promote` suggests that a script of the application deploys. Without a name for a
    stage or for software, it can also promote content or a user."""
    if effect.runs == "deployment" or job.named_stages or not _SCRIPT.search(effect.command):
        return False
    names = [*list_names(effect, job), *job.pipeline_names]
    others = (_PROMOTE.sub("", name) for name in names)
    return any(map(_PROMOTE.search, names)) and not any(
        names_deployment(name) or stages_of_title(name) or _SOFTWARE.search(name) for name in others
    )


def find_purpose(effect: UnknownCommand, job: JobSigns) -> str:
    """Return the nearest name of a command that indicates a deployment or maintenance, "" if there is none."""
    names = list_names(effect, job)[1 if SERVES.search(effect.command) else 0 :]  # a restart starts the new version
    if effect.command == "docker" and any(map(names_deployment, job.unexplained_pipeline_names)):
        names = [name for name in names if not name.lower().startswith("restart")]
    return next((name for name in names if names_deployment(name) or names_maintenance(name)), "")


def is_named_deployment(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a command or its step is named like a deployment. The folder `deploy/` can also contain
    the scripts of a build, while another job deploys."""
    titles = job.clues(effect.at).titles
    is_explained = any(map(names_other_work, titles if job.has_deploying_neighbor else ()))
    is_explained = is_explained or (job.is_for_requests and any(map(names_test, job.all_names)))
    is_explained = is_explained and not any(map(names_publication, titles))
    texts = [_FOLDER.sub("", effect.command) if is_explained else effect.command, *titles]
    is_known = effect.runs == "deployment" or _is_listed_deployment(effect.command)
    return is_known or any(names_only_deployment(text) for text in texts)


def _is_listed_deployment(command: str) -> bool:
    """Return whether the catalog lists a command as a deployment, although its verb does not indicate one."""
    program, _, arguments = command.partition(" ")
    return find_target(program, arguments.split()).deploys and "--dry-run" not in arguments


def targets_production(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether the arguments of a command name production, and it does not address the runner itself."""
    arguments = job.clues(effect.at).arguments
    is_named = "production" in stages_of_arguments(arguments)
    return is_named and (job.actions.has_tunnel or not any(map(_LOOPBACK.search, arguments)))


def runs_other_work(command: str, *, is_named: bool) -> bool:
    """Return whether a command names other work. In a step that is named like a deployment, the values of its options
    do not count, because they name the service."""
    if _is_listed_deployment(command) or _APPLIES_OBJECT.match(command):
        return False
    command = command.partition("@")[0] if ACTION.fullmatch(command) else command  # its version shows no purpose
    return bool(_SETS_UP.fullmatch(command) or _COMPARES.match(command)) or names_other_work(
        _OPTION_VALUE.sub(r"\1", command) if is_named else command
    )


def writes_file(clues: Clues) -> bool:
    """Return whether a program and its step name other work, and the result is a local file. The names of its files
    then show no purpose."""
    text = " ".join(clues.arguments)
    if " --out" not in text or not _OUTPUT_FILE.search(text) or len({tuple(each[:2]) for each in clues.variants}) > 1:
        return False
    program, _, options = text.partition(" -")
    is_requested = any(names_deployment(word) for word in options.split() if "." not in word)
    return not is_requested and all(map(names_other_work, [program, *clues.titles[:1]]))


def builds_for_neighbor(job: JobSigns) -> bool:
    """Return whether a job builds an image, and only another job of its pipeline is named like a deployment."""
    is_building = bool(job.actions.builds) and not job.context.environment
    return is_building and job.has_deploying_neighbor and not any(map(names_deployment, job.names))


def is_deployment_job(job: JobSigns) -> bool:
    """Return whether a job has an environment, or it or its pipeline is named like a deployment. Another job can explain
    the name of the pipeline, unless this job has access to a server or cloud, or a name shows its stage."""
    if any(names_only_deployment(name) for name in job.purpose_names):
        return True
    if job.is_for_other_work:
        return False
    environment = job.context.environment
    is_publication = names_publication(environment) or bool(job.actions.uploads)
    has_access = (
        job.has_own_runner or job.has_identity or any(map(job.context.is_for_infrastructure, job.context.secrets))
    )
    names = job.pipeline_names if has_access or job.named_stages or not job.has_deploying_neighbor else []
    return (bool(environment) and not is_publication) or any(map(names_deployment, names))


def is_titled_deployment(effect: UnknownCommand, job: JobSigns) -> bool:
    """Return whether a step and its pipeline are both named like a deployment. This outweighs the name of the job."""
    is_titled = any(map(names_start_of_deployment, job.clues(effect.at).titles[:1]))
    return is_titled and job.is_releasing and any(map(names_only_deployment, job.unexplained_pipeline_names))


def is_production_deployment(job: JobSigns) -> bool:
    """Return whether a job runs for releases and is named like a deployment, and a name or its environment indicates
    production."""
    names = (name for name in job.purpose_names if names_only_deployment(name))
    environment = stages_of_name(job.context.environment) or job.named_stages
    return job.is_releasing and any((stages_of_title(name) or environment) == {"production"} for name in names)
