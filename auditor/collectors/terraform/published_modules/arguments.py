"""The arguments of a module call, and the resources that follow from them."""

from collections.abc import Mapping
from typing import Any

from auditor.collectors.terraform.aws_policies import as_list
from auditor.collectors.terraform.modules import Folder, Resource
from auditor.collectors.terraform.values import Values
from auditor.readers.text.hcl.tree import Block, Body, Expr


class Arguments:
    """The arguments of a module call."""

    def __init__(self, call: Resource, folder: Folder) -> None:
        self.call, self.values = call, Values(folder)
        self.outputs: dict[str, object] = {}
        """Outputs of the module that other resources refer to."""

    def get(self, name: str, default: Any = None) -> Any:
        """Return the value of an argument. `default` is that of the module, which also replaces null."""
        value = self.values.attribute(self.call.body, name)
        return default if value is None else value

    def list(self, name: str) -> list[Any]:
        """Return the elements of a list. An unknown list is a single unknown element."""
        return as_list(self.get(name))

    def resource(
        self,
        kind: str,
        name: str,
        attributes: Mapping[str, Any],
        located_at: str = "",
        blocks: Mapping[str, Mapping[str, Any]] | None = None,
    ) -> Resource:
        """Return a resource of the module with these values.

        `located_at`: the argument that decides who has access. Findings refer to its line.
        """
        body = self.call.body
        at = body.attributes.get(located_at) or body

        def values(attributes: Mapping[str, Any]) -> dict[str, Expr]:
            return {key: Expr("literal", at.line, at.column, value) for key, value in attributes.items()}

        nested = [Block(key, [], Body(at.line, at.column, values(block))) for key, block in (blocks or {}).items()]
        content = Body(body.line, body.column, values(attributes), nested)
        return Resource(kind, name, content, self.call.path, self.call.at, module=f"module.{self.call.name}.")
