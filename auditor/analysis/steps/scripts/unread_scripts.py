"""Record what a script that was not read may do with the credentials that it receives."""

import re
from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from auditor.analysis.steps.context import Clues, JobContext, PossibleCheck, remove_marks
from auditor.analysis.steps.credentials.leaked_secrets import mentions_secret
from auditor.model.facts.actions import Touch
from auditor.model.place import At
from auditor.readers.shell.state import State
from auditor.words import clip

_FILE = r"(?>\$\{\{[^{}]*\}\}|[\w#$~{}./-])++(?<=\w)"
_CALL = re.compile(rf"(?:(bash|bun|node|perl|pwsh|python[\d.]*|ruby|sh|tsx|zsh)(?: -[a-bd-lnu-z]+)* )?({_FILE})(?: |$)")
_SEPARATOR = re.compile(r"[=:@]")
_SUFFIX = re.compile(r"\.(?:(?:ba|z)?sh|[cm]?[jt]s|pl|ps1|py|rb)$")
_PROGRAM = re.compile(r"(?:^|/)(?:build|dist|node_modules|target|vendor|\.?venv)/|/(?:gradlew|mvnw)$")
"""Programs that a job builds or installs."""


def find_script(command: str) -> str:
    """Return the file that a command runs as a script, "" if it runs another kind of program."""
    match = _CALL.match(command)
    if match is None or (_PROGRAM.search(match[2]) and not match[2].endswith(".sh")):
        return ""
    is_relative = "/" in match[2] and match[2][0] not in "/~$"
    return match[2] if is_relative or _SUFFIX.search(match[2]) else ""


def doubt_missing_scripts(state: State, context: JobContext, text: str, first: int, at: At) -> None:
    """Record a gap for the arguments in a script that is not in the repository and can read a secret. `first`: the number
    of unknown effects before the calling script, whose `text` starts `at`."""
    calls = [(find_script(each.command), each.at) for each in context.actions.unknown_effects[first:]]
    calls += [(remove_marks(path), at) for path in state.sourced_files if _may_be_code(path, state)]
    for path, place in calls:
        if path and _is_missing(path, state, context) and mentions_secret([text, *_list_values(context)], context):
            reason = f"`{clip(path)}` can read a secret, and was not found in the repository"
            hint = "Commit the script and call it by its path, or do not pass secrets to it."
            context.mark_unknown(("disclosures",), reason, place, hint)
    piped, context.actions.fetched.piped_scripts = context.actions.fetched.piped_scripts, []
    if piped and mentions_secret([text, *_list_values(context)], context):
        hint = "Commit the script and call it by its path, or run it in a step without secrets."
        context.mark_unknown(
            ("disclosures",), "a downloaded script can read a secret, and was not read", piped[0], hint
        )


def _may_be_code(path: str, state: State) -> bool:
    """Return whether a file for `source` is a script of the workspace. Files that the job writes usually set variables."""
    name = path.removeprefix("./")
    return path.endswith(".sh") and path[0] not in "/~$" and state.files.keys().isdisjoint({name, f"./{name}"})


def _list_values(context: JobContext) -> Iterator[str]:
    yield from (value for values in context.variables.values() for value in values)
    yield from (f"${{{name}}}" for name in context.secrets if context.exports_secrets)


def _is_missing(path: str, state: State, context: JobContext) -> bool:
    """Return whether a file is in none of the folders that the calling script uses."""
    folders = [each.words[1] for each in state.commands if each.name == "cd" and each.words[1:]]
    paths = (path, context.resolve_path(path), *(f"{folder}/{path}" for folder in (state.folder, *folders) if folder))
    return not any(own and context.workspace.path(own) for own in map(context.find_own_path, paths))


def note_possible_work(context: JobContext, steps: Sequence[list[At]], *, has_cosign: bool) -> None:
    """Record the scripts that may sign an image, or wait for, test or roll back a deployment. `steps`: the locations of
    the effects of each step, in order."""
    actions = context.actions
    positions = {at: number for number, places in enumerate(steps) for at in places}
    for path, at, clues in _list_scripts(context, positions):
        can_sign = (has_cosign and actions.has_identity) or any("COSIGN" in name for name in clues.credentials)
        if can_sign and not (actions.signs or actions.attests or clues.handles_failure):
            reason = f"`{path}` was not read, and may sign or attest an image"
            context.mark_unknown(("signs", "attests"), reason, at, "Run `cosign` directly in the workflow.")
        for index, touch in enumerate(actions.touches):
            if touch.verb != "deploy" or not _may_precede(touch.at, at, positions) or not _has_access(clues, touch):
                continue
            if clues.handles_failure:
                actions.touches[index] = replace(touch, failure_script=path)
            elif not clues.why:
                actions.touches[index] = replace(touch, later_script=path)


def note_possible_checks(context: JobContext, steps: Sequence[list[At]], *, has_login: bool) -> None:
    """Record the scripts that may check an image before its promotion or deployment, also those of earlier jobs. `steps`:
    as for `note_possible_work`. `has_login`: the job logs in to a registry."""
    actions = context.actions
    positions = {at: number for number, places in enumerate(steps) for at in places}
    own = {
        at: PossibleCheck(path, [*clues.arguments, *clues.assignments], has_login)
        for path, at, clues in _list_scripts(context, positions)
        if not (clues.why or clues.handles_failure)
        if not actions.builds or any(_may_precede(build.at, at, positions) for build in actions.builds)
    }
    actions.possible_checks = list(own.values())
    earlier = [] if actions.builds else [each for job in context.earlier_jobs.values() for each in job.possible_checks]
    if not (own or earlier):
        return

    def find_check(place: At, images: list[str]) -> str:
        checks = [*(check for at, check in own.items() if _may_precede(at, place, positions)), *earlier]
        return next((check.path for check in checks if check.has_login or _receives_image(check, images)), "")

    for index, touch in enumerate(actions.touches):
        if touch.verb == "deploy" and (path := find_check(touch.at, [each.trace.text for each in touch.images])):
            actions.touches[index] = replace(touch, earlier_script=path)
    for index, publish in enumerate(actions.publishes):
        if path := find_check(publish.at, [publish.image, publish.source.text if publish.source else ""]):
            actions.publishes[index] = replace(publish, earlier_script=path)


def _receives_image(check: PossibleCheck, images: list[str]) -> bool:
    """Return whether a script receives the name, tag or digest of one of the images."""
    parts = {part for image in images for part in _SEPARATOR.split(remove_marks(image)) if part}
    return any(not parts.isdisjoint(_SEPARATOR.split(remove_marks(value))) for value in check.values)


def _list_scripts(context: JobContext, positions: Mapping[At, int]) -> Iterator[tuple[str, At, Clues]]:
    """Yield the path of each script that was not read and has no known purpose, with its location and surroundings."""
    actions = context.actions
    explained = {touch.at for touch in actions.touches} | {probe.at for probe in actions.probes}
    for effect in actions.unknown_effects:
        if effect.at in positions and effect.at not in explained and (path := clip(find_script(effect.command))):
            yield path, effect.at, actions.clues.get(effect.at) or Clues()


def _may_precede(first: At, second: At, positions: Mapping[At, int]) -> bool:
    """Return whether a command can run before another one. `positions`: location -> the number of its step."""
    if first not in positions or second not in positions:
        return False
    return (positions[second] - positions[first] or first.source != second.source or second.line - first.line) > 0


def _has_access(clues: Clues, deployment: Touch) -> bool:
    return deployment.credential in clues.credentials if deployment.credential else bool(clues.roles)
