"""Check the rules of a control, and the parameters and evidence that it reads."""

from collections.abc import Collection, Iterator, Mapping

from auditor.errors import LintError
from auditor.policy.fold import FAILURE_KEYS, OPTIONAL_KEYS
from auditor.policy.lint.program import Program, list_references
from auditor.policy.lint.tree import Module, Rule, literal_part, split
from auditor.words import join_quoted

EXPORTED = frozenset({"subjects", "failures"})


def is_control(module: Module) -> bool:
    return module.package[:1] == ("controls",) and not module.test


def check_exports(program: Program, module: Module) -> Iterator[LintError]:
    """Check that a control exports only `subjects` and `failures`, and that both are `contains` rules."""
    if not is_control(module):
        return
    exported = {rule.name for rule in module.rules if not rule.name.startswith("_")}
    used = list_references(program, ((module, rule) for rule in module.rules)) if exported - EXPORTED else set()
    for name in sorted(EXPORTED - exported):
        yield module.finding(
            module.tree["package"]["span"]["start"], "control", f"the rule `{name} contains ...` is missing"
        )
    for rule in module.rules:
        if rule.name in EXPORTED:
            if rule.shape != "Set" or len(rule.path) != 1:
                yield module.finding(
                    rule.start,
                    "control",
                    f"use `{rule.name} contains ...`, because other rules can be undefined",
                )
            elif rule.name == "failures":
                yield from _failure(module, rule)
        elif not rule.name.startswith("_"):  # if it is unused, it can be a misspelled `failures`
            yield module.finding(
                rule.start,
                "control",
                f"`{rule.name}` must be private. Rename it to `_{rule.name}`, or move it to a library",
                is_style=rule.shape == "Func" or (*module.package, *rule.path) in used,
            )


def _failure(module: Module, rule: Rule) -> Iterator[LintError]:
    """Check the keys of a failure, if the head of the rule contains them."""
    _, head = split(split(rule.node)[1]["head"])
    kind, fields = split(head["key"])
    if kind != "Object":
        return
    keys = set()
    for _, key, _ in fields["fields"]:
        inner, text = split(key)
        keys.add(text["value"] if inner in {"String", "RawString"} else "?")
    if missing := sorted(FAILURE_KEYS - keys - OPTIONAL_KEYS):
        yield module.finding(rule.start, "control", f"the failure has no {join_quoted(missing, ' and no ')}")
    if unknown := sorted(keys - FAILURE_KEYS):
        yield module.finding(
            rule.start,
            "control",
            f"unknown key {join_quoted(unknown)} in a failure. Known keys: {', '.join(sorted(FAILURE_KEYS))}",
        )


def check_evidence(module: Module, names: Collection[str]) -> Iterator[LintError]:
    """Check that each path below `input` starts with one of these names. Tests define their own input."""
    if module.test:
        return
    for use in (use for use in module.references if use.root == "input"):
        path = literal_part(use.path)
        if not path:
            yield module.finding(use.start, "evidence", "`input` must be followed by a fact type: `input.KIND`")
        elif path[0] not in names:
            message = f"there is no fact type `{path[0]}`. Known types: {', '.join(sorted(names))}"
            yield module.finding(use.start, "evidence", message)


def check_parameters(modules: Collection[Module], declared: Mapping[str, Collection[str]]) -> Iterator[LintError]:
    """Report parameters that are read but not defined, or defined but not read. `declared`: control ID -> parameters in
    its METADATA."""
    read: set[tuple[str, str]] = set()
    for module in modules:
        for use in module.references:
            if use.root != "data" or use.path[:1] != ("parameters",):
                continue
            control, name = (*use.path[1:3], None, None)[:2]
            if control is None or name is None:
                if not module.test:
                    yield module.finding(
                        use.start,
                        "parameters",
                        'specify the control and the parameter: data.parameters["FAMILY.NAME"].parameter',
                    )
                continue
            if not module.test:
                read.add((control, name))
            if name not in declared.get(control, ()):
                yield module.finding(
                    use.start,
                    "parameters",
                    f"METADATA of {control} has no parameter `{name}`. Add it to custom.parameters",
                )
    for module in filter(is_control, modules):
        control = ".".join(module.package[1:])
        for name in sorted(declared.get(control, ())):
            if (control, name) not in read:
                yield module.finding(
                    module.tree["package"]["span"]["start"],
                    "parameters",
                    f"the parameter `{name}` is not used. Use it, or remove it from METADATA",
                    is_style=True,
                )
