"""The result of the table in `rules` for one delivery."""

from typing import NamedTuple

from auditor.model.facts.deliveries import DeliveryResult


class Word(NamedTuple):
    """A name that decides, and the part of the delivery that has it."""

    text: str = ""
    found_in: str = ""


class Rule(NamedTuple):
    """A row of the table."""

    name: str
    """The name in `Delivery.rule`. Stored evidence contains it, so it must not change."""
    result: DeliveryResult
    reason: str
    """The condition in words. "It" is the delivery."""
    is_assumed: bool = False
    """Whether the result is `production` only because nothing shows another environment."""
    is_inherited: bool = False
    """Whether the result comes from the folders and deliveries that apply it."""
    is_preview: bool = False
    """Whether it deploys pull requests, which can still reach a production namespace."""


class Decision(NamedTuple):
    """The first row that applies to a delivery."""

    rule: Rule
    word: Word

    @property
    def is_other(self) -> bool:
        """Return whether the objects of the delivery are not evaluated. A question stands for an undecided one."""
        return self.rule.result != "production"

    @property
    def is_named(self) -> bool:
        """Return whether a name or `auditor.yaml` shows that the delivery belongs to production."""
        return not self.is_other and not self.rule.is_assumed

    @property
    def is_named_by_object(self) -> bool:
        """Return whether the object itself shows production. The folder of a production cluster also contains its tools."""
        return self.is_named and self.word.found_in not in {"location", "file", "values"}

    @property
    def is_other_by_object(self) -> bool:
        """Return whether the object shows another environment, instead of only the folder that it applies."""
        return self.is_other and self.word.found_in != "path"
