"""`auditor init`: create auditor.yaml, and the files of scheduled jobs."""

from collections.abc import Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, NamedTuple, cast

import click
from msgspec.structs import replace

from auditor import collectors
from auditor.analysis.scope.services import is_glob
from auditor.api.edits import read_file
from auditor.api.projects import load_project
from auditor.api.proposals import (
    apply_options,
    create_configuration,
    detect_project,
    find_own_repository,
    load_hosted_project,
    propose_answers,
    verify_hosted_entries,
)
from auditor.api.runtime import current_folder
from auditor.api.schedules import needs_store, store_line
from auditor.cli import common, scheduling
from auditor.cli.init import cluster, dialog, starter
from auditor.cli.init.leavers import parse_leavers
from auditor.cli.init.next_steps import describe_next_steps
from auditor.cli.options import servers
from auditor.collect.defaults import initial_text
from auditor.collect.initial import format_declarations, format_hosted
from auditor.collect.proposals import Answers, Proposal, fits_reviewed
from auditor.collect.runner import create_tasks
from auditor.config import NAME, OTHER_NAME, find, load, schedules
from auditor.config.kept_lists import keep_lists
from auditor.errors import AuditorError, UsageError
from auditor.model.control import PROCESSES, Process
from auditor.model.ids import split_job_pattern
from auditor.readers import github_servers
from auditor.readers.git.missing import NOT_IN_SPARSE_CHECKOUT, missing_parts
from auditor.readers.http.address import find_url_problem
from auditor.readers.text import memo
from auditor.readers.text.decode import did_you_mean
from auditor.words import and_more, clip, inflect, join_quoted, plural, shorten_list

_ANSWERS = {
    "job_names": "--job",
    "systems": "--deployed-by",
    "process": "--process",
    "prerequisites": "--prerequisites",
    "api_url": "--api-url",
    "leavers": "--leaver",
    "contexts": "--context",
    "registries": "--registry",
}


class _Options(NamedTuple):
    """The answers on the command line."""

    jobs: Sequence[str]
    systems: Sequence[str]
    process: Process | None
    prerequisites: str
    has_dialog: bool
    api_url: str
    leavers: dict[str, str]
    schedulers: Sequence[str]


@click.command("init")
@common.with_globals("config", "no_progress", "offline", "replay", "record", "engine")
@common.option("--force", is_flag=True, help="Replace an existing file, except for its waivers and confirmations.")
@common.option(
    "--github",
    "repositories",
    metavar="OWNER/NAME",
    help="GitHub repository to configure, or OWNER/* (default: this folder).",
)
@common.option(
    "--api-url",
    metavar="URL",
    help="API of GitHub Enterprise, such as https://HOST/api/v3 (default: github.com, or the server in GITHUB_API_URL or GH_HOST if this folder is a clone from it).",
)
@servers
@common.option("--store", metavar="PLACE", help="Folder or bucket for the run store, such as s3://my-bucket/audits.")
@common.option(
    "--job",
    "job_names",
    multiple=True,
    metavar="[REPO#]JOB",
    help="Job that changes production, such as deploy.yml/deploy, or `none`. Repeat the option to list all of them.",
)
@common.option(
    "--deployed-by",
    "systems",
    multiple=True,
    metavar="[REPO=]NAME",
    help="Other system that deploys the repository, such as Vercel.",
)
@common.option(
    "--process",
    metavar="gated|reviewed",
    help="Who approves production: people at an approval gate, or the reviewer of the pull request (default: gated).",
)
@common.option(
    "--prerequisites",
    metavar="now|later",
    help="When findings about signatures, digests, migrations, rollouts and attestations fail the audit (default: now).",
)
@common.option(
    "--leaver",
    "leavers",
    multiple=True,
    metavar="LOGIN=DATE",
    help="Person who has left, with their last day, such as leo=2026-11-20. Repeat the option to list all of them.",
)
@common.option("--no-input", is_flag=True, help="Do not ask questions, even in a terminal.")
@common.option("--services", is_flag=True, help="Print the proposed entries for `services`, and change no file.")
@common.option("--kubernetes", "role", is_flag=True, help="Print the role that `auditor` needs to read a cluster.")
@common.option("--with-secrets", "secrets", is_flag=True, help="With --kubernetes: add permission to list Secrets.")
@common.option("--probe", is_flag=True, help="With --kubernetes: print the role for `auditor audit --probe`.")
@scheduling.options
@starter.options
@common.option("--stdout", is_flag=True, help="Print the files instead of writing them.")
def command(
    force: bool,
    repositories: str | None,
    store: str | None,
    role: bool,
    secrets: bool,
    probe: bool,
    image: str | None,
    stdout: bool,
    **chosen: Any,
) -> int:
    """Create auditor.yaml for this folder or for repositories on GitHub.

    In a terminal, you select the jobs or the system that deploy each repository. Otherwise, entries with clear evidence
    are written, and the others become comments. With a token, the proposals include GitHub's deployment records, your
    ticket pattern and your bots, and --github proposes an entry for each repository. --job and --deployed-by apply to
    the repository of this folder.

    With --context, the file also has the namespaces, images, signers and builders that the running cluster shows. The
    command then prints the read-only role for this cluster.

    To run the audit every night, add --cronjob, --github-workflow or --gocdnext. With a new auditor.yaml, this audit fails
    only for regressions. To check pull requests, add --github-check. These options do not change an existing
    auditor.yaml, unless you combine --force with an option for this file, such as --store. With --kubernetes, the command
    only prints a manifest to apply.

    To sign your images, roll them out in steps and enforce both, run --starter 1, 2 and 3, with a release between the
    steps. Each step writes only new files, and prints the edits for your existing files. If your pipeline and your
    manifests are in two repositories, run it in the folder that contains both clones.
    """
    if chosen["starter"] is not None:
        _run_starter(chosen | {"image": image}, stdout=stdout)
        return 0
    if given := next((name for name in starter.VALUES if _is_given(name)), ""):
        raise UsageError(f"--{given.replace('_', '-')} requires --starter.", "Run `auditor init --starter 1`.")
    if role:
        click.echo(_probe_role() if probe else collectors.load("kubernetes").grants(secrets=secrets), nl=False)
        return 0
    if secrets:
        raise UsageError("--with-secrets requires --kubernetes.", "Run `auditor init --kubernetes --with-secrets`.")
    if probe and _is_given("probe"):
        raise UsageError("--probe requires --kubernetes.", "Run `auditor init --kubernetes --probe`.")
    names = [name for name in (*schedules.SCHEDULERS, schedules.CHECK) if chosen[name.replace("-", "_")]]
    if image and not names:
        raise UsageError("--image requires --cronjob, --gocdnext or --starter.", "Add one of these options.")
    wheel = Path(chosen["wheel"]) if chosen["wheel"] else None
    if wheel and not (chosen["github_check"] or chosen["github_workflow"]):
        raise UsageError("--wheel requires --github-check or --github-workflow.", "Add one of these options.")
    options = _Options(
        chosen["job_names"],
        chosen["systems"],
        cast("Process", _check_choice("--process", chosen["process"], PROCESSES)) or None,
        _check_choice("--prerequisites", chosen["prerequisites"], ("now", "later")),
        not (stdout or chosen["no_input"] or chosen["services"]) and dialog.is_possible(),
        _check_api_url(chosen["api_url"] or ""),
        parse_leavers(chosen["leavers"]),
        [name for name in names if name != schedules.CHECK],
    )
    if options.api_url:
        _trust_server(options.api_url)
    if chosen["services"]:
        if names or any(map(_is_given, ("store", "repositories", "force", "prerequisites", "api_url", "leavers"))):
            hint = "Remove the options for files. For an organization, first run `auditor init --github 'OWNER/*'`."
            raise UsageError("--services only prints `services` and `process`.", hint)
        _print_services(options)
        return 0
    is_replaced = force and not stdout and any(map(_is_given, ("store", "repositories", *_ANSWERS)))
    path = find(current_folder(), common.setting("config")) if names and not is_replaced else None
    if path is None:
        path = common.setting("config") or Path(OTHER_NAME if Path(OTHER_NAME).exists() else NAME)
        if names and stdout and not needs_store(names):
            raise UsageError("--stdout requires an auditor.yaml to print a workflow.", "Run `auditor init` first.")
        if needs_store(names) and (stdout or not store):
            raise UsageError(
                "A scheduled job requires an auditor.yaml with a run store.",
                "To create it, run `auditor init --store s3://my-bucket/audits`.",
            )
        line = store_line(store or "") if store or chosen["github_workflow"] else ""
        _write(path, repositories, line, options, force=force, stdout=stdout)
    elif any(map(_is_given, ("store", "repositories"))):
        raise UsageError(
            f"{path}: the file already exists, and --store and --github do not change it",
            "Edit the file, and remove these options.",
        )
    elif given := next((option for name, option in _ANSWERS.items() if _is_given(name)), ""):
        raise UsageError(
            f"{path}: the file already exists, and {given} does not change it", "Edit the file, and remove this option."
        )
    if names:
        files = scheduling.write(names, load(path), image or "", wheel, force=force, stdout=stdout)
        for step in describe_next_steps(files.setup, files.top) if chosen["github_workflow"] and not stdout else ():
            common.print_note(step)
    return 0


def _run_starter(chosen: dict[str, Any], *, stdout: bool) -> None:
    """Run a step of the starter. Raises UsageError for an option that belongs to another use of the command."""
    number = int(_check_choice("--starter", chosen["starter"], ("1", "2", "3")))
    allowed = {"starter", "stdout", "no_input", "config", "offline", "replay", "image", *starter.VALUES}
    parameters = [each for each in click.get_current_context().command.params if each.expose_value]
    if other := next((each for each in parameters if each.name not in allowed and _is_given(each.name or "")), None):
        hint = "The starter never replaces a file." if other.name == "force" else "Run two separate commands."
        raise UsageError(f"--starter cannot be combined with {other.opts[-1]}.", hint)
    starter.run(number, chosen, has_dialog=not (stdout or chosen["no_input"]) and dialog.is_possible(), stdout=stdout)


def _probe_role() -> str:
    """Return the role for the probes in auditor.yaml. Raises UsageError if there are none."""
    path = find(current_folder(), common.setting("config"))
    if path is None:
        raise UsageError("There is no auditor.yaml with a probe to run.", "To create the file, run `auditor init`.")
    run = create_tasks(load(path), ["kubernetes"], probe=True)
    return run[0].collector.probe_grants([task.options for task in run])


def _is_given(option: str) -> bool:
    """Return whether the option is on the command line, and not in the environment."""
    return click.get_current_context().get_parameter_source(option) is click.core.ParameterSource.COMMANDLINE


def _note_sparse_checkout(folder: Path) -> None:
    """Print a note if the search for sources lacked files. Complete clones use the same configuration later."""
    if paths := sorted(path for path, reason in missing_parts(folder) if reason == NOT_IN_SPARSE_CHECKOUT):
        common.print_note(
            f"Sources can be missing, because this sparse checkout lacks `{paths[0].relative_to(folder)}`"
            f"{and_more(len(paths) - 1, ' ')}. Run `git sparse-checkout disable`, then `auditor init --force`."
        )


def _check_choice(option: str, value: str | None, choices: Sequence[str]) -> str:
    """Return the value of an option, or "" if it is not set. Raises UsageError with the closest valid value."""
    if value is not None and value not in choices:
        hint = did_you_mean(value.lower(), choices) or f"Use {join_quoted(choices, ' or ')}."
        raise UsageError(f"{option}: `{clip(value)}` is not a valid value.", hint)
    return value or ""


def _check_api_url(url: str) -> str:
    """Return the value of `--api-url`. Raises UsageError if a token must not be sent to it."""
    if problem := url and find_url_problem(url):
        raise UsageError(f"--api-url: {problem}", "Use https://HOST/api/v3, or https://api.NAME.ghe.com.")
    return url.rstrip("/")


def _trust_server(api_url: str) -> None:
    """Let this command send the credentials to the server of `--api-url`, and print how later commands can."""
    if step := github_servers.describe_missing_variable(api_url):
        common.print_note(f"Other commands have no --api-url: {step}")
    click.get_current_context().with_resource(github_servers.trust_server(api_url))


def _print_services(options: _Options) -> None:
    """Print the entries of auditor.yaml, and the proposals for the other repositories."""
    runtime = common.open_runtime()
    with memo.share_caches():
        project = load_project(None, runtime)
        proposals = propose_answers(project, runtime).proposals
    declared, missing = [it for it in proposals if it.has_entry], [it for it in proposals if not it.has_entry]
    proposals = apply_options(missing, options.jobs, options.systems, find_own_repository(current_folder())) + declared
    lines = format_declarations(Answers(proposals=proposals, process=options.process), project.configuration.scope)
    common.print_document(f"{line}\n".encode() for line in lines)


def _configure_folder(store: str, options: _Options) -> tuple[str, Answers]:
    """Return an auditor.yaml for this folder, and the answers in it. If the evidence cannot be collected and no option
    depends on it, print the error as a note."""
    runtime = common.open_runtime()
    _ = runtime.responses  # an invalid option is an error
    try:
        project = detect_project(current_folder(), runtime, options.api_url)
        found = propose_answers(project, runtime)
    except AuditorError as error:
        if options.jobs or options.systems or runtime.contexts or runtime.registries:
            raise
        common.print_note(f"No services are proposed: {error} {error.hint}")
        answers = _complete_answers(Answers(), options)
        return initial_text(current_folder(), store, answers), answers
    return create_configuration(project, runtime, store, _complete_answers(found, options))


def _answer_for_hosted(repositories: str, options: _Options) -> Answers:
    """Return the answers for repositories on GitHub. With a token, read them, and propose an entry for each one. Outside
    of their clones, an option without a repository applies to all of them."""
    runtime, own = common.open_runtime(), find_own_repository(current_folder())
    default = own if fnmatchcase(own.lower(), repositories.lower()) else repositories
    prefixes = [split_job_pattern(job).parent for job in options.jobs] + [
        name.rpartition("=")[0] for name in options.systems
    ]
    named = dict.fromkeys(prefix or default for prefix in prefixes)
    can_read = runtime.is_replay or not (runtime.offline or collectors.load("github").without_credentials())
    has_servers = bool(runtime.contexts or runtime.registries)
    found = Answers()
    if has_servers or (can_read and not any(map(is_glob, named))):
        unanswered = _complete_answers(Answers(), options._replace(jobs=(), systems=(), has_dialog=False, leavers={}))
        try:
            project = load_hosted_project(current_folder(), format_hosted(repositories, "", unanswered), runtime)
            found = propose_answers(project, runtime)
        except AuditorError as error:
            if has_servers:
                raise
            common.print_note(f"No services are proposed: {error} {error.hint}")
        else:
            if can_read and not any(map(is_glob, named)) and any(not is_glob(it.repository) for it in found.proposals):
                return verify_hosted_entries(project, runtime, _complete_answers(found, options))
    known = [name for name in named if name == repositories or fnmatchcase(name.lower(), repositories.lower())]
    proposals = [Proposal(repository=name) for name in known or [default] * bool(named)]
    return _complete_answers(Answers(proposals=proposals, cluster=found.cluster), options)


def _complete_answers(found: Answers, options: _Options) -> Answers:
    """Return the answers in the options. In a terminal, ask for the missing ones."""
    proposals = apply_options(found.proposals, options.jobs, options.systems, find_own_repository(current_folder()))
    process, prerequisites, leavers = options.process, options.prerequisites, options.leavers
    if options.has_dialog:
        found = replace(found, cluster=cluster.ask_for_trust(found.cluster))
        proposals = dialog.ask_services(proposals)
        process = process or dialog.ask_process(fits_reviewed(proposals))
        prerequisites = prerequisites or dialog.ask_prerequisites()
        leavers = leavers or dialog.ask_leavers()
        click.echo()
    return replace(
        found,
        proposals=proposals,
        process=process,
        postpones_prerequisites=prerequisites == "later",
        api_url=options.api_url,
        leavers=leavers,
        is_nightly=bool(options.schedulers),
    )


def _write(path: Path, repositories: str | None, line: str, options: _Options, *, force: bool, stdout: bool) -> None:
    """Write or print an auditor.yaml. `line`: the line for the run store."""
    try:
        _ = repositories and format_hosted(repositories)
    except ValueError as error:
        raise UsageError(f"--github: {error}") from None
    file = read_file(path)
    if path.exists() and not (force or stdout):
        step = (
            f"To configure the run store, add this line to the file: {line.strip()}"
            if line
            else "To print the new file, add --stdout, or --services for its entries. To replace the file, add --force."
        )
        raise UsageError(f"{path}: the file already exists", step)
    if repositories:
        with memo.share_caches():
            answers = _answer_for_hosted(repositories, options)
        text = format_hosted(repositories, line, answers)
    else:
        with memo.share_caches():
            text, answers = _configure_folder(line, options)
        if options.api_url and options.api_url not in text:
            raise UsageError("--api-url: this folder has no remote on GitHub.", "Add `--github OWNER/NAME`.")
        _note_sparse_checkout(current_folder())
    if stdout:
        click.echo(text, nl=False)
        return
    above = find(current_folder(), None)
    text, kept = keep_lists(path, file.data or b"", text)
    cluster.write_keys(answers.cluster, path.parent)
    file.write(text.encode())
    if answers.cluster.clusters:
        cluster.print_role(answers.cluster)
    if kept:
        common.print_note(f"Kept the {' and '.join(kept)} of the previous {path}.")
    if above is not None and above != path and path == Path(NAME):
        common.print_note(f"In this folder, the new file replaces {above}.")
    has_steps = "github-workflow" in options.schedulers
    common.print_note(_describe_next_step(path, answers, is_hosted=bool(repositories), has_steps=has_steps))
    if has_steps and not (answers.leavers or options.has_dialog):
        common.print_note("If people have left, list them under `scope.leavers`. The audit then checks their access.")


def _describe_next_step(path: Path, answers: Answers, *, is_hosted: bool, has_steps: bool) -> str:
    """Return what to check in the new file, and the command to run. `has_steps`: whether a list of commands follows."""
    sources = {entry.collector for entry in load(path).sources}
    if not sources:
        return (
            f"Wrote {path} without sources, because this folder has no files that `auditor` can evaluate. For repositories on "
            "GitHub, run `auditor init --force --github OWNER/NAME`."
        )
    needs_token = "github" in sources and collectors.load("github").without_credentials()
    step = "`auditor doctor`, which helps you create a token for GitHub" if needs_token else "`auditor audit`"
    if is_hosted and all(each.jobs is None for each in answers.proposals):
        first = f"Run {step}. Then, to" if needs_token else "To"
        return f"Wrote {path}. {first} get the entries for `services`, run `auditor init --services`."
    wrote = f"Wrote {path}."
    if names := [name for name, entry in answers.list_services().items() if entry.production is False]:
        wrote += (
            f" No deployment was found for {shorten_list(names)}, so `production: false` skips "
            f"{inflect(len(names), 'its', 'their')} branches and changes."
        )
    proposed = ["ticket pattern"] * bool(answers.changes.ticket) + ["bots"] * bool(answers.changes.bots)
    if proposed:
        wrote += f" Check the {' and the '.join(proposed)} under `changes`, which your merged pull requests suggest."
    then = "" if has_steps and not needs_token else f", then run {step}"
    if count := sum(each.entry is None and each.has_content for each in answers.proposals):
        entries = f"{plural(count, 'entry', 'entries')} in `services` {inflect(count, 'is a comment', 'are comments')}"
        return f"{wrote} {entries}. Correct and uncomment {inflect(count, 'it', 'them')}{then}."
    return f"{wrote} Check what {'the file' if names else 'it'} lists as production{then}."
