"""Read the events under `on`."""

from auditor.collectors.github_actions.parsing.build import Builder
from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics
from auditor.collectors.github_actions.parsing.misspelled import find_misspelled
from auditor.collectors.github_actions.parsing.schema import load_schema
from auditor.collectors.github_actions.parsing.validate import validate
from auditor.collectors.github_actions.parsing.workflow import Trigger
from auditor.model.place import At
from auditor.readers.text.located import Diagnostic
from auditor.readers.text.yaml import Node
from auditor.words import clip, cut_assignment

FILTERS = ("branches", "tags", "paths")
OTHER_PRODUCTS = {"merge_request": "pull_request", "merge_requests": "pull_request", "tag": "push", "commit": "push"}
"""Events of other CI products, and the event of GitHub with the same purpose."""


def read_triggers(node: Node, builder: Builder, diagnostics: Diagnostics) -> tuple[Trigger, ...]:
    """Return the events under `on`, and add errors and keys without effect to the diagnostics."""
    events: list[tuple[str, Node | None, At]]
    if node.entries is not None:
        events = [(name, settings, diagnostics.key_location(node, name)) for name, settings in node.pairs()]
    else:
        events = [(text.text, None, text.at) for text in builder.texts(node)]
    if not events or any(not name for name, _, _ in events):
        diagnostics.refuse("`on` contains no event", node)
    triggers = []
    for name, settings, at in events:
        known_keys = load_schema().events.get(name)
        if known_keys is None:
            _check_unknown_event(name, at, diagnostics)
        elif settings is not None and not settings.is_null:
            _check_settings(name, settings, known_keys, diagnostics)
        triggers.append(_build_trigger(name, settings, at, builder))
    return tuple(triggers)


def _check_unknown_event(name: str, at: At, diagnostics: Diagnostics) -> None:
    intended = OTHER_PRODUCTS.get(name) or find_misspelled(name, load_schema().events)
    if intended:
        diagnostics.refuse(f"unknown event `{clip(name)}`. Did you mean `{intended}`?", at)
    elif name:
        diagnostics.unclear.append(Diagnostic("unknown-name", f"unknown event `{clip(name)}`", at))


def _check_settings(name: str, settings: Node, known_keys: frozenset[str], diagnostics: Diagnostics) -> None:
    """Check the keys of an event. GitHub ignores keys that the event does not read."""
    if name == "schedule":
        if settings.items is None:
            diagnostics.refuse("`on.schedule` must be a list", settings)
        for entry in settings.children():
            if not (cron := entry.get("cron")) or not cron.text:
                diagnostics.refuse("an entry of `on.schedule` has no `cron`", entry)
        return
    if name == "workflow_call":
        validate(settings, load_schema().workflow_call, diagnostics)
        return
    if settings.entries is None:
        diagnostics.refuse(f"`on.{name}` must be a mapping", settings)
        return
    all_keys = frozenset[str]().union(*load_schema().events.values())
    for key in settings.entries:
        at = diagnostics.key_location(settings, key)
        if key in known_keys:
            continue
        misspelled = find_misspelled(key, known_keys)
        if misspelled or key in all_keys:
            hint = f". Did you mean `{misspelled}`?" if misspelled else ""
            diagnostics.ignore(f"`{clip(cut_assignment(key))}` has no effect in `on.{name}`{hint}", at)
        else:
            diagnostics.unclear.append(
                Diagnostic("unknown-name", f"unknown key `{clip(cut_assignment(key))}` in `on.{name}`", at)
            )
    for key in FILTERS:
        patterns = settings.get(key)
        if patterns is None:
            continue
        if settings.get(f"{key}-ignore") is not None:
            diagnostics.refuse(f"`on.{name}` has both `{key}` and `{key}-ignore`", patterns)
        texts = [item.text for item in patterns.items or [patterns]]
        if texts and all(text.startswith("!") for text in texts):
            message = (
                f"`on.{name}.{key}` only excludes, so nothing matches and the event starts no run. Use `{key}-ignore`"
            )
            diagnostics.ignore(message, patterns)


def _build_trigger(name: str, settings: Node | None, at: At, builder: Builder) -> Trigger:
    if name == "schedule" and settings is not None:
        return Trigger(event=name, at=at, crons=tuple(entry.text_at("cron") for entry in settings.children()))
    if settings is None or settings.entries is None:
        return Trigger(event=name, at=at)

    known_keys = load_schema().events.get(name, settings.entries)

    def words(key: str) -> tuple[str, ...]:
        """Return the entries of a filter, () if the event ignores it."""
        return tuple(text.text for text in builder.texts(settings.get(key)) if text.text and key in known_keys)

    def refs(key: str, other: str) -> tuple[str, ...]:
        """Return a filter for branches or tags. An empty one beside a filter for the other kind excludes nothing."""
        is_beside_other = settings.get(key) is not None and (words(other) or words(f"{other}-ignore"))
        return words(key) or (("**",) if is_beside_other else ())

    return Trigger(
        event=name,
        at=at,
        types=words("types"),
        branches=refs("branches", "tags"),
        branches_ignore=words("branches-ignore"),
        tags=refs("tags", "branches"),
        tags_ignore=words("tags-ignore"),
        paths=words("paths"),
        paths_ignore=words("paths-ignore"),
        workflows=words("workflows"),
        inputs=builder.inputs(settings),
        outputs=builder.outputs(settings),
        secrets={key: builder.string(node, "required") == "true" for key, node in settings.pairs("secrets")},
    )
