"""Create facts about destructive schema changes, their declared expand migrations and the releases between the two."""

import re
from collections.abc import Callable, Iterator

from msgspec import Struct

from auditor.analysis.migrations.comparing import Loss
from auditor.analysis.migrations.releases.history import Past
from auditor.analysis.migrations.releases.releases import Release
from auditor.analysis.migrations.releases.usage import NOT_SEARCHED, Usage
from auditor.analysis.migrations.schema import TYPES, group
from auditor.analysis.migrations.steps import Folder, StatementAction, Step
from auditor.model.facts.migrations import Change, SchemaChange
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import Fact, Remark
from auditor.words import list_cited

DECLARES = re.compile(r"\bcontract-of:[ \t]*[\"']?([^\s\"',;]+)", re.IGNORECASE)
_MOST = 500
_KINDS: dict[Change, str] = {"drop table": "drop", "drop column": "drop"}
_WHOLE = frozenset({"drop table", "drop"})
_GOES = frozenset({"drop table", "drop column", "drop", "rename"})
_NOWHERE = Usage()
_UNKNOWN = Usage(unsure=NOT_SEARCHED)
_SHARED = Usage(unsure="other repositories also use the database")


class Removal(Struct, frozen=True):
    """A loss, with the current migration that causes it, the release that introduced it (None: not released yet) and
    the previous release. `only_if_used`: nothing shows that the object exists, unless that release uses it."""

    loss: Loss
    step: Step
    statement_action: StatementAction
    release: Release | None
    before: Release | None
    only_if_used: bool = False


class _Claim(Struct, frozen=True):
    """A declaration, the migration that it names (None: there is no such migration) and the reasons to doubt it.
    `unsure`: why the declaration cannot be checked, or "" if it can."""

    text: str
    at: At
    target: Step | None
    doubts: tuple[str, ...]
    unsure: str = ""


class Contracts:
    """The destructive schema changes of one folder.

    `past`: the releases of the folder. `since`: releases before this time, in seconds since 1970, are not recent.
    `uses`: returns whether the code of a release uses a removed object.
    """

    def __init__(
        self,
        folder: Folder,
        past: list[Past],
        since: int = 0,
        uses: Callable[[Release, Loss], Usage] = lambda *_: _UNKNOWN,
    ) -> None:
        self.folder, self.past, self.since, self.uses = folder, past, since, uses
        self.position = {id(step): number for number, step in enumerate(folder.steps)}
        self.by_name: dict[str, list[Step]] = {}
        self.made: dict[str, list[int]] = {}
        for number, step in enumerate(folder.steps):
            for name in set(step.names) - {""}:
                self.by_name.setdefault(name, []).append(step)
            for action in step.actions:
                if action.verb in {"create", "add column"}:
                    self.made.setdefault(action.object, []).append(number)

    def facts(self, removals: list[Removal]) -> Iterator[tuple[str, Fact] | Gap]:
        identities: set[str] = set()
        counts: dict[str, int] = {}
        for removal in removals:
            change = removal.loss.change
            identity = join_id(
                removal.step.identity, f"{_KINDS.get(change, change)} {sanitize_text(removal.loss.object)}"
            )
            if identity not in identities and counts.get(removal.step.identity, 0) < _MOST:
                identities.add(identity)
                counts[removal.step.identity] = counts.get(removal.step.identity, 0) + 1
                yield from self._fact(identity, removal)

    def _find_creation(self, removal: Removal) -> int | None:
        """Return the number of the last earlier migration that created the removed object. If no migration added a
        column, the migration that created its table counts."""
        position = self.position[id(removal.step)]
        whole = removal.loss.change in {"not null", "truncate", "delete", "update"}
        for name in [removal.loss.table] if whole else [removal.loss.object, removal.loss.table]:
            earlier = [number for number in self.made.get(name, ()) if number < position]
            if name and earlier:
                return earlier[-1]
        return None

    def _fact(self, identity: str, removal: Removal) -> Iterator[tuple[str, Fact] | Gap]:
        source, line = removal.step.document.source, removal.statement_action.line
        recent = is_recent(removal, self.since)
        usage = self._usage(removal)
        claim = self._claim(removal) if usage != _NOWHERE else None
        released: bool | None = True
        apart: int | None = 0
        if removal.loss.unsure:
            released = None
            reason, code = removal.loss.unsure, "migration.uncertain-loss"
            yield Gap("schema_change.released", identity, reason, code, list_cited(reason), source=source, line=line)
        doubts: list[Remark] | None = []
        expand = ""
        if claim is not None:
            expand = claim.target.identity if claim.target is not None else ""
            doubts = [Remark(message=text, at=claim.at) for text in claim.doubts]
            if claim.unsure and not doubts:
                doubts = None
                at, reason, values = claim.at, claim.unsure, list_cited(claim.unsure)
                yield gap_at(
                    at, "schema_change.doubts", identity, reason, "migration.unchecked-contract", values=values
                )
            if claim.target is not None and not claim.doubts:
                apart = self._count_releases_between(removal, adds(claim.target, removal.loss))
        yield (
            identity,
            SchemaChange(
                at=removal.step.document.at(line=line or removal.step.line, column=1),
                migration=removal.step.identity,
                change=removal.loss.change,
                object=sanitize_text(removal.loss.object),
                former_object=_former_object(removal.loss),
                released=released,
                expand=expand,
                declared=claim.text if claim is not None else "",
                doubts=doubts,
                releases_apart=apart,
                release=removal.release.tag if removal.release is not None else "",
                before=removal.before.tag if removal.before is not None else "",
                recent=recent,
                unused=usage == _NOWHERE,
                used_by=usage.by,
                unsure="" if usage == _UNKNOWN else usage.unsure,
            ),
        )

    def _usage(self, removal: Removal) -> Usage:
        """Return how the code of the previous release uses the removed object, as far as this can be determined."""
        if removal.before is None or not may_be_unused(removal):
            return _UNKNOWN
        usage = self.uses(removal.before, removal.loss)
        return _SHARED if self.folder.shared and not usage.by else usage

    def _count_releases_between(self, removal: Removal, additions: list[StatementAction]) -> int:
        """Return the number of releases that contain all additions of the expand migration, but not yet the removal."""
        return sum(
            all(past.has(statement_action.key) for statement_action in additions)
            and not past.has(*removal.loss.done.key)
            for past in self.past
        )

    def _claim(self, removal: Removal) -> _Claim | None:
        """Return the declaration with the fewest doubts, or None if there is no declaration."""
        claims: list[_Claim] = []
        for text, at in removal.step.comments:
            for match in DECLARES.finditer(text):
                targets = self.by_name.get(match[1], [])
                claims += [self._evaluate_claim(match[1], at, target, removal) for target in targets[:50]]
                if not targets:
                    doubt = f"there is no migration {sanitize_text(match[1])} in the same folder"
                    claims.append(_Claim(match[1], at, None, (doubt,)))
        return min(
            claims, key=lambda claim: (len(claim.doubts), claim.unsure != "", claim.target is None), default=None
        )

    def _evaluate_claim(self, text: str, at: At, target: Step, removal: Removal) -> _Claim:
        doubts: list[str] = []
        loss, step = removal.loss, removal.step
        maker = self._find_creation(removal)
        target_position, position = self.position[id(target)], self.position[id(step)]
        unordered = target.key is None or step.key is None
        if target is step:
            doubts.append("it refers to itself")
        elif not unordered and target_position > position:
            doubts.append("it is not an earlier migration")
        elif maker is not None and loss.change != "not null" and not unordered and target_position <= maker:
            relation = "created" if target_position == maker else "is older than"
            doubts.append(f"it {relation} {sanitize_text(loss.object)}")
        if not adds(target, loss):
            where = f" to {sanitize_text(loss.table)}" if loss.table else ""
            doubts.append(f"it adds no replacement{where}")
        unsure = ""
        if unordered:
            unsure = "The order of the two migrations is unknown, because they have the same number or none."
        elif not doubts and _needs_more(target, step, loss) and not self._is_mentioned(target_position, position, loss):
            unsure = (
                f"It is unknown whether {sanitize_text(text)} replaces {sanitize_text(loss.object)}, because neither it nor a later "
                "migration mentions that name."
            )
        return _Claim(text[:200], at, target, tuple(doubts), unsure)

    def _is_mentioned(self, start: int, end: int, loss: Loss) -> bool:
        """Return whether the expand migration, or a migration between the two, mentions the removed object."""
        name = loss.object.rpartition(".")[2]
        steps = self.folder.steps[start:end]
        texts = [statement.text for step in steps for statement in step.statements]
        texts += [action.object for step in steps for action in step.actions]
        return bool(name) and any(name in text.lower() for text in texts)


def _former_object(loss: Loss) -> str:
    """Return the name that earlier versions of `auditor` reported: that of the Django model, without its app."""
    action = loss.done.action
    name = sanitize_text(action.of_model) if loss.object == action.object else ""
    return name if name != sanitize_text(loss.object) else ""


def is_recent(removal: Removal, since: int) -> bool:
    """Return whether a schema change is not released yet, or was released at `since` or later."""
    return removal.release is None or removal.release.time >= since


def may_be_unused(removal: Removal) -> bool:
    """Return whether only code that names the removed object can depend on it. For types, this is true only if the
    whole type is dropped, because code uses the values of an enum without its name."""
    action = removal.loss.done.action
    return removal.loss.change in _GOES and (
        removal.loss.table != "" or (action.kind in TYPES and action.verb == "drop")
    )


def _needs_more(target: Step, step: Step, loss: Loss) -> bool:
    """Return whether a declaration is not enough to show that a loss is replaced. This applies to whole tables and
    views, and to tables that lose more columns than the expand migration adds."""
    if loss.change != "drop column":
        return loss.change in _WHOLE
    dropped = [action for action in step.actions if action.verb == "drop column" and action.name == loss.table]
    return len(dropped) > len(adds(target, loss))


def adds(target: Step, loss: Loss) -> list[StatementAction]:
    """Return the additions of a migration that can replace what another migration removes.

    A new table always counts. For a column, a new column of the same table counts, and so does making the removed
    column optional. For a table or view, a new column of another table counts, but for its name only a new table or
    view. Before a column becomes required, or a type or rows change, changes to constraints, defaults and required
    columns of the table count too.
    """
    out = []
    for statement_action in target.statement_actions:
        action = statement_action.action
        if action.verb == "create" and (action.kind == "table" or not loss.table):
            out.append(statement_action)
        elif loss.change in _WHOLE:
            out += [statement_action] if action.verb == "add column" and action.name != loss.object else []
        elif loss.change == "rename" and "." not in loss.object:
            continue
        elif action.name == loss.table and group(action.kind) in {"table", "index", "trigger"}:
            lets_go = action.verb == "optional" and action.object == loss.object
            noted = action.verb in {"constraint", "default", "optional", "required"} and loss.change in _LATER
            out += [statement_action] if action.verb == "add column" or lets_go or noted else []
    return out


_LATER = frozenset({"not null", "type", "truncate", "delete", "update"})


def sanitize_text(text: str) -> str:
    """Return the first 120 characters, with `?` for each character that is not printable."""
    return "".join(character if character.isprintable() else "?" for character in text)[:120]
