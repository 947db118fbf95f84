"""Read what the names and folders of a delivery show about its environment."""

from collections.abc import Iterator
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.applied.decision import Word
from auditor.analysis.kubernetes.applied.environments import Environments
from auditor.analysis.kubernetes.applied.repositories import read_default_branch
from auditor.analysis.kubernetes.applied.sources import AppliedSource
from auditor.analysis.vocabulary.stages import (
    DEVELOPMENT_WORDS,
    ends_with_production,
    may_be_product_name,
    mentions_production,
    names_other_environment,
    names_production,
)
from auditor.analysis.vocabulary.words import split_words


class Signs(Struct, frozen=True):
    """The names of a delivery that show an environment, by the part that has them."""

    production: dict[str, str]
    other: dict[str, str]
    possible: dict[str, str]
    """Names that may be those of a product instead, such as `dev-portal`."""
    is_environment_folder: bool
    """Whether a whole folder or values file stands for another environment, such as `overlays/staging`."""

    def find_production(self, *parts: str) -> Word | None:
        """Return the first of these parts that names production."""
        return next((Word(self.production[part], part) for part in parts if part in self.production), None)

    def find_other(self, *parts: str) -> Word | None:
        """Return the first of these parts that names another environment."""
        return next((Word(self.other[part], part) for part in parts if part in self.other), None)

    def find_any_other(self) -> Word | None:
        """Return a name that shows another environment, or may show one."""
        return next((Word(text, part) for part, text in (self.other or self.possible).items()), None)


def read_signs(source: AppliedSource, folder: Path, environments: Environments) -> Signs:
    """Return the signs of a delivery. `folder`: its folder, or a subfolder that it applies."""
    signs: dict[bool | None, dict[str, str]] = {False: {}, True: {}, None: {}}
    whole: set[str] = set()
    for part, name in _list_names(source):
        is_other = environments.classify_name(name)
        if is_other is False and not _is_product(part, name):
            signs[False].setdefault(part, name)
        elif is_other and not may_be_product_name(name) and not _may_be_default_branch(part, name, source):
            signs[True].setdefault(part, name)
            whole.update([part] if remove_environment(name) in {(), ("values",)} else [])
        elif is_other is not False and names_other_environment(name):
            signs[None].setdefault(part, name)
    if source.path and (is_other := environments.is_other(folder)) is not None:
        names = [name for name in environments.list_names(folder) if names_other_environment(name)] if is_other else []
        signs[is_other]["path"] = source.path
        whole.update(["path"] if is_other and not (names and all(map(remove_environment, names))) else [])
    if environments.is_other(source.applied_from) is False:
        signs[False]["location"] = "/".join(reversed(environments.list_names(source.applied_from)))
    return Signs(signs[False], signs[True], signs[None], not whole.isdisjoint({"path", "values"}))


def _list_names(source: AppliedSource) -> Iterator[tuple[str, str]]:
    yield "cluster", source.cluster
    yield "namespace", source.namespace
    yield "name", source.name
    yield "name", source.release_name
    yield "revision", source.revision
    for file in source.values_files:
        *folders, name = file.removeprefix(f"{source.path}/").split("/")
        yield from (("values", text) for text in (name.rpartition(".")[0], *folders))
    yield "file", source.file.stem


def _is_product(part: str, name: str) -> bool:
    """Return whether a word for production only belongs to the name of a product, such as `live-chat`."""
    is_unclear = names_production(name) and not (ends_with_production(name) or mentions_production(name))
    return is_unclear and part in {"name", "file"}


def _may_be_default_branch(part: str, name: str, source: AppliedSource) -> bool:
    return part == "revision" and name in DEVELOPMENT_WORDS and read_default_branch(source.repository) in {"", name}


def remove_environment(name: str) -> tuple[str, ...]:
    """Return the words of a name without those for environments. They are equal for `shop-prod`, `dev-shop` and `shop`."""
    return tuple(word for word in split_words(name) if not names_production(word) and not names_other_environment(word))
