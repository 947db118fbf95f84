"""Translate an Ansible playbook into the shell commands that have the same effect on a server."""

import json
import re
import shlex
from collections.abc import Iterable, Iterator, Mapping
from itertools import takewhile

from auditor.analysis.steps.commands.nested import MAX_TEXT
from auditor.analysis.steps.files.workspace import Workspace, join_path
from auditor.analysis.steps.options import Options
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node, TextError, parse

MAX_TASKS = 1000
MAX_LEVELS = 20
MAX_VALUE = 500
UNREAD_TASKS = 'eval "$TASKS"'
"""Stands for tasks that can do anything."""
IGNORES_FAILURE = "echo ignore_errors"
"""Follows `||` for a task whose failure does not stop the play."""
_LISTS = WordLists(__file__, "playbooks.yaml")
_KEYWORDS = _LISTS.words("keywords")
_COMMANDS = _LISTS.mapping("commands")
_EXPRESSION = re.compile(r"\{\{\W{0,20}(\w{0,80}).{0,300}?\}\}")
_VARIABLE = re.compile(r"\{\{ ?(\w+) ?\}\}")
_SETTING = re.compile(r"(?<!\S)(\w+)=(\S+)")
_SUCCEEDS = re.compile(r"\w+(?:\.rc ?== ?0|\.status ?== ?200| is succe\w+)")
_FAILS = re.compile(r"\w+(?:\.rc ?(?:!=|>) ?0|\.status ?!= ?200| is failed)(?: or .*)?")
_SUCCESS_CODES = re.compile(r"20\d(?:, ?20\d)*")
_PLAIN_TAG = re.compile(r"(?!(?:all|tagged|untagged)$)[\w.:-]+")
_GROUPS = frozenset({"block", "hosts", "import_playbook", "import_role", "import_tasks", "include"})
"""Their tasks inherit their tags."""
_COMPOSE_FILE = re.compile(r"[\w.-]*compose[\w.-]*\.ya?ml")
_CONTROL_LINE = re.compile(r"(?m)^ *\{%-? *(?:el|end|for|if)[^%\n]*%\} *$")
_TRUE = frozenset({"true", "yes"})
_SERVICE_STATES = {"reloaded": "reload", "restarted": "restart", "started": "start", "stopped": "stop"}


class Playbook:
    """One playbook with its local roles and task files."""

    def __init__(self, path: str, workspace: Workspace, arguments: Options, role_folders: list[str]) -> None:
        self._is_limited, self._hosts = arguments.has("--limit", "-l"), set[str]()  # any play can be skipped
        self._role_folders, self._compose_files = role_folders, dict[str, str]()
        self._selected = _split_tags(arguments.all("--tags", "-t"))
        self._skipped = _split_tags(arguments.all("--skip-tags"))
        self._tags: set[str] | None = set() if self._selected or self._skipped else None
        """The inherited tags, None if all tasks run."""
        self._path, self._workspace, self._count = path, workspace, 0
        self._handlers: list[Node] = []
        self._notified: set[str] = set()
        self._extra_variables, self._variables = " ".join(arguments.all("--extra-vars", "-e")), dict[str, str]()

    def to_script(self) -> str:
        """Return a script for a shell that stops at the first failure. Raises Unreadable."""
        script = "\n".join(self._read_file(self._path, 0))
        return UNREAD_TASKS if self._is_limited and len(self._hosts) > 1 else script

    def _parse(self, path: str) -> list[Node] | None:
        """Return the list in a file, None if there is none. The suffix is optional. Raises Unreadable."""
        try:
            text = next(filter(None, (self._workspace.text(path + end, {}) for end in ("", ".yml", ".yaml"))), "")
            return next((list(tree.children()) for tree in parse(text) if tree.kind == "list"), None)
        except TextError as error:
            raise Unreadable(f"{path} is not valid YAML in line {error.line}: {error.message}") from None

    def _read_file(self, path: str, level: int) -> Iterator[str]:
        tasks = self._parse(path)
        yield from [UNREAD_TASKS] if tasks is None else self._read_tasks(tasks, path, level)

    def _read_tasks(self, tasks: Iterable[Node], path: str, level: int, *, are_roles: bool = False) -> Iterator[str]:
        for task in tasks:
            self._count += 1
            if self._count > MAX_TASKS or level > MAX_LEVELS:
                yield UNREAD_TASKS
                return
            lines = self._read_role(task, level + 1) if are_roles else self._read_task(task, path, level + 1)
            if script := self._select(task, lines, is_role=are_roles):
                yield _apply_keywords(script, task)

    def _select(self, task: Node, lines: Iterator[str], *, is_role: bool) -> str:
        """Return the commands of a task, or "" without reading `lines` if `--tags` or `--skip-tags` excludes it."""
        if (inherited := self._tags) is None:
            return "\n".join(lines)
        tags = inherited | _split_tags(_list_names(task, "tags"))
        if not all(map(_PLAIN_TAG.fullmatch, tags | self._selected | self._skipped)):
            return UNREAD_TASKS
        if not is_role and _GROUPS.isdisjoint(key.rpartition(".")[2] for key, _ in task.pairs()):
            if tags & self._skipped or (self._selected and not tags & {"always", *self._selected}):
                return ""
            applied = filter(None, (value.get("apply") for _, value in task.pairs()))
            tags = inherited | _split_tags(name for each in applied for name in _list_names(each, "tags"))
        self._tags = tags
        script, self._tags = "\n".join(lines), inherited
        return script

    def _read_role(self, role: Node, level: int) -> Iterator[str]:
        name = role.text_at("role") or role.text_at("name") or role.text
        roots = [join_path(self._path, "../roles"), *self._role_folders, join_path(self._path, "..")]
        folders = [join_path(root, name) for root in roots]
        folder = next((each for each in folders if self._parse(f"{each}/tasks/main") is not None), folders[0])
        self._handlers += self._parse(f"{folder}/handlers/main") or ()
        yield from self._read_file(f"{folder}/tasks/{role.text_at('tasks_from') or 'main'}", level)

    def _read_task(self, task: Node, path: str, level: int) -> Iterator[str]:
        """Yield the commands of a play, a block or a task."""
        if task.get("hosts") is not None:
            self._hosts |= _list_names(task, "hosts")
            self._handlers = list(task.children("handlers"))
            is_certain = "@" not in self._extra_variables and task.get("vars_files") is None
            variables = [pair for pair in task.pairs("vars") if is_certain and len(pair[1].text) <= MAX_VALUE]
            self._variables = {name: node.text for name, node in variables if name not in self._extra_variables}
            for parts in (["pre_tasks"], ["roles", "tasks"], ["post_tasks"]):
                for part in parts:
                    yield from self._read_tasks(task.children(part), path, level, are_roles=part == "roles")
                yield from self._run_handlers(path, level)
            return
        self._notified.update(_list_names(task, "notify"))
        for key, value in task.pairs() if task.text_at("check_mode").lower() not in _TRUE else ():
            module = key.rpartition(".")[2]
            if module in {"include_vars", "set_fact", "vars"}:  # they can replace the variables of the play
                self._variables = {}
            elif (module, value.text) == ("meta", "flush_handlers"):
                yield from self._run_handlers(path, level)
            elif module in {"always", "block"}:
                lines = list(self._read_tasks(value.children(), path, level))
                if module == "block" and lines and _raises_again(task):
                    rescue = takewhile(lambda each: not _always_fails(each), task.children("rescue"))
                    handler = "\n".join([*self._read_tasks(rescue, path, level), "exit 1"])
                    block = shlex.quote("\n".join(lines)[:MAX_TEXT])
                    lines = [f"sh -ec {block} || {{\n{handler}\n}}"]
                yield from lines
            elif module == "rescue":
                if not _raises_again(task):
                    yield _make_optional("\n".join([":", *self._read_tasks(value.children(), path, level)]))
            elif module in {"import_role", "include_role"}:
                yield from self._read_role(value, level)
            elif module in {"import_playbook", "import_tasks", "include", "include_tasks"}:
                yield from self._read_file(join_path(path, f"../{value.text_at('file') or value.text}"), level)
            elif key not in _KEYWORDS and not key.startswith(("become", "with_")):
                yield self._write_compose_file(module, value, path) or _translate(module, value, self._variables)

    def _write_compose_file(self, module: str, settings: Node, path: str) -> str:
        """Return a command that writes the images of a copied Compose file, "" for other tasks."""
        source, target = settings.text_at("src"), settings.text_at("dest")
        name = target.rpartition("/")[2]
        if module not in {"copy", "template"} or not _COMPOSE_FILE.fullmatch(name):
            return ""
        folder = "files" if module == "copy" else "templates"
        places = (join_path(path, f"{each}/{source}") for each in (f"../../{folder}", f"../{folder}", ".."))
        text = next(filter(None, (self._workspace.text(place, {}) for place in places)), "")
        is_only = self._compose_files.setdefault(name, target) == target
        services = _list_services(_fill(_CONTROL_LINE.sub("", text), self._variables)) if is_only else {}
        return f"echo {shlex.quote(json.dumps({'services': services}))} > {name}" if services or not is_only else ""

    def _run_handlers(self, path: str, level: int) -> Iterator[str]:
        """Yield the commands of the notified handlers, which can notify later ones."""
        notified = (each for each in self._handlers[:MAX_TASKS] if self._notified & _list_names(each, "listen", "name"))
        tags, self._tags = self._tags, None
        yield from self._read_tasks(notified, path, level)
        self._tags = tags
        self._notified.clear()


def _list_services(text: str) -> dict[str, dict[str, str]]:
    """Return `image` and `build` of each service in a Compose file, {} if its template can select other images."""
    try:
        services = [pair for tree in parse(text) for pair in tree.pairs("services")]
    except TextError:
        return {}
    images = [image for _, service in services if (image := service.text_at("image"))]
    if "{%" in "".join(images) or len(images) < text.count(" image:") or len(dict(services)) < len(services):
        return {}
    return {
        name: {key: each.text for key, each in node.pairs() if key in {"build", "image"}} for name, node in services
    }


def _split_tags(texts: Iterable[str]) -> set[str]:
    return {tag.strip() for text in texts for tag in text.split(",")}


def _list_names(task: Node, *keys: str) -> set[str]:
    """Return the values of keys that have one name or a list of names."""
    return {name for key in keys for name in (task.text_at(key), *task.texts_at(key)) if name}


def _always_fails(task: Node) -> bool:
    is_certain = task.get("when") is None and task.get("ignore_errors") is None
    return is_certain and any(key.rpartition(".")[2] == "fail" for key, _ in task.pairs())


def _raises_again(block: Node) -> bool:
    return any(map(_always_fails, block.children("rescue")))


def _apply_keywords(script: str, task: Node) -> str:
    """Return the commands of a task with its condition and its handling of failures."""
    condition, rescue = task.text_at("failed_when").lower(), task.get("rescue") is not None and not _raises_again(task)
    if (
        rescue
        or (condition and not _FAILS.fullmatch(condition))
        or task.text_at("ignore_errors").lower() not in {"", "false", "no"}
    ):
        script = f"{{\n{script}\n}} || {IGNORES_FAILURE}"
    has_own_result = rescue or task.get("async") or (task.get("failed_when") and condition != "false")
    has_own_result = has_own_result or (task.get("until") and not _SUCCEEDS.fullmatch(task.text_at("until")))
    if has_own_result and not _fails_on_error(script, task):
        is_test = rescue or "curl" in script or "wget" in script
        script += f"\n{UNREAD_TASKS if is_test else _COMMANDS['wait_for']}"
    is_optional = task.get("when") or "never" in task.texts_at("tags") or task.text_at("poll") == "0"
    return _make_optional(script) if is_optional else script


def _fails_on_error(script: str, task: Node) -> bool:
    """Return whether a task is a request that each error response fails. `until` can only add further failures."""
    is_own = task.get("failed_when") is None or task.text_at("failed_when").startswith(f"{task.text_at('register')}.")
    return script.startswith("curl --fail ") and is_own and task.get("async") is None


def _make_optional(script: str) -> str:
    return f'if [ "$WHEN" ]; then\n{script}\nfi'


def _fill(text: str, variables: Mapping[str, str]) -> str:
    """Replace the variables of a play by their values, and other expressions by variables of the shell."""
    text = _VARIABLE.sub(lambda match: variables.get(match[1]) or match[0], text)
    return _EXPRESSION.sub(r"${\1}", text)


def _translate(module: str, node: Node, variables: Mapping[str, str]) -> str:
    """Return the command for one module."""
    text = _fill(node.text_at("cmd") or node.text, variables)
    settings = dict(_SETTING.findall(text)) | {key: _fill(each.text, variables) for key, each in node.pairs()}
    state = settings.get("state", "")
    codes = settings.get("status_code", "200") or ",".join(node.texts_at("status_code"))

    def quote(name: str) -> str:
        return '"' + (settings.get(name) or "${value}").replace('"', "").replace("\\", "") + '"'

    match module:
        case "command" | "raw" | "shell" if text:
            return f"sh -c {shlex.quote(text)}"
        case "service" | "systemd" | "systemd_service":
            return f"systemctl {_SERVICE_STATES.get(state, 'enable')} {quote('name')}"
        case "supervisorctl" if state in _SERVICE_STATES:
            return f"supervisorctl {_SERVICE_STATES[state]} {quote('name')}"
        case "docker_compose" | "docker_compose_v2" | "docker_container" if state in {"absent", "stopped"}:
            return "docker stop"
        case "docker_image" | "docker_image_build" if "build" in (module + " ".join(settings)):
            return f"docker build -t {quote('name')}{':' + quote('tag') if 'tag' in settings else ''} ."
        case "docker_container":
            return f"docker run -d {quote('image')}\n{_COMMANDS['wait_for'] if state == 'healthy' else ''}"
        case "docker_compose" | "docker_compose_v2":
            files = [f"-f {shlex.quote(name)}" for name in node.texts_at("files")]
            flags = [f"--{name}" for name in ("build", "wait") if settings.get(name, "").lower() in {*_TRUE, "always"}]
            return " ".join(["docker compose", *files, "up -d", *flags])
        case "file" if state == "absent":
            return "rm file"
        case "uri" if settings.get("method", "GET") == "GET" and _SUCCESS_CODES.fullmatch(codes):
            return f"curl --fail {quote('url')}"
    return _COMMANDS.get(module, "touch file" if module in _LISTS.words("preparations") else UNREAD_TASKS)
