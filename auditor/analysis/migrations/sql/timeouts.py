"""Detect statements that disable a lock or statement timeout."""

import re

from auditor.analysis.migrations.actions import MADE_UP
from auditor.analysis.migrations.steps import Step

_NAMES = r"(?:lock_timeout|statement_timeout|idle_in_transaction_session_timeout|transaction_timeout)"
_ZERO = r"""(?:['"]\s*)?0+(?:\s*(?:ms|s|min|us|h|d))?(?![\w.])"""
_OFF = re.compile(rf"\b(?P<name>{_NAMES})(?:['\"]\s*,\s*|\s*=\s*|\s+TO\s+|\s*:\s*){_ZERO}", re.IGNORECASE)
_ENDLESS = re.compile(r"\bSET\s+LOCK_TIMEOUT\s+-1\b", re.IGNORECASE)
_SETS = re.compile(r"\s*(?:SET|SELECT|ALTER|DO|PERFORM)\b", re.IGNORECASE)
_COMPUTED = re.compile(
    rf"(?i)(?:\bSET\s+(?:\w+\s+)?{_NAMES}(?:\s*=|\s+TO\b)|\bset_config\s*\(\s*'{_NAMES}'\s*,)(?![\s'\"]*(?:\d|DEFAULT\b))"
)
_RUNS_MORE = re.compile(
    rf"(?i){_NAMES}|\A\s*(?:SET\s+(?:\w+\s+)?)?(?:{MADE_UP}|[@:$\\{{])|\A\s*(?:SOURCE|START)\b|\b(?:CALL|PREPARE|sp_executesql)\b"
    r"|\bLANGUAGE\s+'?pl(?!pgsql)|\bEXEC(?:UTE)?\b(?!\s+(?:format\s*\(\s*)?'\s*(?:ALTER\s+TABLE|CREATE|DELETE|DROP|INSERT|UPDATE)\b)"
)


def may_hide_timeout(statement: str) -> bool:
    """Return whether a statement with unknown effects names a timeout, or runs SQL that it does not contain."""
    return _RUNS_MORE.search(statement) is not None


def find_unread_part(step: Step) -> tuple[str, int] | None:
    """Return the reason and line of the first part of a migration that may disable a timeout, None if there is none."""
    for statement in step.statements:
        if _SETS.match(statement.text) and _COMPUTED.search(statement.text):
            return "the value of a timeout is not written explicitly", statement.line
    return next((error for error in step.errors if error not in step.unknown_changes), None)


def find_disabled_timeout(statement: str) -> str:
    """Return the timeout that a statement disables, such as `lock_timeout`, "" if there is none."""
    if _SETS.match(statement) is None:
        return ""
    match = _OFF.search(statement)
    if match is not None:
        return match["name"].lower()
    return "lock_timeout" if _ENDLESS.search(statement) else ""
