"""Git tags that name a commit, a build or a deployment instead of a version."""

import re
from collections.abc import Collection

from msgspec import Struct

from auditor.analysis.vocabulary.stages import OTHER_STAGE_WORDS, PRODUCTION_WORDS
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "releases.yaml")
_DEPLOYMENTS = _LISTS.words("deployment_words") | PRODUCTION_WORDS
_BACKUPS = _LISTS.words("backup_words")
_COMMIT = re.compile(r"(?P<of>(?:.*[^0-9A-Za-z])?)(?P<commit>[0-9a-f]{7,40})")
_NUMBER = re.compile(r"\d+|(?:19|20)\d\d(?:0[1-9]|1[0-2])(?:[0-2]\d|3[01])\d{0,6}[a-f]")
"""A number, or a date with a letter, such as `20260128b` for the second release of a day."""
_MONTH = (
    r"(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?"
    r"|(?:nov|dec)(?:ember)?)"
)
_DATE = re.compile(rf"(?i)(?:\d{{1,4}}[._-]?)?(?<![a-z]){_MONTH}[._-]?\d[\d._-]*$")
_WORD = re.compile(r"[a-z]+")


class OtherTag(Struct, frozen=True):
    """A tag without a version. `commit`: it contains a commit ID; `own`: it marks a deployment of this repository."""

    commit: bool
    own: bool


def find_other_tags(tags: Collection[str], components: Collection[str]) -> dict[str, OtherTag]:
    """Return the tags that name a commit, a build or a deployment.

    A number, or a date with a letter, is a commit ID only if another tag with the same prefix has a commit ID with
    letters.
    """
    commits = {tag: match for tag in tags if (match := _COMMIT.fullmatch(tag)) is not None}
    series = {
        match["of"]
        for match in commits.values()
        if re.search(r"\d", match["commit"]) and _NUMBER.fullmatch(match["commit"]) is None
    }
    other_tags = {}
    dated = []
    for tag in tags:
        match = commits.get(tag)
        by_commit = match is not None and (match["of"] in series or _NUMBER.fullmatch(match["commit"]) is None)
        prefix = (match["of"] if match is not None and by_commit else re.split(r"\d", tag, maxsplit=1)[0]).lower()
        words = set(_WORD.findall(prefix))
        if by_commit or words & (_DEPLOYMENTS | OTHER_STAGE_WORDS):
            other_tags[tag] = OtherTag(
                by_commit, not words & OTHER_STAGE_WORDS and _names_component(prefix, components)
            )
        elif (date := _DATE.search(tag)) and _names_component(tag[: date.start()].lower(), components):
            dated.append(tag)
    return other_tags | dict.fromkeys(dated, OtherTag(False, len(dated) > 1))  # one tag shows no release process


def names_test_environment(tag: str) -> bool:
    """Return whether a tag contains a word such as `staging`."""
    return not OTHER_STAGE_WORDS.isdisjoint(_WORD.findall(tag.lower()))


def names_backup(tag: str) -> bool:
    """Return whether a tag contains a word such as `backup`, and no version, which a component of this name has."""
    return not _BACKUPS.isdisjoint(_WORD.findall(tag.lower())) and re.search(r"\d\.\d", tag) is None


def _names_component(prefix: str, components: Collection[str]) -> bool:
    """Return whether the prefix of a tag contains only names of components and words for deployments."""
    for component in components:
        prefix = re.sub(rf"(?<![a-z0-9]){re.escape(component)}(?![a-z0-9])", "", prefix)
    return set(_WORD.findall(prefix)) <= _DEPLOYMENTS | {"v", "r", "g", "release", "releases"}
