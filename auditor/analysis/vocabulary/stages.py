"""Determine from the name of a namespace, environment or branch whether it is production, staging or another
environment. All words with such a meaning are defined here.

Names are split at all characters other than letters, and before capitals: `shop-prod`, `prod2`, `shopProd`. Only whole
words count: `product` and `delivery` have no meaning.

- `prod`, `prd`, `production`, `live` and `mainnet` indicate production, except after `pre`, `non`, `no` or `not`
  (`pre-prod`), and before `like` (`prod-like`).
- The words in _OTHER_ENVIRONMENTS indicate another environment, such as staging, test or development.
  Those in WHOLE_NAMES do so only without other words.
- If a name contains both, the last word counts: `review-prod` and `stage-live` are production. `prod-preview` is
  therefore not production, and the effects of jobs there are unknown until it is declared.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from auditor.analysis.production.translations import translate
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "stages.yaml")

_WORD = compile_lazily(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
PRODUCTION_WORDS = frozenset({"prod", "prd", "production", "live", "mainnet"})
_OTHER_ENVIRONMENTS = _LISTS.words("other_environments")
WHOLE_NAMES = _LISTS.words("whole_names")
_READ_ONLY = frozenset(
    {"plan", "planner", "read", "reader", "readonly", "ro", "view", "viewer", "audit", "auditor", "drift"}
)
_AMBIGUOUS_WORDS = frozenset(
    {"integration", "int", "ci", "review", "preview", "previews", "acc", "acceptance", "demo", "playground"}
)
"""Words of _OTHER_ENVIRONMENTS that are also used in the names of services."""
_SHARED = frozenset({"all", "base", "bases", "common", "components", "default", "global", "lib", "shared", "templates"})
_STAGE = compile_lazily(r"\b(?:stage|staging|stg|pre ?(?:prd|prod|production))\b")
_REGION = compile_lazily(
    r"(?i)\d+[a-z]?|(?:eu|us|uk|ap|emea|apac|latam|europe|asia|america|(?:north|south|east|west|central)+)\d*"
)
_FOR_BUILDS = compile_lazily(r"(?i)(?<![a-z])(?:base|builder|buildenv|devcontainer|runner|toolchain|tools)(?![a-z])")
_NEGATIONS = frozenset({"pre", "non", "no", "not"})
_PLATFORM = compile_lazily(
    r"(?:kube-.*|.*-system|argocd|argo(?:-cd|-rollouts|-events)?|flux|kyverno|cert-manager|external-(?:dns|secrets)"
    r"|ingress(?:-nginx|-controller)?|nginx(?:-ingress)?|trivy|traefik|istio.*|linkerd.*|jaeger|logging|monitoring|observability|prometheus|grafana"
    r"|amazon-cloudwatch|cluster-autoscaler|datadog|falco|goldilocks|karpenter|keda|metrics-server|signoz|vpa"
    r"|loki|tekton-pipelines|vault|velero|loadtest|load-test"
    r"|openshift(?:-.*)?|.*-operators?|olm|operator-lifecycle-manager|rook-ceph|cilium|metallb|local-path-storage)"
)
"""Namespaces of components that clusters need, beside the applications."""
ENVIRONMENT_PARENTS = frozenset(
    {"overlays", "overlay", "environments", "environment", "envs", "env", "clusters", "stages"}
)
"""Names of folders that contain one folder for each environment."""


@cache_by_text
def _find_environment_words(name: str) -> list[bool]:
    """Return for each word that indicates an environment whether it indicates production."""
    words = [word.lower() for word in _WORD.findall(translate(name))]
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


def names_build_image(name: str) -> bool:
    """Return whether the name indicates an image for builds, such as a base image."""
    return _FOR_BUILDS.search(name) is not None


def names_reader(name: str) -> bool:
    """Return whether the name indicates that something only reads production."""
    return not _READ_ONLY.isdisjoint(word.lower() for word in _WORD.findall(name))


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
        return ["" if _find_environment_words(word) else word.lower() for word in _WORD.findall(text)]

    if not names_other_environment(name) or resembles_production(name) or not any(words := mask(name)):
        return False
    return any(names_production(other) and mask(other) == words for other in others)


def may_be_product_name(name: str) -> bool:
    """Return whether the name indicates another environment only by a word that is also used for services, such as
    `apps/integration`."""
    words = {word.lower() for word in _WORD.findall(name)}
    return names_other_environment(name) and words & _OTHER_ENVIRONMENTS <= _AMBIGUOUS_WORDS


def is_shared(name: str) -> bool:
    """Return whether the name of a folder indicates that all environments use its content, such as `base`."""
    return not _SHARED.isdisjoint(word.lower() for word in _WORD.findall(name))


def is_platform_namespace(name: str) -> bool:
    """Return whether a namespace belongs to a component that clusters need, such as `cert-manager`."""
    return _PLATFORM.fullmatch(name) is not None


def names_stage(name: str) -> bool:
    """Return whether the name indicates staging, and not production."""
    return _STAGE.search(" ".join(_WORD.findall(name)).lower()) is not None and names_other_environment(name)


def resembles_production(name: str) -> bool:
    """Return whether a person may think that the name is a production environment."""
    return any(_find_environment_words(name))


def undeclared_reason(name: str) -> str:
    """Return why it is unknown whether an environment or namespace with this name is production."""
    return f"`{clip(name)}` seems to be a production environment, but is declared neither as production nor as staging."
