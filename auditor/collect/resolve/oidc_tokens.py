"""Determine whether a cloud trust policy accepts the OIDC token of a run of GitHub Actions.

A subject is split into its claims, so that the same rules apply to a claim in a subject and to a condition of its own.
The result is None if it depends on something that the files do not contain, such as the `actor` of a run.
"""
# upstream: github/docs content/actions/reference/security/oidc.md, up to 2026

import glob
import re
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase
from functools import cached_property

from msgspec import Struct

from auditor.analysis.oidc_subjects import CONTEXT, PROPERTY, parse_subject, parse_workflow_ref, remove_ids
from auditor.model.facts.federation import ClaimPatterns, FederationTrust

ANY = "qzx"
"""An arbitrary name: a pattern that matches it matches whatever name someone chooses."""
ANY_BRANCH = f"refs/heads/{ANY}"
OTHER_WORKFLOW = f".github/workflows/{ANY}.yml"
PULL_REQUEST = "refs/pull/1/merge"
_CHOSEN = frozenset({"workflow", "runner_environment", "run_attempt", "repository_visibility"})
"""Claims that separate no runs: everyone who writes a workflow, or owns a repository, can choose their values."""
_OWNER_IDS = frozenset({"repository_owner_id", "enterprise", "enterprise_id"})
_EVENTS_OF_ANY_REF = ("push", "workflow_dispatch", "create", "deployment", "deployment_status")
_EVENTS_OF_PULL_REQUESTS = ("pull_request", "pull_request_review", "pull_request_review_comment")
_UNKNOWN = re.compile(r"\$\{[^}]*\}")
"""A part of a value that is known only when Terraform runs."""
_OF_LOOP = re.compile(r"\$\{(?:\.\.\.|\w+)\}")
"""An unknown part that can have several values."""
_PARTS = re.compile(r"\$\{[^}]*\}|.", re.DOTALL)
_MAX_WILDCARDS = 4


class Template(Struct, frozen=True):
    """A `SubjectTemplate` that can be hashed."""

    repository: str
    claims: tuple[str, ...]
    prefix: str

    def render(self, claims: dict[str, str]) -> str:
        """Return the subject for these claims, with an arbitrary value for each other claim."""
        parts = {"repo": self.prefix or f"repo:{self.repository}", CONTEXT: claims[CONTEXT]}
        return ":".join(parts.get(key) or f"{key}:{claims.get(key, ANY).replace(':', '%3A')}" for key in self.claims)


class Token(Struct, frozen=True, kw_only=True):
    """The properties of a job in a run that its token contains."""

    repository: str
    """`OWNER/NAME`."""
    ref: str
    environment: str
    workflow: str
    """Path of the workflow that the event starts."""
    job_workflow: str
    """Path of the workflow that contains the job. For a workflow that is called at a ref, `OWNER/NAME/PATH@REF`."""
    template: Template | None = None
    """Without it, each condition is assumed to be in the format of the subject."""

    def find_template(self) -> Template | None:
        """Return the template, unless this is a copy of the token for another repository."""
        return self.template if self.template and self.template.repository.lower() == self.repository.lower() else None

    def claims(self) -> dict[str, str]:
        """Return the claims in lower case. `environment` is "" if the job has none."""
        environment = f"environment:{self.environment.replace(':', '%3A')}" if self.environment else ""
        context = environment or ("pull_request" if self.ref == PULL_REQUEST else f"ref:{self.ref}")
        is_shared = "@" in self.job_workflow
        claims = {
            "sub": f"repo:{self.repository}:{context}",
            CONTEXT: context,
            "repository": self.repository,
            "repository_owner": self.repository.partition("/")[0],
            "ref": self.ref,
            "ref_type": "tag" if self.ref.startswith("refs/tags/") else "branch",
            "environment": self.environment,
            "workflow_ref": f"{self.repository}/{self.workflow}@{self.ref}",
            "job_workflow_ref": self.job_workflow if is_shared else f"{self.repository}/{self.job_workflow}@{self.ref}",
        }
        if template := self.find_template():
            claims["sub"] = template.render(claims)
        return {name: value.lower() for name, value in claims.items()}


class AcceptedTokens:
    """The tokens that trust policies accept. Letter case is ignored, because the name of a checkout can differ in it from
    the name on GitHub."""

    def __init__(self, trusts: Iterable[FederationTrust]) -> None:
        self._alternatives = [alternative for trust in trusts for alternative in trust.accepts]

    def accepts_job(self, token: Token, *, is_named: bool) -> bool | None:
        """Return whether the token of an existing job is accepted. `is_named`: the job names the role, so it is assumed
        to meet the conditions that cannot be evaluated."""
        comparison = _Comparison(token, None)
        results = (
            True if result is None and (is_named or _is_for_named_repository(alternative)) else result
            for alternative in self._alternatives
            for result in [comparison.meets(alternative)]
        )
        return _any(results)

    def accepts(self, token: Token, own: Token) -> bool | None:
        """Return whether someone who writes a workflow can get an accepted token with these properties.

        `own` is the token of a job that uses the role. IDs and unknown names are assumed to describe its repository.
        """
        patterns = [item.patterns for alternative in self._alternatives for item in alternative]
        is_single = len(self._alternatives) == 1 and all(len(values) <= 1 for values in patterns)
        comparison = _Comparison(token, own, is_single=is_single)
        return _any(map(comparison.meets, self._alternatives))

    def named_values(self, claim: str) -> list[str]:
        """Return the values of a claim that the conditions contain, with their wildcards."""
        return list(dict.fromkeys(value for name, value in self._pairs if name == claim))

    def repositories(self) -> set[str] | None:
        """Return the accepted repositories in lower case, or None if others can be accepted too."""
        names = list(map(_find_repositories, self._alternatives))
        return {name for group in names for name in group} if all(names) else None

    def names_other_repository(self, own: str) -> bool:
        """Return whether the conditions contain another repository than `own`, by its name or ID."""
        names = {name.lower() for name in self.named_values("repository") if "*" not in name and "?" not in name}
        return (
            max(len(names), len(self.named_values("repository_id"))) > 1
            or any(name != own.lower() for name in filter(is_literal, names))
            or any(map(_OF_LOOP.search, names))
        )

    def checks_job_workflow(self) -> bool:
        """Return whether a condition concerns the workflow that contains the job."""
        return bool(self.named_values("job_workflow_ref"))

    @cached_property
    def _pairs(self) -> list[tuple[str, str]]:
        items = [item for alternative in self._alternatives for item in alternative if not item.negated]
        return [pair for item in items for pattern in item.patterns for pair in _list_pairs(item.claim, pattern)]


class _Comparison:
    """Compares one token with conditions. `own` is None for the token of an existing job. `is_single`: the role accepts
    only one value of each claim."""

    def __init__(self, token: Token, own: Token | None, *, is_single: bool = False) -> None:
        self._token, self._is_job, self._is_single = token, own is None, is_single
        self._claims = token.claims()
        self._own = own.claims() if own is not None else self._claims

    def meets(self, alternative: list[ClaimPatterns]) -> bool | None:
        """Return whether the token meets all conditions."""
        return _all(map(self._meets_condition, alternative))

    def _meets_condition(self, item: ClaimPatterns) -> bool | None:
        if not item.understood:
            return None
        if item.negated and item.claim not in self._claims:
            if "*" in item.patterns:
                return False
            if _is_chosen(item.claim) or item.claim in {"actor", "actor_id", "repository_id", *_OWNER_IDS}:
                return True
            if item.claim == "event_name":
                return not all(_matches_any(event, item.patterns) for event in self._list_events())
        if item.negated and any(map(_UNKNOWN.search, item.patterns)):
            return None
        result = _any(self._matches(item.claim, pattern.lower()) for pattern in item.patterns)
        return not result if item.negated and result is not None else result

    def _matches(self, claim: str, pattern: str) -> bool | None:
        if claim == "sub":
            return self._matches_subject(pattern)
        if claim in {"workflow_ref", "job_workflow_ref"} and not self._is_job:
            return self._matches_workflow(claim, pattern)
        if claim in self._claims:
            return self._matches_value(claim, pattern, self._claims[claim])
        if pattern == "*" or _is_chosen(claim):
            return True
        of_other = None if "*" in pattern or "?" in pattern else False  # a wildcard can match the ID of anyone
        if claim == "repository_id":
            return None if self._is_job else self._claims["repository"] == self._own["repository"] or of_other
        if claim in _OWNER_IDS:
            return self._claims["repository_owner"] == self._own["repository_owner"] or of_other
        if claim == "event_name" and any(fnmatchcase(event, pattern) for event in self._list_events()):
            return True
        is_impossible = claim == "event_name" and (
            self._token.ref == PULL_REQUEST or pattern in _EVENTS_OF_PULL_REQUESTS
        )
        return False if is_impossible else None

    def _list_events(self) -> tuple[str, ...]:
        return _EVENTS_OF_PULL_REQUESTS if self._token.ref == PULL_REQUEST else _EVENTS_OF_ANY_REF

    def _matches_subject(self, pattern: str) -> bool | None:
        if fnmatchcase(self._claims["sub"], pattern):  # a wildcard can match several pairs
            return True
        pairs, is_complete = parse_subject(pattern)
        names = [name for name, _ in pairs]
        # in the default format, `ref` is the context, which a job with an environment does not have
        is_default = names[:2] == ["repository", "ref"] and "environment" not in names and CONTEXT not in names
        template = self._token.find_template()
        if template is None and is_default and not self._claims[CONTEXT].startswith("ref:"):
            return False
        if template is not None and is_complete:
            if not _has_format(pattern, self._claims["sub"]):
                return False
            written = dict(pairs).get("repository", "*")
            if template.prefix and "repo" in template.claims and is_literal(written):
                is_complete = template.prefix.lower() == f"repo:{written}"  # they can differ in the IDs
        results = (self._matches(*item) for pair in pairs for item in _separate_ids(*pair))
        return _all([*results, is_complete or None])

    def _matches_workflow(self, claim: str, pattern: str) -> bool | None:
        """Compare the workflow of a run, whose author can choose the name of its file."""
        result, token = self._matches_value(claim, pattern, self._claims[claim]), self._token
        workflow = parse_workflow_ref(pattern)
        if result is not False or (claim == "job_workflow_ref" and "@" in token.job_workflow):
            return result
        renamed = f"{token.repository}/{example(workflow.path)}@{token.ref}".lower()
        result = self._matches_value(claim, pattern, renamed)
        if result is not False or claim == "workflow_ref":
            return result
        # any run can call a workflow of another repository, and only the jobs of the one in `own` are known
        own = {self._own[claim].partition("@")[0], self._own["repository"], self._claims["repository"]}
        known = (pattern.partition("@")[0], workflow.repository)
        return False if any(_matches_any(name, map(_with_wildcards, known)) for name in own) else None

    def _matches_value(self, claim: str, pattern: str, value: str) -> bool | None:
        if not value or not fnmatchcase(value, _with_wildcards(pattern)):
            return False
        if not _UNKNOWN.search(pattern):
            return True
        is_own = claim in {"repository", "repository_owner"} or (
            claim == "environment" and self._is_single and not _OF_LOOP.search(pattern)
        )
        completed = _complete(pattern, self._own[claim]) if is_own and not self._is_job else ""
        return fnmatchcase(value, completed) if completed else None


def is_literal(pattern: str) -> bool:
    """Return whether a pattern has no wildcards and no unknown parts."""
    return "*" not in pattern and "?" not in pattern and "${" not in pattern


def example(pattern: str) -> str:
    """Return an arbitrary text that a pattern matches."""
    return _with_wildcards(pattern).replace("*", ANY).replace("?", ANY[0])


def _has_format(pattern: str, subject: str) -> bool:
    """Return whether a pattern can match a subject that has the same claims with other values."""
    pairs, is_complete = parse_subject(subject)
    own, names = [name for name, _ in pairs], [name for name, _ in parse_subject(pattern).pairs]
    if not is_complete:
        return True
    if is_literal(pattern):
        return names == own
    is_end_fixed = is_literal(pattern.rpartition(":")[2]) and not _UNKNOWN.search(pattern)
    return set(names) <= set(own) and (names[-1:] == own[-1:] or not is_end_fixed)


def _with_wildcards(pattern: str) -> str:
    return _UNKNOWN.sub("*", pattern)


def _matches_any(value: str, patterns: Iterable[str]) -> bool:
    return any(fnmatchcase(value, pattern.lower()) for pattern in patterns)


def _is_chosen(claim: str) -> bool:
    return claim in _CHOSEN or claim.startswith(PROPERTY)


def _complete(pattern: str, value: str) -> str:
    """Return a pattern with the texts that its unknown parts have in a value. Return "" if the value does not match."""
    if _with_wildcards(pattern).count("*") > _MAX_WILDCARDS:
        return ""
    wildcards = {"*": ".*", "?": "."}
    form = "".join(
        "(.+)" if len(part) > 1 else wildcards.get(part, re.escape(part)) for part in _PARTS.findall(pattern)
    )
    match = re.fullmatch(form, value)
    if match is None:
        return ""
    texts = iter(match.groups())
    return _UNKNOWN.sub(lambda _: glob.escape(next(texts)), pattern)


def _separate_ids(claim: str, value: str) -> Iterator[tuple[str, str]]:
    """Yield a pair of a subject without the IDs of the immutable format. After a wildcard, an ID is a pair of its own."""
    if claim == "repository":
        for id_claim, part in zip(("repository_owner_id", "repository_id"), value.split("/"), strict=False):
            name, _, number = part.partition("@")
            if number.isdigit() and not is_literal(name):
                yield id_claim, number
    yield claim, remove_ids(value) if claim == "repository" else value


def _list_pairs(claim: str, pattern: str) -> Iterator[tuple[str, str]]:
    """Yield a claim with its pattern, and the claims that it contains."""
    for name, value in parse_subject(pattern).pairs if claim == "sub" else [(claim, pattern)]:
        yield from _list_refs(value) if name == "ref" else _separate_ids(name, value)
        if name in {"workflow_ref", "job_workflow_ref"}:
            workflow = parse_workflow_ref(value)
            yield from _list_refs(workflow.ref)
            if workflow.repository and name == "workflow_ref":
                yield "repository", workflow.repository


def _list_refs(pattern: str) -> Iterator[tuple[str, str]]:
    """Yield the claim `ref` for a pattern. If a wildcard covers the type of the ref, yield it for both types:
    `refs/*/main` also accepts a tag `main`, and a branch `x/main`."""
    start, _, rest = pattern.partition("*")
    folders = [folder for folder in ("refs/heads/", "refs/tags/") if folder.removesuffix("/").startswith(start)]
    if folders and rest.strip("*"):
        yield from (("ref", f"{folder}*{rest}") for folder in folders)
    elif pattern.startswith("refs/"):
        yield "ref", pattern


def _find_repositories(alternative: list[ClaimPatterns]) -> set[str]:
    """Return the repositories in lower case to which an alternative is restricted, or nothing if they are unknown."""
    for item in alternative:
        names = [dict(_list_pairs(item.claim, pattern)).get("repository", "*") for pattern in item.patterns]
        if names and not item.negated and all(map(is_literal, names)):
            return set(map(str.lower, names))
    return set()


def _is_for_named_repository(alternative: list[ClaimPatterns]) -> bool:
    """Return whether an alternative names its repositories, and has no unknown parts."""
    has_unknown = any(_UNKNOWN.search(pattern) for item in alternative for pattern in item.patterns)
    return not has_unknown and bool(_find_repositories(alternative))


def _any(results: Iterable[bool | None]) -> bool | None:
    values = set(results)
    return True if True in values else None if None in values else False


def _all(results: Iterable[bool | None]) -> bool | None:
    values = set(results)
    return False if False in values else None if None in values else True
