"""Keyless identities, and whether they match more certificates than intended.

In Kyverno, `subject` and `subjectRegExp` are alternatives, but `issuer` and `issuerRegExp` must both match. Only in a
ClusterPolicy of the default type, `*` in subject and issuer is a wildcard. Regular expressions are not anchored (read
at v1.19).
"""

import re

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collectors.kubernetes.patterns.automata import matches
from auditor.collectors.kubernetes.patterns.regexps import globs, is_unanchored, search_globs
from auditor.model.facts.kubernetes import Identity
from auditor.readers.text.yaml import Node
from auditor.words import join_words

_REPOSITORY = re.compile(r"^https://(?P<host>[a-z0-9.-]{1,100})/(?P<path>[^@]*)(?:@(?P<ref>.*))?$", re.DOTALL)
_CODE_HOST = re.compile(r"(?:^|\.)(?:git|ghe)[a-z0-9-]{0,60}\.")
_ENDS_OPEN = re.compile(r"^[^*]*\.ya?ml\*+$")
"""Matches the path of one workflow with a wildcard in place of its ref."""
_NAMED_REPOSITORIES = re.compile(r"^(https://[^/*]+/[^/*]+/)(?=[^/]*[A-Za-z0-9]{2})[^/@]+(/\.github/workflows/.*@)")
"""Matches a subject whose repository has a literal part in its name, such as `shop-*`."""
_VARIABLE = re.compile(r"\{\{|\$[{(]")
_SPECIAL = re.compile(r"[?\[\]{}\\]")
_ANY = "\x01"
"""Stands for any name: only a pattern that matches every name matches it."""
_REFS = {
    "branch": f"refs/heads/{_ANY}",
    "tag": f"refs/tags/{_ANY}",
    "pull request": f"refs/pull/{_ANY}/merge",
    "commit": _ANY,
}


def identity(node: Node) -> Identity:
    """Return the identity in a `keyless` mapping, or in an entry of `identities`."""

    def text(key: str) -> str:
        return node.text_at(key).strip()

    return make_identity(
        text("issuer"),
        text("issuerRegExp") or text("issuerRegexp"),
        text("subject"),
        text("subjectRegExp") or text("subjectRegexp"),
    )


def make_identity(issuer: str, issuer_regexp: str, subject: str, subject_regexp: str) -> Identity:
    """Return the identity that these four values describe."""
    patterns = [subject, *globs(subject_regexp)] if not subject_regexp or globs(subject_regexp) else ["*"]
    by_name = any("*" in pattern for pattern in patterns) and all(map(_is_narrow_in_each_repository, patterns))
    return Identity(
        issuer=issuer,
        issuer_regexp=issuer_regexp,
        subject=subject,
        subject_regexp=subject_regexp,
        wide=_first_reason(_wide_issuer(issuer, issuer_regexp), _wide_subject(subject, subject_regexp)),
        selects_repositories=True if by_name and _wide_issuer(issuer, issuer_regexp) == "" else UNSET,
    )


def _is_narrow_in_each_repository(subject: str) -> bool:
    """Return whether a subject accepts one workflow at certain tags or branches, in one repository or in those of one
    owner that have a certain part in their name."""
    return not _wide_glob(_NAMED_REPOSITORIES.sub(r"\1name\2", subject, count=1))


def _first_reason(*reasons: str | None) -> str | None:
    """Return the first reason. If there is none, return None if a value is unknown, otherwise ""."""
    return next((reason for reason in reasons if reason), None if None in reasons else "")


def _wide_issuer(issuer: str, regexp: str) -> str | None:
    if not issuer and not regexp:
        return "No issuer is set, so certificates from every issuer are accepted."
    if issuer and "*" not in issuer:
        return ""
    if issuer and not regexp:
        return f"The issuer `{issuer}` matches several issuers."
    return _wide_regexp("issuer", regexp)


def _wide_subject(subject: str, regexp: str) -> str | None:
    if not subject and not regexp:
        return "No subject is set, so every identity of the issuer is accepted."
    return _first_reason(_wide_glob(subject), _wide_regexp("subject", regexp) if regexp else "")


def _wide_glob(subject: str) -> str:
    if "*" not in subject:
        return ""
    accepted = _accepted_identities(subject)
    return f"The subject `{subject}` accepts {accepted}." if accepted else ""


def _accepted_identities(subject: str) -> str:
    """Return which identities a subject with a wildcard accepts. "" if it accepts one workflow or project at certain
    tags or branches."""
    if not subject.strip("*"):
        return "every identity of the issuer"
    match = _REPOSITORY.match(subject)
    if match is None or not (_CODE_HOST.search(match["host"]) or "@refs/" in subject or "/.github/" in subject):
        return "several identities"
    owner, name = [*match["path"].split("/"), ""][:2]
    if "*" in owner:
        return f"repositories of {'any owner' if owner == '*' else f'all owners that match `{owner}`'}"
    if "*" in name:
        return f"every repository of `{owner}`" + ("" if name == "*" else f" that matches `{name}`")
    if match["ref"] is None and _ENDS_OPEN.search(match["path"]):
        return _accepted_refs("*")
    if "*" in match["path"]:
        return "several identities" if "gitlab" in match["host"] else f"several workflows of `{owner}/{name}`"
    return _accepted_refs(match["ref"] or "")


def _accepted_refs(ref: str) -> str:
    """Return the kinds of ref for which a workflow is accepted, "" if they are only tags or certain branches."""
    kinds = [kind for kind, name in _REFS.items() if matches(ref, name)]
    if "commit" in kinds:  # includes commits of pull requests
        kinds.remove("pull request")
    if kinds in ([], ["tag"]):
        return "runs for pull requests" if ref.startswith("refs/pull/") else ""
    return f"runs for any {join_words(kinds, 'or')}"


def _wide_regexp(field: str, regexp: str) -> str | None:
    matched = globs(regexp)
    if not matched:
        reason = (
            f"The {field} expression `{regexp}` also matches longer values, because it is not anchored at both ends."
        )
        return reason if is_unanchored(regexp) else None
    if "*" in matched or "" in matched:
        return f"The {field} expression `{regexp}` matches every {field}."
    if field == "issuer":
        return (
            f"The issuer expression `{regexp}` matches several issuers." if any("*" in glob for glob in matched) else ""
        )
    return next((reason for glob in matched if (reason := _wide_glob(glob))), "")


def without_wildcards(value: Identity) -> Identity:
    """Return the identity as an admission controller without wildcards reads it. A `*` in issuer or subject is
    literal."""
    wide = _first_reason(
        "" if value.issuer else _wide_issuer("", value.issuer_regexp),
        "" if value.subject else _wide_subject("", value.subject_regexp),
    )
    return replace(value, wide=wide)


def listed_matches(regexp: str) -> list[str]:
    """Return all texts that an anchored expression matches, [] if their number is not limited."""
    matched = globs(regexp)
    return [] if any("*" in glob for glob in matched) else matched


def split_identity(value: Identity, *, literally: bool = False) -> tuple[Identity, ...]:
    """Return one identity for each text that the expressions match. `literally`: the admission controller has no
    wildcards."""
    issuers = listed_matches(value.issuer_regexp) if value.issuer in {"", *listed_matches(value.issuer_regexp)} else []
    issuer_pairs = [(issuer, "") for issuer in ([value.issuer] if value.issuer in issuers else issuers)] or [
        (value.issuer, value.issuer_regexp)
    ]
    subjects = [(value.subject, "")] if value.subject else []
    if value.subject_regexp:
        subjects += [(text, "") for text in listed_matches(value.subject_regexp)] or [("", value.subject_regexp)]
    identities = dict.fromkeys(
        make_identity(*issuer, *subject) for issuer in issuer_pairs for subject in subjects or [("", "")]
    )
    return tuple(_add_patterns(without_wildcards(each) if literally else each, literally) for each in identities)


def _add_patterns(value: Identity, literally: bool) -> Identity:
    """Return an identity that has either a subject or an expression, with the patterns of its subjects."""
    patterns = [value.subject] if value.subject else search_globs(value.subject_regexp)
    if not patterns or _VARIABLE.search(value.subject) or "{{" in value.subject_regexp:
        return replace(value, patterns=[], is_unread=True)
    if literally and "*" in value.subject + value.issuer:
        return replace(value, patterns=[])
    return replace(value, patterns=[_SPECIAL.sub("*", pattern) for pattern in patterns])
