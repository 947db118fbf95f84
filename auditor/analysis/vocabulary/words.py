"""Split names into words, and search them for the groups of words in the YAML files of this package."""

import re
from collections.abc import Mapping

from msgspec import Struct

from auditor.readers.text.text_cache import cache_by_text

_WORD = re.compile(r"e2e|E2E|i18n|[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
_BOUNDARY = re.compile(r"(?<=[a-z])(?=[A-Z])|[^A-Za-z0-9]+")
_TRANSLATIONS = {
    "deploy": "bereitstell(?:en|ung)|mise[ _-]en[ _-]ligne|d[eé]ploiement|déployer|desplegar|despliegue|implantar|деплой|デプロイ|部署|배포",
    "nonprod": "n[aã]o[ _-]produ[cç][aã]o|非生产|非本番",
    "preprod": "pré-?prod(?:uction|ução)?|pre-?producci[oó]n|预生产|预发布",
    "production": "producci[oó]n|produ[cç][aã]o|productie|produksjon|produktion|produzione|本番|生产(?!者)|正式环境|운영(?! ?체제)",
    "staging": "abnahme|homologação|homologation|recette|ステージング|測試環境|测试环境|검증 ?환경|스테이징",
    "development": "desarrollo|desenvolvimento|開発環境|开发环境|개발 ?(?:서버|환경)",
}
_FOREIGN_WORD = re.compile(
    "(?i)(?<![a-z])(?:" + "|".join(f"(?P<{word}>{pattern})" for word, pattern in _TRANSLATIONS.items()) + ")(?![a-z])"
)


def split_words(text: str) -> list[str]:
    """Return the words of a text in lowercase. `shop-prod`, `shopProd` and `SHOP_PROD2` have the same words."""
    return [word.lower() for word in _WORD.findall(text)]


@cache_by_text
def normalize(name: str) -> str:
    """Return a name such as `apiToken` or `api-token` as `API_TOKEN`."""
    return _BOUNDARY.sub("_", name).upper()


def translate(text: str) -> str:
    """Return a text with the English word in place of each known word of another language."""
    return _FOREIGN_WORD.sub(lambda match: f" {match.lastgroup} ", text)


def _mark_boundaries(text: str) -> str:
    """Return a text in the form in which groups list their words: `^_API_TOKEN_$` for `api_token`."""
    return f"^_{text.upper()}_$"


class Condition(Struct, frozen=True, forbid_unknown_fields=True):
    """Words of a group that count only in some names."""

    words: list[str]
    then: list[str] = []
    """One of these must follow directly."""
    ignored: list[str] = []
    """Longer words that contain one of `words`, but do not count."""
    unless: list[str] = []
    """None of these may occur anywhere in the name."""

    def holds(self, marked: str) -> bool:
        """Return whether a text from `_mark_boundaries` meets the condition."""
        if not any(word in marked for word in self.words) or any(word in marked for word in self.unless):
            return False
        for word in self.ignored:
            marked = marked.replace(word, "_")
        return any(word + ending in marked for word in self.words for ending in self.then or [""])


class WordGroups:
    """Named groups of words in uppercase, which also count inside longer words, as `DOCKER` does in `DOCKERHUB_TOKEN`.

    `_` stands for the start or end of a word, `^_` for the start of the text, and `_$` for its end. Only
    underscores separate words, so `other/github-action` has no word `_GITHUB_`. For other separators, use `normalize`.
    """

    def __init__(self, groups: Mapping[str, list[str | Condition]]) -> None:
        self._groups = groups

    def occur_in(self, text: str, *groups: str) -> bool:
        """Return whether a text contains a word of one of the groups."""
        marked = _mark_boundaries(text)
        entries = (entry for group in groups for entry in self._groups[group])
        return any(entry in marked if isinstance(entry, str) else entry.holds(marked) for entry in entries)

    def remove_from(self, text: str, *groups: str) -> str:
        """Return a text in uppercase, without the words of the groups that have no condition."""
        marked = _mark_boundaries(text)
        for entry in (entry for group in groups for entry in self._groups[group] if isinstance(entry, str)):
            marked = marked.replace(entry, "_")
        return marked.strip("^_$")
