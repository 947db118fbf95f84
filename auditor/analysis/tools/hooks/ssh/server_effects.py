"""Determine whether commands on a server start, expose or restore a version of the application."""

import re
from collections.abc import Collection
from itertools import takewhile

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.nested import skip_options
from auditor.analysis.tools.hooks.docker import compose
from auditor.readers.shell.state import BACKGROUND, IN_TRAP, Command

CONTAINER_TOOLS = frozenset({"docker", "docker-compose", "podman"})
WRITES_FILES = re.compile(
    r"(?:\[\[?|:|apt(?:-get)?|asdf|awk|cat|cd|chgrp|chmod|chown|cp|date|echo|export|false|find|git|grep|gzip|head|hugo|ln"
    r"|ls|mise|mkdir|mv|nvm|printf|pwd|rm|rsync|sed|set|sleep|tail|tar|tee|test|touch|true|unzip|whoami|xargs(?: -\S+)* rm"
    r"|7z|bzip2|gunzip|install|mktemp|realpath|restorecon|rmdir|setfacl|sha256sum|stat|unlink|xz|zip|zstd"
    r"|(?:bun|bundle|composer|npm|pip3?|pnpm|poetry|uv|yarn) (?:ci|dump-autoload|i|install|prune|rebuild|sync|update"
    r"|(?:run )?(?:build\S*|generate|prod|production))|yarn$|(?:npx )?prisma|(?:\S*vendor/bin/)?(?:drush|wp)"
    r"|(?:php\S* )?(?:\./)?(?:artisan|bin/console)"
    r" (?:down|up|migrate|optimize|storage:link|\S+:(?:cache|clear|install|migrate|warmup))"
    r"|(?:php\S* )?\S*composer(?:2|\.phar)? (?:dump-autoload|install)|php\S* craft (?:up|(?:clear-caches|migrate)/all)"
    r"|python\S* manage\.py (?:collectstatic|compilemessages|migrate))(?: |$)"
)
SERVICE_MANAGERS = frozenset({"pm2", "service", "supervisorctl", "systemctl"})
_STARTS = frozenset({"reload", "reload-or-restart", "restart", "start", "startOrReload", "startOrRestart"})
_BACKING_SERVICE = re.compile(
    r"(?:\w{1,40}[-_])?(?:database|db|mariadb|memcached|migrate|migrations?|mongo(?:db?)?|mysqld?|postgres(?:ql)?"
    r"|rabbitmq|redis|valkey)(?:-server)?(?:\.service)?"
)
_PROXY = re.compile(r"(?:caddy|haproxy|nginx|traefik)(?:\.service)?")
_DOCKER = (
    r"(?:docker|podman|docker[ -]compose)(?: -\S+ \S+){0,4}(?: (?:builder|container|image|network|system|volume))?"
)
_STARTS_NOTHING = re.compile(
    r"(?:\[\[?|\(\(|:|awk|basename|break|cat|cd|continue|curl|cut|date|df|dirname|du|echo|expr|false|free|grep|head|hostname"
    r"|journalctl|jq|let|logger|ls|lsof|netstat|pgrep|pidof|printf|ps|pwd|readlink|seq|sleep|sort|ss|tail|test|tr|true|uniq|wc|wget"
    r"|git (?:describe|diff|log|rev-parse|show|status)|(?:pm2|supervisorctl|systemctl)(?: --\S+){0,3}"
    r" (?:describe|is-active|list|logs|ls|save|show|status)"
    rf"|{_DOCKER} (?:df|images|inspect|logout|logs|ls|port|prune|ps|rmi|stats))(?: |$)"
)
_STOPS = re.compile(
    rf"(?:{_DOCKER} (?:down|kill|rm|stop)|(?:pm2|supervisorctl|systemctl) (?:delete|stop)|p?kill)(?: |$)"
)
_TIDIES = re.compile(
    r"(?:chmod|chown|find|git tag|mkdir|mktemp|rm|rmdir|stat|tee|unlink|uptime|(?:docker|podman) (?:rename|tag)"
    r"|systemctl (?:daemon-reload|enable(?!.* (?:--now|\$))))(?: |$)|(?:.* )?nginx -t$"
)
_RELOADS_PROXY = re.compile(
    r"(?:.* )?(?:caddy|haproxy|nginx) (?:-s )?(?:reload|restart)\b|.* (?:reload|restart|up -d) (?:caddy|haproxy|nginx)(?:\.service)?$"
)
_ROLLOUT = re.compile(
    r"(?!.* (?:--dry-run|--help|--rollback|-h)(?![\w-]))(?:docker (?:rollout|service update|stack deploy)"
    r"|helm .*\b(?:install|upgrade)|kubectl(?: -[^ =]+[ =]\S+){0,4} (?:apply|rollout restart|set image))\b"
)
_RUNTIME = re.compile(r"dotnet|gunicorn|java|node|npm|python[\d.]*|uvicorn|yarn")
_ROLLS_BACK = re.compile(
    r"(?!.* --dry-run)(?:docker service (?:rollback|update .*--rollback(?!-))|helm rollback|kubectl .*rollout undo)"
)
_PREVIOUS = re.compile(
    r"(?i)(?<![a-z])(?:backups?|bak|last|old|prev|previous|rollback)(?![a-z])|HEAD(?:[~^]|@\{1)|ORIG_HEAD"
    r"|event\.before"
)
_SAVED = re.compile(r"\$\((?:docker inspect|git rev-parse(?: --short)? HEAD\)|readlink)")
_LOOKED_UP = re.compile(r"\$\(|HEAD|event\.before|outputs\.")
_PREVIOUS_SERVICE = re.compile(r"[$/.]|[-_](?:old|prev|previous)$")
_LOOPBACK = re.compile(r"\b(?:localhost|127\.0\.0\.1):(?!80\b|443\b)")
_NO_CODE = re.compile(r"(?i)\.(?:db|dump|log|sql|sqlite3?)\b|/logs?\b")


def _join(command: Command) -> str:
    return " ".join([command.name, *command.words[1:16]])[:1000]


def starts_nothing(command: Command) -> bool:
    """Return whether a command cannot start or restore a version of the application."""
    return _STARTS_NOTHING.match(_join(command)) is not None


def starts_rollout(command: Command) -> bool:
    """Return whether a command replaces instances gradually, so that the previous version continues to respond."""
    return _ROLLOUT.match(_join(command)) is not None


def only_writes_files(command: Command) -> bool:
    """Return whether a command starts no service."""
    return WRITES_FILES.match(_join(command) if command.words[0][:1] == "/" else " ".join(command.words)) is not None


def stops_service(command: Command) -> bool:
    """Return whether a command stops a running service, container or process."""
    is_forced = not {"--force", "--stop", "-f", "-fs", "-fv", "-s", "-sf", "-vf"}.isdisjoint(command.words)
    only_removes = "rm" in command.words[1:3] and (not is_forced or command.words[1] in {"image", "network", "volume"})
    return not only_removes and _STOPS.match(_join(command)) is not None


def reloads_proxy(command: Command) -> bool:
    """Return whether a command applies the configuration of a reverse proxy."""
    return not starts_nothing(command) and _RELOADS_PROXY.match(_join(command)) is not None


def keeps_version(command: Command, *, behind_proxy: bool = False) -> bool:
    """Return whether no other version responds after a command. `behind_proxy`: the requests go to the port of the
    application, so that files and the proxy do not matter."""
    if command.name == "systemctl" and len(command.words) == 3 and _BACKING_SERVICE.fullmatch(command.words[2]):
        return True
    is_hidden = behind_proxy and (reloads_proxy(command) or command.name in {"caddy", "cp", "ln", "mv", "rsync", "sed"})
    return is_hidden or starts_nothing(command) or any(each.match(_join(command)) for each in (_STOPS, _TIDIES))


def bypasses_proxy(request: Command) -> bool:
    """Return whether a request goes to the port of the application."""
    return _LOOPBACK.search(" ".join(request.words)) is not None


def updates_code(command: Command) -> bool:
    """Return whether a command changes the commit of a clone."""
    return command.name == "git" and not {"checkout", "pull", "reset"}.isdisjoint(command.words)


def saves_version(commands: list[Command]) -> bool:
    """Return whether a script reads the running image, commit or link before it changes them."""
    changed = set[str]()
    for command in commands:
        if _SAVED.match(command.output) and command.name not in changed:
            return True
        if not command.conditional and (updates_code(command) or starts_application(command) or command.name == "ln"):
            changed.add({"docker-compose": "docker", "ln": "readlink"}.get(command.name, command.name))
    return False


def rolls_back(test: Command, *, is_saved: bool | None = None, deployment: Collection[Command] = ()) -> bool:
    """Return whether each failure of a test restores the previous version. `is_saved`: the result of `saves_version`.
    By default, the names of the variables decide. `deployment`: the commands that install the new version, if known."""
    if not test.on_failure:
        return False
    ignores_proxy = bypasses_proxy(test) or (bool(deployment) and not any(map(reloads_proxy, deployment)))
    handlers = [
        each
        for each in test.on_failure
        if (test.aborts if each.position < test.position else each.why != IN_TRAP and not test.skips_test)
        and not (ignores_proxy and reloads_proxy(each))
    ]
    if any(map(_builds, deployment)) and not any(map(_builds, handlers)):  # another commit leaves the build in place
        handlers = [each for each in handlers if each.name != "git"]
    is_saved = any(map(_PREVIOUS.search, test.variables)) if is_saved is None else is_saved
    return restores_version(handlers, test, is_saved=is_saved)


def _builds(command: Command) -> bool:
    is_tool = command.name in CONTAINER_TOOLS | {"bun", "cargo", "go", "gradle", "gradlew", "npm", "pnpm", "yarn"}
    return is_tool and not {"--build", "build"}.isdisjoint(command.words)


def restores_version(commands: Collection[Command], test: Command | None = None, *, is_saved: bool = False) -> bool:
    """Return whether commands select a version that was saved or is named like the previous one, and start it.
    `test`: the command after whose failure they run."""
    if any(_ROLLS_BACK.match(_join(command)) for command in commands):
        return True
    selections = ((each, " ".join(_list_selections(each, test))) for each in commands)
    selecting = [each for each, text in selections if _PREVIOUS.search(text) or (is_saved and _SAVED.search(text))]
    starts = [each for each in commands if starts_application(each) or reloads_proxy(each)]
    is_image = all(each.name in CONTAINER_TOOLS and each.words[1:2] == ["tag"] for each in selecting)
    first = min((each.position for each in selecting), default=0)
    if any(each.position > first and "pull" in each.words and (is_image or each.name == "git") for each in commands):
        return False  # it gets the broken version again
    return any(
        selecting and first <= start.position and not (is_image and {"--build", "restart"} & set(start.words))
        for start in starts
    )


def list_saved_names(commands: list[Command]) -> set[str]:
    """Return words such as `prev` in the names of new copies. The copy of a pulled image does not count."""
    targets, pulled = list[str](), set[str]()
    for each in commands:
        pulled.update(each.words[2:] if each.words[1:2] == ["pull"] else ())
        if each.on_failure:  # after its test, it is the previous version of the next run
            pulled.clear()
        copies = not {"commit", "cp", "ln", "mv", "rename", "rsync", "tag"}.isdisjoint(each.words[:3])
        operands = [word for word in each.words if not word.startswith("-")]
        target = operands[1:2] if each.words[1:2] == ["-t"] else operands[-1:]
        targets += target if copies and pulled.isdisjoint(each.words[2:-1]) else each.writes
    return set(_PREVIOUS.findall(" ".join(targets)))


def restores_by_name(commands: Collection[Command], test: Command | None, saved: set[str]) -> bool:
    """Return whether only a name suggests that commands select the previous version."""
    text = " ".join(word for each in commands for word in _list_selections(each, test))
    names = set(_PREVIOUS.findall(text))
    is_proven = _LOOKED_UP.search(text) or any(_ROLLS_BACK.match(_join(each)) for each in commands)
    return bool(names) and names.isdisjoint(saved) and not is_proven


def selects_by_variable(commands: list[Command]) -> bool:
    """Return whether an output or file, which can contain a saved version, selects what commands start."""
    return any("outputs." in word or "$(cat " in word for each in commands for word in _list_selections(each, None))


def stops_started(commands: list[Command]) -> bool:
    """Return whether a script always stops the Compose project or service that it has started last."""
    first = max((index for index, each in enumerate(commands) if starts_application(each)), default=len(commands))
    for command in takewhile(lambda each: each.name not in {"cd", "pushd"}, commands[first + 1 :]):
        start, words = commands[first], command.words
        verb = next((index for index, word in enumerate(words) if word in {"down", "stop"}), 0)
        is_same = words[:verb] == start.words[:verb] and command.prefix == start.prefix and stops_service(command)
        was_started = not {"up", *_STARTS}.isdisjoint(start.words[verb : verb + 1])
        if verb and is_same and was_started and set(command.guards) <= set(start.guards):
            choices = [value for values in command.variables.values() if len(values) > 1 for value in values if value]
            has_slots = any(value in _join(command) for value in choices) or any(
                command.variable(name) != start.variable(name) for name in ("COMPOSE_FILE", "COMPOSE_PROJECT_NAME")
            )
            return not has_slots and all(word in start.words or word.startswith("-") for word in words[verb + 1 :])
    return False


def _list_selections(command: Command, test: Command | None) -> list[str]:
    """Return the arguments that name the version which a command installs or starts."""
    operands = [word for word in command.words[1:] if not word.startswith("-")]
    if command.name in {"cp", "ln", "mv", "rsync"} or command.words[1:2] in (["tag"], ["rename"]):
        return [word for word in operands[:-1] if not _NO_CODE.search(word)]
    if command.name == "git":
        only_creates_branch = command.words[-2:-1] in (["-B"], ["-b"], ["-c"])
        changes_files = not {"--hard", "--keep", "checkout", "switch"}.isdisjoint(command.words)
        return operands if changes_files and not only_creates_branch else []
    if (command.name == "sed" and "-n" not in command.words) or any(path.endswith(".env") for path in command.writes):
        return operands
    if not starts_application(command):
        return []
    if operands[:1] == ["run"]:
        return skip_options(command.words[2:])[:1]
    exported = {value for name in command.exported for value in command.variables.get(name, ())}
    earlier = (test or command).variables
    new = exported.difference(*(earlier.get(name, ()) for name in command.exported)) | {*command.prefix.values()}
    names = [name for name, values in command.variables.items() if not new.isdisjoint(values)]  # `TAG=$PREVIOUS_TAG`
    return [*filter(_PREVIOUS_SERVICE.search, operands), *new, *names]


def starts_application(command: Command) -> bool:
    """Return whether a command starts or restarts a service that may be the application."""
    words = command.words[1:]
    if starts_rollout(command) or (command.why == BACKGROUND and _RUNTIME.fullmatch(command.name)):
        return True
    if command.name in SERVICE_MANAGERS:
        names = [word for word in words if word not in _STARTS and not word.startswith("-")]
        is_other = bool(names) and all(_BACKING_SERVICE.fullmatch(name) or _PROXY.fullmatch(name) for name in names)
        return not _STARTS.isdisjoint(words) and not is_other
    if command.name not in CONTAINER_TOOLS:
        return False
    if words[:1] == ["run"] and command.name != "docker-compose":
        image = "".join(skip_options(words[1:])[:1]).partition(":")[0]
        is_official = image.isalpha() and _BACKING_SERVICE.fullmatch(image) is not None
        return not (is_official or {"-d", "--detach"}.isdisjoint(words))
    operands = options.parse(words, compose.OPTIONS).positional
    verb, *names = (operands[1:] if operands[:1] == ["compose"] else operands) or [""]
    return verb in {"restart", "start", "up"} and not (names and all(map(_BACKING_SERVICE.fullmatch, names)))
