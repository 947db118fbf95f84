"""The question about a chosen value in an argument that the description of a tool does not mention."""

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.inputs.writes import Use, Write, name_of
from auditor.words import clip


def add_option_question(use: Use, writes: Iterable[Write]) -> Iterator[Write]:
    """Yield the ways to change the value as paths that may exist."""
    each, name = use.input, name_of(use)
    tool, option = (clip(text or "").replace("`", "'") for text in (each.tool, each.option))
    argument = f"operand {option.strip('{}')}" if option[1:-1].isdecimal() else f"`{option}`"
    reason = (
        f"`{name}` may select what `{tool}` deploys, without a review. "
        f"The description in `tools` does not mention {argument}, which receives this value."
    )
    removal = f"If it does, replace `{name}` with a fixed value."
    if each.origin == "variable" and use.job is not None and use.job.environment:
        removal = f"If it does, store `{each.source}` in environment `{use.job.environment}`, or write a fixed value."
    topic = ask("option", tool, option, of=use.repository.name, known=f"{name} {each.origin}")
    unread = doubt(reason, f"{removal} If not, {_describe_option(option)}.", each.at, topic=topic, by="tool")
    return (replace(write, fix=use.fix(removal), unread=(*write.unread, *unread)) for write in writes)


def _describe_option(option: str) -> str:
    """Return how to add an argument to a description. Operands and the inputs of actions have no entry in `values`."""
    if option.startswith(("-", "$")):
        entry = f"{option.lstrip('-$').lower()}: {option}"
        return f"add `{entry}` to `values` of the description"
    field = f'notes: "{{{option.strip("{}")}}}"'
    return f"add `{field}` to the row of the description"
