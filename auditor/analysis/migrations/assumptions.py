"""Describe the assumptions about migrations, each with the line that corrects it, usually in auditor.yaml."""

import json
import posixpath
import re
from collections.abc import Collection, Iterable, Iterator
from datetime import UTC, datetime
from functools import partial
from itertools import groupby
from typing import TYPE_CHECKING

from auditor.analysis.migrations.finding import goes_back
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import ServiceEntry
from auditor.model.evidence import Assumed
from auditor.model.facts.migrations import SchemaChange
from auditor.model.ids import parent_of
from auditor.words import plural, shorten_list

if TYPE_CHECKING:
    from auditor.analysis.migrations.releases.releases import Release

MOST_NAMED = 5
_OTHERS = frozenset({"vendor", "third_party", "site-packages", "node_modules"})
"""Folders with code of other projects."""


def assume_older_irrelevant(place: RepositoryRoot, count: int) -> Assumed:
    """Return the assumption that schema changes before the audit period do not matter."""
    return Assumed(
        code="migration.older-changes",
        subject=place.name,
        values=(str(count),),
        what=f"number of schema changes in {place.name} that are too old to be evaluated",
        value=str(count),
        line="controls: {parameters: {migrations.expand_contract: {older: true}}}",
        older=count,
    )


def assume_older_code_irrelevant(place: RepositoryRoot, folders: list[str]) -> Assumed:
    """Return the assumption that migrations in unsupported languages from before the audit period do not matter."""
    values = tuple(folders)
    what = f"migrations of {place.name} in an unsupported language that are too old to be evaluated"
    value = shorten_list(folders, MOST_NAMED)
    line = "controls: {parameters: {migrations.expand_contract: {older: true}}}"
    return Assumed(code="migration.older-code", subject=place.name, values=values, what=what, value=value, line=line)


def assume_branch_released(place: RepositoryRoot, branch: str, *, has_old_tags: bool) -> Assumed:
    """Return the assumption that a branch is the released version. `branch`: the name with the date."""
    return Assumed(
        code="migration.released-branch",
        subject=place.name,
        values=(branch,),
        what=f"released version of {place.name}, which has no {'recent ' if has_old_tags else ''}release tags",
        value=branch,
        line="git tag v1.0.0 COMMIT",
        line_type="edit",
    )


def assume_tag_running(place: RepositoryRoot, tag: Release) -> Assumed:
    """Return the assumption that production runs a tag that is far behind the default branch."""
    return Assumed(
        code="migration.released-tag",
        subject=place.name,
        values=(tag.tag, str(tag.time)),
        what=f"released version of {place.name}, whose default branch is months ahead",
        value=f"{tag.tag} of {datetime.fromtimestamp(tag.time, UTC).date()}",
        line_type="edit",
        line="git tag VERSION COMMIT",
    )


def assume_merges_released(place: RepositoryRoot, branch: str, entry: ServiceEntry) -> Assumed:
    """Return the assumption that each merge is a release, because a pipeline or another system deploys it."""
    what = f"what counts as a release of {place.name}"
    assume = partial(Assumed, code="migration.released-merges", subject=place.name, what=what)
    if entry.deployed_by and (entry.branch == branch or not (entry.branch or entry.tags)):
        value = f"each commit on {branch}, because {entry.deployed_by} deploys this branch"
        line = "if it deploys only tags, set `tags` in the entry of `services`"
        return assume(values=(branch, entry.deployed_by), value=value, line=line, line_type="edit")
    value = f"each commit on {branch}, because a pipeline deploys each merge to production"
    return assume(values=(branch,), value=value, line='scope: {production: {excluded_jobs: ["PIPELINE/JOB"]}}')


def assume_objects_unused(
    place: RepositoryRoot, context: CollectContext, changes: Iterable[SchemaChange], files: dict[str, int]
) -> Iterator[Assumed]:
    """Yield the assumption, for each release, that no code uses the removed objects. `files`: the number of files
    that were searched for each release."""
    ordered = sorted(changes, key=lambda change: (change.before, change.object))
    for release, group in groupby(ordered, key=lambda change: change.before):
        removals = list(group)
        home = parent_of(removals[0].migration.removeprefix(f"{place.name}/")).rpartition("/")[0] or "."
        count = files.get(release, 0)
        yield Assumed(
            code="migration.unused-objects",
            subject=f"{place.name}@{release}",
            values=tuple(removal.object for removal in removals),
            what=f"objects that migrations of {place.name} remove, and that neither the code of {release} nor another repository uses",
            value=f"{shorten_list([removal.object for removal in removals], MOST_NAMED)} ({plural(count, 'file')} searched)",
            line_type="edit" if context.pages else "declaration",
            line=_line(place, context, f"{{path: {_quote(home)}, shared: true}}"),
        )


def assume_not_migrations(
    place: RepositoryRoot, context: CollectContext, paths: Iterable[str], read: Collection[str]
) -> Iterator[Assumed]:
    """Yield the assumption that the other SQL files are not migrations. `read`: the files that are migrations."""
    migration_folders = {file[:end] for file in read for end, sign in enumerate(file) if sign == "/"}
    outer: dict[str, list[str]] = {}
    for path in paths:
        if path.endswith(".sql") and path not in read and not _is_beside(path):
            ends = [end for end, sign in enumerate(path) if sign == "/"]
            alone = next((path[:end] for end in ends if path[:end] not in migration_folders), "")
            outer.setdefault(alone or path, []).append(path.rpartition("/")[0] if alone else path)
    remaining = sorted(posixpath.commonpath(places) for places in outer.values())
    if remaining:
        folder = next((_quote(path) for path in remaining if not path.endswith(".sql")), "FOLDER")
        yield Assumed(
            code="migration.other-sql",
            subject=place.name,
            values=tuple(remaining),
            what=f"SQL files of {place.name} that are not migrations, such as reports, test data and samples",
            value=shorten_list(remaining, MOST_NAMED),
            line_type="edit" if context.pages else "declaration",
            line=_line(place, context, f"{{path: {folder}}}"),
        )


def _is_beside(path: str) -> bool:
    """Return whether a file reverts a migration or belongs to another project."""
    folders = path.lower().split("/")[:-1]
    return not _OTHERS.isdisjoint(folders) or (goes_back(path) and {"seed", "seeds"}.isdisjoint(folders))


def _line(place: RepositoryRoot, context: CollectContext, declaration: str) -> str:
    """Return the line for auditor.yaml that declares migrations of a repository."""
    path = context.uri(place.root)
    where = "" if context.pages or path == "." else f"path: {_quote(path)}, "
    return (
        f"{'in the auditor.yaml of a checkout: ' if context.pages else ''}sources: {{repository: "
        f"{{{where}migrations: [{declaration}]}}}}"
    )


def _quote(name: str) -> str:
    return name if re.fullmatch(r"\.|[A-Za-z][\w./-]*", name) else json.dumps(name, ensure_ascii=False)
