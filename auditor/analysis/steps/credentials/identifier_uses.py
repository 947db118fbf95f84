"""Recognize from its place in a command that a secret only names something, such as a host, an image or a table."""

import re
from collections.abc import Iterable

VALUE = "\ue020"
"""Replaces the references to the secret in a word."""
OTHER_VALUE = "0"
"""Replaces all other references."""
_MAX_WORD = 500
_NAME_OPTION = re.compile(
    r"--(?:[\w-]+-(?:email|id|name|server)|account|app|application|bucket|cluster|(?:kube-)?context|domain|email"
    r"|environment|host|hostname|image|name|namespace|org|project|region|registry|role|server|services?|space|stack"
    r"|stage|table|tag|username)"
)
_KEY_OPTION = re.compile(r"(?i)^-[pPHu]$|auth|bearer|cred|key|pass|pwd|secret|token")
_PART = rf"[\w.{VALUE}-]"
_HOST = rf"{_PART}+(?::[\d{VALUE}]+)?"
_PATH = rf"[\w./{VALUE}-]*"
_IDENTIFIER = re.compile(
    rf"arn:[\w.:/*{VALUE}-]+"
    rf"|(?:(?:s3|gs|oci|docker)://|[.~]?/){_PATH}"  # a bucket or a file
    rf"|{_HOST}/{_PATH}(?:[:@][\w.:{VALUE}-]+)"  # an image with a tag or digest
    rf"|(?:{_PART}+\.)?(?:pkg\.dev|(?:azurecr|docker|gcr|ghcr|quay)\.io)/{_PATH}(?:[:@]\{{\}})?"  # in a known registry
    rf"|[\w.-]+@{_PART}+(?::~?{_PATH})?"  # a server
    rf"|[a-z][a-z0-9-]{{2,}}-{VALUE}[a-z0-9-]*|{VALUE}-[a-z][a-z0-9-]+"  # an application
    rf"|{VALUE}/(?:api|v\d+|health\w*)(?:[/?][^{VALUE}]*)?"  # the address of an API
    # A host. The path of a URL can contain a token.
    rf"|(?:[a-z+]+://(?:[^/@{VALUE}]*@)?{_HOST}|{_PART}+\.[a-z]{{2,}}(?::\d+)?)(?:/[^{VALUE}]*)?"
)
_ASSIGNMENT = re.compile(r"([\w.-]+)=(.*)")


def is_only_identifier(words: Iterable[str]) -> bool:
    """Return whether `VALUE` occurs in the words of a command, and each time in a name or an address."""
    before, found, is_login = "", False, False
    for word in (word.strip("\"';") for word in words):
        if VALUE in word:
            if len(word) > _MAX_WORD or not _is_identifier(word, before, is_login=is_login):
                return False
            found = True
        before, is_login = word, is_login or word == "login" or _KEY_OPTION.fullmatch(word) is not None
    return found


def _is_identifier(word: str, before: str, *, is_login: bool) -> bool:
    option = before if before.startswith("-") or before.endswith(":") or before.lower() == "bearer" else ""
    while assignment := _ASSIGNMENT.fullmatch(word):
        if _KEY_OPTION.search(assignment[1]):
            return False
        option, word = assignment[1], assignment[2].strip("\"'")
    if before in {"bash", "service", "sh"} and not (option or is_login):  # the name of a script or service
        return True
    if _NAME_OPTION.fullmatch(option):
        return ":" not in word or not option.startswith("--user")
    return not _KEY_OPTION.search(option) and _IDENTIFIER.fullmatch(word) is not None
