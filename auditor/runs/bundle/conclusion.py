"""State in one line what the checks of a bundle prove, and what they do not."""

from collections.abc import Sequence

from auditor.model.bundle import Check, Verification
from auditor.words import inflect

_CLAIMS = {
    "contents": "the files match their hashes",
    "signature": "who signed the bundle",
    "time": "when the bundle existed",
    "runs": "the chain of runs is unbroken",
    "period": "no run is missing from the first to the last one",
    "origin": "when the runs were written",
    "judgement": "the results follow from the evidence and unmodified policies",
    "messages": "the messages in the runs of earlier releases are unchanged",
    "answers": "the evidence matches the recorded responses",
    "register": "the register follows from its readings",
    "pages": "the pages, tables and workbooks show what the runs contain",
}
"""Name of a check -> what it proves."""
NEVER_PROVEN = "that the evidence is a true and complete copy of the systems"


def list_claims(checks: Sequence[Check], state: str) -> list[str]:
    """Return what the checks with this state are about, each as the object of "proves"."""
    claims = (_CLAIMS[check.what] for check in checks if check.state == state and check.what in _CLAIMS)
    return [claim if claim.startswith(("who ", "when ")) else f"that {claim}" for claim in claims]


def conclude(checks: Sequence[Check]) -> str:
    """Return the conclusion from the checks."""
    if wrong := next((check for check in checks if check.state == "wrong"), None):
        return f"Invalid, so nothing is proven. {wrong.said}"
    claims = [(_CLAIMS[check.what], check.state == "proven") for check in checks if check.what in _CLAIMS]
    proven = [claim for claim, is_proven in claims if is_proven]
    unproven = [
        claim if claim.startswith(("who ", "when ")) else f"that {claim}"
        for claim, is_proven in reversed(claims)  # the pages first, because an assessor reads them
        if not is_proven
    ]
    return f"Proven: {'; '.join(proven)}. Not proven: {'; '.join([*unproven, NEVER_PROVEN])}."


def state_verdict(verification: Verification) -> str:
    """Return whether the bundle is valid, as it follows the name of the file."""
    open_points = sum(check.state == "not proven" for check in verification.checks)
    verb = inflect(open_points, "is", "are")
    return {
        0: f"valid, but {open_points} of {len(verification.checks)} checks {verb} not proven"
        if open_points
        else "valid",
        1: "invalid: do not rely on this bundle",
        2: "this version of auditor cannot verify the bundle completely",
    }[verification.exit_code]
