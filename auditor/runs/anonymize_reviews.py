"""Remove the names of people from the facts about access reviews and leavers."""

import re
from collections.abc import Callable

from msgspec.structs import replace

from auditor.model.facts.reviews import AccessRemoval, AccessReview, Leaver
from auditor.model.record import Remark

OMITTED = "The details are omitted from the public document."
NAMED_RESOURCE = re.compile(r"(organization/(?:leaver|access-removal/[^/`\n]+)/)([^`\n]+)")
"""The ID of a leaver or a removal, which ends with a name."""
_ACCOUNT = re.compile(r"(?<=`).*(?=` (?:can still change|is still invited to) )")
type _Replace = Callable[[str], str]


def anonymize_review(
    fact: AccessReview | AccessRemoval | Leaver, replace_person: _Replace, replace_account: _Replace
) -> AccessReview | AccessRemoval | Leaver:
    """Return a fact without names. Reasons and problems are omitted, because they can quote anything in a review."""
    if isinstance(fact, AccessReview):
        decisions = [
            replace(
                one,
                name=replace_person(one.name),
                by=one.by and replace_person(one.by),
                reason=one.reason and OMITTED,
                services=one.services if fact.state == "complete" else [],
            )
            for one in fact.decisions
        ]
        problems = [replace(problem, message=OMITTED) for problem in fact.problems]
        unknown = fact.unknown_reviewers and sorted(set(map(replace_person, fact.unknown_reviewers)))
        return replace(fact, access_sha256="", decisions=decisions, problems=problems, unknown_reviewers=unknown)
    names = {one.account.partition(":")[2]: replace_account(one.account) for one in fact.accounts}

    def replace_name(remark: Remark) -> Remark:
        text = _ACCOUNT.sub(lambda name: names.get(name[0], "").partition(":")[2] or "omitted", remark.message)
        return replace(remark, message=text)

    accounts = [replace(one, account=replace_account(one.account), number=0) for one in fact.accounts]
    remaining = [*map(replace_name, fact.remaining)]
    fact = replace(fact, name=replace_person(fact.name), accounts=accounts, remaining=remaining)
    return replace(fact, names=[]) if isinstance(fact, Leaver) else fact
