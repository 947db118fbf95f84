"""Recognize scripts that only read the state of a server, and determine whether they require a healthy service."""

import re
from itertools import dropwhile

from msgspec.structs import replace

from auditor.analysis.steps.commands.checks import smoke_tests
from auditor.analysis.steps.commands.nested import UNREAD
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.ssh import server_checks
from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.readers.shell.state import Command

_READS_STATE = re.compile(
    r"(?:df|du|free|journalctl(?!.* --(?:rotate|vacuum))|lsof|netstat|nginx -t|pgrep|ps|ss|tail|uptime|nc -\w*z\w*"
    r"|(?:docker|podman|docker[ -]compose)(?: -\S+ \S+){0,4}(?: container| image| service| stack)?"
    r" (?:images|inspect|logs|ls|ps|services|stats|top)"
    r"|(?:pm2|supervisorctl|systemctl)(?: --\S+){0,3} (?:describe|is-active|is-failed|jlist|list|logs|ls|show|status)"
    r"|(?:helm|kubectl)(?: -[^ =]+[ =]\S+){0,4} (?:describe|get|history|list|logs|rollout status|status|top)"
    r"|dokku (?:logs|[\w-]+:(?:exists|list|report|show))|docker (?:info|system df|version)|service \S+ status)(?: |$)"
)
_HELPERS = re.compile(
    r"(?:\[\[?|\(\(|:|break|cat|cd|continue|cut|date|echo|expr|false|grep|head|hostname|jq|let|ls|printf|pwd|seq|sleep"
    r"|basename|column|dirname|id|nproc|numfmt|realpath|uname|uniq(?: -\w+)*$|which"
    r"|awk \{ ?print [^(>|]*$|sort(?!.* -\w*-?o)|test|tr|true|wc|whoami)(?: |$)"
)
_READS_FILES = re.compile(
    r"(?:find|ls|md5sum|readlink|sha\d+sum|stat|git (?:log|rev-parse|status)|(?:\[\[?|test)(?: !)? -[Ldefs])(?: |$)"
)
_FIND_ACTIONS = ("-delete", "-exec", "-fls", "-fprint", "-ok")
_PRUNES_IMAGES = re.compile(r"(?:docker|podman) image prune(?: |$)")
_URL_PATH = re.compile(r"^(?:https?://[^/]+|localhost[^/]*|[\d.]+:\d+)(/.*|$)")
_COMPONENT = re.compile(r"(?<=[^/])/(?:all|api|app|cache|database|db|details|full|queues?|redis|workers?)/?$")
"""The part of a service after the path of a health check, as in `/status/db`."""
_WITHOUT_FILE = re.compile(r"--spider|O ?(?:-|/dev/null)")
_SETTINGS = re.compile(r"^/etc/|\.(?:conf|env|service|sh)$")
_HEALTH = re.compile(r"\.Health\b")
_LISTS_APPLICATION = re.compile(
    r"docker[ -]compose(?: -\S+ \S+){0,4} ps (?:api|app|backend|frontend|server|web)(?: --format \S+)?"
)
_IS_LISTED_HEALTHY = re.compile(r"(?:-[Fiq]+ )*\(healthy\)")
_IS_ACTIVE = re.compile(r"= active\b")
_IS_HEALTHY = re.compile(r"""(?:= |-\w*[wx]\w* |\^)["']*healthy\b""")


def reads_state(command: str) -> bool:
    """Return whether a command only reads the state of a server."""
    return _READS_STATE.match(command) is not None


def only_inspects(commands: list[Command]) -> bool:
    """Return whether commands read the state of a server and change nothing that it runs."""
    has_read = False
    for command in commands:
        text = " ".join(command.words[:16])
        is_request = bool(server_checks.list_requests([command])) and _checks_health(command, text)
        is_reading = is_request or bool(_READS_STATE.match(text) or _READS_FILES.match(text))
        has_read |= is_reading
        is_harmless = is_reading or _HELPERS.match(text) or _PRUNES_IMAGES.match(text)
        if command.name == "find" and any(word.startswith(_FIND_ACTIONS) for word in command.words):
            return False
        if not is_harmless or any(not path.startswith("/dev/") for path in command.writes):
            return False
    return has_read


def _checks_health(request: Command, text: str) -> bool:
    """Return whether a request calls only a home page or health check. Another path can be a hook or a download."""
    paths = [_COMPONENT.sub("", match[1]) for word in request.words if (match := _URL_PATH.search(word))]
    saves = request.name == "wget" and not _WITHOUT_FILE.search(text)
    is_check = all(map(smoke_tests.is_health_path, paths)) if paths else "health" in text.lower()
    return is_check and not (saves or names_deployment(text))


def requires_health(commands: list[Command]) -> bool:
    """Return whether a script fails unless the health check of a container has succeeded."""
    return any(
        command.is_output_tested and _expects_health(command) and (command.is_polled or not command.is_test_conditional)
        for command in commands
        if reads_state(" ".join(command.words[:16]))
    )


def _expects_health(command: Command) -> bool:
    """Return whether the test of an output rejects an unhealthy container. In a list, any container can match."""
    text = " ".join(command.words)
    if _LISTS_APPLICATION.fullmatch(text) and _IS_LISTED_HEALTHY.fullmatch(command.expected_output):
        return True
    return bool(_HEALTH.search(text) and _IS_HEALTHY.search(command.expected_output))


def reads_unit(command: Command) -> bool:
    """Return whether a command reads the state of a unit once."""
    has_verb = not {"is-active", "status"}.isdisjoint(command.words)
    return command.name in {"service", "systemctl"} and has_verb and not command.is_polled


def may_test_after_pause(commands: list[Command]) -> bool:
    """Return whether a script pauses, and can then fail because of an unread command or the state of a service."""
    return any(
        each.fails
        if each.name == UNREAD
        else bool(each.output_use and each.precedes_failure) and reads_state(" ".join(each.words[:16]))
        for each in dropwhile(lambda each: each.name != "sleep", commands)
    )


def requires_active_unit(commands: list[Command]) -> bool:
    """Return whether a script fails unless the unit that its first command starts is still active after a pause.
    Immediately after the start, a unit that is about to crash is also active."""

    def list_units(command: Command) -> list[str]:
        return [word.removesuffix(".service") for word in command.words if not word.startswith("-")][2:]

    for command in dropwhile(lambda each: each.name != "sleep", commands):
        if command.name == commands[0].name == "systemctl" and reads_unit(command):
            is_tested = _IS_ACTIVE.search(command.expected_output) and not command.is_test_conditional
            units = list_units(command)
            if (is_tested or not command.weakness) and len(units) <= 1 and units == list_units(commands[0]):
                return True
    return False


def record_possible_wait(commands: list[Command], context: JobContext) -> None:
    """Record a command whose result can fail the script as a possible test of the deployment."""
    for command in commands:
        is_decisive = command.output_use == "decisive" or (
            command.fails and bool({"is-active", "rollout"} & set(command.words))
        )
        if is_decisive and reads_state(" ".join(command.words[:16])):
            decisive = replace(command, fails=True, conditional=False)
            smoke_tests.record_probe(decisive, context, command.name, calls_service=True, is_possible=True)
            return


def only_configures(commands: list[Command]) -> bool:
    """Return whether commands write settings or scripts, and neither install nor start the application."""
    paths = [path for command in commands for path in command.writes if not path.startswith("/dev/")]
    programs = {command.name for command in commands if not _HELPERS.match(command.name)}
    return (
        bool(paths) and all(map(_SETTINGS.search, paths)) and programs <= {"base64", "chmod", "chown", "mkdir", "tee"}
    )
