"""Recognize commands of otherwise unknown programs that change nothing outside of their job."""

from __future__ import annotations

from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.unread import find_target
from auditor.readers.shell.state import Command
from auditor.readers.text.regex import compile_lazily

_MANAGES_MACHINE = compile_lazily(
    r"(?:killall|pkill|pgrep|pidof|openconnect|openfortivpn|openvpn(?!.* --(?:down|route-up|up) )|wg|wg-quick"
    r"|(?:netbird|tailscale) (?:down|logout|status|up))(?: |$)"
)
"""Commands that stop processes or connect to a private network."""
_READS_OR_CONFIGURES = compile_lazily(
    r"(?:--help|--version|about|du|help|list|listremotes|ls(?:[dfl]|json)?|obscure|size|version|whoami"
    r"|config (?:create|dump|file|get|list|paths|show|touch))(?: |$)"
)
"""Subcommands of the clients that upload files or source code."""


def is_local(command: Command, context: JobContext) -> bool:
    """Return whether a command only manages the temporary machine of its job, or reads or configures a client."""
    words = command.words[1:]
    if _MANAGES_MACHINE.match(" ".join([command.name, *words])):
        return context.actions.has_temporary_machine
    return bool(_READS_OR_CONFIGURES.match(" ".join(words[:2]))) and find_target(command.name, []).platform == "source"
