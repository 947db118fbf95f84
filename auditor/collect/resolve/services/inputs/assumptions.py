"""State what is assumed about the steps of production jobs, and of the jobs that build for them."""

import json
import re
from collections.abc import Iterator, Sequence

from auditor.analysis.steps.commands.launchers import list_started_words
from auditor.analysis.tools.declared import skip_interpreter
from auditor.analysis.tools.suggestions import name_subcommand
from auditor.collect.resolve.services.audit import ask
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.inputs import MAX_JOBS, storage
from auditor.collect.resolve.services.inputs.writes import Use, ask_about_input, list_uses, name_of
from auditor.collect.resolve.services.repository import Repository
from auditor.model.facts import pipelines
from auditor.model.facts.actions import UnknownCommand
from auditor.model.question import Answer, Assumption
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.shell.simple import SHELLS
from auditor.words import and_more, clip, inflect, join_quoted, plural

MAX_NAMES = 10
_ACTION = re.compile(r"([\w-]+/[\w./-]+)@[^\s:]+")
_PROGRAM = re.compile(r"[\w./][\w./-]{0,199}")
_SUBCOMMAND = re.compile(r"\w[\w:-]{0,39}")
_HAVE_SUBCOMMANDS = frozenset({*RUNNERS, "bundle", "cargo", "go", "uv"})


def list_assumptions(jobs: Sequence[pipelines.Job], repository: Repository, others: Handovers) -> Iterator[Assumption]:
    """Yield the assumptions for the production jobs of a service."""
    steps, seen = [step for job in jobs for step in _list_steps(job)], set[str]()
    pending = [use for job in jobs for use in list_uses(job.inputs or (), job, repository, others, set())]
    stored = dict[str, Use]()
    for use in pending:  # the inputs of earlier jobs are appended
        audit, source = use.repository.audit, use.input.source
        if use.input.origin == "job" and source not in seen and len(seen) < MAX_JOBS and source in audit.facts["job"]:
            seen.add(source)
            steps += _list_steps(earlier := audit.get_job(source))
            pending += use.of_job(source, earlier)
        elif use.input.origin == "commit" or (use.input.origin == "storage" and storage.has_protected_token(use)):
            stored.setdefault(use.input.name, use)
    yield from map(_assume_no_other_writer, stored.values())
    if steps:
        yield _assume_harmless(steps)


def _list_steps(job: pipelines.Job) -> list[UnknownCommand]:
    """Return the steps without a description, except for unparsed scripts while their job has a question."""
    unparsed = {(each.name, each.at) for each in job.proof_risks or () if each.of == "script" and job.possible_changes}
    return [step for step in job.unread if (step.message, step.at) not in unparsed]


def _assume_no_other_writer(use: Use) -> Assumption:
    if use.input.origin == "commit":
        text = f"No one else replaces `{name_of(use)}` between its upload and its use in the same run."
    else:
        text = f"Only the secret `{use.input.source}` can store results in the remote cache of `{name_of(use)}`."
    kind = "object" if use.input.origin == "commit" else "cache"
    return Assumption(topic=ask_about_input(use, kind, hidden=True), text=text, at=use.input.at)


def _assume_harmless(steps: list[UnknownCommand]) -> Assumption:
    """Return one assumption for all steps without a description."""
    rows = {step: _find_row(step.command) for step in steps}
    names = sorted(
        {" ".join(row).removesuffix(" *").strip() if row else clip(step.command) for step, row in rows.items()}
    )
    listed = join_quoted([name.replace("`", "'") for name in names[:MAX_NAMES]])
    more = and_more(len(names) - MAX_NAMES)
    verb = inflect(len(names), "runs", "run")
    text = f"{plural(len(names), 'step')} without a description {verb} only reviewed or pinned code: {listed}{more}."
    answers = []
    if described := sorted({row for row in rows.values() if row}):
        hint = (
            "Describe these steps under `tools` in auditor.yaml. Replace `none` if a step changes something, and set "
            "`installs` if it fetches code."
        )
        answers.append(Answer(type="tool", text=hint, example=_format_tools(described)))
    if None in rows.values():
        hint = (
            "Move inline code and containers into a script of the repository, and describe this script under `tools`."
        )
        answers.append(Answer(type="edit", text=hint))
    hashes = sorted({step.hash for step, row in rows.items() if step.hash and not row})
    known = " ".join([*names, *hashes])
    return Assumption(topic=ask("steps", known=known, answers=tuple(answers)), text=text, at=steps[0].at)


def _find_row(command: str) -> tuple[str, str] | None:
    """Return the program and subcommand under which a step can be described, None if there are none. An action has the
    subcommand ""."""
    if action := _ACTION.fullmatch(command):
        return action[1], ""
    words = command.split()
    while words and (started := list_started_words(words) or skip_interpreter(words)):
        words = list(started)
    if not words or not _PROGRAM.fullmatch(words[0]) or words[0] in SHELLS or words[0] in {"curl", "eval", "run"}:
        return None
    if words[0] not in _HAVE_SUBCOMMANDS:
        return None if skip_interpreter([words[0], "./script"]) else (words[0].removeprefix("/workspace/"), "*")
    subcommand = words[1 : 3 if words[1:2] == ["run"] else 2]
    is_named = all(_SUBCOMMAND.fullmatch(name_subcommand(word)) for word in subcommand)
    return (words[0], " ".join(subcommand)) if subcommand and is_named else None


def _format_tools(rows: list[tuple[str, str]]) -> str:
    """Return descriptions that give each of these steps the effect `none`."""
    commands = dict[str, list[str]]()
    for name, subcommand in rows:
        key = " ".join(map(name_subcommand, subcommand.split())) or name
        commands.setdefault(name if subcommand else "", []).append(f"{json.dumps(key)}: none")
    lines = (
        f"programs: [{json.dumps(name)}], commands: {{{', '.join(keys)}}}"
        if name
        else f"actions: {{{', '.join(keys)}}}"
        for name, keys in commands.items()
    )
    return "tools:\n" + "".join(f"  - {{{line}}}\n" for line in lines).rstrip()
