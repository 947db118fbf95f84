"""Give the gaps and assumptions of format 1 a code."""

from auditor.evidence.upgrade.facts import Json

RECORDED = "recorded"


def _add_codes(document: Json) -> None:
    for gap in document.get("gaps", ()):
        gap.update(code=RECORDED, values=[gap["reason"]])


STEPS = (_add_codes,)
