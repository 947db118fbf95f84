"""Message formats of webhooks: Slack and compatible services, Teams, and JSON.

Names come from other systems. In no format can they mention people, add links or change the formatting.
"""

import json
import re
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

import msgspec

from auditor.api.notify import wording
from auditor.api.notify.wording import Span
from auditor.model.notification import Notification

_HOSTS = {
    "slack": re.compile(r"hooks\.slack(-gov)?\.com"),
    "teams": re.compile(r".+\.(webhook\.office\.com|logic\.azure\.com|environment\.api\.powerplatform\.com)"),
}
_PLAIN = re.compile(r"(?!.*(://|www\.))[\w ,.;:()'/•?=%+-]*", re.IGNORECASE)
"""Text that no service interprets."""
_RUN_LINK = "Open the CI run"
_MAX_BLOCK = 3000
"""Characters of a block in Slack."""
_MAX_CARD = 26_000
"""Bytes of the lines in a card. Teams accepts messages up to 28 KB."""
_ESCAPED = str.maketrans({"&": "&amp;", "<": "&lt;", ">": "&gt;", "`": "'", "@": "@\u200b"})


def form_of_host(url: str) -> str:
    """Return the message format for the host of a webhook."""
    host = urlsplit(url).hostname or ""
    return next((form for form, hosts in _HOSTS.items() if hosts.fullmatch(host)), "json")


def slack_message(notification: Notification) -> dict[str, Any]:
    """Return a message for Slack, Mattermost and Rocket.Chat.

    The format follows "Sending messages using incoming webhooks" and "Formatting text for app surfaces" by Slack. Slack
    shows `blocks`, the others `text`.
    """
    parts = [_slack_line(line) for line in wording.lines(notification)]
    parts += [f"<{_escape_link(notification.run)}|{_RUN_LINK}>"] if notification.run else []
    blocks = [{"type": "section", "text": {"type": "mrkdwn", "text": part, "verbatim": True}} for part in parts]
    return {"text": "\n".join(parts), "blocks": blocks}


def _slack_line(spans: list[Span]) -> str:
    """Return a line. If it is too long for a block, its last parts are omitted."""
    line = ""
    for text in map(_slack_span, spans):
        if len(line) + len(text) >= _MAX_BLOCK:
            return f"{line}…"
        line += f" {text}" if line.endswith("`") and text.startswith("`") else text
    return line


def _slack_span(span: Span) -> str:
    if span.link and _PLAIN.fullmatch(span.text):
        return f"<{_escape_link(span.link)}|{span.text}>"
    if span.link:
        return f"{_code_span(span.text)} <{_escape_link(span.link)}|details>"
    if span.style == "code":
        return _code_span(span.text)
    text = " ".join(map(_escape, span.text.split(" ")))
    return f"*{text}*" if span.style == "bold" else text


def _escape_link(address: str) -> str:
    """Escape a URL, which is already percent-encoded."""
    return address.replace("&", "&amp;")


def _escape(text: str) -> str:
    return text if _PLAIN.fullmatch(text) else _code_span(text)


def _code_span(text: str) -> str:
    """Return a code span. Slack interprets nothing in it except `<` and `&`, which are escaped."""
    return f"`{text.translate(_ESCAPED)}`"


def teams_card(notification: Notification) -> dict[str, Any]:
    """Return an Adaptive Card for Teams, as Workflows and the former connectors accept it.

    The format follows "Create and send messages" by Microsoft. A TextRun does not interpret Markdown.
    """
    body = [{"type": "RichTextBlock", "inlines": list(map(_text_run, line))} for line in wording.lines(notification)]
    while len(json.dumps(body)) > _MAX_CARD:
        body.pop()
    actions = [{"type": "Action.OpenUrl", "title": _RUN_LINK, "url": notification.run}] if notification.run else []
    card = {
        "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
        "type": "AdaptiveCard",
        "version": "1.2",
        "body": body,
        "actions": actions,
    }
    attachment = {"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": None, "content": card}
    return {"type": "message", "attachments": [attachment]}


def _text_run(span: Span) -> dict[str, Any]:
    style = {"text": {}, "bold": {"weight": "Bolder"}, "code": {"fontType": "Monospace"}}[span.style]
    link = {"selectAction": {"type": "Action.OpenUrl", "url": span.link}} if span.link else {}
    return {"type": "TextRun", "text": span.text, **style, **link}


FORMS: dict[str, Callable[[Notification], dict[str, Any]]] = {
    "slack": slack_message,
    "teams": teams_card,
    "json": msgspec.to_builtins,
}
