"""Find the secrets that a command receives from a file with variables, from a secret manager, or for an OIDC token."""

import re

from auditor.analysis.steps.context import JobContext
from auditor.analysis.vocabulary.secrets import names_database_login, names_secret_manager
from auditor.model.place import At

ASSIGNMENT = re.compile(r"(?m)^(?:export )?(\w+) ?:?=(.*)$")
_SELECTS_LINE = re.compile(r"""grep(?: -[EFwm1]+)* ['"]?\^?(\w+)=?['"]?(?: |$)""")
_OWN_TOKEN = re.compile(r"ACTIONS_|(?:GH|GITHUB)_TOKEN$")
_SHORT_LIVED = re.compile(r"(?i)(?:(?:access|auth|id)[_-])?token")
"""Outputs of the actions that log in."""
_LOGIN = re.compile(r"(?i)(?:^|[_-])(?:(?:api|private|secret|access)[_-]?key|pass(?:word|wd)?|secret|token)$")
_READS_SECRET = re.compile(
    r"\$\((?:aws (?:secretsmanager|ssm) get-|az keyvault secret show|(?:doppler|infisical) secrets get"
    r"|gcloud secrets versions access|op read|vault kv get)[^()]*(?i:password|token|api.?key)['\"]?[ )]"
)
_LOADING_ACTION = re.compile(r"(?i)(?:fetch|get|load)[\w-]*secrets|secrets?-?(?:action|fetch|manager)|vault")
_USES_OIDC_TOKEN = re.compile(
    r"ACTIONS_ID_TOKEN_REQUEST_|getIDToken\(|--federated-token|--web-identity-token|create-cred-config| jwt="
)
"""The only two interfaces through which a step gets the OIDC token, and options that take it from an action."""
_FOR_SIGNATURES = re.compile(r"""(?:audience=|getIDToken\(['"])sigstore\b""")
_HAS_LOADED = "has loaded secrets"
"""Key in `Actions.current`, set when variables can contain secrets that the pipeline does not name."""


def loads_secrets(action: str) -> bool:
    """Return whether an action provides the values of a secret manager to later steps."""
    return _LOADING_ACTION.search(action) is not None


def note_action(name: str, context: JobContext) -> None:
    """Note an action that provides the values of a secret manager to later steps."""
    if loads_secrets(name):
        context.actions.current[_HAS_LOADED] = name


def note_token_use(code: str, at: At, context: JobContext) -> None:
    """Note code that requests the OIDC token of its job or logs in with it, other than for a signature."""
    if context.actions.token_script is None and _USES_OIDC_TOKEN.search(code) and not _FOR_SIGNATURES.search(code):
        context.actions.token_script = at


def note_file(path: str, text: str, context: JobContext) -> None:
    """Note a file such as `.env` whose whole text is one secret."""
    if "env" in path.lower() and context.actions.file_secrets[path] and not ASSIGNMENT.search(text):
        context.actions.current[_HAS_LOADED] = path


def may_have_loaded(context: JobContext) -> bool:
    """Return whether a job without secrets of its own can have fetched some."""
    return _HAS_LOADED in context.actions.current or bool(context.actions.logins)


def line_key(name: str) -> str:
    """Return the key in `Actions.file_secrets` for the line `NAME=VALUE` of a file."""
    return f"={name}"


def find_selected_secrets(pipe: str, context: JobContext) -> list[str]:
    """Return the secrets in the line that `grep NAME` selects from a file that the job wrote."""
    files, line = context.actions.file_secrets, _SELECTS_LINE.search(pipe)
    is_written = any(files.get(word.removeprefix("./")) for word in pipe.split())
    return files.get(line_key(line[1]), []) if line and is_written else []


def find_variable_secrets(text: str, context: JobContext) -> list[str]:
    """Return the secrets that the job wrote to a file as `NAME=VALUE`, for the variables that nothing else sets. Make,
    `source` and launchers load such files."""
    files = context.actions.file_secrets
    names = (name for name in context.names_in(text) if name not in context.variables) if files else ()
    return [secret for name in names for secret in files.get(line_key(name), ())]


def find_fetched_key(text: str, context: JobContext) -> str:
    """Return the name of a password or token in a text that the job gets from a secret manager, "" if there is none.
    Variables in lowercase belong to the script."""
    if read := _READS_SECRET.search(text):
        return read[0].split()[0]
    names = [
        each.name
        for each in context.references(text)
        if each.form != "other" and each.name not in context.secrets and not each.name.startswith(("github.", "vars."))
        if (_LOGIN.search(each.name) or names_database_login(each.name)) and not _OWN_TOKEN.match(each.name)
        if (each.name.isupper() if each.form == "variable" else not _SHORT_LIVED.fullmatch(each.name))
    ]
    is_loaded = names and (_HAS_LOADED in context.actions.current or any(map(names_secret_manager, context.secrets)))
    return names[0] if is_loaded else ""
