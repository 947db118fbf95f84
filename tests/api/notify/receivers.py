"""A local webhook that responds like Slack and Teams."""

import json
import re
import threading
from http.server import BaseHTTPRequestHandler
from typing import Any

from tests.servers.github.wire import Answer, listen

SECRET = "/services/T0SECRET/B0SECRET/xyzzySECRET"
CARD = "application/vnd.microsoft.card.adaptive"


class Receiver:
    """A webhook. `ordered` contains responses for the next requests.

    - `got`: accepted messages
    - `asked`: number of requests
    """

    def __init__(self, form: str = "json") -> None:
        self.form, self.got, self.asked = form, [], 0
        self.ordered: list[Answer] = []
        self._server = listen(self._answer)
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, args=(0.01,), daemon=True).start()

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()

    def _answer(self, handler: BaseHTTPRequestHandler) -> Answer:
        data = handler.rfile.read(int(handler.headers.get("Content-Length", 0)))
        self.asked += 1
        if self.ordered:
            return self.ordered.pop(0)
        if handler.path.partition("?")[0] != SECRET or handler.command != "POST":
            return Answer(404, {}, b"no_service")
        body = json.loads(data)
        if not {"slack": _is_valid_slack_message, "teams": _is_valid_teams_message, "json": bool}[self.form](body):
            return Answer(400, {}, b"invalid_payload")
        self.got.append(body)
        return Answer(202, {}, b"") if self.form == "teams" else Answer(200, {}, b"ok")


def _is_valid_slack_message(body: dict[str, Any]) -> bool:
    """Return whether a message has at most 50 blocks with 3,000 characters each."""
    texts = [block["text"]["text"] for block in body["blocks"]]
    return 0 < len(texts) <= 50 and all(0 < len(text) <= 3_000 for text in texts) and 0 < len(body["text"]) < 40_000


def _is_valid_teams_message(body: dict[str, Any]) -> bool:
    """Return whether a message contains a card and has at most 28 KB."""
    (attachment,) = body["attachments"]
    card = attachment["content"]
    known = {"RichTextBlock"} >= {block["type"] for block in card["body"]}
    return body["type"] == "message" and attachment["contentType"] == CARD and known and len(json.dumps(body)) < 28_000


def find_interpreted_text(text: str) -> list[str]:
    """Return mentions, links and commands that Slack, Mattermost or Rocket.Chat would interpret."""
    outside = re.sub(r"`[^`\n]*`", "", text)
    return [
        *re.findall(r"<[^>]*>", text),
        *re.findall(r"@\w+", text),
        *re.findall(r"\]\(|https?://\S+|www\.\S+", re.sub(r"<[^>]*>", "", outside)),
    ]
