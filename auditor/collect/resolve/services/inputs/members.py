"""The writers of values: the inputs of a run, variables, and the texts and code of events. An argument that the
description of a tool does not mention gives a question."""

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from auditor.analysis.people.permissions import Unread
from auditor.analysis.vocabulary.secrets import is_harmless, is_public_name
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.inputs.registries import list_publishers
from auditor.collect.resolve.services.inputs.writes import Use, Write, ask_about_input, by_any_writer, describe, name_of
from auditor.collect.resolve.services.settings import VARIABLES
from auditor.collect.resolve.services.triggers import MANUALLY, ON_DISPATCH, describe_trigger
from auditor.model.facts.services import FileEdit
from auditor.words import clip

_CHECK = "`[[ $VALUE =~ ^[A-Za-z0-9._/-]+$ ]] || exit 1`"
SECRETS = "who can replace the secrets that production jobs deploy or insert into commands"
_TEXT_FIXES = {
    "": 'Pass {} in `env`, and use only quoted arguments, such as "$VALUE".',
    "variable": 'Replace the expression that inserts {} with the quoted variable of the shell, such as "$VALUE".',
    "unquoted": 'Quote the variable that contains {}, as in "$VALUE", so that it cannot add options.',
    "program": "Do not use {} as a program. Select a fixed command with `case`.",
    "code": f"Do not insert {{}} into code that a program runs. Pass it as data, or first check it with {_CHECK}.",
    "environment": (
        "Keep {} out of `GITHUB_PATH` and of variables that load code. Write it to `GITHUB_ENV` only with a random "
        "delimiter."
    ),
}
"""`Input.used_as` -> the fix."""


def list_starters(use: Use) -> Iterator[Write]:
    """Yield the people who can start a run with any value."""
    name = name_of(use)
    if use.input.type == "image":
        writes: Iterable[Write] = list_publishers(use)
    elif use.input.source == "repository_dispatch":
        writes = [_write(use, f"send{{s}} a dispatch with any `{name}`", f"Replace `{name}` with a fixed value.")]
    else:
        other = f"Give `{name}` the type `choice`, or remove it."
        if use.input.type == "code":
            other = f"Do not check out `{name}`. Start the run on that branch or tag instead."
        writes = [_write(use, f"start{{s}} a run and choose{{s}} `{name}`", other)]
    triggers = {"repository_dispatch": (ON_DISPATCH,), "workflow_dispatch": (MANUALLY,)}
    yield from (replace(write, triggers=triggers.get(use.input.source, (MANUALLY, ON_DISPATCH))) for write in writes)


def list_variable_writers(use: Use) -> Iterator[Write]:
    """Yield the people who can set a variable. Every writer can create one in the repository, which replaces that of
    the organization. Only administrators can change those of an environment."""
    name, environment = use.input.source, use.job.environment if use.job is not None else ""
    stored = use.repository.settings.find_variable(name, environment) if environment else None
    name = "vars[...]" if name == "*" else name  # an expression selects the variable
    if stored is not None and stored.place == "not recorded":
        use.not_evaluated.add(VARIABLES)
    elif stored is None and use.job is not None and use.job.unknown_environment:
        reason = f"The environment of job `{use.job.name}` is unknown. It may define the variable `{name}`."
        unread = doubt(
            reason,
            "Use an input of type `choice` or a literal name for the environment. "
            "If the job deploys to several environments, split it into one job for each.",
            use.input.at,
            topic=ask("variable", name, "environment", of=use.repository.name, hidden=True),
        )
        yield _write(
            use, f"set{{s}} the variable `{name}` of the repository", f"Replace `{name}` with its value.", unread
        )
    elif stored is None or stored.place != "environment":
        other = (
            f"Store `{name}` in environment `{environment}`." if environment else f"Replace `{name}` with its value."
        )
        write = _write(use, f"set{{s}} the variable `{name}` of the repository", other, stored.unread if stored else ())
        yield replace(write, fix=use.fix(other)) if environment else write


def list_secret_writers(use: Use) -> Iterator[Write]:
    """Yield the people who can replace a secret. Every writer can do so in the repository, which also overrides a secret
    of the organization. That of an environment counts first."""
    name, environment = use.input.source, use.job.environment if use.job is not None else ""
    if use.repository.branches.unhosted:
        return
    stored, is_text = use.repository.settings.find_used_secret(name, environment), use.input.type == "text"
    is_token = is_harmless(name) and not is_public_name(name)
    if stored.place == "not recorded" or (is_token and stored.place != "environment"):
        use.not_evaluated.add(SECRETS)
    elif stored.place in {"repository", "organization"} or (stored.place != "environment" and not is_text):
        target = (
            f"environment `{environment}`" if environment else "an environment that only production branches can use"
        )
        action = f"set{{s}} the secret `{name}` of the repository"
        yield by_any_writer(use, use.repository, action, use.fix(f"Store `{name}` in {target}."), stored.unread)


def list_authors(use: Use) -> Iterator[Write]:
    """Yield the people who write the text of an event, or the code of a pull request."""
    name = name_of(use)
    if use.input.type == "code":
        action = f"push{{es}} code without a review, and cause{{s}} a run in which `{name}` selects it"
        other = f"Do not check out `{name}`, so that the job runs only its own commit."
        if use.input.source == "workflow_run":
            other = (
                "Set `branches` to the production branches, and require `github.event.workflow_run.event == 'push'`."
            )
    else:
        action, other = f"control{{s}} the value of `{name}`", f"Replace `{name}` with a fixed value."
    starts = use.repository.list_starts(use.job) if use.job is not None else []
    triggers = tuple(describe_trigger(start) for start in starts if use.input.source in {start.event, start.cause})
    yield replace(_write(use, action, other), triggers=triggers)


def list_unknown(use: Use, reason: str, *, is_cut: bool = False) -> Iterator[Write]:
    """Yield a path that may exist, because the origin of an input was not determined. `is_cut`: it stands for
    further inputs, so it cannot be confirmed."""
    hint = "Write its commit, checksum or digest into the file."
    start = f"It is unknown who can change {describe(use)}."
    if use.input.type == "text":
        start = f"`{name_of(use)}` may become a command."
        hint = f"Check the value in an earlier step with {_CHECK}, or use a value that only reviewed files determine."
    elif use.input.type == "file" and use.input.origin == "unknown":
        hint = "Create the file in the same run, or select its run with `gh run list --branch main --event push`."
    elif use.input.type == "code" and use.job is not None and not is_cut:
        hint = (
            "Check out the commit of the run (`${{ github.sha }}` in GitHub Actions), or write a protected branch or "
            "a commit into the file."
        )
    elif use.input.type == "image" and use.job is not None:
        hint = "Deploy the digest that a build step of the same run outputs, or write the digest into the file."
    topic = ask("inputs", "limit", can_confirm=False) if is_cut else ask_about_input(use)
    unread = doubt(f"{start} {reason}".strip(), hint, use.input.at, topic=topic)
    yield by_any_writer(use, use.repository, f"change{{s}} `{name_of(use)}`", use.fix(hint), unread)


def _write(use: Use, action: str, fix: str, unread: Unread = ()) -> Write:
    """Return a change of a value. `fix` applies unless the value is a text in a command."""
    if use.input.name.startswith("prompt of "):
        fix = "Start the agent only for members: check `author_association` in the `if` of the job."
    elif use.input.type == "text" and use.input.name.startswith("file "):
        fix = (
            f"Do not run the content of `{name_of(use).removeprefix('file ')}`, or write it to `GITHUB_ENV` unchecked."
        )
    elif use.input.type == "text":
        value = f"the output of `{name_of(use)}`" if use.input.name.startswith(("gh ", "git ")) else f"`{name_of(use)}`"
        fix = _TEXT_FIXES[use.input.used_as or ""].format(value)
        if use.input.source == "workflow_dispatch":
            fix += " If the value is a whole command, offer fixed commands in an input of type `choice`."
    elif use.input.type == "manifests" and use.input.origin != "variable":
        fix = f"Move the values from `{name_of(use)}` into a reviewed file. Pass a description with `--set-literal` or `strenv`."
    elif use.input.type == "runner":  # the person also needs access to a runner
        reason = f"`{name_of(use)}` selects the runner. It is unknown who controls the runners that it can select."
        topic = ask_about_input(use, "runner", hidden=True)
        unread += doubt(reason, "Write the labels in `runs-on`.", use.input.at, topic=topic)
    return by_any_writer(use, use.repository, action, replace(use.fix(fix), edits=_pass_in_env(use)), unread)


def _pass_in_env(use: Use) -> tuple[FileEdit, ...]:
    """Return the edit of a `run` step into which an expression inserts a field of the event."""
    name, at = name_of(use), use.input.at
    is_field = name.startswith("github.") and all(part.isidentifier() for part in name.split("."))
    if use.input.type != "text" or use.input.used_as or not is_field or not at.pointer.endswith("/run"):
        return ()
    variable = f"EVENT_{name.rpartition('.')[2].upper()}"
    text = f'In `run`, write `"${variable}"` instead of the expression and its quotes. Add this to the step:'
    return (FileEdit(text=text, example=f"env:\n  {variable}: ${{{{ {name} }}}}", at=at),)


def add_option_question(use: Use, writes: Iterable[Write]) -> Iterator[Write]:
    """Yield the ways to change an argument that the description of its tool does not mention, as paths that may exist."""
    each, name = use.input, name_of(use)
    tool, option = (clip(text or "").replace("`", "'") for text in (each.tool, each.option))
    argument = f"operand {option.strip('{}')}" if option[1:-1].isdecimal() else f"`{option}`"
    reason = (
        f"`{name}` may select what `{tool}` deploys, without a review. "
        f"The description in `tools` does not mention {argument}, which receives this value."
    )
    removal = f"If it does, replace `{name}` with a fixed value."
    if each.origin == "variable" and use.job is not None and use.job.environment:
        removal = f"If it does, store `{each.source}` in environment `{use.job.environment}`, or write a fixed value."
    topic = ask("option", tool, option, of=use.repository.name, known=f"{name} {each.origin}")
    unread = doubt(reason, f"{removal} If not, {_describe_option(option)}.", each.at, topic=topic, by="tool")
    return (replace(write, fix=use.fix(removal), unread=(*write.unread, *unread)) for write in writes)


def _describe_option(option: str) -> str:
    """Return how to add an argument to a description. Operands and the inputs of actions have no entry in `values`."""
    if option.startswith(("-", "$")):
        entry = f"{option.lstrip('-$').lower()}: {option}"
        return f"add `{entry}` to `values` of the description"
    field = f'notes: "{{{option.strip("{}")}}}"'
    return f"add `{field}` to the row of the description"
