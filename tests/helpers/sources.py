"""The modules of `auditor`, parsed once for all tests that scan them."""

import ast
import functools
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


@dataclass
class Module:
    """The parts of a module that tests need. The syntax trees would slow down each later garbage collection."""

    imports: list[str] = field(default_factory=list)
    names: set[str] = field(default_factory=set)
    """Classes, imported names and attributes."""
    members: set[tuple[str, str]] = field(default_factory=set)
    """The last two names of each chain of attributes, such as `production` and `images`."""
    docstrings: list[str] = field(default_factory=list)
    strings: list[tuple[int, str]] = field(default_factory=list)
    """The line and the value of each string that is not a docstring."""


def parse(path: Path) -> Module:
    """Return the parts of one module."""
    module, docstrings = Module(), set()
    for node in ast.walk(ast.parse(path.read_bytes())):  # a statement comes before its expressions
        match node:
            case ast.Expr(value=ast.Constant(value=str(text))):
                module.docstrings.append(text)
                docstrings.add(node.value)
            case ast.Constant(value=str(text)) if node not in docstrings:
                module.strings.append((node.lineno, text))
            case ast.Attribute(value=ast.Attribute(attr=owner) | ast.Name(id=owner), attr=name):
                module.names.add(name)
                module.members.add((owner, name))
            case ast.ClassDef(name=name) | ast.alias(name=name) | ast.Attribute(attr=name):
                module.names.add(name)
            case ast.Import(names=aliases):
                module.imports += [alias.name for alias in aliases]
            case ast.ImportFrom(module=str(name)):
                module.imports.append(name)
    return module


@functools.cache
def modules() -> dict[str, Module]:
    """Return each module by its path, such as `auditor/errors.py`."""
    return {path.relative_to(ROOT).as_posix(): parse(path) for path in sorted(ROOT.glob("auditor/**/*.py"))}
