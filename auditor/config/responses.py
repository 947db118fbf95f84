"""Check `responses` in `auditor.yaml`: management's responses to deviations."""

from collections.abc import Sequence

from msgspec.structs import asdict

from auditor.config.baseline import is_date
from auditor.model.configuration import DeclaredResponse, ManagementResponse
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.yaml import Node

_TEXTS = {
    "control": "Enter the ID of the control, such as `duties.gate_quorum`.",
    "response": "Write what management states about the deviation.",
    "by": "Enter the name of the person who responds.",
}
_DATES = {
    "deviation": "Enter a day on which the deviation existed.",
    "date": "Enter the day on which the response was written.",
}


def check_responses(responses: Sequence[DeclaredResponse], root: Node) -> list[ManagementResponse]:
    """Return the responses with their lines, and without secrets. Raises Mismatch."""
    checked = []
    for number, response in enumerate(responses):
        entry = root.get("responses", number) or root
        _check(response, entry)
        fields = asdict(response)
        fields["response"] = remove_secrets(response.response).strip()
        checked.append(ManagementResponse(**fields, line=entry.line))
    return checked


def _check(response: DeclaredResponse, entry: Node) -> None:
    if bool(response.subject) == bool(response.subjects):
        raise Mismatch(
            "a response requires either `subject` (exact) or `subjects` (patterns)",
            entry,
            'To respond for all resources of the control, use `subjects: ["*"]`.',
        )
    for key, hint in _TEXTS.items():
        if not getattr(response, key).strip():
            raise Mismatch(f"responses: `{key}` is empty", entry.get(key) or entry, hint)
    for key, hint in _DATES.items():
        if not is_date(value := getattr(response, key)):
            message = f"responses: `{key}` must be a date such as 2026-11-07, not `{value}`"
            raise Mismatch(message, entry.get(key) or entry, hint)
    if response.date < response.deviation:
        raise Mismatch(
            f"responses: the response of {response.date} is dated before the deviation of {response.deviation}",
            entry.get("date") or entry,
            "Correct `date` or `deviation`. To accept a finding in advance, add a waiver.",
        )
