"""Count the people that a change to production needs.

    permissions -> routes -> reviews, plans -> search -> counter -> paths, steps
    (the input)    (paths)   (roles to fill)   (people)  (two runs)  (texts)

`remedies.py` proposes changes to the permissions, and `fixes.py` proves them by counting again.
`apps.py` does the same for the answers to questions about Apps.
`alone.py` finds who needs no other person, and `methods.py` describes how.
`unreviewed.py` selects the paths that need no review.
`declared_bypasses.py` counts again without the bypasses that `auditor.yaml` declares.

The permissions name no product: `auditor/collect/resolve/services` translates the facts of all sources into them. The
search runs once with everything unread permitted, and once with nothing unread permitted. The two results are the
bounds in the fact `service`, which also has all paths. The control `duties.two_people_at_least` compares the bounds
with its parameter. The report contains a copy of the fact, so that a stored report can show every path.
"""

from msgspec import Struct

from auditor.analysis.people.apps import with_answers
from auditor.analysis.people.counter import TOO_MANY, Counter
from auditor.analysis.people.paths import describe_paths
from auditor.analysis.people.permissions import Permissions, Unread
from auditor.analysis.people.routes import list_routes
from auditor.model.facts.services import ProductionPath, ProvenFix


class Count(Struct, frozen=True, kw_only=True):
    """The result for one service. The fields are those of the fact `service`."""

    least: int
    """`MOST_PEOPLE + 1` if that many people are not enough, which includes a service without any path. `most` is then
    0, and `paths` and `unread` are empty."""
    most: int
    paths: list[ProductionPath]
    fixes: list[ProvenFix]
    plan: list[ProvenFix]
    unread: Unread
    """Gaps that cause the difference between `least` and `most`. Empty if there is none. If each has its safe answer, no
    path needs fewer people than `most`."""
    further: Unread = ()
    """If one person is enough, the gaps of the other paths on which one person may be enough."""
    has_path: bool
    """Whether any number of people can change the service. If not, `least` proves nothing."""


def count_people(permissions: Permissions) -> Count:
    """Return the smallest number of people that can change the service, with all paths."""
    counter = Counter(permissions.people)
    paths = describe_paths(permissions, counter)
    routes = list_routes(permissions)
    least, most = counter.interval(routes)
    gaps = [gap for route in routes for part in counter.decisive_unread(route, most or TOO_MANY) for gap in part]
    further = [gap for route in routes if most == 1 for part in counter.decisive_unread(route, 2) for gap in part]
    fixes, plan = list[ProvenFix](), list[ProvenFix]()
    if most:
        from auditor.analysis.people.fixes import find_fixes, find_plan, prove_fixes

        fixes = prove_fixes(find_fixes(permissions, most, counter), counter)
        plan = prove_fixes(find_plan(permissions, counter), counter) if permissions.required > max(most, 2) else []
    return Count(
        least=least,
        most=most,
        paths=paths,
        fixes=fixes,
        plan=[] if plan == fixes else plan,
        unread=with_answers(tuple(dict.fromkeys(gaps)), permissions, counter),
        further=tuple(dict.fromkeys(further)),
        has_path=least < TOO_MANY or any(map(counter.exists, routes)),
    )
