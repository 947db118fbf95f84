"""Determine who must approve a change of the content or of the pipeline files as a code owner."""

from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.people.permissions import Group, Owners, Unread
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.branches import Branches
from auditor.model.facts.repository import CodeOwners
from auditor.model.place import At


class FileOwners(Struct, frozen=True):
    """The code owners of some files."""

    owners: Owners = (None,)
    unread: Unread = ()
    """Why some of the files may have no owner."""
    is_replaceable: bool = False
    """Whether a pull request can replace CODEOWNERS without the review of a code owner."""

    @property
    def required(self) -> Owners:
        """Return the owners for an author who can first replace CODEOWNERS, with the same reviewers."""
        return (*self.owners, None) if self.is_replaceable and None not in self.owners else self.owners


class RepositoryOwners:
    """The code owners of one repository."""

    def __init__(self, audit: Audit, accounts: Accounts, repository: str, branches: Branches) -> None:
        self._audit, self._accounts, self._repository, self._branches = audit, accounts, repository, branches
        self.of = cache(self._find)

    def _find(self, folder: str) -> FileOwners:
        """Return the owners of the pipeline files in a folder, or those of the content for ""."""
        audit, name, writers = self._audit, self._repository, self._branches.writers
        files: list[CodeOwners] = [file for _, file in audit.select("code_owners", f"{name}/")]
        file = next((file for file in files if file.standing == "in force"), None)
        unread = audit.gaps(name, "code_owners", "code_owners.content", "code_owners.pipelines")
        hosted = audit.facts["hosted_code_owners"].get(f"{self._branches.repository}/CODEOWNERS")
        if not unread and ((file is None and name in audit.facts["repository"]) or (file and not file.loaded)):
            return FileOwners()
        if unread or file is None or not file.content:
            hint = f"Add a checkout of {name} to `sources.repository`, or set `files: true` in `sources.github`."
            unread = unread or doubt(
                f"The code owners of {name} were not read.",
                hint,
                unconfigured=True,
                topic=ask("code-owners", of=name, hidden=True),
                by="source",
            )
            return FileOwners((self._accounts.unknown("a code owner", GITHUB, unread, writers.at),), unread)
        in_folder = [entry for entry in file.pipelines or () if f"/{folder}/" in f"/{entry.example}"] if folder else []
        invalid = set((hosted and hosted.invalid_lines) or ())
        kinds = ("hosted_code_owners", "hosted_repository", "hosted_repository.code_owners_enforced")
        unread = audit.gaps(self._branches.repository, *kinds)
        owners = list[Group | None]()
        for entry in in_folder or file.content:
            group = self.find_group(entry.owners, entry.at) if entry.owners else None
            if group is not None and (entry.at.line in invalid or not (group.accounts or group.unread)):
                reason = f"GitHub may ignore line {entry.at.line} of CODEOWNERS in {name}, or some of its owners."
                ignored = doubt(
                    reason,
                    "Give each owner write access, and correct the line.",
                    entry.at,
                    topic=ask("code-owners", "ignored", of=name, known=" ".join(entry.owners), hidden=True),
                )
                group, unread = replace(group, unread=(*group.unread, *ignored)), (*unread, *ignored)
            owners.append(group if group is None or not unread else replace(group, unread=(*group.unread, *unread)))
        unread += tuple(gap for group in owners if group is not None and not group.accounts for gap in group.unread)
        return FileOwners(tuple(dict.fromkeys(owners)), unread, file.replaceable is True)

    def find_group(self, owners: list[str], at: At) -> Group:
        """Return the owners that have write access."""
        group = replace(self._accounts.union([self._find_owner(name, at) for name in owners]), at=at)
        return self._accounts.intersection(group, self._branches.writers)

    def _find_owner(self, owner: str, at: At) -> Group:
        if owner.startswith("@"):
            name = owner[1:]
            if "/" in name:
                return self._accounts.team(name, at)
            return self._accounts.group(f"`{name}`", GITHUB, [name], at)
        for names in self._audit.scope.people.values():
            if owner.lower() in map(str.lower, names):
                return self._accounts.group(f"`{owner}`", GITHUB, names, at)
        reason = f"It is unknown which account on GitHub the code owner {owner} has."
        unread = doubt(
            reason,
            "List the address and the login in `scope.people`.",
            at,
            topic=ask("code-owners", "accounts", of=self._repository, known=owner),
            by="declaration",
        )
        return self._accounts.unknown(f"`{owner}`", GITHUB, unread, at)
