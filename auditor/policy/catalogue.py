"""Render the controls from their METADATA: lists, `auditor explain`, and docs/reference/controls.md."""

import json as json_module
import re
import textwrap
from collections.abc import Iterable, Mapping

import msgspec

from auditor.errors import UsageError
from auditor.model.control import FAMILIES, PREREQUISITES, Aspect, Control, family_order
from auditor.model.listed_control import ListedControl
from auditor.model.record import group_by
from auditor.policy.frameworks import edition, frameworks, normalize
from auditor.policy.parameters import with_defaults
from auditor.readers.text.decode import did_you_mean
from auditor.words import join_quoted

_USES = {
    "population": ("determines the resources", "Resources"),
    "requires": ("read from the resource", "Reads"),
    "finds": ("expected in the resource", "Searches"),
    "consults": ("looked up elsewhere", "Reads elsewhere"),
    "seeks": ("expected elsewhere", "Searches elsewhere"),
}
"""Key of `Control.fact_types` -> how the control uses these facts, in a terminal and in the catalog."""
ASPECTS: dict[Aspect, str] = {
    "design": "configuration",
    "implementation": "live system",
    "operation": "past activity",
}
SHOWN_TRAPS = 15
_ONLY_FOR = "This control applies only to services with the process {}."
_LEGEND = """\
## Read a section

Each section ends with the sources of its control, whether it runs once per repository, cluster or organization, and its
facts. "Resources" lists the facts that select the resources. The other lists have the facts that the control reads or
searches for, in each resource or elsewhere.

The compliance mapping refers to these editions: {editions}.
"""


def choose(controls: Mapping[str, Control], family: str | None, framework: str | None) -> list[Control]:
    """Return the controls of a family that are mapped to a framework, given by its ID or the start of it.

    Raises UsageError if there is no such family or framework.
    """
    families = list(dict.fromkeys(control.family for control in controls.values()))
    if family is not None and family not in families:
        raise UsageError(
            f"--family {family}: there is no such family",
            did_you_mean(family, families) or f"Use one of: {', '.join(families)}.",
        )
    chosen = [
        with_defaults(control)
        for control in controls.values()
        if (family is None or control.family == family) and (framework is None or _clauses(control, framework))
    ]
    return sorted(chosen, key=lambda control: (family_order(control.family), control.id))


def _clauses(control: Control, framework: str | None) -> list[str]:
    return normalize(control.frameworks).get(edition(framework), []) if framework else []


def _name_processes(control: Control, template: str) -> str:
    """Return `template` with the processes of a control, "" if it applies to all."""
    return template.format(join_quoted(control.processes)) if control.is_limited else ""


def text(controls: Iterable[Control], framework: str | None) -> str:
    """Return two lines for each control, grouped by family."""
    lines: list[str] = []
    family = ""
    for control in controls:
        if control.family != family:
            family = control.family
            lines += [""] if lines else []
            lines.append(f"{family}: {FAMILIES.get(family, 'your controls')}")
        clauses = f"   mapped to {', '.join(_clauses(control, framework))}" if framework else ""
        lines.append(f"  {control.id:<42} {control.severity:<9} {', '.join(control.aspects)}{clauses}")
        lines.append(f"      {control.title}{_name_processes(control, ' (only process {})')}")
    return "\n".join(lines) + "\n"


def json(controls: Iterable[Control], _framework: str | None) -> str:
    """Return the controls as JSON, by their IDs."""
    listed = {control.id: ListedControl(**msgspec.structs.asdict(control)) for control in controls}
    return json_module.dumps(msgspec.to_builtins(listed), indent=2, ensure_ascii=False) + "\n"


def markdown(controls: Iterable[Control], framework: str | None) -> str:
    """Return a table in Markdown."""
    head = "| control | title | severity | aspects |" + (" compliance mapping |" if framework else "")
    lines = [head, "|---|---|---|---|" + ("---|" if framework else "")]
    for control in controls:
        title = control.title + _name_processes(control, " (only process {})")
        row = f"| `{control.id}` | {title} | {control.severity} | {', '.join(control.aspects)} |"
        lines.append(row + (f" {', '.join(_clauses(control, framework))} |" if framework else ""))
    return "\n".join(lines) + "\n"


def explain(control: Control) -> str:
    """Return everything about one control, for a terminal of 100 columns."""
    control = with_defaults(control)
    prerequisite = f" · prerequisite {control.prerequisite}" if control.prerequisite else ""
    evidence = " and ".join(ASPECTS[aspect] for aspect in control.aspects)
    prerequisite += " · safeguard" * bool(control.safeguard)
    lines = [control.title, f"{control.id} · {control.severity} · {evidence}{prerequisite}", ""]
    if control.is_limited:
        lines += [_name_processes(control, _ONLY_FOR), ""]
    if control.replaced_by:
        lines += [f"Your control `{control.replaced_by}` replaces this control.", ""]
    if control.replaces:
        lines += [*_wrap_paragraphs(f"This control replaces the built-in {join_quoted(control.replaces)}."), ""]
    if control.risk:
        lines += [*_wrap_paragraphs(f"If this fails: {control.risk}."), ""]
    detail = control.description
    if control.summary:
        lines += _wrap_paragraphs(control.summary)
    else:
        first, detail = _split(control.description)
        lines += _wrap_paragraphs(first)
    if detail:
        lines += ["", "How it is evaluated", *_list(detail)]
    if control.examples:
        lines += ["", "Passes", *_indent_lines(control.examples.passes)]
        lines += ["", "Fails", *_indent_lines(control.examples.fails)]
    lines += ["", "How to fix it", *_wrap_paragraphs(control.fix, "  "), *_misconfigurations(control)]
    if control.parameters:
        lines += ["", "Parameters and their defaults (set them under controls.parameters in auditor.yaml)"]
        for name, parameter in control.parameters.items():
            description = f"   {parameter.description}" if parameter.description else ""
            lines.append(f"  {name}: {json_module.dumps(parameter.default)}{description}")
    lines += ["", "Data"]
    lines += [f"  {', '.join(names)}: {_USES[key][0]}" for key, names in control.fact_types().items() if names]
    if control.sources:
        lines.append(f"  source: {' or '.join(control.sources)}")
    if control.frameworks:
        rows = [(key, ", ".join(clauses)) for key, clauses in normalize(control.frameworks).items()]
        lines += ["", "Compliance mapping", *_columns([(_framework(key), clauses) for key, clauses in rows])]
    links = [(link.description or "Documentation", link.ref) for link in control.links]
    since = f" (since {control.added_in})" if control.added_in else ""
    lines += ["", "References", *_columns([*links, ("Policy source", control.path + since)])]
    return "\n".join(lines) + "\n"


def _framework(key: str) -> str:
    framework = frameworks().get(key)
    return f"{framework.short} {framework.edition}" if framework else key


def _short_name(key: str) -> str:
    framework = frameworks().get(key)
    return framework.short if framework else key


def _columns(rows: list[tuple[str, str]]) -> list[str]:
    size = max(len(name) for name, _ in rows)
    return [f"  {name:<{size}}  {text}" for name, text in rows]


def _split(description: str) -> tuple[str, str]:
    """Return the first paragraphs of a description without a summary, up to the first example, and the rest."""
    blocks = description.split("\n\n")
    end = next((number for number, block in enumerate(blocks, 1) if block.startswith("  ")), len(blocks))
    return "\n\n".join(blocks[:end]), "\n\n".join(blocks[end:])


def _list(text: str) -> list[str]:
    """Return a text with its bullets wrapped."""
    lines = []
    for item in re.split(r"\n(?=- )", text.strip()):
        if item.startswith("- "):
            lines += textwrap.wrap(" ".join(item.split()), 98, initial_indent="  ", subsequent_indent="    ")
        else:
            lines += _wrap_paragraphs(item, "  ")
    return lines


def _misconfigurations(control: Control) -> list[str]:
    """Return the first misconfigurations that a control detects, by group, and how many there are."""
    groups: dict[str, list[str]] = {}
    for trap in control.traps[:SHOWN_TRAPS]:
        groups.setdefault(trap.group, []).append(trap.title)
    count = len({trap.title for trap in control.traps})
    shown = len({title for titles in groups.values() for title in titles})
    if not shown:
        return []
    count_note = f" ({shown} of {count}; the HTML report lists all)" if shown < count else ""
    lines = ["", f"Misconfigurations it detects{count_note}"]
    for group, titles in groups.items():
        lines += [f"  {group}"] if group else []
        for title in dict.fromkeys(titles):
            lines += textwrap.wrap(f"- {title}", 100, initial_indent="  ", subsequent_indent="    ")
    return lines


def _indent_lines(value: str) -> list[str]:
    return ["  " + line for line in value.rstrip().splitlines()]


def _yaml_block(value: str) -> list[str]:
    return ["```yaml", *value.rstrip().splitlines(), "```"]


def _wrap_paragraphs(value: str, indent: str = "") -> list[str]:
    """Return paragraphs wrapped at 100 columns. Indented lines (text to paste) are not wrapped."""
    lines: list[str] = []
    for block in value.split("\n\n"):
        if any(line.startswith(("  ", "\t", "- ")) for line in block.splitlines()):
            lines += [indent + line for line in block.splitlines()]
        else:
            lines += textwrap.wrap(
                " ".join(block.split()), 100 - len(indent), initial_indent=indent, subsequent_indent=indent
            )
        lines.append("")
    return lines[:-1]


def docs(controls: Mapping[str, Control], vocabulary: str) -> str:
    """Return the control catalog: the introduction, a table for each family, a section for each control."""
    chosen = choose(controls, None, None)
    lines = [
        "# Control catalog",
        "",
        "Generated by `auditor policy docs` from the METADATA of the policies. Do not edit this file.",
        "",
        vocabulary.strip(),
        "",
        _LEGEND.format(editions="; ".join(map(_framework, frameworks()))),
    ]
    for family, members in group_by(chosen, lambda control: control.family).items():
        lines += [f"## {family}: {FAMILIES.get(family, family)}", "", markdown(members, None)]
        for control in members:
            lines += _section(control)
    return "\n".join(lines).rstrip() + "\n"


def _section(control: Control) -> list[str]:
    evidence = " and ".join(ASPECTS[aspect] for aspect in control.aspects)
    lines = [f"### `{control.id}`", "", f"**{control.title}.** Severity: {control.severity}. Evidence: {evidence}.", ""]
    if control.is_limited:
        lines += [_name_processes(control, _ONLY_FOR), ""]
    if control.risk:
        lines += [f"Risk: {control.risk}.", ""]
    if control.prerequisite:
        role = "yes" if control.safeguard else "no"
        lines += [f"Prerequisite: {PREREQUISITES[control.prerequisite]}. Safeguard: {role}.", ""]
    if control.summary:
        lines += [control.summary, ""]
    lines += [control.description, "", f"**How to fix it.** {control.remediation}", ""]
    for name, example in control.remediation_examples.items():
        lines += [f"{name}:", "", *_yaml_block(example), ""]
    if control.examples:
        passes, fails = _yaml_block(control.examples.passes), _yaml_block(control.examples.fails)
        lines += ["Passes:", "", *passes, "", "Fails:", "", *fails, ""]
    facts = [f"{_USES[key][1]}: {join_quoted(names)}" for key, names in control.fact_types().items() if names]
    needed = " or ".join(dict.fromkeys(control.sources))
    sources = f"Source: {needed}" if needed else "No source is needed"
    per = "repository or cluster" if control.per == "either" else control.per
    rows = [f"{sources}. Per {per}", *facts]
    rows += [
        f"Parameter `{name}` (default {json_module.dumps(parameter.default)}): {parameter.description}".rstrip(" :")
        for name, parameter in control.parameters.items()
    ]
    if control.frameworks:
        clauses_by_framework = [
            f"{_short_name(key)}: {', '.join(clauses)}" for key, clauses in normalize(control.frameworks).items()
        ]
        rows.append(f"Compliance mapping: {'; '.join(clauses_by_framework)}")
    since = f", since {control.added_in}" if control.added_in else ""
    rows.append(f"[Policy source]({control.path.removeprefix('policies/')}){since}")
    return [*lines, *(f"- {row.removesuffix('.')}." for row in rows), ""]
