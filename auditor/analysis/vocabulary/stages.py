"""Determine from the name of a namespace, environment or branch whether it is production, staging or another
environment. `stages.yaml` has the words. Only whole words count: `product` and `delivery` have no meaning.

- A word for production names another environment after `pre`, `non`, `no` or `not` (`pre-prod`), and before `like`.
- If a name contains both, the last word counts: `review-prod` and `stage-live` are production. `prod-preview` is
  therefore not production, and the effects of jobs there are unknown until it is declared.
"""

import re
from collections.abc import Collection, Iterable

from auditor.analysis.vocabulary.words import split_words, translate
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "stages.yaml")

CLEAR_PRODUCTION_WORDS = _LISTS.words("production")
PRODUCTION_WORDS = CLEAR_PRODUCTION_WORDS | _LISTS.words("production_or_product")
DEVELOPMENT_WORDS = _LISTS.words("development")
STAGING_WORDS = _LISTS.words("staging")
OTHER_STAGE_WORDS = DEVELOPMENT_WORDS | STAGING_WORDS | _LISTS.words("testing")
"""The common words for environments other than production."""
STAGE_WORDS = PRODUCTION_WORDS | OTHER_STAGE_WORDS
DISTINCT_WORDS = _LISTS.words("distinct")
_OTHER_ENVIRONMENTS = OTHER_STAGE_WORDS | _LISTS.words("rare")
WHOLE_NAMES = _LISTS.words("whole_names")
_READ_ONLY = _LISTS.words("read_only")
ACTIVITIES = _LISTS.words("activities") | WHOLE_NAMES
_SERVICES = _LISTS.words("services")
_SHARED = _LISTS.words("shared")
_REGION = re.compile(
    r"(?i)\d+[a-z]?|(?:eu|us|uk|ap|emea|apac|latam|europe|asia|america|(?:north|south|east|west|central)+)\d*"
)
_PREVIEW = re.compile(r"(?:^|-)(?:pr|mr)-?\d+(?:-|$)")
_FOR_BUILDS = _LISTS.words("for_builds")
_NEGATIONS = frozenset({"pre", "non", "no", "not"})
_COMPONENTS = _LISTS.words("components")
_PREFIXES, _SUFFIXES = tuple(_LISTS.words("component_prefixes")), tuple(_LISTS.words("component_suffixes"))
ENVIRONMENT_PARENTS = _LISTS.words("environment_parents")


@cache_by_text
def _find_environment_words(name: str) -> list[bool]:
    """Return for each word that indicates an environment whether it indicates production."""
    words = split_words(translate(name))
    if len(words) == 1 and words[0] in WHOLE_NAMES:
        return [False]
    results = []
    for before, word, after in zip(["", *words], words, [*words[1:], ""], strict=False):
        if word in PRODUCTION_WORDS:
            results.append(before not in _NEGATIONS and after != "like")
        elif word in _OTHER_ENVIRONMENTS:
            results.append(False)
    return results


def names_production(name: str) -> bool:
    """Return whether the name indicates production."""
    return (_find_environment_words(name) or [False])[-1]


def names_other_environment(name: str) -> bool:
    """Return whether the name indicates another environment, such as staging, test or development."""
    return not (_find_environment_words(name) or [True])[-1]


def names_preview(namespace: str) -> bool:
    """Return whether a namespace has the number of a pull request or merge request, as in `shop-pr-482`. The last word
    counts, so `pr2-prod` is production."""
    number = _PREVIEW.search(namespace)
    return number is not None and not names_production(namespace[number.end() :])


def names_build_image(name: str) -> bool:
    """Return whether the name indicates an image for builds, such as a base image."""
    return not _FOR_BUILDS.isdisjoint(split_words(name.lower()))


def names_reader(name: str) -> bool:
    """Return whether the name indicates that something only reads production."""
    return not _READ_ONLY.isdisjoint(split_words(name))


def ends_with_other_environment(name: str) -> bool:
    """Return whether the end of the name indicates another environment, ignoring numbers and regions (`staging-eu-1`).
    `shop-test` is a test environment, but `test-runner` may be a product."""
    return names_other_environment(name) and _ends_with_environment(name)


def ends_with_production(name: str) -> bool:
    """Return whether the end of the name indicates production, ignoring numbers and regions. `live-chat` does not."""
    return names_production(name) and _ends_with_environment(name)


def _ends_with_environment(name: str) -> bool:
    parts = re.split(r"[._-]", name)
    while len(parts) > 1 and _REGION.fullmatch(parts[-1]):
        parts.pop()
    return bool(_find_environment_words(parts[-1]))


def production_counterparts(names: Collection[str]) -> set[str]:
    """Return the names without an environment that exist again for another environment: `shop` beside `shop-dev`,
    unless there is also `shop-prod`."""
    return {
        name
        for name in names
        if not _find_environment_words(name)
        and (suffixes := [other[len(name) :] for other in names if other.startswith((f"{name}-", f"{name}_"))])
        and any(map(names_other_environment, suffixes))
        and not any(map(names_production, suffixes))
    }


def has_production_twin(name: str, others: Iterable[str]) -> bool:
    """Return whether a name exists again with production in place of its environment: `CiRole` beside `ProdRole`. An
    ambiguous word such as `ci` then names an environment."""

    def mask(text: str) -> list[str]:
        return ["" if _find_environment_words(word) else word for word in split_words(text)]

    if not names_other_environment(name) or resembles_production(name) or not any(words := mask(name)):
        return False
    return any(names_production(other) and mask(other) == words for other in others)


def may_be_product_name(name: str) -> bool:
    """Return whether the name indicates another environment only by a word that is also used for services, such as
    `apps/integration`."""
    words = set(split_words(name))
    return names_other_environment(name) and words & _OTHER_ENVIRONMENTS <= _SERVICES


def is_shared(name: str) -> bool:
    """Return whether the name of a folder indicates that all environments use its content, such as `base`."""
    return not _SHARED.isdisjoint(split_words(name))


def is_platform_namespace(name: str) -> bool:
    """Return whether a namespace belongs to a component that clusters need, such as `cert-manager`."""
    return name in _COMPONENTS or name.startswith(_PREFIXES) or name.endswith(_SUFFIXES)


def names_stage(name: str) -> bool:
    """Return whether the name indicates staging, and not production."""
    words = " ".join(split_words(name)).replace("pre pr", "prepr").split()
    return not STAGING_WORDS.isdisjoint(words) and names_other_environment(name)


def mentions_production(text: str) -> bool:
    """Return whether a text contains a clear word for production, even in `nonprod` or `proddb`, but not in `product`."""
    words = split_words(text)
    return any(word == "prd" or "production" in word or "prod" in word.replace("produc", "") for word in words)


def resembles_production(name: str) -> bool:
    """Return whether a person may think that the name is a production environment."""
    return any(_find_environment_words(name))


def undeclared_reason(name: str) -> str:
    """Return why it is unknown whether an environment or namespace with this name is production."""
    return f"`{clip(name)}` seems to be a production environment, but is declared neither as production nor as staging."
