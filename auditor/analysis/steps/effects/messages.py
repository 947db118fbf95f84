"""Recognize commands that send a message to people: to a chat, by mail, or as an issue or comment."""

import re

from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.vocabulary.secrets import names_messages
from auditor.readers.text.word_lists import WordLists

_MESSENGERS = WordLists(__file__, "messages.yaml").words("messengers")
_MAILERS = frozenset({"mail", "mailx", "mutt", "sendmail", "msmtp", "swaks", "apprise", "slack", "telegram-send"})
# The body of a message, such as `{"text": "..."}`. Quotes can be escaped.
_BODY = re.compile(r"[{,]\s*\\?[\"']?(?:text|content|attachments|blocks|embeds)\\?[\"']?\s*:")
_MARKER = re.compile(
    r"(?:airbrake|appsignal|honeybadger|rollbar(?:-cli)?) (?:deploys?|notify\S*)(?: |$)|bugsnag-(?:build|cli|source)"
    r"|rake (?:airbrake|bugsnag|honeybadger|rollbar):deploy(?: \w+=|$)|sentry-cli (?:deploys|releases|sourcemaps) "
    r"|newrelic (?:apm |entity )?deployments?\b|datadog-ci (?:deployment mark|dora|sourcemaps)\b"
)


def is_deployment_marker(words: list[str]) -> bool:
    """Return whether a command only reports a deployment to a monitoring service."""
    program = words[0].rpartition("/")[2]
    if program == "rake" and not all("=" in word or word.startswith("-") for word in words[2:]):
        return False
    return _MARKER.match(" ".join([program, *words[1:3]])) is not None


def is_message(words: list[str]) -> bool:
    """Return whether a command sends a message."""
    name = words[0].rsplit("/", 1)[-1] if words else ""
    if name in _MAILERS:
        return True
    if name == "gh":
        return words[1:3] in (["issue", "create"], ["issue", "comment"], ["pr", "comment"])
    if words[1:3] == ["sns", "publish"]:
        return True
    text = " ".join(words)
    return name in HTTP_CLIENTS and (
        any(map(text.lower().__contains__, _MESSENGERS)) or (_BODY.search(text) is not None and _has_hook(words))
    )


def _has_hook(words: list[str]) -> bool:
    """Return whether the address of a request is in a variable for a chat."""
    values = (word.strip("'\"").partition("}")[0].upper() for word in words[1:])
    return any(value[:1] == "$" and ("HOOK" in value or "PAGER" in value or names_messages(value)) for value in values)
