"""Check `confirmations` in `auditor.yaml`. Whether a confirmation is valid depends on the results of the audit."""

import re
from collections.abc import Sequence

from msgspec.structs import asdict

from auditor.config.baseline import is_date
from auditor.config.shared_entries import expand_entries
from auditor.model.approvals import is_placeholder
from auditor.model.configuration import ConfirmationEntry, ConfirmationSpec, DeclaredConfirmation
from auditor.model.place import At
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.yaml import Node

_COPY = "Run `auditor explain` with the ID of the question, and copy the value from the printed confirmation."


def check_confirmations(declared: Sequence[ConfirmationEntry], root: Node, source: str) -> list[ConfirmationSpec]:
    """Return the confirmations with their locations, and without secrets. `source`: ID of the file. Raises Mismatch."""
    checked = []
    lines: dict[str, int] = {}
    for values, entry in expand_entries("confirmations", declared, root):
        text = values.pop("text", "")
        confirmation = DeclaredConfirmation(**values)
        _check(confirmation, entry)
        if confirmation.question in lines:
            message = f"confirmations: line {lines[confirmation.question]} already confirms `{confirmation.question}`"
            raise Mismatch(message, entry, "Keep only the newer confirmation.")
        lines[confirmation.question] = entry.line
        fields = asdict(confirmation)
        fields["reason"] = remove_secrets(join_reason(text, confirmation.reason)).strip()
        if confirmation.bypass_actors:
            fields["bypass_actors"] = {remove_secrets(name): way for name, way in confirmation.bypass_actors.items()}
        at = At(source=source, line=entry.line, column=entry.column, pointer=entry.pointer)
        checked.append(ConfirmationSpec(**fields, at=at))
    return checked


def join_reason(text: str, reason: str) -> str:
    """Return the reason of one statement. Its text does not complete a reason that is missing."""
    return reason if is_placeholder(reason) else f"{text.strip()} {reason.strip()}".strip()


def _check(confirmation: DeclaredConfirmation, entry: Node) -> None:
    if re.fullmatch(r"([Qq]?\d+)?", confirmation.question.strip()):
        message = "confirmations: `question` must be the ID of a question, such as `my-org/pay#ruleset/42/bypass`"
        raise Mismatch(message, entry.get("question") or entry, _COPY)
    if confirmation.fingerprint and not re.fullmatch(r"[0-9a-f]{8}", confirmation.fingerprint):
        message = (
            f"confirmations: `fingerprint` must be 8 characters such as 3f9a1c2e, not `{confirmation.fingerprint}`"
        )
        raise Mismatch(message, entry.get("fingerprint") or entry, _COPY)
    if "bypass_actors" in entry.keys and not (confirmation.bypass_actors and all(confirmation.bypass_actors)):
        hint = "Copy the actors from the confirmation that the audit prints."
        message = "confirmations: `bypass_actors` is empty, or has an empty name"
        raise Mismatch(message, entry, hint, place=entry.keys["bypass_actors"])
    if confirmation.expires and not is_date(confirmation.expires):
        message = f"confirmations: `expires` must be a date such as 2027-06-30, not `{confirmation.expires}`"
        raise Mismatch(message, entry.get("expires") or entry, "Write the date as YYYY-MM-DD.")
