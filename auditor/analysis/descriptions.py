"""Select what is kept of the description of a pull request or the body of a commit: tickets and trailers.

People write anything in these texts, such as test accounts and the names of customers. No control needs the rest.
"""

import re
from collections.abc import Iterable

from auditor.analysis.independence import REQUESTER
from auditor.errors import ConfigurationError
from auditor.readers.text import redact
from auditor.readers.text.regular_expressions import SearchError, search_all

_TRAILER = re.compile(r"^(?:co-authored|signed-off)-by:[^<>\n]*<[^<>\n]+>", re.IGNORECASE | re.MULTILINE)
_COMMENT = re.compile(r"<!--.*?(?:-->|\Z)", re.DOTALL)


def select_trailers(text: str) -> str:
    """Return the lines that name who wrote or requested a change."""
    requesters = [f"Requested by @{login}" for login in REQUESTER.findall(text)]
    return "\n".join([*_TRAILER.findall(text), *requesters])


def select_tickets(pattern: str, texts: Iterable[str]) -> dict[str, list[str]]:
    """Return the tickets of each description. Comments do not count, because templates have examples in them. Raises
    ConfigurationError."""
    visible = {text: _COMMENT.sub("", redact.remove_secrets(text)).strip() for text in texts}
    found = search_tickets(pattern, visible.values())
    return {text: found[searched] for text, searched in visible.items()}


def search_tickets(pattern: str, texts: Iterable[str]) -> dict[str, list[str]]:
    """Return the matches of `changes.ticket` in each text. Each call starts a process. Raises ConfigurationError."""
    try:
        return search_all(pattern, texts)
    except SearchError as error:
        hint = r"Use a simpler regular expression in auditor.yaml, such as 'PAY-\d+'."
        raise ConfigurationError(f"changes.ticket {error}", hint) from None
