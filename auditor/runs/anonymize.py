"""Anonymize evidence for publication: remove the names of people, and the contents of files and server responses. The
results of the controls stay the same.

The evidence contains *facts*, such as a merged change, a *gap* for everything that could not be read, the *sources* (files
and responses) that prove them, and the configuration. For example, a change with `merged_by: dana` and a title becomes
one with `merged_by: person-1a2b3c` and without the title. Each person has the same pseudonym in the whole document.

1. Collect the names: from `scope`, from the fields in `NAME_FIELDS`, and from gaps. `anonymize_names` assigns the pseudonyms.
2. Remove the contents of the sources. A source whose URL contains a name gets a new ID.
3. Copy each part of the evidence with the pseudonyms and the new IDs. Only now are names replaced in sentences, because
   this needs the complete list of names.

If people are numbered, the order of the replacements determines the numbers. Changing it changes the output.
"""

import re
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

import msgspec
from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.evidence.compressed import PackedRecords, encode
from auditor.model import approvals
from auditor.model.cause import Cause
from auditor.model.configuration import ConfirmationSpec, Known, Scope, WaiverSpec
from auditor.model.evidence import KINDS, Assumed, Evidence, Facts
from auditor.model.facts.reviews import REVIEW_KINDS
from auditor.model.facts.services import Service
from auditor.model.gap import Gap
from auditor.model.place import Source, source_id
from auditor.model.run import Provenance
from auditor.runs import anonymize_reviews
from auditor.runs.anonymize_access import ACCESS_KINDS, anonymize_access
from auditor.runs.anonymize_names import DEPLOY_KEY_PREFIX, NameReplacer
from auditor.runs.anonymize_questions import anonymize_topic, translate_confirmations
from auditor.runs.anonymize_services import anonymize_service

NAME_FIELDS = frozenset(
    {
        "branch.possible_bypasses.actor",
        "branch_rule.force_pushers",
        "branch_rule.pushers",
        "bypass.actor",
        "bypass.name",
        "bypass_use.actor",
        "change.accounts",
        "change.agents",
        "change.approvals.by",
        "change.merged_by",
        "change.people",
        "change.program_approvers",
        "change.program_writers",
        "cluster_user.account",
        "code_owners.content.owners",
        "code_owners.pipelines.owners",
        "deployment.approvals.by",
        "deployment.authors",
        "deployment.other_reviews.by",
        "deployment.started_by",
        "deployment_record.creator",
        "deploy_keys.keys.added_by",
        "deploy_keys.keys.title",
        "environment.reviews.reviewers",
        "environment.reviews.machine_accounts",
        "gate.approvers",
        "gate.approving_authors.message",
        "image_attestation.identity",
        "image_signature.identity",
        "invitations.administrators",
        "invitations.writers",
        "ref_rules.rules.restrictions.exempt",
        "repository_access.administrators",
        "repository_access.deploy_keys.added_by",
        "repository_access.deploy_keys.title",
        "repository_access.maintainers",
        "repository_access.writers",
        "risk_path.ownerships.owners",
        "rule_file.judged",
        "rule_file.ownerships.owners",
        "server_gate.approvers",
        "server_gate.authors.message",
        "server_gate.people",
        "server_group.members",
        "tag_bypass.actor",
        "tag_bypass.name",
        "team.members",
        "writing_keys.keys.added_by",
        "writing_keys.keys.title",
    }
)
"""Fields with the names of people, as `TYPE.FIELD`. The names of teams, apps and roles in them are kept."""
TEXT_FIELDS = frozenset({"change.keys", "change.title", "cluster_user.grants.message", "job.disclosures.command"})
"""Fields with texts by people. Only whether the text starts like the title of a change is kept."""
EMPTIED_FIELDS = frozenset({"organization_accounts.numbers", "second_factors.logins"})
"""Lists of accounts that are removed."""
MESSAGE_FIELDS = frozenset(
    {"fault", "message", "reason", "hint", "applied.differences.live", "applied.differences.written"}
)
"""Fields, by their name or path, with sentences or values that can contain names."""
OMITTED = "omitted from the public document"

_DEPLOY_KEY_TITLES = frozenset(
    {"repository_access.deploy_keys.title", "deploy_keys.keys.title", "writing_keys.keys.title"}
)
_ACTOR_IN_ID = {"bypass": "#user ", "tag_bypass": "#tags/user "}
"""Type of fact about an actor who can bypass rules -> the text before the name of a person in its ID."""
_REVIEWER = re.compile(r"was approved by ([\w-]+), who ")
"""A reviewer in a gap. The approvals of the change are then unknown, so no fact may contain this name."""
_ITEM_USER = re.compile(r"(?:^|(?<=bypass by ))user [^\s:]+")
"""A person in an item of a waiver or of the baseline."""
_RBAC_NAME = re.compile(r"(Role|Binding) `[^`]*`")
"""The name of a role or binding, which often contains the name of a person."""
_CAUSE_TEXTS = {
    "waiver": "A waiver or confirmation changed",
    "scope": "The scope or the sources of the audit changed",
    "source": "The access to a source changed",
    "file": "A file changed",
    "setting": "A setting of a server or cluster changed",
    "event": "A merge, push, bypass or deployment took place",
    "unknown": "The cause is unknown",
}
"""Type of cause whose text can quote names or texts by people -> the text that replaces it."""
_TITLE = re.compile(r'[A-Za-z]+(\([^()]+\))?!?: *[^ ]|Revert "')
"""The start of a conventional title, such as `fix(api): …`, or of the title of a revert."""
_SOURCE = re.compile(rb'"source":"(s[0-9a-f]{12})"')
"""The ID of a source in the JSON of a record."""


def anonymize(evidence: Evidence, people: dict[str, str] | None = None) -> Evidence:
    """Return anonymized evidence.

    For several documents of an organization, pass the same `people` each time: name in lower case -> pseudonym. New
    names are added to it.
    """
    return _Anonymizer(evidence, people).anonymize()


def anonymize_run(
    evidence: Evidence,
    provenance: Provenance,
    causes: Sequence[Cause],
    people: dict[str, str],
    numbers: dict[int, int] | None = None,
) -> tuple[Evidence, Provenance, list[Cause]]:
    """Return the anonymized evidence, provenance and causes of a run. `people` is the same as for `anonymize`.

    `numbers`: numeric ID on GitHub -> serial number. If all runs share it, a renamed login is no change of access.
    """
    anonymizer = _Anonymizer(evidence, people)
    public_evidence = anonymizer.anonymize(numbers)
    public_provenance = anonymizer.anonymize_provenance(provenance)
    public_causes = [anonymizer.anonymize_cause(cause) for cause in causes]
    return public_evidence, public_provenance, public_causes


class _PublicSource(NamedTuple):
    """A source without its content."""

    identity: str
    """Its ID in the anonymized evidence."""
    source: Source


class _Anonymizer:
    """Anonymizes one evidence document, and the records of its run."""

    def __init__(self, evidence: Evidence, people: dict[str, str] | None) -> None:
        self._evidence = evidence
        self._names = NameReplacer(evidence, people)
        self._has_all_names = False
        """Whether each person has a pseudonym. Messages can only be changed then."""
        self._scope = self._anonymize_scope(evidence.scope)
        self._collect_names()
        self._sources = {
            identity: self._anonymize_source(identity, source) for identity, source in evidence.sources.items()
        }
        """Original ID -> the anonymized source."""

    def anonymize(self, numbers: dict[int, int] | None = None) -> Evidence:
        """Return the anonymized evidence. `numbers` is the same as for `anonymize_run`."""
        evidence, configuration = self._evidence, self._evidence.configuration
        facts = self._anonymize_all_facts(numbers)
        waivers = [self._anonymize_waiver(waiver) for waiver in configuration.waivers]
        confirmations = [self._anonymize_confirmation(entry) for entry in configuration.confirmations or ()]
        anonymized = replace(
            evidence,
            **facts,
            live=self._anonymize_live_facts(),
            gaps=[self._anonymize_gap(gap) for gap in evidence.gaps],
            known=[self._anonymize_baseline_entry(entry) for entry in evidence.known],
            sources=self._pack_sources(),
            scope=self._update_source_ids(self._scope),
            assumed=[self._anonymize_assumption(assumption) for assumption in evidence.assumed],
            configuration=replace(configuration, waivers=waivers, confirmations=confirmations or UNSET),
            written_settings=None,
        )
        if not confirmations:
            return anonymized
        # A confirmation refers to a question by its ID and a hash, which change with the names.
        confirmations = translate_confirmations(evidence, anonymized, self._names.replace_in_question)
        return replace(anonymized, configuration=replace(anonymized.configuration, confirmations=confirmations))

    def anonymize_provenance(self, provenance: Provenance) -> Provenance:
        """Replace the person. The job and its URL are omitted, because they can contain the name of a branch or user."""
        person = self._names.find_pseudonym(provenance.person) if provenance.person else provenance.person
        return replace(provenance, person=person, job="", url="", account=UNSET)

    def anonymize_cause(self, cause: Cause) -> Cause:
        """Return the cause of changed results with a pseudonym for the author of the commit, and without the texts that
        can name people who are no longer in the evidence."""
        names, replace_id = self._names, self._names.replace_in_resource_ids
        commit = cause.commit
        if commit:
            author = names.find_pseudonym(commit.author) if commit.author else commit.author
            commit = replace(commit, author=author, title="")
        text = _CAUSE_TEXTS.get(cause.kind) or names.replace_names(replace_id(cause.text))
        link = names.replace_names(cause.link) if cause.file else ""
        results = [(control, aspect, replace_id(resource)) for control, aspect, resource in cause.results]
        renamed = cause.renamed
        if renamed:
            renamed = [
                ((control, aspect, replace_id(resource)), replace_id(former_id))
                for (control, aspect, resource), former_id in renamed
            ]
        return replace(cause, text=text, commit=commit, link=link, fix="", results=results, renamed=renamed)

    # Step 1: the names

    def _anonymize_scope(self, scope: Scope) -> Scope:
        """Replace the people in the scope, and remove the locations of the entries in `people`, which contain names."""
        names = self._names
        people = {
            names.replace_actor(person): [names.replace_account(account) for account in accounts]
            for person, accounts in scope.people.items()
        }
        places = {key: at for key, at in scope.places.items() if not key.startswith("people.")}
        credentials = {secret: names.replace_account(account) for secret, account in (scope.credentials or {}).items()}
        authors = [names.replace_actor(author) for author in scope.standard_authors or ()]
        return replace(
            scope,
            bypass_actors=list(map(names.replace_declared, scope.bypass_actors)),
            releasers=list(map(names.replace_declared, scope.releasers)),
            people=people,
            places=places,
            credentials=credentials or UNSET,
            standard_authors=authors or UNSET,
        )

    def _collect_names(self) -> None:
        """Assign a pseudonym to each person in the facts and gaps. The replaced values are discarded."""
        evidence = self._evidence
        kinds_with_names = sorted({field.partition(".")[0] for field in NAME_FIELDS})
        for kind in kinds_with_names:
            for fact in (*getattr(evidence, kind).values(), *getattr(evidence.live, kind).values()):
                self._replace_values(msgspec.to_builtins(fact), kind)
        for gap in evidence.gaps:
            for reviewer in _REVIEWER.findall(gap.reason):
                self._names.replace_actor(reviewer)
        self._names.index_names()
        self._has_all_names = True

    # Step 2: the sources

    def _anonymize_source(self, identity: str, source: Source) -> _PublicSource:
        """Remove the request and the hash of a source. Its ID is derived from the URL, which can contain a name."""
        uri = self._names.replace_names(source.uri) if source.kind == "live" else source.uri
        anonymized = replace(source, uri=uri, page=self._names.replace_names(source.page), query="")
        if source.kind != "configuration":
            anonymized = replace(anonymized, sha256="", size=0)
        return _PublicSource(identity if uri == source.uri else source_id(uri), anonymized)

    def _pack_sources(self) -> PackedRecords[Source]:
        sources = PackedRecords(Source)
        for identity, source in self._sources.values():
            sources.add(identity, source)
        return sources

    def _update_source_ids(self, record: Any) -> Any:
        """Replace the IDs of sources in a record. Searching its JSON finds the locations at any depth."""

        def replace_id(match: re.Match[bytes]) -> bytes:
            public = self._sources.get(match[1].decode())
            return match[0] if public is None else b'"source":"%s"' % public.identity.encode()

        data = encode(record)
        changed = _SOURCE.sub(replace_id, data)
        return record if changed == data else msgspec.json.decode(changed, type=type(record))

    # Step 3: the facts

    def _anonymize_all_facts(self, numbers: dict[int, int] | None) -> dict[str, Any]:
        """Return the anonymized facts of each type, except those of the running clusters."""
        evidence, names = self._evidence, self._names
        facts: dict[str, Any] = {}
        for kind in KINDS:
            originals = {} if kind in ACCESS_KINDS else getattr(evidence, kind)
            facts[kind] = self._anonymize_facts(kind, originals)
        # The facts about access refer to each other by IDs that contain names, so they are anonymized together.
        access_facts = anonymize_access(
            evidence, names.replace_account, names.replace_person, names.replace_names, numbers
        )
        for kind, identity, fact in access_facts:
            if identity not in facts[kind]:
                facts[kind].add(identity, self._update_source_ids(fact))
        return facts

    def _anonymize_live_facts(self) -> Facts:
        """Return the anonymized facts of the running clusters."""
        live = {kind: getattr(self._evidence.live, kind) for kind in KINDS}
        return Facts(**{kind: self._anonymize_facts(kind, facts) for kind, facts in live.items() if facts})

    def _anonymize_facts(self, kind: str, originals: Mapping[str, Any]) -> PackedRecords[Any]:
        """Return the anonymized facts of one type, under their new IDs."""
        names = self._names
        facts: PackedRecords[Any] = PackedRecords(KINDS[kind])
        for identity, fact in originals.items():
            if kind in REVIEW_KINDS:
                review = anonymize_reviews.anonymize_review(fact, names.replace_person, names.replace_account_id)
                facts.add(names.replace_in_resource_ids(identity), self._update_source_ids(review))
                continue
            public = msgspec.convert(self._replace_values(msgspec.to_builtins(fact), kind), KINDS[kind])
            if isinstance(public, Service):
                public = self._anonymize_service(public)
            facts.add(self._replace_in_id(kind, identity), self._update_source_ids(public))
        return facts

    def _replace_values(self, value: Any, path: str, actor: str = "") -> Any:
        """Return the plain data of a fact without names and texts. `path`: the type and field of `value`, such as
        `change.title`. `actor`: for a field of a bypass, who has the bypass."""
        if path in EMPTIED_FIELDS:
            return type(value)()  # an empty value of the same type
        if path.endswith(".declared_actors"):
            return {self._names.replace_actor(name): way for name, way in value.items()}
        if isinstance(value, dict):
            actor = value.get("actor", "") if path in _ACTOR_IN_ID else ""
            return {key: self._replace_values(item, f"{path}.{key}", actor) for key, item in value.items()}
        if isinstance(value, list):
            return [self._replace_values(item, path) for item in value]
        if isinstance(value, str):
            return self._replace_string(value, path, actor)
        return value

    def _replace_string(self, value: str, path: str, actor: str) -> str:
        """Return one string of a fact without names and texts. The arguments are those of `_replace_values()`."""
        if path in TEXT_FIELDS:
            return f"change: {OMITTED}" if _TITLE.match(value) else OMITTED
        if path in _DEPLOY_KEY_TITLES:
            return self._names.pseudonym(DEPLOY_KEY_PREFIX + value)
        if path == "cluster_user.account":
            return self._names.replace_account(value)
        if path in NAME_FIELDS:
            # The name in a bypass does not show whether it is that of a team or an app. Its actor does.
            is_bypass_of_non_person = bool(actor) and not actor.startswith("user ")
            return value if is_bypass_of_non_person else self._names.replace_actor(value)
        is_message = path in MESSAGE_FIELDS or path.rpartition(".")[2] in MESSAGE_FIELDS
        return self._names.replace_names(value) if is_message and self._has_all_names else value

    def _anonymize_service(self, service: Service) -> Service:
        """Replace the names in the paths of a service to production, and in their assumptions."""
        names = self._names
        service = anonymize_service(service, names.replace_person, names.replace_names)
        assumptions = [
            replace(
                assumption,
                topic=anonymize_topic(assumption.topic, names.replace_in_question),
                text=names.replace_in_question(assumption.text),
            )
            for assumption in service.assumptions or ()
        ]
        return replace(service, assumptions=assumptions) if assumptions else service

    def _replace_in_id(self, kind: str, identity: str) -> str:
        """Replace the name in the ID of a bypass or of a user of a cluster."""
        if kind == "cluster_user":
            return self._names.replace_in_resource_ids(identity)
        if kind not in _ACTOR_IN_ID:
            return identity
        start, separator, actor = identity.partition(_ACTOR_IN_ID[kind])
        return f"{start}{separator}{self._names.replace_actor(actor)}" if separator else identity

    # Step 3: the gaps, the assumptions and the configuration

    def _anonymize_gap(self, gap: Gap) -> Gap:
        """Replace the names in a gap. A gap about access reviews loses its texts and its question (`topic`)."""
        names = self._names
        kind = gap.kind.partition(".")[0]
        if kind in REVIEW_KINDS:
            path = names.replace_in_resource_ids(gap.path)
            gap = replace(gap, path=path, reason=anonymize_reviews.OMITTED, values=(), hint="", topic=UNSET)
        elif gap.topic:
            gap = replace(gap, topic=anonymize_topic(gap.topic, names.replace_in_question))
        path = self._replace_in_id(kind, gap.path)
        reason = names.replace_names(_RBAC_NAME.sub(r"\1", gap.reason))
        # Only the sentence shows that a value is a name, so a value that it has lost is omitted.
        values = tuple(names.replace_names(each) for each in gap.values if reason == gap.reason or each in reason)
        hint = names.replace_names(gap.hint)
        with_new_source: Gap = self._update_source_ids(gap)
        return replace(with_new_source, path=path, reason=reason, values=values, hint=hint)

    def _anonymize_assumption(self, assumption: Assumed) -> Assumed:
        """Replace the names in the values of an assumption, and in its question."""
        replace_text = self._names.replace_in_question
        topic = assumption.topic and anonymize_topic(assumption.topic, replace_text)
        return replace(assumption, values=tuple(map(replace_text, assumption.values)), topic=topic)

    def _anonymize_baseline_entry(self, entry: Known) -> Known:
        """Replace the names in an existing finding."""
        items = self._anonymize_items(entry.items)
        return replace(entry, items=items, findings=[self._names.replace_names(text) for text in entry.findings])

    def _anonymize_waiver(self, waiver: WaiverSpec) -> WaiverSpec:
        """Replace the names in the resources and items that a waiver covers, and in its approval."""
        replace_id = self._names.replace_in_resource_ids
        subject = replace_id(waiver.subject)
        subjects = [pattern if pattern.endswith("user *") else replace_id(pattern) for pattern in waiver.subjects]
        items = self._anonymize_items(waiver.items)
        return replace(self._anonymize_approval(waiver), subject=subject, subjects=subjects, items=items)

    def _anonymize_items(self, items: list[str] | UnsetType) -> list[str] | UnsetType:
        """Replace the names in the items that a waiver or the baseline accepts, such as `user dana`."""
        return items if items is UNSET else [self._anonymize_item(item) for item in items]

    def _anonymize_item(self, item: str) -> str:
        if _ITEM_USER.search(item):
            return _ITEM_USER.sub(lambda match: self._names.replace_actor(match[0]), item)
        label, separator, details = item.partition(": ")
        return label + separator + self._names.replace_names(details)

    def _anonymize_confirmation(self, entry: ConfirmationSpec) -> ConfirmationSpec:
        """Replace the names in the confirmed bypass list, and in the approval."""
        actors = {self._names.replace_actor(actor): mode for actor, mode in (entry.bypass_actors or {}).items()}
        return replace(self._anonymize_approval(entry), bypass_actors=actors or UNSET)

    def _anonymize_approval[Approved: (WaiverSpec, ConfirmationSpec)](self, entry: Approved) -> Approved:
        """Replace the reason and the people of a waiver or confirmation. It stays visible whether it is complete, and
        whether another person approved it."""

        def replace_person(written: str) -> str:
            if approvals.is_placeholder(written):
                return written
            name, domain = approvals.person(written)
            pseudonym = self._names.pseudonym(name)
            return f"{pseudonym}@{self._names.pseudonym(domain)}" if domain else pseudonym

        changed: Approved = self._update_source_ids(entry)
        return replace(
            changed,
            reason=entry.reason if approvals.is_placeholder(entry.reason) else OMITTED,
            requested_by=replace_person(entry.requested_by),
            approved_by=replace_person(entry.approved_by),
        )
