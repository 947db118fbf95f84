"""Recognize R code that only checks a package."""

import re

_MAX_SIZE = 2000
_COMMENT = re.compile(r"(?m)^[ \t]*#.*")
_SPACE = re.compile(r"\s+")
_LITERAL = r'(?:"[\w./=-]*"|TRUE|FALSE|\d+)'
_ARGUMENT = rf"(?:[\w.]+=)?(?:{_LITERAL}|c\({_LITERAL}(?:,{_LITERAL})*\))"
_ARGUMENTS = rf"{_ARGUMENT}(?:,{_ARGUMENT})*"
_CHECK = re.compile(rf"(?:options\({_ARGUMENTS}\);?)*(?:devtools::check|rcmdcheck::rcmdcheck)\(({_ARGUMENTS})\);?")
_FAILS = re.compile(r'\berror_on="(?:error|note|warning)"')
"""By default, `rcmdcheck` only prints the errors."""
_SKIPS_TESTS = re.compile(r"--no-(?:install|tests)|--install=")


def find_r_checks(code: str) -> list[str]:
    """Return the checks whose failure ends the code with an error. Return [] if the code does anything else, or
    computes an argument."""
    if len(code) > _MAX_SIZE:
        return []
    call = _CHECK.fullmatch(_SPACE.sub("", _COMMENT.sub("", code)).replace("'", '"'))
    if call is None or not _FAILS.search(call[1]):
        return []
    return ["build"] if _SKIPS_TESTS.search(call[1]) else ["build", "tests"]
