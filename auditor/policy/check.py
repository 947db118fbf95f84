"""Check policies for `auditor policy check`: they must use the part of Rego that both engines support, and their
METADATA must match their code."""

import json
import re
from collections.abc import Iterable

import msgspec

from auditor.errors import AnnotationError, LintError, PolicyError, StyleError
from auditor.evidence.consistency import EMPTY_IF_UNKNOWN
from auditor.evidence.upgrade.removed_fields import REMOVED_FIELDS
from auditor.model.control import ABSENT, Control
from auditor.model.evidence import KINDS
from auditor.model.facts.readiness import MISSING_MARK
from auditor.model.gap import contains_kind
from auditor.policy import fields
from auditor.policy.dependencies import Rules
from auditor.policy.engine.schema import mismatch
from auditor.policy.frameworks import unknown_references
from auditor.policy.library import Library
from auditor.policy.lint import lint
from auditor.policy.metadata.annotations import package_of, suggestion

INPUT = frozenset({*KINDS, "as_of", "period", "scope"})
REQUIRED_TESTS = ("test_pass_", "test_fail_", "test_unknown_")

_KIND_OF = {record: kind for kind, record in KINDS.items()}
_REMOVED = {(KINDS[kind], name) for kind, name in (each.split(".") for each in REMOVED_FIELDS)}
_TESTS = re.compile(r"^(test_[a-z0-9_]+)\b", re.MULTILINE)


def check(library: Library) -> None:
    """Raise the first problem in the user's policies that can change a result. Style and tests cannot."""
    for finding in findings(msgspec.structs.replace(library, test_files={}), only_users=True):
        if not isinstance(finding, StyleError):
            raise finding


def errors_and_advice(library: Library, *, only_users: bool = False) -> tuple[list[PolicyError], list[PolicyError]]:
    """Return the problems that fail `auditor policy check`, and those that do not. Style is advice in the user's
    policies, and an error in built-in ones."""
    errors: list[PolicyError] = []
    advice = [*_notes(library), *_unused_files(library)]
    for finding in findings(library, only_users=only_users):
        (advice if isinstance(finding, StyleError) and finding.path not in library.ours else errors).append(finding)
    return errors, sorted(advice, key=_position)


def findings(library: Library, *, only_users: bool = False) -> list[PolicyError]:
    """Return all problems of the policies, by file and line. `only_users`: the built-in policies were checked when they
    were shipped."""
    modules = {**library.modules, **library.tests}
    built_in = library.ours if only_users else frozenset()
    declared = {control.id: frozenset(control.parameters) for control in library.controls.values()}
    problems: list[PolicyError] = list(
        lint(modules, ours=library.ours, known=built_in, inputs=INPUT, parameters=declared)
    )
    for control in (control for control in library.controls.values() if control.path not in built_in):
        problems += _reads(control, library.rules)
        problems += () if control.path in library.ours else _removed_fields(control, library)
        problems += _fields(control.path, library.modules[control.path])
        problems += () if control.path in library.ours else _unlisted_fields(control, library.modules[control.path])
        problems += _defaults(control)
        if control.title.endswith("."):
            problems.append(StyleError(control.path, control.line, 0, "metadata", "`title` must not end with a period"))
        if control.path in library.ours:  # controls of users can refer to other frameworks
            problems += (_finding(control, "frameworks", text) for text in unknown_references(control.frameworks))
            problems += _tests(control, library)
            if not control.added_in:
                problems.append(_finding(control, "metadata", "add `added_in`, the first version with this control"))
    return sorted(problems, key=_position)


def _position(finding: PolicyError) -> tuple[str, int, int, str]:
    return finding.path, finding.line, finding.column, finding.message


def _reads(control: Control, rules: Rules) -> Iterable[PolicyError]:
    """Report fact types that the control reads, directly or through a library, and that are missing in METADATA. The
    policy would receive no facts of these types."""
    listed = {kind.partition(".")[0] for kind in control.kinds()}
    for kind in sorted(rules.kinds(control.id) - listed):
        yield _finding(
            control,
            "reads",
            f"the control or one of its libraries reads input.{kind}, but METADATA does not list `{kind}`. "
            f"Add it to `reads` if these facts belong to the resource, otherwise to `looks_up`",
        )


def _finding(control: Control, code: str, message: str) -> LintError:
    return LintError(control.path, control.line, 0, code, message)


def _notes(library: Library) -> list[PolicyError]:
    """Return the notes about missing tests of the user's controls, which are no errors."""
    user_controls = [control for control in library.controls.values() if control.path not in library.ours]
    return [note for control in user_controls for note in _tests(control, library)]


def _unused_files(library: Library) -> Iterable[PolicyError]:
    """Report the user's files that no audit evaluates, such as a policy with `deny` rules for Conftest."""
    paths = library.modules.keys() - library.ours - {control.path for control in library.controls.values()}
    controls = (f"controls.{control.id}" for control in library.controls.values() if control.path not in library.ours)
    used = "".join(library.rules.texts_at(controls)) if paths else ""
    for path in paths:
        try:
            package, line = package_of(path, library.modules[path])
        except AnnotationError:  # `lint` reports the syntax
            continue
        if not re.search(rf"data\.{re.escape(package)}\b", used):
            message = (
                "audits ignore this file, because it is not a control and no control uses it. "
                "To create a control, run `auditor policy new FAMILY.NAME`"
            )
            yield LintError(path, line, 0, "unused", message)


def _removed_fields(control: Control, library: Library) -> Iterable[PolicyError]:
    """Report removed fields in a control and in the user's libraries. A library or a function can hide the type of a
    record, so each field of this name counts if it can belong to no other fact that the control reads."""
    kinds = {kind.partition(".")[0] for kind in control.kinds()}
    libraries = library.modules.keys() - library.ours - {each.path for each in library.controls.values()}
    for removed, instead in REMOVED_FIELDS.items():
        kind, name = removed.split(".")
        has_namesake = any(name in KINDS[other].__struct_fields__ for other in kinds & KINDS.keys())
        is_only_meaning = kind in kinds and not has_namesake
        for path in [control.path, *libraries]:
            source = library.modules[path]
            typed = {each.line: each.record for each in fields.read_fields(source) if each.field == name}
            for line in fields.find_accesses(source, name):
                if typed.get(line) is KINDS[kind] or (line not in typed and is_only_meaning):
                    yield LintError(path, line, 0, "fields", f"`{removed}` was removed. Read `{instead}` instead")


def _fields(path: str, source: str) -> Iterable[PolicyError]:
    """Report fields that do not exist. In Rego, they are undefined without an error, so that the control would pass
    every resource."""
    for field in dict.fromkeys(fields.read_fields(source)):  # each once
        if not field.exists and (field.record, field.field) not in _REMOVED:
            field_names = field.record.__struct_fields__
            record = f"`{_KIND_OF[field.record]}`" if field.record in _KIND_OF else f"a record {field.record.__name__}"
            yield LintError(
                path,
                field.line,
                0,
                "fields",
                f"{record} has no field `{field.field}`{suggestion(field.field, field_names)}",
            )


def _unlisted_fields(control: Control, source: str) -> Iterable[PolicyError]:
    """Report fields that can be unread, and that METADATA does not list. The control would pass a resource whose field
    could not be read. For built-in controls, tests remove each field instead."""
    listed = [name.removeprefix(ABSENT) for name in (*control.reads, *control.looks_up)]
    listed.append(MISSING_MARK)  # each control that reads the marks gets it
    lines: dict[str, int] = {}
    for field in fields.read_fields(source):
        if field.record in _KIND_OF:
            name = f"{_KIND_OF[field.record]}.{field.field}"
            if field.can_be_null or name in EMPTY_IF_UNKNOWN:
                lines.setdefault(name, field.line)
    for name, line in lines.items():
        if name not in control.subjects and not contains_kind(listed, name):
            message = (
                f"METADATA does not list `{name}`, so a resource would pass if this field could not be read. "
                "Add it to `reads` if it belongs to the resource, otherwise to `looks_up`"
            )
            yield LintError(control.path, line, 0, "reads", message)


def _defaults(control: Control) -> Iterable[PolicyError]:
    for name, parameter in control.parameters.items():
        if mismatch(parameter.default, parameter.schema):
            yield _finding(
                control,
                "parameters",
                f"the default value of `{name}`, {json.dumps(parameter.default)}, does not match its schema",
            )


def _tests(control: Control, library: Library) -> Iterable[PolicyError]:
    """Report a control without tests for passed, failed and unknown results."""
    path = control.path.removesuffix(".rego") + "_test.rego"
    source = library.tests.get(path)
    if source is None:
        yield _finding(control, "tests", f"the control has no tests. Create {path}")
        return
    names = _TESTS.findall(source)
    for prefix in REQUIRED_TESTS:
        if not any(name.startswith(prefix) for name in names):
            yield LintError(path, 1, 0, "tests", f"add a test whose name starts with `{prefix}`")
