"""Who can take a path to production, and how. All formats share this sentence."""

from auditor.model.facts.services import PathPeople, ProductionPath
from auditor.reports.common.words import one_line
from auditor.words import and_more, capitalize, join_words, plural


def describe(path: ProductionPath) -> str:
    """Return "ada or sam alone, by skipping the review as an administrator". Empty if the path is not proven.

    Do not capitalize it, because it can begin with a login.
    """
    method = f", by {one_line(path.method)}" if path.method else ""
    others = path.alone.others if path.alone else 0
    rest = f"; {plural(others, 'other person', 'other people')} in another way" if others else ""
    return name_people(path) + method + rest if path.most else ""


def state(path: ProductionPath, what: str) -> str:
    """Return "`ada` or `sam` can deploy `pay` alone, by skipping the review as an administrator." for a proven path.
    `what` follows the verb."""
    method = f", by {one_line(path.method)}" if path.method else ""
    if path.most > 1 or path.actor in ("outsider", "third_party"):
        return f"{capitalize(name_people(path))} can deploy {what}{method}."
    people = name_any(path.alone, "`") if path.alone else "one person"
    return f"{capitalize(people)} can deploy {what} alone{method}."


def name_people(path: ProductionPath) -> str:
    """Return the beginning of `describe` for a proven path, such as "anyone on GitHub" or "2 people together"."""
    if path.actor in ("outsider", "third_party"):
        who = one_line(path.outsider or "a third party")
        helpers = f" with {plural(path.most - 1, 'other person', 'other people')}" * (path.most > 1)
        return who[:1].lower() + who[1:] + helpers
    if path.most > 1:
        return f"{path.most} people together"
    return f"{name_any(path.alone) if path.alone else 'one person'} alone"


def name_any(people: PathPeople, quote: str = "") -> str:
    """Return "ada or sam", "any of 8 writers (ada, ben and 6 more)" or, if no name was read, "any writer"."""
    names = [f"{quote}{one_line(name)}{quote}" for name in people.names]
    if people.incomplete:
        examples = f" (such as {join_words(names[:2], 'or')})" if names else ""
        if people.any_writer or people.count == len(names):
            return ("any writer" if people.any_writer else "one person") + examples
    elif people.count == len(names):
        return join_words(names, "or")
    group = f"{'at least ' * people.incomplete}{people.count:,} {'writers' if people.any_writer else 'people'}"
    return f"any of {group} ({', '.join(names[:2])}{and_more(people.count - 2)})"
