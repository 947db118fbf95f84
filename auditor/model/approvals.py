"""Compare the names and reasons that people write in waivers, confirmations and reviews."""

import unicodedata

PENDING = frozenset({"pending", "pendingapproval", "pendingreview", "tbc", "tobeconfirmed"})
PLACEHOLDERS = frozenset({"", "na", "none", "nobody", "tbd", "todo", "unknown", *PENDING})
"""Placeholders for a name or reason that is still missing."""
EXAMPLE_VALUES = frozenset({"APPROVER", "REASON", "REQUESTER"})
"""Placeholders in the waivers that fixes show. Only capitals count, because an account can be named `approver`."""
PEOPLE_FAULTS = ("names a leaver", "names an unknown person")
"""States of a waiver or confirmation whose requester or approver is no current person of the organization."""


def person(written: str) -> tuple[str, str]:
    """Return the name and the email domain of a person in a comparable form. The domain is "" if there is none.
    `@Dana.Roe`, `Dana Roe`, `https://github.com/dana-roe` and `Dana <dana.roe+audit@example.com>` have the same
    name."""
    text = unicodedata.normalize("NFKC", written).lower().rpartition("<")[2].strip(" @>/")
    name, _, domain = text.partition("@")
    name = name.rpartition("/")[2] if "://" in name else name.removeprefix("mailto:")
    return keep_letters(name.partition("+")[0]), domain


def keep_letters(text: str) -> str:
    """Return the letters and digits of a text, in lowercase."""
    return "".join(filter(str.isalnum, text.lower()))


def is_placeholder(written: str) -> bool:
    """Return whether a reason or name is only a placeholder, such as `tbd`."""
    return written.strip() in EXAMPLE_VALUES or not {keep_letters(written), person(written)[0]}.isdisjoint(PLACEHOLDERS)
