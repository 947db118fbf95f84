"""Find secrets by their format: well-known tokens, private keys, and credentials in URLs and HTTP headers."""

import re
from bisect import bisect
from collections.abc import Iterator

from auditor.readers.text.redact.parts import find_parts, group_parts
from auditor.readers.text.redact.values import Span, literal_parts
from auditor.readers.text.regex import join_alternatives

_TOKENS = {
    "gh": r"gh[pousr]_[A-Za-z0-9]{20,}",
    "github_pat_": r"github_pat_\w{20,}",
    "gl": r"gl(?:pat|dt|rt|ptt|cbt|oas|agent)-[\w.-]{16,}|gl(?:sa|c)_[\w=]{30,}",  # GitLab, Grafana
    "gnk_": r"gnk_(?:sa_)?[A-Z2-7a-z]{16,}",  # gocdnext
    "xox": r"xox[abeprs]-[A-Za-z0-9-]{10,}",  # Slack
    "xapp-": r"xapp-\d-[A-Za-z0-9-]{10,}",
    "AKIA": r"AKIA[A-Z0-9]{16}",  # AWS
    "ASIA": r"ASIA[A-Z0-9]{16}",
    "AIza": r"AIza[\w-]{35}",  # Google
    "ya29.": r"ya29\.[\w.-]{20,}",
    "GOCSPX-": r"GOCSPX-[\w-]{20,}",
    "eyJ": r"eyJ[\w-]{8,2048}\.[\w-]{8,4096}\.[\w-]{8,}",  # JSON Web Token
    "npm_": r"npm_[A-Za-z0-9]{36}",
    "pypi-": r"pypi-AgE[\w-]{20,}",
    "rubygems_": r"rubygems_[0-9a-f]{48}",
    "dckr_": r"dckr_(?:pat|oat)_[\w-]{20,}",
    "sk_": r"sk_(?:live|test)_[A-Za-z0-9]{16,}",  # Stripe
    "rk_": r"rk_(?:live|test)_[A-Za-z0-9]{16,}",
    "whsec_": r"whsec_[A-Za-z0-9]{24,}",
    "sk-": r"sk-(?<![A-Za-z0-9]sk-)(?:(?:proj|ant|svcacct)-[\w-]{20,}|[A-Za-z0-9]{32,})",  # language models
    "hf_": r"hf_[A-Za-z0-9]{34,}",
    "SG.": r"SG\.[\w-]{20,64}\.[\w-]{30,}",  # SendGrid
    "hv": r"hv[sbr]\.[\w-]{24,}",  # Vault
    ".atlasv1.": r"\.atlasv1\.[\w=-]{30,}",  # HCP Terraform
    "_v1_": r"do[opr]_v1_[0-9a-f]{64}",  # DigitalOcean
    "fm2_": r"fm2_[\w+/=]{40,}",  # Fly.io
    "sq": r"sq[apu]_[0-9a-f]{40}",  # SonarQube
    "sntry": r"sntry[su]_[\w+/=]{40,}",  # Sentry
    "pul-": r"pul-[0-9a-f]{40}",  # Pulumi
    "tskey-": r"tskey-[a-z]+-[\w-]{20,}",  # Tailscale
    "AGE-SECRET-KEY-": r"AGE-SECRET-KEY-1[A-Z0-9]{20,}",
    "://hooks.slack.com/": r"https://hooks\.slack\.com/(?:services|workflows|triggers)/[\w/]{10,}",
    "/api/webhooks/": r"https://discord(?:app)?\.com/api/webhooks/\d+/[\w-]{10,}",
    "/integrations/deploy/": r"(?<=/integrations/deploy/)\w{10,}/\w{8,}",  # Vercel
    "/build_hooks/": r"(?<=/build_hooks/)[0-9a-f]{20,}",  # Netlify
    "/webhooks/": r"(?<=/webhooks/)[0-9a-f]{8}-[0-9a-f-]{27}",  # Portainer
    "/webhookb2/": r"/webhookb2/[\w@/-]{20,}",  # Microsoft Teams
    "api.telegram.org": r"/bot\d{6,12}:[\w-]{30,}",
}
"""Text that a token contains -> its pattern. Searching for the text first is much faster."""
_PATTERNS = {text: re.compile(pattern) for text, pattern in _TOKENS.items()}
_GROUPS = group_parts(_TOKENS)
_SEARCHES = list(zip(map(re.compile, _GROUPS), _GROUPS.values(), strict=True))
_ANY_TOKEN = re.compile(join_alternatives(_TOKENS))
_SHORTEST_TOKEN = 14
_PRIVATE_KEY = re.compile(
    r"-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----"
    r"(?:(?:(?!-----)[\s\S]){0,20000}-----END [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)?-----"
    r"|(?:(?:\s|\\[nr]){1,80}[A-Za-z0-9+/=]{16,})+)"  # or a key that is cut off
)
_PUBLIC_KEY = re.compile(r"-----BEGIN (PUBLIC KEY|CERTIFICATE)-----(?>[\sA-Za-z0-9+/=]|\\n)*+-----END \1-----")
_URL_LOGIN = re.compile(
    r"://(?P<login>[\w.%+-]{0,100}:(?![\d$]|//)(?:[^\s'\"`\\/,]|/(?!/)){1,200}(?=@[\w.-]+[:/])|[^\s/'\"`\\]{1,512})"
    r"@(?!sha\d+:)"
)
"""The first form allows `/` in the password. `docker://node:22@sha256:DIGEST` has no login."""
_VALUE = r"(?P<value>[\w%+/=.~-]+)"
_PARAMETER = f"(?:key|sig|signature|x-amz-signature|x-goog-signature|code)={_VALUE}"
_IN_LOWER_CASE = [
    ("?", re.compile(rf"\?{_PARAMETER}")),
    ("&", re.compile(f"&{_PARAMETER}")),
    ("bearer ", re.compile(rf"bearer +{_VALUE}")),
    ("basic ", re.compile(rf"basic +{_VALUE}")),
]
"""Parameters of URLs and schemes of HTTP, after which a random value is a secret."""


def find(text: str, lower: str, lines: str, lower_lines: str) -> Iterator[Span]:
    """Yield the secrets with a known format. `lines`: the distinct lines. `lower`, `lower_lines`: in lower case."""
    if "@" in text and "://" in text:
        for match in _URL_LOGIN.finditer(text):
            yield from _find_in_login(text, *match.span("login"))
    if len(text) < _SHORTEST_TOKEN:
        return
    for part in find_parts(lines, _SEARCHES):
        if _PATTERNS[part].search(lines):
            yield from (match.span() for match in _PATTERNS[part].finditer(text))
    if "PRIVATE KEY" in lines:
        yield from (match.span() for match in _PRIVATE_KEY.finditer(text))
    for part, pattern in _IN_LOWER_CASE:
        for match in pattern.finditer(lower) if part in lower_lines and pattern.search(lower_lines) else ():
            yield from literal_parts(text, *match.span("value"), is_certain=False)


def may_contain_token(name: str) -> bool:
    """Return False if a short text cannot contain a well-known token."""
    return len(name) >= _SHORTEST_TOKEN and _ANY_TOKEN.search(name) is not None


def without_public_keys(text: str, spans: list[Span]) -> list[Span]:
    """Return the spans that are not a part of a public key or a certificate, which are evidence."""
    public = [match.span() for match in _PUBLIC_KEY.finditer(text)] if spans and "-----BEGIN " in text else []
    return [
        (start, end)
        for start, end in spans
        if not (index := bisect(public, (start + 1,))) or end > public[index - 1][1]
    ]


def _find_in_login(text: str, start: int, end: int) -> Iterator[Span]:
    """Yield `USER:PASSWORD` or `TOKEN`, unless it is a reference. A password can contain `@`."""
    separator = text.find(":", start, end)
    if "@" in text[start : max(separator, start)]:  # `git@host:repository@ref`
        separator, end = -1, text.index("@", start)
    password = [*literal_parts(text, separator + 1, end, is_certain=True)] if separator >= 0 else []
    if password == [(separator + 1, end)]:
        yield start, end
    else:
        yield from password
        yield from literal_parts(text, start, end if separator < 0 else separator, is_certain=False)
