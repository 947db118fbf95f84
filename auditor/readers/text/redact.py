"""Remove secrets from text before it is shown or stored: well-known tokens, private keys, and values of keys such as
`password`."""

from __future__ import annotations

import re

from auditor.readers.text.regex import compile_lazily

MARK = "[redacted]"

_TOKENS = compile_lazily(
    r"gh[pousr]_[A-Za-z0-9]{20,255}|github_pat_[A-Za-z0-9_]{20,255}|glpat-[A-Za-z0-9_-]{16,64}"
    r"|gnk_(?:sa_)?[A-Z2-7a-z]{16,128}|xox[abprs]-[A-Za-z0-9-]{10,255}"
    r"|(?:AKIA|ASIA)[A-Z0-9]{16}|AIza[A-Za-z0-9_-]{35}|eyJ[A-Za-z0-9_-]{8,2048}\.[A-Za-z0-9_-]{8,4096}\.[A-Za-z0-9_-]{8,1024}"
    r"|https://hooks\.slack\.com/services/[A-Za-z0-9/]{10,200}"
)
_PRIVATE_KEY = compile_lazily(
    r"-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY-----.{0,20000}?-----END [A-Z0-9 ]{0,40}PRIVATE KEY-----", re.DOTALL
)
_LINE_BREAK = compile_lazily("\r\n|[\n\r\x85\u2028\u2029]")
_USERINFO = compile_lazily(r"://[^\s/@:'\"]{0,256}:[^\s/@'\"$]{1,256}@")
# The expression begins with a set of first letters, because searching for a list of words is slow.
_SECRET_VALUE = compile_lazily(
    r"(?P<key>[psatc](?:(?<=p)assword|(?<=p)asswd|(?<=s)ecret|(?<=t)oken|(?<=p)rivate[_-]?key"
    r"|(?<=a)pi[_-]?key|(?<=c)redentials?)\b[\"']?\s{0,8}[:=]\s{0,8})"
    r"(?P<quote>[\"']?)(?P<value>[^\s\"'${},\[\]#|>][^\s\"'$]{7,400})",
    re.IGNORECASE,
)


def remove_secrets(value: str) -> str:
    """Replace the secrets in a text, and keep its line breaks. References such as ${TOKEN} are not secrets and
    remain."""
    value = _PRIVATE_KEY.sub(_replace_key, value)
    value = _TOKENS.sub(MARK, value)
    value = _USERINFO.sub(f"://{MARK}@", value)
    return _SECRET_VALUE.sub(lambda match: match["key"] + match["quote"] + MARK, value)


def _replace_key(match: re.Match[str]) -> str:
    """Replace a private key, and keep its line breaks."""
    return MARK + "".join(_LINE_BREAK.findall(match[0]))
