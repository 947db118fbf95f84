"""Decide the exit code of a verification, and state what its checks prove and what they do not."""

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
REQUIRED = ("signature", "judgement", "pages")
"""Checks that must be proven for exit code 0. Without any of them, the report that an assessor reads can be forged."""


def decide_exit_code(checks: Sequence[Check]) -> int:
    """Return 1 if a check is wrong, 3 if the verification is incomplete, and otherwise 0."""
    if any(check.state == "wrong" for check in checks):
        return 1
    return 3 if _find_obstacle(checks) else 0


def find_next_step(checks: Sequence[Check]) -> str:
    """Return the step that settles exit code 3. "" for other exit codes."""
    obstacle = _find_obstacle(checks)
    if obstacle is None or decide_exit_code(checks) != 3:
        return ""
    return obstacle.hint or obstacle.said


def _find_obstacle(checks: Sequence[Check]) -> Check | None:
    """Return the first check that prevents exit code 0. One that did not run could still be wrong."""
    skipped = [check for check in checks if check.state == "not checked"]
    unproven = [check for check in checks if check.what in REQUIRED and check.state != "proven"]
    return next(iter([*skipped, *unproven]), None)


def list_claims(checks: Sequence[Check], state: str) -> list[str]:
    """Return what the checks with this state are about, each as the object of "proves"."""
    return [_as_object(_CLAIMS[check.what]) for check in checks if check.state == state and check.what in _CLAIMS]


def _as_object(claim: str) -> str:
    return claim if claim.startswith(("who ", "when ")) else f"that {claim}"


def conclude(checks: Sequence[Check]) -> str:
    """Return the conclusion from the checks."""
    if wrong := next((check for check in checks if check.state == "wrong"), None):
        return f"Invalid, so nothing is proven. {wrong.said}"
    claims = [(_CLAIMS[check.what], check.state == "proven") for check in checks if check.what in _CLAIMS]
    proven = [claim for claim, is_proven in claims if is_proven]
    # the pages first, because an assessor reads them
    unproven = [_as_object(claim) for claim, is_proven in reversed(claims) if not is_proven]
    return f"Proven: {'; '.join(proven)}. Not proven: {'; '.join([*unproven, NEVER_PROVEN])}."


def state_verdict(verification: Verification) -> str:
    """Return whether the bundle is valid, as it follows the name of the file."""
    checks = verification.checks
    if verification.exit_code == 1:
        return "invalid: do not rely on this bundle"
    if any(check.state == "not checked" for check in checks):
        return "this version of auditor cannot verify the bundle completely"
    if verification.exit_code == 3:
        return "not proven: do not rely on this bundle yet"
    if count := sum(check.state == "not proven" for check in checks):
        return f"valid, but {count} of {len(checks)} checks {inflect(count, 'is', 'are')} not proven"
    return "valid"
