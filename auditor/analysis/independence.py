"""Decide whether a pull request was approved independently. The audit and the register of changes both use this."""

import re
from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase
from typing import Literal

from msgspec import Struct

from auditor.analysis.tools.loading import load_tool
from auditor.model.accounts import APP_SUFFIX, AccountIndex, matches_account
from auditor.model.readings import Contributor, Review
from auditor.words import join_words

Objection = Literal["", "program", "contributor", "no access"]
type Independence = Literal["independent", "no approval", "requester", "unknown"]
"""`requester`: only the person who requested an agent's change approved it. `unknown`: this is not ruled out."""
AGENTS_SINCE = (1, 1, 0)
"""The first version that evaluates agents, and applies `scope.people` to approvals on GitHub in an audit."""
UNKNOWN_REQUESTER_HINT = (
    "Have two people approve the changes of an agent, or let it name the requester's account in a `Co-authored-by` "
    "trailer, as `ID+LOGIN@users.noreply.github.com`. "
    "If it is an update or release bot that no one can direct, add it to `changes.standard` in auditor.yaml."
)
_WORKFLOWS = "github-actions[bot]"
REQUESTER = re.compile(
    r"^[ \t>*_-]*requested[ -]by\b[^\n]{0,80}?(?<![\w.])@([\w-]*[a-z\d])", re.IGNORECASE | re.MULTILINE
)


class Authorship(Struct, frozen=True):
    """The part that programs had in writing a pull request. See the fact `change` for the first three fields."""

    program_writers: list[str] = []
    agents: list[str] = []
    unknown_requester: bool = False
    named_requesters: list[str] = []
    """Logins that the description of an agent's change names. It can be edited, so it proves no independence."""


class ReviewRules(Struct, frozen=True):
    """The rules for an independent approval."""

    accounts: AccountIndex
    standard_authors: Sequence[str] = ()
    """`changes.standard`."""
    with_agents: bool = True
    """False only to verify what a version before `AGENTS_SINCE` wrote."""

    def find_objection(self, review: Review, contributors: Iterable[Contributor]) -> Objection:
        """Return why an approval does not count. "" if no reason is known."""
        if self._is_by_program(review):
            return "program"
        if review.contributor or self.accounts.find_contributor(review.by, contributors):
            return "contributor"
        return "no access" if review.authorized is False else ""

    def evaluate(self, approvers: Iterable[str], authorship: Authorship) -> Independence:
        """Return whether the accounts whose approvals count include a second person."""
        people = set(map(self.accounts.person, approvers))
        if len(people) != 1:
            return "independent" if people else "no approval"
        if people <= set(map(self.accounts.person, authorship.named_requesters)):
            return "requester"
        return "unknown" if authorship.unknown_requester else "independent"

    def find_authorship(self, contributors: Sequence[Contributor], branch: str, description: str) -> Authorship:
        """Return which programs wrote a pull request from this branch, and what is known about who directed them."""
        linked = [each for each in contributors if each.has_account]
        programs = [each for each in linked if self._is_writing_program(each)]
        if not programs or not self.with_agents:
            return Authorship()
        agents = sorted(each.name for each in programs if not self._is_routine(each, branch))
        people = [each for each in linked if self._identifies_person(each.name)]
        is_delegated = bool(agents) and not any("author" in each.roles for each in people)
        return Authorship(
            program_writers=sorted(each.name for each in programs),
            agents=agents,
            unknown_requester=bool(agents) and not people,
            named_requesters=REQUESTER.findall(description) if is_delegated else [],
        )

    def list_program_approvers(self, reviews: Iterable[Review]) -> list[str]:
        """Return the programs among the reviewers."""
        return sorted({review.by for review in reviews if self.with_agents and self._is_by_program(review)})

    def _is_by_program(self, review: Review) -> bool:
        return review.machine or self.accounts.is_machine(review.by)

    def _is_writing_program(self, contributor: Contributor) -> bool:
        if self.accounts.is_machine(contributor.name):
            return contributor.roles != ["co-author"]
        return "author" in contributor.roles and not self._identifies_person(contributor.name)

    def _identifies_person(self, login: str) -> bool:
        name = login.lower()
        is_program = self.accounts.is_machine(name) or name in load_tool("routine_bots").words("commit logins")
        return not is_program or name in self.accounts.sole_holders

    def _is_routine(self, program: Contributor, branch: str) -> bool:
        """Return whether a program is an update or release bot. A workflow that only adds commits to the pull request
        of another account, such as generated files, is not an agent."""
        catalog, name = load_tool("routine_bots"), program.name.lower()
        if matches_account(self.standard_authors, name) or name in catalog.words("users"):
            return True
        if name == _WORKFLOWS:
            patterns = catalog.words("workflow branches")
            return "author" not in program.roles or any(fnmatchcase(branch, pattern) for pattern in patterns)
        return name.endswith(APP_SUFFIX) and name.removesuffix(APP_SUFFIX) in catalog.words("apps")


def explain_unknown_requester(authorship: Authorship, approver: str) -> str:
    """Return why one approval of an agent's change is not known to be independent."""
    return (
        f"The pull request was written by {join_words(authorship.agents)} for an unknown person. It was approved by "
        f"{approver}, who may have requested it."
    )
