"""Check that policies use only the part of Rego that gives the same results in both engines, and that controls have the
required rules.

policies/VOCABULARY.md lists the rules `S1` to `S20`. The text is checked first, then the syntax tree that the embedded
engine returns.
"""

import json
from collections.abc import Collection, Iterable, Iterator, Mapping

from auditor.errors import AuditorError, EngineError, LintError, PolicyError
from auditor.policy.engine import QueryFailure
from auditor.policy.engine.embedded import EmbeddedEngine, open_embedded
from auditor.policy.lint.calls import check_calls, patterns
from auditor.policy.lint.controls import check_evidence, check_exports, check_parameters
from auditor.policy.lint.program import (
    Program,
    check_imports,
    check_names,
    check_packages,
    check_recursion,
    check_references,
)
from auditor.policy.lint.scopes import check_scopes
from auditor.policy.lint.text import check_text
from auditor.policy.lint.tree import KNOWN, Module, literal_part, parse, uses
from auditor.policy.metadata.annotations import package_of

_UNEXPECTED_TREE = (RecursionError, LookupError, TypeError, ValueError, AttributeError)
_UNREADABLE = "the file contains syntax that this check cannot parse. Use simpler syntax"


def lint(
    modules: Mapping[str, str],
    *,
    ours: Collection[str] | None = None,
    known: Collection[str] = (),
    inputs: Collection[str] | None = None,
    parameters: Mapping[str, Collection[str]] | None = None,
) -> list[LintError]:
    """Return all findings, sorted by file and location. `modules` maps the paths of all modules, built-in ones and
    those of the user, to source text. Raises EngineError if the engine is not available.

    `ours`: paths of the built-in modules. None stands for all. Other modules cannot
    extend their packages.

    `known`: paths of modules that are not checked, but to which others can refer. Only the ones that they use are
    parsed.

    `inputs`: the names that `input` contains.

    `parameters`: control ID -> parameters in its METADATA.
    """
    engine = open_embedded()
    findings: list[LintError] = []
    checked_modules = _parse_modules(engine, {path: modules[path] for path in modules if path not in known}, findings)
    packages = {path: tuple(package_of(path, modules[path])[0].split(".")) for path in modules if path in known}
    needed = _needed_modules(packages, checked_modules) if packages else []
    parsed = _parse_modules(engine, {path: modules[path] for path in needed}, findings) + checked_modules
    program = Program(parsed)
    ours = modules.keys() if ours is None else ours
    built_in_packages = {module.package for module in parsed if module.path in ours}
    built_in_packages |= {package for path, package in packages.items() if path in ours}
    for module in checked_modules:
        findings += _collect_findings(
            module, _check_module(program, module, built_in_packages, inputs, ours=module.path in ours)
        )
    for checks in (
        check_names(program),
        check_recursion(program, known),
        check_parameters(checked_modules, parameters) if parameters is not None else (),
    ):
        findings += _collect_findings(checked_modules[0], checks) if checked_modules else []
    findings += _patterns(engine, checked_modules)
    return sorted((finding for finding in _without_duplicates(findings) if finding.path not in known), key=_sort_key)


def _needed_modules(packages: Mapping[str, tuple[str, ...]], modules: list[Module]) -> list[str]:
    """Return the paths in `packages` (path -> package) that can affect the findings of `modules`. Their package is
    above or below the package of such a module, or a path to which it refers."""
    paths = {module.package for module in modules}
    for module in modules:
        try:
            paths |= {literal_part(use.path) for use in uses(module.tree) if use.root == "data"}
        except _UNEXPECTED_TREE:  # the checks report this module
            continue
    return [
        file
        for file, package in packages.items()
        if any(package[: len(path)] == path or path[: len(package)] == package for path in paths)
    ]


def _check_module(
    program: Program,
    module: Module,
    built_in_packages: set[tuple[str, ...]],
    inputs: Collection[str] | None,
    *,
    ours: bool,
) -> Iterator[LintError]:
    """Yield the findings of the checks that need only one module at a time."""
    for kind, fields in module.nodes:
        if kind not in KNOWN:
            yield module.finding(
                fields["span"]["start"], "S20", "this check does not support this syntax. Use simpler syntax"
            )
    yield from check_imports(module)
    yield from check_packages(module, built_in_packages, ours=ours)
    yield from check_scopes(module, program.rule_names(module.package))
    yield from check_calls(module, program.functions)
    yield from check_references(program, module)
    yield from check_exports(program, module)
    if inputs is not None:
        yield from check_evidence(module, inputs)


def _parse_modules(engine: EmbeddedEngine, modules: Mapping[str, str], all_findings: list[LintError]) -> list[Module]:
    """Return the modules that can be parsed. Add a finding to `all_findings` for each of the others."""
    safe = {}
    for path, source in modules.items():
        findings, parseable = check_text(path, source)
        all_findings += findings
        if parseable:
            safe[path] = source
    parsed = []
    for path, tree in engine.syntax(safe).items():
        if isinstance(tree, PolicyError):
            all_findings.append(LintError(path, tree.line, tree.column, "S20", f"syntax error: {tree.message}"))
        elif isinstance(tree, EngineError):
            all_findings.append(LintError(path, 0, 0, "S19", f"the file cannot be parsed: {tree}"))
        else:
            try:
                parsed.append(parse(path, safe[path], tree))
            except _UNEXPECTED_TREE:
                all_findings.append(LintError(path, 0, 0, "S20", _UNREADABLE))
    return parsed


def _collect_findings(module: Module, findings: Iterable[LintError]) -> list[LintError]:
    """Return findings as a list. If a check fails because of an unexpected syntax tree, this is another finding."""
    result: list[LintError] = []
    try:
        result.extend(findings)  # keeps the findings before an exception
    except _UNEXPECTED_TREE:
        result.append(LintError(module.path, 0, 0, "S20", _UNREADABLE))
    return result


def _patterns(engine: EmbeddedEngine, modules: list[Module]) -> list[LintError]:
    """Report literal regular expressions that the engine cannot compile (S9)."""
    pattern_locations: dict[str, list[tuple[Module, int]]] = {}
    for module in modules:
        for pattern, start in patterns(module):
            pattern_locations.setdefault(pattern, []).append((module, start))
    if not pattern_locations:
        return []
    findings = []
    with engine.load({}) as policies:
        for pattern, locations in pattern_locations.items():
            outcome = policies.evaluate(
                "regex.match(input.pattern, input.text)",
                json.dumps({"pattern": pattern, "text": ""}).encode(),
                timeout=10,
            )
            if isinstance(outcome, QueryFailure):
                findings += [
                    module.finding(start, "S9", f"the pattern cannot be compiled: {_message(outcome.error)}")
                    for module, start in locations
                ]
    return findings


def _message(error: AuditorError) -> str:
    return error.message if isinstance(error, PolicyError) else str(error)


def _without_duplicates(findings: Iterable[LintError]) -> list[LintError]:
    """Return each finding once."""
    return list({str(finding): finding for finding in findings}.values())


def _sort_key(finding: LintError) -> tuple[str, int, int, str, str]:
    return finding.path, finding.line, finding.column, finding.code, finding.message
