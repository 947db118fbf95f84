"""Prepare texts and links for a notification: short, on one line, and without secrets."""

import os
import re

from auditor.readers.text import redact
from auditor.reports.common import shared
from auditor.reports.common.words import one_line
from auditor.words import shorten

MAX_NAME = 200
"""Characters of a title or a name."""
MAX_SENTENCE = 400
"""Characters of a cause, an error or a fix."""
MAX_LINK = 1000
"""Characters of a URL."""
_SECRET_VARIABLE = re.compile(r"TOKEN|SECRET|PASSWORD|_KEY$|CONNECTION_STRING|^AUDITOR_NOTIFY_URL$")
_MIN_SECRET = 8
"""Shorter values of variables are words such as `true`, which also occur in ordinary text."""
_URL_QUERY = re.compile(r"(://[^\s?]{1,2000}\?)[^\s`'\"]+")
_URL_USER = re.compile(r"://[^\s/@]{1,512}@")


def clean_text(text: str, length: int = MAX_NAME) -> str:
    """Return a text without tokens, values of secret variables, and users and queries of URLs."""
    secrets = [value.strip() for name, value in os.environ.items() if _SECRET_VARIABLE.search(name)]
    for secret in sorted(secrets, key=len, reverse=True):
        if len(secret) >= _MIN_SECRET:
            text = text.replace(secret, redact.MARK)
    text = _URL_USER.sub(f"://{redact.MARK}@", _URL_QUERY.sub(rf"\1{redact.MARK}", text))
    return shorten(one_line(redact.remove_secrets(text)), length)


def valid_link(page: str) -> str:
    """Return a URL to link to, or "" if it is invalid or contains a secret."""
    if not page.startswith(("https://", "http://")) or redact.remove_secrets(page) != page or len(page) > MAX_LINK:
        return ""
    return shared.escape_url(page)
