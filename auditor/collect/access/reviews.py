"""Derive the fact `access_review`: check each file in `access-reviews` against the stored run that it names."""

import hashlib
import json
import re
import unicodedata
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collect.access.snapshots import Snapshot, StoredRuns, count_days
from auditor.collect.access.spelling import KnownNames
from auditor.config import REVIEWS_FOLDER, list_review_files
from auditor.config.baseline import is_date
from auditor.errors import StoreError
from auditor.evidence.context import CollectContext
from auditor.model.access import AccessRecord
from auditor.model.accounts import AccountIndex
from auditor.model.approvals import is_placeholder, person
from auditor.model.facts.reviews import REVIEWS, AccessReview, Decision, Leaver
from auditor.model.gap import Gap, gap_at
from auditor.model.question import AnswerType
from auditor.model.record import Record, Remark
from auditor.readers.text.decode import Mismatch, decode_node
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse
from auditor.reports.access.listing import list_holders
from auditor.words import clip, list_cited, shorten_list

FRESH_DAYS = 30
"""Days after the reviewed run from which the age of a review counts at the latest. A new date in an old file therefore
renews nothing."""
STORE_HINT = "Run `auditor audit` with a run store (`store` in auditor.yaml, or `--store`)."
NAME_BREAK = re.compile(r"[,;&()]| and | - ")
"""Separates the names and roles in `by`, as in `sam (team lead)`."""


class _Entry(Record, frozen=True, kw_only=True):
    decision: str = ""
    by: str = ""
    services: list[str] = []
    reason: str = ""


class _File(Record, frozen=True, kw_only=True):
    run: int
    access_sha256: str
    reviewed_on: str = ""
    decisions: dict[str, _Entry | None] = {}


def hash_access(record: AccessRecord) -> str:
    """Return the SHA-256 of who has which permission. Review files contain it, so it must never change for a record."""
    content = [
        {identity: [account.number, account.holders] for identity, account in record.accounts.items()},
        {identity: group.accounts for identity, group in record.groups.items()},
        {
            name: [service.alone, sorted((grant.permission, grant.state, grant.group) for grant in service.grants)]
            for name, service in record.services.items()
        },
    ]
    return hashlib.sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()


def list_entries(record: AccessRecord) -> dict[str, list[str]]:
    """Return the name of each entry that needs a decision, in lower case, with the accounts that it can use."""
    entries: dict[str, list[str]] = {}
    for holder in list_holders(record):
        entries.setdefault(holder.name.lower(), []).extend((*holder.accounts, *holder.holds))
    return entries


def explain_missing_writers(record: AccessRecord) -> str:
    """Return why a list can lack people or deploy keys with write access, or ""."""
    grants = (grant for service in record.services.values() for grant in service.grants if grant.permission == "write")
    reasons = (record.groups[grant.group].incomplete for grant in grants if grant.group in record.groups)
    snapshot = Snapshot(record, "")
    keys = (snapshot.explain_unread(name, ["key"]) for name in record.services)
    return next(filter(None, (*reasons, *keys)), "" if record.services else "It contains no service.")


def read_reviews(
    context: CollectContext, runs: StoredRuns, leavers: Sequence[Leaver], unread_leavers: Gap | None
) -> tuple[dict[str, AccessReview], list[Gap]]:
    """Return the reviews by their IDs, and a gap for each one that cannot be checked."""
    reviews, gaps = dict[str, AccessReview](), list[Gap]()
    for path in list_review_files(context.root):
        depth = len(path.relative_to(context.root / REVIEWS_FOLDER).parts)
        identity = f"{REVIEWS}/{'+'.join(context.uri(path).split('/')[-depth:])}"
        review, reason, hint, hint_type = _read_review(path, context, runs, leavers)
        if review.state == "complete" and unread_leavers is not None:
            review, hint = replace(review, state=None), unread_leavers.hint
            reason = f"A reviewer can be in the list of leavers, which was not read. {unread_leavers.reason}"
        reviews[identity] = review
        if review.state is None:
            reason = f"`{review.file}` cannot be checked. {reason}"
            values = (str(review.run), *list_cited(reason))
            gap = gap_at(review.at, "access_review.state", identity, reason, "access-review.unchecked", values=values)
            gaps.append(replace(gap, hint=hint, hint_type=hint_type, unconfigured=runs.is_optional))
    if not reviews:
        at = context.mention(context.root / REVIEWS_FOLDER)
        reviews[REVIEWS] = AccessReview(at=at, file="", state="incomplete")
    return reviews, gaps


def _read_review(
    path: Path, context: CollectContext, runs: StoredRuns, leavers: Sequence[Leaver]
) -> tuple[AccessReview, str, str, AnswerType]:
    """Return a review. If its state is unknown, also return the reason, a hint and its type."""
    try:
        document = context.document(path)
    except Unreadable as error:
        review = AccessReview(at=context.mention(path), file=context.uri(path), state=None)
        return review, f"The file is unreadable: {error.reason}.", error.hint, error.hint_type or "edit"
    review = AccessReview(at=document.at(line=1), file=document.uri, state="not accepted")
    try:
        nodes = parse(document.data)
        if len(nodes) != 1:
            raise TextError("the file must contain exactly one document", 1)
        review = _decode_review(review, nodes[0], document)
        _check_date(review, nodes[0], context.as_of, runs.times.get(review.run, ""))
        record = None if runs.error else _read_run(review, nodes[0], runs)
    except (TextError, Mismatch) as error:
        text = f"{error.message}. {error.hint}" if isinstance(error, Mismatch) else f"invalid YAML: {error.message}."
        problem = Remark(message=text.strip(), at=document.at(line=error.line or 1))
        return replace(review, problems=[problem]), "", "", "edit"
    except StoreError as error:
        return replace(review, state=None), str(error), error.hint, "edit"
    reviewers = Reviewers(record or AccessRecord(), context.scope.people, leavers, review.reviewed_on)
    if record is not None:
        decisions = [_with_full_names(one, record) for one in review.decisions]
        unknown = sorted(by for by in {one.by for one in decisions} if by and not reviewers.is_known(by))
        review = replace(review, decisions=decisions, unknown_reviewers=unknown or UNSET)
    problems = list(_find_problems(review, record, context.scope.people, reviewers))
    if review.reviewed_on:
        since_run = count_days(runs.times.get(review.run, context.as_of), context.as_of)
        review = replace(review, age_days=max(count_days(review.reviewed_on, context.as_of), since_run - FRESH_DAYS))
    if problems:
        return replace(review, state="incomplete", problems=problems), "", "", "edit"
    if record is None:
        return replace(review, state=None), runs.error, STORE_HINT, "declaration"
    if reason := explain_missing_writers(record):
        hint = "Run `auditor doctor`, grant what is missing, and review a new run."
        return replace(review, state=None), f"The list of run {review.run} can lack people. {reason}", hint, "edit"
    return replace(review, state="complete"), "", "", "edit"


def _decode_review(review: AccessReview, node: Node, document: Document) -> AccessReview:
    """Return a review with the content of its file. Raises Mismatch."""
    file: _File = decode_node(_File, node, "the review")
    listed, decisions = node.get("decisions") or node, []
    for name, written in file.decisions.items():
        entry, at = written or _Entry(), document.at(line=listed.keys[name][0])
        word = unicodedata.normalize("NFKC", entry.decision).strip().lower().removesuffix(".")
        decisions.append(
            Decision(
                name=name, decision="keep" if word == "keep" else "remove" if word == "remove" else "",
                by=entry.by.strip(), services=entry.services, reason=entry.reason, at=at,
            )
        )  # fmt: skip
    at = document.at(line=node.keys.get("reviewed_on", (1, 0))[0])
    values = {"run": file.run, "access_sha256": file.access_sha256, "reviewed_on": file.reviewed_on}
    return replace(review, at=at, decisions=decisions, **values)


def _check_date(review: AccessReview, node: Node, as_of: str, run_time: str) -> None:
    """Raise Mismatch for a date on which the review cannot have taken place."""
    day, location = review.reviewed_on, node.get("reviewed_on") or node
    hint = "Enter the day of the last decision (UTC) as YYYY-MM-DD."
    if day and not is_date(day):
        raise Mismatch(f"`reviewed_on` is `{clip(day)}`, which is not a date", location, hint)
    if day > as_of[:10]:
        raise Mismatch(f"`reviewed_on` is {day}, which is in the future", location, hint)
    if day and day < run_time[:10]:
        raise Mismatch(f"`reviewed_on` is {day}, but run {review.run} is from {run_time[:10]}", location, hint)


def _read_run(review: AccessReview, node: Node, runs: StoredRuns) -> AccessRecord:
    """Return the reviewed list. Raises Mismatch if the store does not contain it, and StoreError."""
    hint = "Start a new review with `auditor access --start-review`."
    record = runs.read(review.run) if review.run in runs.times else None
    if record is None:
        raise Mismatch(f"the run store has no access list of run {review.run}", node.get("run") or node, hint)
    if hash_access(record) != review.access_sha256.lower():
        location = node.get("access_sha256") or node
        raise Mismatch(f"`access_sha256` does not match the access list of run {review.run}", location, hint)
    return record


def _with_full_names(decision: Decision, record: AccessRecord) -> Decision:
    """Return a decision with its services as the run spells them. `pay` stands for `my-org/pay` if it is unique."""

    def complete(written: str) -> str:
        names = [name for name in record.services if f"/{name}".lower().endswith(f"/{written.lower()}")]
        return names[0] if len(names) == 1 else written

    return replace(decision, services=sorted(set(map(complete, decision.services))))


def _find_problems(
    review: AccessReview, record: AccessRecord | None, people: Mapping[str, list[str]], known: Reviewers
) -> Iterator[Remark]:
    """Yield the reasons why a review is incomplete. `record` is None if the reviewed run is not read."""
    snapshot, entries = Snapshot(record or AccessRecord(), ""), list_entries(record or AccessRecord())
    aliases, spellings = _list_aliases(snapshot.record, people), KnownNames(entries)
    first = {one.name.lower(): one for one in reversed(review.decisions)}
    if not review.reviewed_on:
        yield Remark(message="`reviewed_on` is empty. Enter the day of the last decision.", at=review.at)
    if missing := sorted(entries.keys() - {one.name.lower() for one in review.decisions}):
        names = shorten_list([f"`{name}`" for name in missing])
        yield Remark(message=f"`decisions` lacks {names}. Add a decision for each entry of the list.", at=review.at)
    for one in review.decisions:
        name, accounts = f"`{clip(one.name)}`", entries.get(one.name.lower(), [])
        held = snapshot.list_permissions(accounts) if one.services else {}
        others = set(one.services) - {service for pairs in held.values() for service, _ in pairs}
        holders = {person(holder)[0] for key in accounts for holder in snapshot.record.accounts[key].holders}
        is_person = not accounts or any(snapshot.record.accounts[key].type == "person" for key in accounts)
        # In `ada (SRE)`, the remark can equal the name of a group.
        parts = [one.by, *NAME_BREAK.split(one.by)[: None if is_person or holders else 1]]
        reviewers = {person(part.strip().removeprefix("github:"))[0] for part in parts}
        reviewers = {alias for reviewer in reviewers - {""} for alias in aliases.get(reviewer, {reviewer})}
        if (earlier := first[one.name.lower()]) is not one:
            message = f"{name} already has an entry in line {earlier.at.line}. Keep only one of the two entries."
        elif record is not None and not accounts:
            hint = spellings.suggest(one.name) or "Remove the entry."
            message = f"the list of run {review.run} does not contain {name}. {hint}"
        elif not one.decision:
            message = f"{name} has no decision. Set `decision` to `keep` or `remove`."
        elif not one.by or is_placeholder(one.by):
            message = f"{name} has no reviewer. Set `by` to the person who decided."
        elif "/" in NAME_BREAK.split(one.by)[0] and "://" not in one.by:
            message = f"{name} has a team as its reviewer. Set `by` to the person who decided."
        elif reviewers & {person(one.name)[0], *(("self", "me", "myself") if is_person else holders)}:
            own = "their own access" if is_person else "an account that they hold"
            message = f"`{clip(one.by)}` reviewed {own} ({name}). Another person must decide."
        elif reason := known.explain_invalid(one.by):
            message = f"`{clip(one.by)}`, the reviewer of {name}, {reason}. Another person must decide."
        elif one.services and one.decision == "keep":
            message = f"{name} has `services` with `keep`. Use `remove` with the services to take away."
        elif record is not None and others:
            message = f"{name} has no permission for `{clip(min(others))}` in run {review.run}. Correct `services`."
        else:
            continue
        yield Remark(message=message, at=one.at)


def _list_aliases(record: AccessRecord, people: Mapping[str, list[str]]) -> dict[str, set[str]]:
    """Return all names of the same person for each name, in comparable form. Both the reviewed run and `scope.people`
    connect names. An account that several people hold connects none of them."""
    pairs = [(one.name, holder) for one in record.accounts.values() if one.type == "person" for holder in one.holders]
    aliases: dict[str, set[str]] = {}
    for pair in (*pairs, *AccountIndex(people).sole_holders.items()):
        names = {person(name)[0] for name in pair}
        names = names.union(*(aliases.get(name, ()) for name in names))
        aliases.update(dict.fromkeys(names, names))
    return aliases


class Reviewers:
    """The people and machines in a reviewed list and in `scope.people`, and the people who left before `day`."""

    def __init__(
        self, record: AccessRecord, people: Mapping[str, list[str]], leavers: Iterable[Leaver], day: str
    ) -> None:
        self._declared = {name.lower() for key, accounts in people.items() for name in (key, *accounts)}
        accounts = record.accounts.values()
        persons = {name for one in accounts for name in (*one.holders, *[one.name] * (one.type == "person"))}
        self._machines = _comparable(one.name for one in accounts) - _comparable([*persons, *people])
        self._known = _comparable([*persons, *self._declared])
        self._left: dict[str, str] = {}
        logins = {one.number: one.name for one in accounts if one.number and one.type == "person"}
        for leaver in (leaver for leaver in leavers if leaver.left_on < day):
            renamed = (logins[one.number].lower() for one in leaver.accounts if one.number in logins)
            self._left |= dict.fromkeys((*leaver.names, *renamed), leaver.left_on)
        self._left_similar = {person(name)[0]: left_on for name, left_on in self._left.items()}

    def explain_invalid(self, by: str) -> str:
        """Return why a reviewer cannot have decided, as the rest of a sentence. Empty if nothing shows it."""
        names = _split(by)
        for name in names:  # a name in `scope.people` is not mistaken for a similar one
            if left_on := self._left.get(name) if name in self._declared else self._left_similar.get(person(name)[0]):
                return f"left on {left_on}, before the review"
        is_machine = any(name.endswith("[bot]") or person(name)[0] in self._machines for name in names[:1])
        return "is not a person" if is_machine else ""

    def is_known(self, by: str) -> bool:
        """Return whether a reviewer is in the reviewed list or in `scope.people`."""
        return not self._known.isdisjoint(_comparable(_split(by)))


def _split(by: str) -> list[str]:
    parts = (part.strip().lower().removeprefix("github:").removeprefix("@") for part in NAME_BREAK.split(by))
    return [part for part in parts if person(part)[0]]


def _comparable(names: Iterable[str]) -> set[str]:
    return {person(name)[0] for name in names}
