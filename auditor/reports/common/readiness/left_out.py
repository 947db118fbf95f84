"""What runs in a cluster without a row in the table of services, and why."""

from auditor.analysis.scope.declared import matches_any
from auditor.model.configuration import Scope
from auditor.reports.common.words import one_line
from auditor.words import inflect, shorten_list

_MOST_NAMESPACES, _MOST_PUBLISHERS = 6, 3


def describe_left_out(scope: Scope) -> str:
    """Return "stage, because of its name", and the same for the images of unknown publishers. Empty if there is nothing."""
    clauses = []
    names = scope.running.other_stages if scope.running else []
    listed = scope.stage.namespaces if "stage.namespaces" in scope.places else []
    if declared := [name for name in names if matches_any(listed, name)]:
        clauses.append(f"{shorten_list(declared, _MOST_NAMESPACES)}, because of `scope.stage`")
    if named := [name for name in names if name not in declared]:
        reason = inflect(len(named), "its name", "their names")
        clauses.append(f"{shorten_list(named, _MOST_NAMESPACES)}, because of {reason}")
    if patterns := scope.running and scope.running.other_publishers:
        clauses.append(
            f"the images {shorten_list(patterns, _MOST_PUBLISHERS)}, because nothing shows that you build them"
        )
    if patterns := scope.running and scope.running.unlisted_publishers:
        names_of_images = shorten_list(patterns, _MOST_PUBLISHERS)
        clauses.append(f"the images in {names_of_images} that `scope.production.images` does not list")
    return one_line("; ".join(clauses))
