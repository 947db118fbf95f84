"""Texts that users read contain standard terms: a private word, and what to write instead, is one line below."""

import re

import pytest

from auditor.policy.frameworks import frameworks
from tests import auditing
from tests.helpers import sources

ROOT = auditing.ROOT
INSTEAD = {
    r"mend(s|ed|ing)?": "fix",
    r"remed(y|ies)": "fix",
    r"put(s)? right": "fix",
    r"hand(s|ed)? on": "output, pass",
    r"(one's|its) own images?": "first-party image",
    r"moving tags?": "mutable tag",
    r"whoever|whosoever": "anyone who, a person who",
    r"nobody": "no one, or name what is missing",
    r"somebody": "someone, or name the role",
    r"(a |as )strangers?": "anonymously, third party",
    r"let(s)? (in|off)": "admit, allow to bypass",
    r"falls? short": "failed, and the reason",
    r"ways? (in(?! which)|to production)": "cloud trust policy, pipeline",
    r"lasting": "long-lived",
    r"(is|are|was|were) (not )?asked": "is evaluated, is read",
    r"(is|are|was|were) (not )?judged": "is evaluated",
    r"says? (it|so|nothing|which)": "contains, shows, states",
    r"come(s)? of": "result",
    r"acts? on production": "changes production",
    r"quorums?": "required approvals",
    r"votes?": "approval",
    r"in force": "active, effective",
    r"not there": "missing",
    r"by digest alone": "only by digest",
}
"""Regular expression of a word that the glossary replaces -> what replaces it."""
PRIVATE = re.compile(r"(?<![\w.`/-])(" + "|".join(INSTEAD) + r")(?![\w`/-])", re.IGNORECASE)
REGO = re.compile(r'#.*|"[^"\n]* [^"\n]*"')
"""Comments and messages."""
QUOTED = re.compile(r"```.*?```|`[^`\n]*`|^ {4,}[^\n]*$|https?://\S+", re.DOTALL | re.MULTILINE)
DOCUMENTS = [
    path
    for pattern in ("*.md", "docs/**/*.md", "fixtures/traps/*.md", "policies/*.md", "reports/*.md")
    for path in sorted(ROOT.glob(pattern))
]


def private(text: str) -> list[str]:
    """The private words outside of code."""
    return [match[0] for match in PRIVATE.finditer(QUOTED.sub(" ", text))]


FIXED = frozenset({"in force", "not there"})
"""Values in data, which programs and policies compare."""


@pytest.mark.parametrize("path", DOCUMENTS, ids=lambda path: str(path.relative_to(ROOT)))
def test_documentation_contains_standard_terms(path):
    assert private(path.read_text(encoding="utf-8")) == []


def test_messages_contain_standard_terms():
    found = [
        f"{path}:{line}: {words}"
        for path, module in sources.modules().items()
        for line, text in module.strings
        if " " in text.strip() and text not in FIXED and (words := private(text))
    ]
    assert found == []


def test_policies_contain_standard_terms():
    """METADATA, messages and comments."""
    found = [
        f"{path.relative_to(ROOT)}: {words}"
        for path in sorted((ROOT / "policies").rglob("*.rego"))
        if not path.name.endswith("_test.rego")
        and (words := private("\n".join(set(REGO.findall(path.read_text())) - {'"in force"'})))
    ]
    assert found == []


def test_clauses_of_frameworks_contain_standard_terms():
    found = [
        f"{name} {clause}: {words}"
        for name, framework in frameworks().items()
        for clause, entry in framework.clauses.items()
        if (words := private(entry.text))
    ]
    assert found == []


def test_a_private_word_is_found():
    """Also at the start of a sentence; not in code, and not as a part of another word."""
    assert private("    mend\n\nMend it, or `mend` it. Recommend it.") == ["Mend"]
