"""Read the label of a Django app, with which the names of its tables begin."""

import ast
import warnings


def app_label(text: str) -> str:
    """Return the label that the `AppConfig` in an `apps.py` sets, or "" if it sets none. If the file has several
    configurations, Django uses the one with `default = True`."""
    if "label" not in text:  # most apps set none
        return ""
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(text)
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return ""
    classes = [_literals(node) for node in tree.body if isinstance(node, ast.ClassDef) and _is_configuration(node)]
    configurations = [values for values in classes if values.get("default") is not False]
    if len(configurations) > 1:
        configurations = [values for values in configurations if values.get("default") is True]
    label = configurations[0].get("label") if len(configurations) == 1 else ""
    return label if isinstance(label, str) else ""


def _is_configuration(node: ast.ClassDef) -> bool:
    return any(ast.unparse(base).endswith("Config") for base in node.bases)


def _literals(node: ast.ClassDef) -> dict[str, object]:
    """Return the attributes of a class that are literals."""
    values: dict[str, object] = {}
    for statement in node.body:
        match statement:
            case ast.Assign(targets, ast.Constant(value)):
                values |= {target.id: value for target in targets if isinstance(target, ast.Name)}
            case ast.AnnAssign(ast.Name(name), _, ast.Constant(value)):
                values[name] = value
    return values
