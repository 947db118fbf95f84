"""Actions that run a program or a shell script. The analysis of commands determines their effects."""

import re

from msgspec.structs import replace

from auditor.analysis.steps.commands import triggers
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.credentials.leaked_secrets import record_arguments
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.analysis.tools import templates
from auditor.analysis.tools.loading import has_trait, is_evaluated
from auditor.analysis.vocabulary.purposes import find_action_tool
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.facts.actions import Wrapper
from auditor.model.place import At

_COMMAND_INPUTS = ("run", "command", "commands", "exec")
_CHECK_INPUT = re.compile(r"(?:build|lint|test)(?:[-_]?(?:cmd|commands?|script))?")
_PROGRAM = re.compile(r"\./|[a-z][\w-]*\s+\S")
"""The beginning of a command, unlike a switch or the name of a target."""
_NAMES = re.compile(r"[\w-]+(?:\s*[,\n]\s*[\w-]+)+")
"""A list of names, such as the commands of a chat bot."""
_REQUEST = re.compile(r"curl|fetch|hook|http|request")
_REQUEST_KEY = re.compile(r"bearer|headers|password")
_URL_INPUT = re.compile(r"(?:\w+[-_])?ur[il]|endpoint|webhook")
_PROGRAM_OF_WORD = {
    **dict.fromkeys(("action.playbook", "ansible", "playbook"), "ansible-playbook"),
    **dict.fromkeys(("k8s", "kubernetes"), "kubectl"),
    "helm3": "helm",
}
_PLACES = frozenset({"aks", "docker", "eks", "gke", "wrapper"})
"""Words in the name of an action that only show where its tool runs."""
_ARGUMENT_INPUT = re.compile(r"args|arguments|cmd|exec|run|(?:\w+_)?subcommand|(?:tg_)?commands?")
_ACCESS_INPUT = re.compile(r"cluster|comment|config|credential|key|password|region|role|token|version|zone")


def record_command(step: ActionStep, template: str, /, **variables: str) -> None:
    """Record a command, given as a template. `variables`: variable of the command -> the input with its value."""
    at = step.input_location(*templates.list_names(template.lower()))
    if entrypoint := step.value("entrypoint"):  # GitHub replaces the program of a container action
        record_script(step, f"{entrypoint} {step.value('args')}", at)
        return
    program, *arguments = step.fill_words(template) or [":"]
    words = [program, *(arguments[1:] if arguments[:1] == [program] else arguments)]
    prefix = {variable: value for variable, name in variables.items() if (value := step.read(name))}
    record_arguments(words, at, step.context)
    count = len(step.context.actions.touches)
    step.run(words, at=at, prefix=prefix)
    if template == f"{program} {{args}}":
        _mark_wrapper(step, count, "args", has_program=False)


def _mark_wrapper(step: ActionStep, first: int, name: str, *, has_program: bool) -> None:
    """Add the action and the name of its input to the changes of a cluster from the position `first`."""
    touches = step.context.actions.touches
    wrapper = Wrapper(uses=f"{step.name}@{step.reference}", input=name, has_program=has_program)
    touches[first:] = [
        replace(each, wrapper=wrapper) if each.tool in {"helm", "kubectl"} else each for each in touches[first:]
    ]


def record_script(step: ActionStep, script: str, at: At, *, errexit: bool = True, pipefail: bool = False) -> None:
    """Record a shell script that an action runs. If it cannot be read, the effects of other steps are still known."""
    run_script(script, lambda _: at, step.context, errexit=errexit, pipefail=pipefail)
    note_unreadable_script(step.context, at, step.tool)


def note_unreadable_script(context: JobContext, at: At, name: str) -> None:
    """If the last script could not be read, record it as an unknown command, by default with this name."""
    actions = context.actions
    if actions.unreadable_reason:
        context.add_unknown_effect(actions.unreadable_reason, at, actions.unreadable_script or name)
        context.note_unparsed_script(actions.unreadable_reason, at)
        actions.unreadable_reason, actions.unreadable_at, actions.unreadable_script = "", None, ""


def record_scripts(step: ActionStep, *names: str) -> None:
    """Record the shell scripts in inputs, with the `shell_options` of the row."""
    errexit, pipefail = step.rule.shell_options != "+e", "pipefail" in step.rule.shell_options
    for name in filter(step.value, names):
        script, at, shell = step.value(name), step.input_location(name), step.value("shell", "bash").split()[0]
        if shell in {"bash", "sh"}:
            record_script(step, script, at, errexit=errexit, pipefail=pipefail and shell == "bash")
        else:
            step.context.add_unknown_command(script.splitlines()[0][:60], at, f"{shell[:40]} script")


def run_named_client(step: ActionStep) -> bool:
    """Record an unknown action that is named after a deployment tool and receives its command, if this has a known
    effect. Its other inputs must only provide access."""
    program, actions = _find_named_program(step.name), step.context.actions
    if program == "ansible-playbook" and step.value("playbook"):
        run_playbook(step)
        return True
    names = [name for name in step.inputs if _ARGUMENT_INPUT.fullmatch(name) and step.value(name)]
    if program and (client := step.value("cli")):
        program = client if is_evaluated(client) else ""
    others = (name for name in step.inputs if name not in {*names, "cli"})
    if not program or len(names) != 1 or not all(map(_ACCESS_INPUT.search, others)):
        return False
    count, text = len(actions.touches), step.value(names[0])
    has_program = re.search(rf"(?m)(?:^|[;&|]) *{program} ", text) is not None
    if has_program or not text.startswith("$"):
        record_script(step, text if has_program else f"{program} {text}", step.at, errexit=has_program)
        _mark_wrapper(step, count, names[0], has_program=has_program)
    return len(actions.touches) > count


def _find_named_program(action: str) -> str:
    """Return the deployment tool after which an action is named, "" if the name also suggests other work."""
    words = [_PROGRAM_OF_WORD.get(word, word) for word in find_action_tool(action).split("-")]
    programs = {word for word in words if word not in _PLACES}
    program = programs.pop() if len(programs) == 1 else ""
    return program if has_trait(program, "named_actions") else ""


def call_deploy_hook(step: ActionStep) -> bool:
    """Record an unknown action that is named after a request, if it calls a URL with a secret to start a deployment."""
    urls = [step.value(name) for name in step.inputs if _URL_INPUT.fullmatch(name) and _REQUEST.search(step.tool)]
    keys = "".join(f"/{step.value(name)}" for name in step.inputs if _REQUEST_KEY.search(name))
    secrets = [name for url in urls for name in triggers.find_url_secrets(url + keys, step.context)]
    if secrets:
        triggers.record_hook_request(step.context, step.at, "curl", secrets, program=step.name)
    return bool(secrets)


def run_possible_commands(step: ActionStep) -> None:
    """Record the shell commands in the inputs of an unknown action, such as the tests that it runs."""
    names = [name for name in step.inputs if _CHECK_INPUT.fullmatch(name) and _PROGRAM.match(step.value(name))]
    at = step.input_location(*_COMMAND_INPUTS, *names)
    script = "\n".join(filter(None, map(step.value, [*names, *_COMMAND_INPUTS])))
    if script and not (_NAMES.fullmatch(script.strip()) or "slash-command" in step.name):
        run_script(script, lambda _: at, step.context)
    step.context.actions.unreadable_reason, step.context.actions.unreadable_at = "", None  # the input is no script


def run_playbook(step: ActionStep) -> None:
    """Record the action for Ansible, which runs in its own folder."""
    step.context.actions.current["folder"] = step.value("directory")
    check = "--check" if step.is_enabled("check_mode") else ""
    record_command(step, f"ansible-playbook {{playbook}} {{options}} {check}")
