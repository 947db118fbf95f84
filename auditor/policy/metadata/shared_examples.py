"""Resolve the `remediation_examples` that refer to a constant in `policies/lib/examples`, without starting an engine."""

import re
from collections.abc import Mapping
from functools import cached_property
from textwrap import dedent

import msgspec

from auditor.errors import AnnotationError
from auditor.model.control import Control

PREFIX = "data.lib.examples."
MAX_EXAMPLE, MAX_DEFAULT = 4_000, 100
"""Limits in characters. The policies of a bundle are untrusted, and each constant could double the previous one."""
_CONSTANT = re.compile(r'\n(\w+) := (?:(`[^`]*`)|concat\("\\n", \[((?>`[^`]*`|[\w\s,])*+)\]\))')
_PART = re.compile(r"`([^`]*)`|(\w+)")
_DEFAULT = re.compile(r'\n\t"([a-z_]+)": (".*"),')
_SLOT = re.compile(r"<([a-z_]+)>")


class SharedExamples:
    """The examples in a set of policies. `modules` maps their paths to source text."""

    def __init__(self, modules: Mapping[str, str]) -> None:
        self._modules = modules
        self._files: dict[str, dict[str, str]] = {}

    def resolve(self, control: Control) -> Control:
        """Return a control with the texts of the examples to which it refers. Raises AnnotationError."""
        try:
            examples = {
                name: self.render(text.strip()) if text.startswith(PREFIX) else text
                for name, text in control.remediation_examples.items()
            }
        except (KeyError, msgspec.DecodeError) as error:
            message = f"`remediation_examples` refers to {error}, which is not an example in policies/lib/examples."
            raise AnnotationError(control.path, control.line, 0, "metadata", message) from None
        return msgspec.structs.replace(control, remediation_examples=examples)

    def render(self, reference: str) -> str:
        """Return an example with the default values in its slots. Raises KeyError if it does not exist."""
        file, _, name = reference.removeprefix(PREFIX).partition(".")
        if file not in self._files:
            self._files[file] = _read_constants(self._source(file))
        return dedent(_SLOT.sub(lambda slot: self._defaults.get(slot[1], slot[0]), self._files[file][name])) + "\n"

    @cached_property
    def _defaults(self) -> dict[str, str]:
        pairs = _DEFAULT.findall(self._source("slots"))
        return {slot: msgspec.json.decode(value, type=str) for slot, value in pairs if len(value) <= MAX_DEFAULT}

    def _source(self, file: str) -> str:
        return self._modules.get(f"policies/lib/examples/{file}.rego", "").replace("\r\n", "\n")


def _read_constants(source: str) -> dict[str, str]:
    """Return the texts in a module by name. Raises KeyError if one contains a constant that is not defined above it."""
    constants: dict[str, str] = {}
    for name, literal, listed in _CONSTANT.findall(source):
        parts = [constants[other] if other else text for text, other in _PART.findall(literal or listed)]
        if sum(len(part) + 1 for part in parts) <= MAX_EXAMPLE:
            constants[name] = "\n".join(parts)
    return constants
