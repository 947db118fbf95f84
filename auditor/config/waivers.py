"""Check `waivers` in `auditor.yaml`. Whether a waiver is valid depends on the day and the results of the audit."""

import re
from collections.abc import Sequence
from typing import get_args

from auditor.config import baseline
from auditor.config.shared_entries import expand_entries
from auditor.model.configuration import REGISTER, WaiverEntry, WaiverSpec
from auditor.model.place import At
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.yaml import Node

ACCOUNT_NAME = re.compile(r"[A-Za-z0-9_*?\[\]-]+")
ACCOUNT_HINT = "Use the login of the account. The login of a GitHub App ends in `[bot]`."
_BOT_HINT = "To waive only the changes of a bot, use `authors` or `approvers`, alone or with one of them."


def check_waivers(declared: Sequence[WaiverEntry], root: Node, source: str) -> list[WaiverSpec]:
    """Return the waivers with their locations. `source`: ID of the file. Raises Mismatch."""
    checked = []
    for values, node in expand_entries("waivers", declared, root):
        waiver = WaiverSpec(**values, at=At(source=source, line=node.line, column=node.column, pointer=node.pointer))
        if waiver.control == REGISTER:
            _check_for_register(waiver, node)
        _check(waiver, node)
        checked.append(waiver)
    return checked


def _check(waiver: WaiverSpec, node: Node) -> None:
    if not waiver.approvers and "approvers" in node.keys:
        raise Mismatch("`approvers` is empty", node, "List the programs whose approval you accept.")
    is_limited = waiver.subject or waiver.subjects or waiver.authors or waiver.approvers
    if (waiver.subject and waiver.subjects) or not is_limited:
        raise Mismatch("a waiver requires either `subject` (exact) or `subjects` (patterns)", node, _BOT_HINT)
    for account in (*node.children("authors"), *node.children("approvers")):
        if not ACCOUNT_NAME.fullmatch(account.text):
            raise Mismatch(f"`{account.text}` is not a valid account name", account, ACCOUNT_HINT)
    baseline.check_extent(waiver, node)
    if waiver.expires and not baseline.is_date(waiver.expires):
        message = f"expires must be a date such as 2027-06-30, not `{waiver.expires}`"
        raise Mismatch(message, node.get("expires") or node)


def _check_for_register(waiver: WaiverSpec, node: Node) -> None:
    from auditor.model.register import TestName

    if not waiver.subject or node.keys.keys() & {"subjects", "authors", "approvers", "count", "amount"}:
        message = f"a waiver for `{REGISTER}` names one change in `subject`, and only `items` can limit it"
        raise Mismatch(message, node, "Run `auditor waive` with the name of the change, such as `my-org/shop#47`.")
    for item in node.children("items"):
        if item.text not in get_args(TestName):
            raise Mismatch(f"the register has no test `{item.text}`", item, f"Use {', '.join(get_args(TestName))}.")
