"""Derive the names of tables from the names of Rails models."""

import re

from auditor.analysis.migrations.actions import UnknownChange

_IRREGULAR = {"person": "people", "child": "children", "man": "men"}


def table_of_model(model: str) -> str:
    """Return the table of a model, such as `order_items` for `OrderItem`. Raises Opaque if the model's module may
    set a prefix."""
    module, _, name = model.rpartition("::")
    if module not in {"", "ActiveStorage", "ActionText"}:
        raise UnknownChange(f"the table of `{model}` is not written explicitly")
    *words, last = re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", module + name).lower().rsplit("_", 1)
    if last in _IRREGULAR:
        last = _IRREGULAR[last]
    elif re.search(r"[^aeiou]y\Z", last):
        last = last[:-1] + "ies"
    else:
        last += "es" if last.endswith(("s", "x", "ch", "sh")) else "s"
    return "_".join([*words, last])
