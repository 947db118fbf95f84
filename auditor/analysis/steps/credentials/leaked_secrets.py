"""Record secrets in command-line arguments and URLs. Other users of the machine can see arguments, and URLs are
logged."""

import re
from collections.abc import Iterable, Mapping
from itertools import pairwise

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.credentials import loaded_secrets
from auditor.analysis.steps.credentials.identifier_uses import OTHER_VALUE, VALUE, is_only_identifier
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.steps.scripts.key_values import find_closing_bracket
from auditor.analysis.vocabulary.secrets import (
    CREDENTIAL_WORD,
    is_browser_variable,
    is_chat_webhook,
    is_confidential,
    is_public_name,
    may_be_browser_value,
    names_messages,
    names_public_value,
)
from auditor.model.facts.actions import Disclosure
from auditor.model.place import At
from auditor.readers.shell import powershell
from auditor.readers.shell.state import Command, State, TaskShell
from auditor.readers.text.references import is_reference, mask_references, split_words
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "leaked_secrets.yaml")

MAX_DISCLOSURES = 100
MAX_COMMAND = 120
MAX_WORD = 8192
BUILTINS = _LISTS.words("shell_builtins")
_TEXT_FILTERS = _LISTS.words("text_filters")
# `ENV` is either the name of an environment or a file with all its keys. Only the use shows which.
_ENVIRONMENT = re.compile(r"(?<![A-Z])ENV(?![A-Z])")
_EXPRESSION = re.compile(r"\$\{\{(?:[^{}]|\{\d\})*\}\}")
_COMPUTED = re.compile(r"\$\{\{\s*(secrets\[(?:[^{}]|\{\d\}){1,200}\])\s*\}\}")
_NAME_IN_INDEX = re.compile(r"'([^']*)'|(\w+)\s*\]$")
_OPTIONS = re.compile(r"(?i)(?:ARGS|FLAGS|HEADERS?|OPTIONS|OPTS)$")
_TAKES_KEY = re.compile(r"--(?:(?:access-|api-|auth-)?(?:key|token)|password|secret)")
_LOGIN_VALUE = re.compile(
    r"(?:--(?:(?:access-|api-|auth-)?token|api-key|password)|Bearer|(?:sshpass|\blogin\b[^\n;|&]{0,200}) -p)"
    r"[ =][\"']?(\$\{\{[^{}]*\}\}|\$\{?\w+)"
)
_LOGIN = re.compile(r"(?:az|buildah|cf|crane auth|docker|helm registry|oc|oras|podman|skopeo) login\b")
_PASSWORD_OUTPUT = r"(?i)\$\{\{\s*steps\.[\w-]+\.outputs\.(?:[\w-]*password|access_token\b)"  # noqa: S105
_PIPED_PASSWORD = re.compile(_PASSWORD_OUTPUT + r"[^\n]{0,200}--password-stdin")
"""A login in a script that is itself an argument, such as that of `ssh`."""
_FETCHED_PASSWORD = re.compile(_PASSWORD_OUTPUT + r"|\$\((?:aws|az|gcloud) [^()]*(?:password|token)")
"""A password from a cloud or an earlier step. It stays valid after the job."""
_CLUSTER_VALUE = re.compile(r"""(?:\$\(echo "?)?\$\((?:kubectl|oc) [^()|]*\bget (?:cm|configmaps?|secrets?)[ /]""")
_CLIENT_PASSWORD = re.compile(
    r"(?<![\w-])(?:(?:redis|valkey)-cli(?: [^\n;|&]{0,200}?)? -a"
    r"""|mongo(?:dump|restore|sh)(?: [^\n;|&]{0,200}?)? -p) ["']?(?=\$)"""
)
"""A database client up to its password. It can be in the arguments of `kubectl exec`, `sh -c` or `ssh`."""
_VARIABLE_EXPRESSION = re.compile(r"\$\{\{\s*env\.(\w+)\s*\}\}")
_NAMED_SETTING = re.compile(r"--?backend-config=(?:bucket|key|prefix|\w+_name)=")
"""Where Terraform stores its state."""
_BEARER = re.compile(r"(?i)Authorization:\s?(?:Basic|Bearer|token)\s\$")
_KEY_IN_VARIABLE = re.compile(r"\$\{\{ ?vars\.(\w{0,200}(?:API_?KEY|PASSWORD|SECRET|TOKEN)\w{0,200}) ?\}\}")
_DATABASE_CLIENTS = frozenset({"mongo", "mongodump", "mongosh", "pg_dump", "pg_restore", "psql", "redis-cli"})
_PATH_PROGRAMS = _LISTS.words("path_programs")
_BEFORE_URL = frozenset({"--url", "-f", "-s", "-S", "-L", "-fsS", "-fsSL", "-sS", "-sSf", "-sSL", "-k", "-v", "-i"})
_NETWORK_PROBES = frozenset({"dig", "host", "nc", "nslookup", "ping", "ssh-keyscan"})
_CUTS_TEXT = re.compile(r"\| (?:awk|cut|sed) ")
_SSH_CLIENTS = frozenset({"rsync", "scp", "sftp", "ssh"})
_DESTINATION = re.compile(r"[^\s:=@]+@[^\s=]+")
_CONNECTION = re.compile(r"\w*UR[IL]")
_SERVICE_URL = re.compile(r"(?!.*(?:BROKER|PG|PROXY|SMTP))(\w+_)UR[IL]")
"""The URLs of the excluded services usually contain the password too."""
_PASSWORDS = frozenset({"API_KEY", "API_TOKEN", "KEY", "PASS", "PASSWORD", "PSK", "PWD", "SECRET", "TOKEN"})
_NAMES_KEY = re.compile(r"(?i)(?:ARN|DIR|ID|NAME|PATH)$")
"""Secrets that only say where a key is."""
_EXTRACTS_SETTING = re.compile(r"(?i)(?:awk|grep -\w*o\w*|sed -\w*n\w*) .*(?:name|host|server|user|endpoint)=")
_KEEPS_CONTENT = re.compile(r"(?:base64|cat|grep -v|paste|sort|tr|uniq)(?: |$)|xargs$")
ALL_SECRETS = "toJSON(secrets)"
_ALL_SECRETS = re.compile(r"(?i)\$\{\{ ?toJSON\( ?secrets ?\)")
_URL = re.compile(r"[a-zA-Z][a-zA-Z0-9+.-]*://")
_NEXT_ASSIGNMENT = re.compile(r"[,|;@~#](?=[A-Z_][A-Z0-9_]{0,79}=)")
_VALUE = re.compile(r"""(?:\$\{\{[^{}]*\}\}|\$\([^()]*\)|[^\s"'])+""")
"""One value in a text with several, such as the body of a request."""
_MEMBER = re.compile(r"\$\((?:Get-Value|echo) (\$\{\w+\}) (?:\| grep )?(\.\w+)\)")
"""The translation of `$object.member` in PowerShell."""
_SPAN = re.compile(r"<\([^()]*(?:\([^()]*\)[^()]*)*\)")


@cache_by_text
def list_login_names(script: str) -> set[str]:
    """Return the names of the secrets and variables that a script passes as a token or password."""
    return set(re.findall(r"\w+", " ".join(_LOGIN_VALUE.findall(script))))


def may_be_identifier(name: str) -> bool:
    """Return whether the name of a secret leaves it to its use to show that it is an identifier."""
    return CREDENTIAL_WORD.search(_ENVIRONMENT.sub("", name.upper())) is None


def mentions_secret(texts: Iterable[str], context: JobContext) -> bool:
    """Return whether a text refers to a secret that must not be an argument."""
    return any(is_confidential(name) and not is_chat_webhook(name) for name in context.secrets_in(" ".join(texts)))


def record_disclosures(state: State, context: JobContext) -> None:
    """Record the secrets in the arguments of all commands of a script."""
    for name in context.identity_tokens:
        if any(name in text for command in state.commands for text in (*command.words, command.stdin)):
            context.actions.used_tokens.add(name)
    _record_fetched_passwords(state, context)
    all_words = (word for command in state.commands for word in command.words)
    has_secrets = context.secrets or loaded_secrets.may_have_loaded(context)
    if not has_secrets and not any("(secrets)" in word or "secrets[" in word or "vars." in word for word in all_words):
        return
    files: Mapping[str, str] = context.actions.files
    harmless = set[tuple[str, str]]()  # loops repeat most arguments
    for command in state.commands:
        if command.files != files:
            harmless.clear()
        files = _note_file_secrets(files, command.files, context)
        if powershell.IN_PROCESS in command.prefix or powershell.is_internal(command.name):
            continue  # no process is started
        if command.name == "envsubst":
            from auditor.analysis.steps.scripts.script_templates import list_template_programs

            for words, at in list_template_programs(command, state, context, mentions_secret):
                if words and words[0] not in BUILTINS:
                    record_arguments(words, at, context)
        if command.words and not ("/" not in command.words[0] and command.words[0] in BUILTINS):
            for index, word in enumerate(command.words):
                if "--build-arg" in word or "--build-arg" in command.words[index - 1]:
                    _check_build_argument(command.words, index, command.locate_argument(word), context)
                key = (word, getattr(word, "dynamic", word))
                if ("$" in word or "$" in key[1]) and key not in harmless:
                    if _may_disclose(_find_expanded_text(word, context), context):
                        _check_word(word, command.words, index, command.locate_argument(word), context)
                    else:
                        harmless.add(key)
    for words, at in state.started_programs:
        if not words[0].endswith(".ps1"):
            record_arguments(words, at, context)
    _note_file_secrets(files, state.files, context)
    _record_inserted_secrets(state, context)


def _record_inserted_secrets(state: State, context: JobContext) -> None:
    """Record the keys that Make inserts into `sh -c`. If a program also gets one as an argument, that use decides."""
    shells: dict[TaskShell, list[Command]] = {}
    for command in state.commands:
        if command.shell is not None and command.shell.inserted:
            shells.setdefault(command.shell, []).append(command)
    for shell, commands in shells.items():
        words = [word for each in commands if each.name not in BUILTINS for word in each.words]
        passed = context.secrets_in(" ".join(words)[:MAX_WORD])
        settings = [f"{key}={value}" for each in commands for key, value in each.prefix.items()]
        for name in sorted(shell.inserted):
            for secret in secrets_in_word(commands[0].variable(name) or f"${{{name}}}", context):
                is_public = any(is_for_browser(each, secret) for each in settings if secret in context.secrets_in(each))
                if not (secret in passed or is_public or may_be_identifier(secret)):
                    exposure = "webhook" if is_chat_webhook(secret) else "argument"
                    record_disclosure(secret, exposure, f"sh -c '... $({name}) ...'", commands[0].at, context)


def _record_fetched_passwords(state: State, context: JobContext) -> None:
    for command in state.commands:
        if command.name in BUILTINS:
            continue
        line = " ".join(command.words)[:MAX_WORD]
        for client in _CLIENT_PASSWORD.finditer(line) if "-cli " in line or "mongo" in line else ():
            if _is_fetched_password(line[client.end() :], context):
                record_disclosure("", "argument", f"{client[0]}...", command.at, context)
        for option, word in pairwise(command.words):
            is_password = option == "--password" or (option == "-p" and _LOGIN.match(" ".join(command.words[:3])))
            if is_password and _is_fetched_password(word, context):
                record_disclosure("", "argument", " ".join(command.words), command.locate_argument(word), context)
            elif "--password-stdin" in word and (login := _PIPED_PASSWORD.search(word[:MAX_WORD])):
                text = f"{command.name} ... {login[0].partition('}')[0]}}}}} ..."
                record_disclosure("", "argument", text, command.locate_argument(word), context)


def _is_fetched_password(word: str, context: JobContext) -> bool:
    """Return whether an argument is a fetched password, or an expression for a variable that contains one."""
    variable = _VARIABLE_EXPRESSION.fullmatch(word)
    values = context.variables.get(variable[1], ()) if variable else (word,)
    has_access = context.actions.logins or any(name != "GITHUB_TOKEN" for name in context.secrets)
    is_remote = has_access and not context.actions.has_own_cluster
    sources = (_FETCHED_PASSWORD, _CLUSTER_VALUE) if is_remote else (_FETCHED_PASSWORD,)
    return any(source.match(value[:MAX_WORD]) for source in sources for value in values)


def record_arguments(words: list[str], at: At, context: JobContext) -> None:
    """Record the secrets in the arguments of a program."""
    for index, word in enumerate(words):
        if index:
            _check_word(word, words, index, at, context)


def _find_expanded_text(word: str, context: JobContext) -> str:
    """Return the parts of an argument that variables, commands and expressions replace."""
    text = str(getattr(word, "dynamic", word))  # in single quotes, `$NAME` is literal text
    if context.resolves_in_scripts:  # the CI system inserts expressions before the shell reads the quotes
        return " ".join([text, *(found for found in _EXPRESSION.findall(word[:MAX_WORD]) if found not in text)])
    return text


def _may_disclose(text: str, context: JobContext) -> bool:
    """Return False if `_check_word` finds no secret in a text, regardless of the command."""
    has_secret = "vars." in text or context.secrets_in(text) or secrets_in_word(text, context)
    return bool(has_secret or loaded_secrets.find_fetched_key(text[:MAX_WORD], context))


def _check_word(word: str, words: list[str], index: int, at: At, context: JobContext) -> None:
    if words[index - 1] == "--secret-id" and words[0] == "aws":  # in Vault, this ID is a password
        return
    if words[index - 1] in {"--resource-group", "--subscription"} or _NAMED_SETTING.match(word):
        return
    if words[0] in {"docker", "podman"} and _is_image_name(words, index):
        return
    text = _find_expanded_text(word, context)
    secrets = secrets_in_word(text, context) if "$" in text else []
    if "$" in text and "$(" not in text and "/" not in word:  # the use outweighs the name
        secrets += [
            name for name in context.secrets_in(text) if name not in secrets and _is_used_as_key(name, words, index)
        ]
    for name in _KEY_IN_VARIABLE.findall(text[:MAX_WORD]) if "vars." in text else ():
        may_be_name = words[index - 1] == "--secret"  # of an entry in a secret manager
        if is_confidential(name) and not may_be_name and _is_used_as_key(name, words, index):
            secrets.append(f"vars.{name}")
    fetched = loaded_secrets.find_fetched_key(text[:MAX_WORD], context) if "$" in text and not secrets else ""
    if fetched and not is_public_name(fetched):
        record_disclosure("", "argument", _shorten(" ".join(words), fetched, "argument"), at, context)
    for secret in secrets:
        before = words[max(index - 4, 0) : index]
        if is_for_browser(word, secret) or _is_address(secret, words, index, context):
            continue
        if _has_separate_login(secret, words, context):
            continue
        if words[0] in _PATH_PROGRAMS and may_be_identifier(secret):
            continue
        if not (may_be_identifier(secret) and is_only_identifier([*before, *_mark(word, secret, context).split()])):
            record_disclosure(secret, exposure_type(word, words, index, secret), " ".join(words), at, context)


def _has_separate_login(secret: str, words: list[str], context: JobContext) -> bool:
    """Return whether a secret is the URL of a service whose user and password the same command receives separately."""
    service = _SERVICE_URL.fullmatch(secret)
    if service is None or CREDENTIAL_WORD.search(secret):
        return False
    names = context.secrets_in(" ".join(word for word in words if service[1] in word)[:MAX_WORD])
    endings = {name.removeprefix(service[1]) for name in names if name.startswith(service[1]) and name != secret}
    return not endings.isdisjoint({"LOGIN", "USER", "USERNAME"}) and not endings.isdisjoint(_PASSWORDS)


def _is_address(secret: str, words: list[str], index: int, context: JobContext) -> bool:
    """Return whether an argument is the `USER@HOST` of an SSH client, or a host that is cut out of a secret."""
    if words[0] in _NETWORK_PROBES:
        return words[index].startswith("$(") and _CUTS_TEXT.search(words[index]) is not None
    return (
        words[0] in _SSH_CLIENTS
        and may_be_identifier(secret.upper().replace("SSH", ""))
        and _DESTINATION.fullmatch(_mark(words[index], secret, context)) is not None
        and (words[0] != "ssh" or all("-" in (one[:1], two[:1]) for one, two in pairwise(words[:index])))
    )


def _is_image_name(words: list[str], index: int) -> bool:
    """Return whether an argument of Docker is the name of an image."""
    verb = "".join(words[1:2])
    if verb in {"build", "buildx"}:
        return words[index - 1] in {"-t", "--tag"}
    return verb in {"pull", "push", "tag"} and not any(word.startswith("-") for word in words[index - 1 : index + 1])


def is_for_browser(assignment: str, secret: str) -> bool:
    """Return whether `NAME=VALUE` passes a secret as a value that the browser receives anyway."""
    name, _, value = assignment.strip().partition("=")
    return is_browser_variable(name) and is_reference(value) and may_be_browser_value(secret)


def _is_used_as_key(secret: str, words: list[str], index: int) -> bool:
    """Return whether an argument is a password, a token or the connection string of a database."""
    if words[0] in _DATABASE_CLIENTS and _CONNECTION.fullmatch(secret) and words[index].startswith("$"):
        return words[index - 1] not in {"-h", "--host"}
    is_password = words[index - 1] == "-p" and _LOGIN.match(" ".join(words[:3]))
    is_key = is_password or _TAKES_KEY.fullmatch(words[index - 1]) or _BEARER.match(words[index])
    return bool(is_key) and not (_NAMES_KEY.search(secret) or names_public_value(secret))


def _mark(word: str, secret: str, context: JobContext) -> str:
    """Return a word with marks instead of its references."""
    parts, end = list[str](), 0
    for reference in context.references(word):
        if reference.start >= end:
            is_secret = secret in context.names_in(reference.text)
            parts += [word[end : reference.start], VALUE if is_secret else OTHER_VALUE]
            end = reference.start + len(reference.text)
    return "".join([*parts, word[end:]])


def _check_build_argument(words: list[str], index: int, at: At, context: JobContext) -> None:
    """Check `--build-arg NAME`.  It takes the value from the environment, and the image stores it."""
    is_argument = words[index].startswith("--build-arg=") or (index and words[index - 1] == "--build-arg")
    if is_argument and (name := words[index].removeprefix("--build-arg=")).isidentifier():
        for secret in secrets_in_word(f"${{{name}}}", context):
            record_disclosure(secret, "image", " ".join(words), at, context)


def secrets_in_word(word: str, context: JobContext) -> list[str]:
    """Return the secrets that a word contains after expansion. For the output of a command, only commands that pass
    text through are considered."""
    text, secrets = _SPAN.sub("", word[:MAX_WORD]), list[str]()
    while (start := text.find("$(")) >= 0:
        end = find_closing_bracket(text, start + 2)
        inner = text[start + 2 : end]
        names = [segment.split()[0].rsplit("/", 1)[-1] for segment in inner.split(" | ") if segment.split()]
        is_setting = any(
            _EXTRACTS_SETTING.match(part) and not CREDENTIAL_WORD.search(part.upper()) for part in inner.split(" | ")
        )
        if names and all(name in _TEXT_FILTERS for name in names) and not is_setting:
            secrets += context.secrets_in(inner) + _find_file_secrets(inner, context)
        text = text[:start] + " " + text[end + 1 :]
    secrets += loaded_secrets.find_variable_secrets(text, context)
    secrets += context.secrets_in(text) + ([ALL_SECRETS] if _ALL_SECRETS.search(text) else [])
    computed = [name for name in _COMPUTED.findall(text) if is_confidential(_shown_name(name))]
    return list(dict.fromkeys([*filter(is_confidential, secrets), *computed]))


def _find_file_secrets(pipe: str, context: JobContext) -> list[str]:
    """Return the secrets that the job wrote to the files whose content a pipe prints."""
    if not all(map(_KEEPS_CONTENT.match, pipe.split(" | "))):
        return loaded_secrets.find_selected_secrets(pipe, context)
    return [name for word in pipe.split() for name in context.actions.file_secrets.get(word.removeprefix("./"), ())]


def _note_file_secrets(noted: Mapping[str, str], files: Mapping[str, str], context: JobContext) -> Mapping[str, str]:
    """Note the secrets that a script has written since `noted`, and return `files`. Later steps have other variables."""
    actions = context.actions
    for path, text in files.items() if files is not noted else ():
        if text != (before := noted.get(path, "")) and not path.startswith("$"):
            name, is_appended = path.removeprefix("./"), bool(before) and text.startswith(before)
            earlier = actions.file_secrets.get(name, []) if is_appended else []
            actions.file_secrets[name] = earlier + secrets_in_word(text.removeprefix(before), context)
            loaded_secrets.note_file(name, text, context)
            for key, value in loaded_secrets.ASSIGNMENT.findall(text.removeprefix(before)):
                actions.file_secrets[loaded_secrets.line_key(key)] = secrets_in_word(value, context)
    return files


def _shown_name(expression: str) -> str:
    """Return what `secrets[...]` shows of the name of the secret: its last text, or the name of its variable."""
    parts = [text or variable for text, variable in _NAME_IN_INDEX.findall(expression)]
    return re.sub(r"_?\{\d\}", "", parts[-1]) if parts else ""


def exposure_type(word: str, words: list[str], index: int, secret: str) -> str:
    """Return how a word exposes a secret: `argument`, `url` or `webhook`."""
    name = words[0].rsplit("/", 1)[-1] if words else ""
    whole = word.strip().startswith("$") and set(
        mask_references(re.sub(r"\$[A-Za-z_]\w*", lambda match: "x" * len(match[0]), word)).split("/")[0]
    ) == {"x"}
    before = words[index - 1] if index else ""
    is_operand = not before.startswith("-") or before in _BEFORE_URL
    if (name in HTTP_CLIENTS and whole and is_operand and not _OPTIONS.search(secret)) or is_chat_webhook(secret):
        return "webhook" if "HOOK" in secret.upper() or names_messages(secret) else "url"
    parts = [part for value in _NEXT_ASSIGNMENT.split(word[:MAX_WORD]) for part in _VALUE.findall(value)]
    values = [part for part in parts if secret in part] or [part for part in parts if "$" in part]
    return "url" if word.startswith(("http://", "https://")) or any(map(_URL.search, values)) else "argument"


def _shorten(command: str, secret: str, exposure: str) -> str:
    """Return a command for a message. Of a long one, the beginning and the argument with the secret remain."""
    if len(command) <= MAX_COMMAND:
        return command
    words = split_words(command[:MAX_WORD])
    indexes = [index for index, word in enumerate(words) if secret in word] or [0]
    indexes = [index for index in indexes if f"{secret}_" not in words[index]] or indexes  # `KEY`, not `KEY_ID`
    indexes = [index for index in indexes if words[index - 1].endswith(("-password", "-secret", "-token"))] or indexes
    index = next((index for index in indexes if ("://" in words[index]) == (exposure == "url")), indexes[0])
    if len(words[index]) > MAX_COMMAND:  # of a list `A=1,B=2`, only the item with the secret remains
        items = _NEXT_ASSIGNMENT.split(words[index])
        found = next((number for number, item in enumerate(items) if secret in item), 0)
        words[index] = ("...," if found else "") + items[found]
    kept = sorted({0, 1, 2, index - 1, index} & set(range(len(words))))
    kept = [number for number in kept if number in {0, index} or len(words[number]) <= MAX_COMMAND // 2]
    parts = [words[number] if number + 1 in {*kept, len(words)} else f"{words[number]} ..." for number in kept]
    return clip(" ".join(parts), 2 * MAX_COMMAND)


def record_disclosure(secret: str, exposure: str, text: str, at: At, context: JobContext) -> None:
    if len(context.actions.disclosures) < MAX_DISCLOSURES and not any(
        (disclosure.secret, disclosure.at) == (secret, at) for disclosure in context.actions.disclosures
    ):
        written = _MEMBER.sub(r"\1\2", remove_marks(text)).replace("$(Get-Value ", "$(")
        command = _shorten(context.outline(written), secret, exposure)
        new_disclosure = Disclosure(secret=secret, where=exposure, command=command, at=at)  # type: ignore[arg-type]
        context.actions.disclosures.append(new_disclosure)
