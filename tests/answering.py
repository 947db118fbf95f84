"""Recorded answers of servers, as fixtures write them: answers.yaml, a mapping from what is asked to what is answered.

    GET /repos/my-org/pay: {default_branch: main}                    # 200 and this body
    GET /repos/my-org/pay/branches/main/protection: {status: 404, body: {message: Branch not protected}}

What registries answer is made from registry.yaml (tests/readers/oci/recipes.py).
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import msgspec

from auditor.readers.http.response_store import ResponseStore, StoredResponse
from tests.helpers import github_settings, patching
from tests.readers.oci import recipes

NAME = "answers.yaml"
CHANGES = "github.sh"
GIVEN = "2026-11-24T14:30:00Z"
"""When servers said what fixtures hold."""
_WITH_STATUS = {"status", "body"}


def merge(place: Path, overlay: Path) -> None:
    """Apply the merge patch in the file `overlay` to the responses at `place`, if there are any (tests/helpers/patching.py)."""
    merged = patching.patched(
        msgspec.yaml.decode(place.read_bytes()) if place.exists() else {}, msgspec.yaml.decode(overlay.read_bytes())
    )
    place.write_bytes(msgspec.yaml.encode(merged))


def recorded(folder: Path) -> ResponseStore | None:
    """The answers that lie in a folder, ready to be replayed; None if there are none. Commands in `github.sh` were run
    before GitHub was asked."""
    if not any((folder / name).exists() for name in (NAME, recipes.NAME)):
        return None
    store = ResponseStore(folder / ".answers", replay=True, now=GIVEN)
    answers = msgspec.yaml.decode((folder / NAME).read_bytes()) if (folder / NAME).exists() else {}
    if (folder / recipes.NAME).exists():
        answers |= recipes.answers(folder / recipes.NAME)
    if (folder / CHANGES).exists():
        github_settings.run((folder / CHANGES).read_text(), answers)
    keep(store, answers)
    return store


def keep(store: ResponseStore, answers: Mapping[str, Any]) -> None:
    """Have a store know these answers, written as fixtures have them."""
    for request, answer in answers.items():
        status, body = (
            (answer["status"], answer["body"])
            if isinstance(answer, dict) and set(answer) == _WITH_STATUS
            else (200, answer)
        )
        store.save(StoredResponse(request, status, msgspec.json.encode(body)))
