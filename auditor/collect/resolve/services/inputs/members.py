"""The writers of values: the inputs of a run, variables, and the texts and code of events."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.people.permissions import Fix
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.inputs.registries import list_publishers
from auditor.collect.resolve.services.inputs.writes import Use, Write, by_any_writer, describe, name_of
from auditor.collect.resolve.services.triggers import MANUALLY, ON_DISPATCH

VARIABLES = "who can change the variables that production jobs insert into commands"


def list_starters(use: Use) -> Iterator[Write]:
    """Yield the people who can start a run with any value."""
    name, triggers = name_of(use), (MANUALLY, ON_DISPATCH)
    if use.input.type == "image":
        writes = list_publishers(use)
    else:
        fix = _fix_value(use, f"Give `{name}` the type `choice`, or remove it.")
        writes = iter([by_any_writer(use, use.repository, f"start{{s}} a run and choose{{s}} `{name}`", fix)])
    yield from (replace(write, triggers=triggers) for write in writes)


def list_variable_writers(use: Use) -> Iterator[Write]:
    """Yield the people who can set a variable. Every writer can create one in the repository, which replaces that of
    the organization. Only administrators can change those of an environment."""
    name, environment = use.input.source, use.job.environment if use.job is not None else ""
    stored = use.repository.settings.find_variable(name, environment) if environment else None
    if stored is not None and stored.place == "not recorded":
        use.not_evaluated.add(VARIABLES)
    elif stored is None or stored.place != "environment":
        other = (
            f"Store `{name}` in environment `{environment}`." if environment else f"Replace `{name}` with its value."
        )
        fix, unread = _fix_value(use, other), stored.unread if stored is not None else ()
        yield by_any_writer(use, use.repository, f"set{{s}} the variable `{name}` of the repository", fix, unread)


def list_authors(use: Use) -> Iterator[Write]:
    """Yield the people who write the text of an event, or the code of a pull request."""
    fix = _fix_value(use, f"Do not use `{name_of(use)}`, so that the job runs only its own commit.")
    action = (
        "write{s} the text" if use.input.type == "text" else "push{es} code without a review, and select{s} it with"
    )
    yield by_any_writer(use, use.repository, f"{action} `{name_of(use)}`", fix)


def list_unknown(use: Use, reason: str) -> Iterator[Write]:
    """Yield a path that may exist, because the origin of an input was not determined."""
    hint = "Write its commit, checksum or digest into the file."
    unread = doubt(f"It is unknown who can change {describe(use)}. {reason}".strip(), hint, use.input.at)
    yield by_any_writer(use, use.repository, f"change{{s}} `{name_of(use)}`", use.fix(hint), unread)


def _fix_value(use: Use, otherwise: str) -> Fix:
    if use.input.type != "text":
        return use.fix(otherwise)
    return use.fix(f'Pass `{name_of(use)}` in `env`, and use it only as a quoted argument, such as "$VALUE".')
