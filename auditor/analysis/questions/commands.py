"""The commands with which people read settings on GitHub with their own role, and confirm them, as answers print them.

Each `gh auth` names its server, because `gh` otherwise prints the token of any server with a login.
"""

from shlex import quote

from auditor.words import list_quoted

AUDIT = "GITHUB_TOKEN=$(gh auth token -h github.com) auditor audit"
"""For a run without a token. It reads the settings of the current repository as well, if there is no `auditor.yaml`."""
_PRINT_TOKEN = "gh auth token"  # noqa: S105
REFRESH = "gh auth refresh"
"""What only the commands for an owner of the organization contain."""
ENTERPRISE_OWNER = "an owner of the enterprise"
"""A role that a request needs if no permission is sufficient."""
PEOPLE = "--requested-by REQUESTER --approved-by APPROVER"
TERMS = f"--reason REASON {PEOPLE}"
"""The options of a command that writes waivers or confirmations. These placeholders are not accepted as values."""
CONFIRM = f"auditor confirm {TERMS}"
"""Shows all statements that are due."""


def format_token(host: str) -> str:
    """Return the command that prints the token of a person's login. If GITHUB_TOKEN is set, `gh` prints this instead."""
    return f"GITHUB_TOKEN= {_PRINT_TOKEN} -h {_name_server(host)}"


def format_audit(host: str) -> str:
    """Return the command that audits with a person's own login."""
    return f"GITHUB_TOKEN=$({format_token(host)}) auditor audit"


def format_refresh(host: str) -> str:
    """Return the command that adds the scope `admin:org`, which the token of `gh` lacks even for an owner. `gh` refuses
    this while GITHUB_TOKEN is set."""
    return f"env -u GITHUB_TOKEN {REFRESH} -h {_name_server(host)} -s admin:org"


def describe_owner_audit(host: str) -> str:
    """Return the two commands of an owner, for the end of a sentence."""
    return f"`{format_refresh(host)}`, then `{format_audit(host)}`"


def list_login_commands(answer: str) -> list[str]:
    """Return the commands that an answer quotes for an audit with a person's own login, [] if it quotes no such audit."""
    commands = [each for each in list_quoted(answer) if _PRINT_TOKEN in each or REFRESH in each]
    return commands if any(_PRINT_TOKEN in each for each in commands) else []


def find_audit_commands(answer: str) -> str:
    """Return the commands in the text of an answer with which an owner of the organization can audit, or ""."""
    return "" if ENTERPRISE_OWNER in answer else ", then ".join(f"`{each}`" for each in list_login_commands(answer))


def ask_administrator(host: str) -> str:
    """Return the answer to a question about a setting that only administrators can read."""
    return f"Ask an administrator of the repository to run `{format_audit(host)}`."


def _name_server(host: str) -> str:
    """Return the argument for a host or a URL. The logins of `gh` have no port."""
    name = host.rpartition("://")[2].partition("/")[0].rpartition("@")[2].partition(":")[0]
    return quote(name or "github.com")
