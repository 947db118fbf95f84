"""Check `company_controls` in `auditor.yaml`: the controls that the company has agreed with its assessor."""

from collections.abc import Sequence

from msgspec.structs import replace

from auditor.model.configuration import CompanyControl
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.yaml import Node

_HINTS = {
    "id": "Enter the ID that your assessor uses, such as `CM-1`.",
    "text": "Enter the wording of your control.",
}


def check_company_controls(controls: Sequence[CompanyControl], root: Node) -> list[CompanyControl]:
    """Return the controls without secrets. Raises Mismatch for an empty or repeated ID, and for an empty text."""
    checked: dict[str, CompanyControl] = {}
    for number, control in enumerate(controls):
        entry = root.get("company_controls", number) or root
        for key, hint in _HINTS.items():
            if not getattr(control, key).strip():
                raise Mismatch(f"company_controls: `{key}` is empty", entry.get(key) or entry, hint)
        name, text = (" ".join(remove_secrets(value).split()) for value in (control.id, control.text))
        if name in checked:
            message = f"company_controls: there are two entries with the ID `{name}`"
            raise Mismatch(message, entry.get("id") or entry, "Combine them in one entry, or change one ID.")
        checked[name] = replace(control, id=name, text=text)
    return list(checked.values())
