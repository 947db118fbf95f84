"""The table that decides whether a step of a CI job changes production. The first row that applies counts.

A `Change` is one action of a job on an external system, such as `helm upgrade -n shop-prod`. Its `touch` is the stored
record of this action: a verb, a tool, and a *target*, which is a namespace, an environment or a cluster. The *scope* is
what counts as production. It is declared in auditor.yaml, or else inferred. A *stage* is production or another
environment, such as staging.

Before the table is applied, each change has a *sign*, which is what its own job shows about it:

    declared      the scope in auditor.yaml lists it
    production    a name indicates production
    other         a name indicates another stage, or the step is no deployment
    unnamed       a deployment that names no stage
    unclear       the names are incomplete or contradict each other

A row adds what the other jobs of the repository show, and gives one of these *results*:

    declared, named, assumed    production: auditor.yaml states it, a name shows it, or it is a guess
    question                    unknown, so the report has a question about it
    assumed_no, no              not production: as a guess, or for certain

For example, the command above has the sign `production`. If no earlier row applies, the row `production-word` gives the
result `named`. The evidence stores the name of the row and the *deciding word*, so that `auditor explain` can show both.

This file contains `apply_rules`, then the longer conditions, and then the table. docs/concepts/production.md is
generated from the table.
"""

from collections.abc import Callable, Sequence
from itertools import chain
from typing import NamedTuple

from auditor.analysis.production import classification, conflicts, options, same_commands, unlisted_evidence
from auditor.analysis.production import comparison as compare
from auditor.analysis.production.changes import Change, Result, Sign, has_declared_targets, has_production_credential
from auditor.analysis.production.comparison import Repository
from auditor.analysis.production.signs import JobSigns, Word
from auditor.analysis.scope.declared import list_targets, matches_any
from auditor.analysis.vocabulary.stages import resembles_production
from auditor.model.facts.actions import PULLED_IMAGE, SAME_COMMAND, UNLISTED_JOB, ProductionReason


class Rule(NamedTuple):
    """A row of the table. It applies if both `sign` and `condition` match, and always if it has neither."""

    name: str
    """The name in `ProductionReason.rule`. Stored evidence contains it, so it must not change."""
    result: Result
    reason: str
    """The condition in words. "It" is the job, and `NAME` stands for the deciding word."""
    sign: Sign | None = None
    """The sign that the change must have. None for any sign."""
    condition: Callable[[Change, Repository], Word | bool] | None = None
    """Returns whether the row applies. Instead of True, it can return the deciding word."""
    find_word: Callable[[Change], Word] | None = None
    """Returns the deciding word, if the row has one and `condition` does not return it."""
    is_unlikely: bool = False
    """Whether a question leaves the controls for deployments unaffected, even if no other job deploys."""
    question: str = ""
    """The text of this question, if the general one does not fit. It can contain fields of `job` and `touch`."""

    def applies(self, change: Change, repository: Repository) -> Word | bool:
        """Return False if the row does not apply. Otherwise, return the deciding word, or True if there is none.
        A `Word` counts as true even if its text is empty."""
        if self.sign is not None and change.sign != self.sign:
            return False
        outcome = True if self.condition is None else self.condition(change, repository)
        if outcome and self.find_word is not None:
            return self.find_word(change)
        return outcome

    def describe(self, word: str) -> str:
        """Return the reason with its deciding word."""
        return self.reason.replace("`NAME`", f"`{word}`")


class Match(NamedTuple):
    """A change with the first row that applies to it."""

    change: Change
    rule: Rule
    word: Word
    """The deciding word. Its text is empty if the row has none."""


def apply_rules(jobs: Sequence[JobSigns], changes: list[Change], *, is_complete: bool) -> list[Match]:
    """Set the result of each change, and return the rows that apply. `is_complete`: whether `jobs` are all jobs of the
    repository.

    The table has three parts. A condition can read the results that earlier parts have given, which never change.
    """
    matches: list[Match] = []
    for part in PARTS:
        repository = Repository(jobs, changes, is_complete=is_complete)
        matches_of_part = []
        for change in changes:
            if change.result is None and (match := _find_first_row(part, change, repository)):
                matches_of_part.append(match)
        # The results are set only now, so that no condition sees a result of its own part.
        for match in matches_of_part:
            match.change.result = match.rule.result
        matches += matches_of_part
    return matches


def _find_first_row(rules: Sequence[Rule], change: Change, repository: Repository) -> Match | None:
    """Return the first row that applies to a change, None if there is none."""
    impossible_results = _list_impossible_results(change)
    for rule in rules:
        if rule.result in impossible_results:
            continue
        if outcome := rule.applies(change, repository):
            return Match(change, rule, outcome if isinstance(outcome, Word) else Word())
    return None


def _list_impossible_results(change: Change) -> tuple[Result, ...]:
    """Return the results that no row may give. A target in the scope is production. It can only raise a question if
    its namespace is unknown."""
    if not change.is_in_scope:
        return ()
    if change.touch.namespace is None:
        return ("no", "assumed_no")
    return ("no", "assumed_no", "question")


# Deciding words


def _find_target(change: Change) -> Word:
    """Return the name by which the scope contains a change, or else its first target or its credential."""
    touch, scope = change.touch, change.scope.production
    candidates = (
        ("namespace", touch.namespace, scope.namespaces),
        ("environment", touch.environment, scope.environments),
        ("cluster", touch.cluster, [*scope.environments, *scope.clusters]),
        ("credentials", touch.credential, scope.secrets),
    )
    outside_scope = []
    for found_in, name, patterns in candidates:
        if not name:
            continue
        word = Word(name, found_in, change.job.locations.get(found_in))
        if matches_any(patterns, name):
            return word
        outside_scope.append(word)
    return outside_scope[0] if outside_scope else Word()


def _get_nearest_word(change: Change) -> Word:
    """Return the word for a stage in the name that is nearest to the step."""
    return change.word


def _find_production_name(change: Change) -> Word:
    """Return the word for production in the name of the job or pipeline."""
    return change.job.find_named_word("production")


def _find_other_stage_name(change: Change) -> Word:
    """Return the word for another stage in the name of the job or pipeline."""
    return change.job.find_named_word("other")


# Conditions of part 1


def _reads_unknown_namespace(change: Change, _: Repository) -> bool:
    is_unknown_read = change.touch.verb == "observe" and change.touch.namespace is None
    return is_unknown_read and has_declared_targets(change.scope) and not change.declaration


def _is_job_elsewhere(change: Change, repository: Repository) -> bool:
    """Return whether all changes of the job have the sign `other`."""
    return change.job.identity not in repository.open_jobs


def _has_conflicting_job_name(change: Change, repository: Repository) -> bool:
    return _is_job_elsewhere(change, repository) and conflicts.has_production_job_name(change)


def _has_production_name_and_credential(change: Change, repository: Repository) -> bool:
    return _has_conflicting_job_name(change, repository) and has_production_credential(change.touch, change.job)


def _has_conflicting_pipeline_name(change: Change, repository: Repository) -> bool:
    """Return whether the pipeline is named after production, but none of its jobs leaves production possible."""
    is_named = conflicts.has_production_pipeline_name(change)
    return is_named and change.job.pipeline_names[0] not in repository.open_pipelines


def _has_confirmed_pipeline_name(change: Change, repository: Repository) -> bool:
    """Return whether the name of such a pipeline is more credible than the other stage that its step names."""
    return _has_conflicting_pipeline_name(change, repository) and conflicts.confirms_pipeline_name(change)


def _has_conflicting_arguments(change: Change, repository: Repository) -> bool:
    return _is_job_elsewhere(change, repository) and conflicts.has_production_arguments(change)


# Conditions of part 2. `may_release` selects deployments that name no stage, and that run for events which usually
# change production.


def _is_undeclared_main_site(change: Change) -> bool:
    """Return whether a job that auditor.yaml neither lists nor excludes deploys the main site of a hosting platform."""
    return bool(change.clues.main_site) and not change.declaration


def _has_unclear_purpose(change: Change, repository: Repository) -> bool:
    """Return whether a deployment is probably not production, although no target names another stage."""
    if change.sign == "other":
        return _is_undeclared_main_site(change)
    return compare.may_be_side_job(change, repository)


def _can_select_production(change: Change, repository: Repository) -> bool:
    return compare.has_unnamed_target(change) and compare.can_select_production(change, repository)


def _is_behind_gate(change: Change, repository: Repository) -> bool:
    return compare.has_unnamed_target(change) and compare.has_own_gate(change, repository)


def _find_shared_credential(change: Change, repository: Repository) -> Word | bool:
    """Return the credential that a possible release shares with a production job, False if there is none."""
    if not compare.may_release(change, repository):
        return False
    return compare.find_shared_credential(change, repository)


def _is_only_release(change: Change, repository: Repository) -> bool:
    return compare.may_release(change, repository) and compare.is_only_deployment(change, repository)


# Conditions of part 3


def _has_inferred_target(change: Change, repository: Repository) -> bool:
    """Return whether the scope contains a change. With an unknown namespace, it is left to the later rows, unless its
    sign is `other`, or its job already changes production with the same tool."""
    if not change.is_in_scope:
        return False
    return change.touch.namespace is not None or change.sign == "other" or compare.repeats_tool(change, repository)


def _commits_without_stage(change: Change, _: Repository) -> bool:
    """Return whether a change commits files, and its target shows nothing: it has no unknown namespace, names no stage,
    and is not missing from a list in `scope.production`."""
    if not change.touch.commits or change.touch.namespace is None:
        return False
    return not classification.has_target_stage(change) and not classification.has_unlisted_target(change)


def _has_similar_target(change: Change, _: Repository) -> bool:
    return classification.has_unlisted_target(change) and any(map(resembles_production, list_targets(change.touch)))


def _never(_change: Change, _repository: Repository) -> bool:
    """The condition of the rows that other modules select by name."""
    return False


# The table

_DECLARATIONS_AND_CONFLICTS = (
    # Steps that change nothing.
    Rule(
        name="reads-unknown-namespace",
        result="question",
        reason="it reads from an unknown namespace, and `scope.production` lists targets",
        condition=_reads_unknown_namespace,
    ),
    Rule(
        name="no-change",
        result="no",
        reason="the step only reads, waits, or stores a cache or report",
        condition=lambda change, _: change.touch.verb == "observe",
    ),
    # What auditor.yaml declares.
    Rule(
        name="listed-job",
        result="declared",
        reason="`services` or `scope.production.jobs` lists the job",
        condition=lambda change, _: change.declaration == "production",
    ),
    Rule(
        name="listed-target",
        result="declared",
        reason="`scope.production` lists its target or credential",
        sign="declared",
        find_word=_find_target,
    ),
    Rule(
        name="excluded-job",
        result="no",
        reason="`scope.production.excluded_jobs` lists the job",
        condition=lambda change, _: change.declaration == "excluded",
    ),
    # Images that a platform pulls without a deployment job.
    Rule(
        name="pulled-image",
        result="assumed",
        reason="it pushes an image that a platform probably pulls, and no job deploys",
        condition=lambda change, _: change.touch.tool == PULLED_IMAGE and change.touch.verb == "deploy",
    ),
    Rule(
        name="moved-tag",
        result="assumed",
        reason="it moves the image tag that production pulls",
        condition=lambda change, _: change.touch.tool == PULLED_IMAGE,
    ),
    # Targets that only look like production.
    Rule(
        name="side-name-conflict",
        result="question",
        reason="its name indicates another stage or documentation, but the step may change production",
        condition=lambda change, _: conflicts.has_side_name(change),
        find_word=_find_other_stage_name,
        is_unlikely=True,
    ),
    Rule(
        name="other-option",
        result="no",
        reason="its target is another option of a choice that also offers production",
        condition=lambda change, _: options.is_other_option(change),
        find_word=_find_target,
    ),
    Rule(
        name="unclear-choices",
        result="question",
        reason="it offers only other stages, or targets that the production jobs do not use",
        condition=lambda change, _: options.has_only_other_options(change),
        is_unlikely=True,
    ),
    # The steps of the job indicate another stage or no deployment, but another name contradicts them.
    Rule(
        name="job-name-and-key",
        result="named",
        reason="its name and its credential name production, although the step does not",
        condition=_has_production_name_and_credential,
        find_word=_find_production_name,
    ),
    Rule(
        name="job-name-conflict",
        result="question",
        reason="its name indicates production, but none of its steps does",
        condition=_has_conflicting_job_name,
        find_word=_find_production_name,
    ),
    Rule(
        name="unexplained-change",
        result="question",
        reason="it changes a cloud or platform, and no name shows the purpose or the target",
        condition=lambda change, repository: _is_job_elsewhere(change, repository) and conflicts.is_unexplained(change),
    ),
    Rule(
        name="pipeline-name",
        result="named",
        reason="its pipeline names production, and no step clearly deploys elsewhere",
        sign="other",
        condition=_has_confirmed_pipeline_name,
        find_word=_find_production_name,
    ),
    Rule(
        name="pipeline-name-conflict",
        result="question",
        reason="its pipeline names production, but all deployments name another stage",
        sign="other",
        condition=_has_conflicting_pipeline_name,
        find_word=_get_nearest_word,
    ),
    Rule(
        name="argument-conflict",
        result="question",
        reason="its environment names another stage, but the command names production",
        condition=_has_conflicting_arguments,
        find_word=_get_nearest_word,
        is_unlikely=True,
        question="The job uses environment `{job.context.environment}`, but `{touch.tool}` names production.",
    ),
)
"""Part 1: what auditor.yaml declares, and names that contradict each other."""

_NAMES_AND_ASSUMPTIONS = (
    # A name indicates production.
    Rule(
        name="before-production",
        result="question",
        reason="a production job follows it, and only its pipeline or a pushed branch names production",
        sign="production",
        condition=compare.precedes_production,
        find_word=_get_nearest_word,
    ),
    Rule(
        name="production-word",
        result="named",
        reason="the nearest stage word names production",
        sign="production",
        find_word=_get_nearest_word,
    ),
    # A name indicates another stage, or the step is no deployment. The last of these rows takes all that remain.
    Rule(
        name="copy-of-production",
        result="question",
        reason="it names another stage, but has the target and secrets of a production job",
        sign="other",
        condition=compare.copies_production,
        find_word=_get_nearest_word,
    ),
    Rule(
        name="main-site",
        result="named",
        reason="it names another stage, but deploys the only main site of a hosting platform",
        sign="other",
        condition=lambda change, repository: (
            _is_undeclared_main_site(change) and compare.deploys_main_site(change, repository)
        ),
    ),
    Rule(
        name="unclear-purpose",
        result="question",
        reason="it may deploy only documentation, tests, a side branch or another stage, beside another deployment",
        condition=_has_unclear_purpose,
        is_unlikely=True,
    ),
    Rule(
        name="image-cleanup",
        result="no",
        reason="it only deletes images from a registry",
        sign="other",
        condition=lambda change, _: classification.deletes_images(change),
    ),
    Rule(
        name="temporary-cluster",
        result="no",
        reason="it changes a cluster that it starts itself",
        sign="other",
        condition=lambda change, _: classification.has_own_cluster(change),
    ),
    Rule(
        name="preview",
        result="no",
        reason="it deploys the preview of a pull request",
        sign="other",
        condition=lambda change, _: classification.deploys_preview(change),
    ),
    Rule(
        name="other-stage-word",
        result="no",
        reason="the nearest stage word names another stage",
        sign="other",
        condition=lambda change, _: change.stage == "other",
        find_word=_get_nearest_word,
    ),
    Rule(
        name="unlisted-target",
        result="no",
        reason="its target is under `scope.stage`, or `scope.production` lists only other targets",
        sign="other",
        condition=lambda change, _: (
            classification.has_listed_stage(change) or classification.has_unlisted_target(change)
        ),
        find_word=_find_target,
    ),
    Rule(
        name="no-access",
        result="no",
        reason="the step has no access to another system",
        sign="other",
        condition=lambda change, _: classification.lacks_access(change),
    ),
    Rule(
        name="no-deployment",
        result="no",
        reason="the step does other work than a deployment, such as a login or documentation",
        sign="other",
    ),
    # Deployments that are probably not production, compared with the other jobs.
    Rule(
        name="each-push",
        result="assumed_no",
        reason="it deploys each push to its own environment, while production gets only releases",
        condition=compare.deploys_each_push,
    ),
    # Deployments that name no stage, but are probably production.
    Rule(
        name="last-commit",
        result="assumed",
        reason="it commits to the same repository as a job for another stage, and no job names production",
        sign="unnamed",
        condition=compare.is_last_commit,
    ),
    Rule(
        name="selectable-environment",
        result="assumed",
        reason="the person who starts it can select the environment of a production job",
        condition=_can_select_production,
    ),
    Rule(
        name="approval-gate",
        result="assumed",
        reason="it deploys behind an environment or approval gate that names no other stage",
        condition=_is_behind_gate,
        find_word=_find_target,
    ),
    Rule(
        name="shared-credential",
        result="assumed",
        reason="it deploys with `NAME`, like a production job",
        condition=_find_shared_credential,
    ),
    Rule(
        name="only-deployment",
        result="assumed",
        reason="it deploys, and no job of the repository names production",
        condition=_is_only_release,
    ),
)
"""Part 2: what names show, and what is assumed about deployments that name no stage."""

_REMAINING = (
    Rule(
        name="inferred-target",
        result="assumed",
        reason="its target is among those that `auditor` infers for `scope.production`",
        condition=_has_inferred_target,
        find_word=_find_target,
    ),
    Rule(
        name="unlikely-commit",
        result="question",
        reason="it commits files, and nothing shows that they are deployed to production",
        sign="unclear",
        condition=_commits_without_stage,
        is_unlikely=True,
    ),
    Rule(
        name="unknown-namespace",
        result="question",
        reason="the files do not contain its namespace",
        condition=lambda change, _: change.touch.namespace is None,
    ),
    Rule(
        name="similar-target",
        result="question",
        reason="its target resembles production, but `scope` does not list it",
        condition=_has_similar_target,
        find_word=_find_target,
    ),
    Rule(
        name="unclear-change",
        result="question",
        reason="a name indicates a stage, but the effect, the access or the triggers do not match",
        sign="unclear",
        condition=lambda change, _: change.stage is not None,
        find_word=_get_nearest_word,
    ),
    Rule(
        name="unknown-target",
        result="question",
        reason="no name shows its target",
    ),
)
"""Part 3: changes that follow from the results so far, and questions. The last row always applies."""

_NOT_LISTED = "`services` does not list the job, but "
UNLISTED = (
    Rule(
        name="unlisted-environment",
        result="named",
        reason="`services` does not list it, but it uses the production environment `NAME`",
        condition=unlisted_evidence.find_production_environment,
    ),
    Rule(
        name="unlisted-credential",
        result="named",
        reason="`services` does not list it, but it has the production credential `NAME`",
        condition=unlisted_evidence.find_production_credential,
    ),
    Rule(
        name=SAME_COMMAND,
        result="named",
        reason="`services` does not list it, but it has the command and target of a listed job",
        condition=same_commands.repeats_listed_command,
    ),
    Rule(
        name="unlisted-production-word",
        result="question",
        reason="`services` does not list it, but its target or arguments name production",
        condition=lambda change, _: unlisted_evidence.find_production_word(change),
        question=f"{_NOT_LISTED}its target or its arguments name production.",
    ),
    Rule(
        name="unlisted-same-target",
        result="question",
        reason="`services` does not list it, but production has the same target",
        condition=unlisted_evidence.shares_target,
        find_word=_find_target,
        question=f"{_NOT_LISTED}production has the same target.",
    ),
    Rule(
        name="unlisted-unknown-environment",
        result="question",
        reason="`services` does not list it, and its environment is unknown",
        condition=lambda change, _: change.job.has_unknown_environment,
        question=f"{_NOT_LISTED}it may use a production environment.",
    ),
    Rule(
        name=UNLISTED_JOB,
        result="assumed_no",
        reason="`services` does not list it",
    ),
)
"""Rows for the jobs that the entry of their repository in `services` does not list. `unlisted_jobs` applies them. They
replace the guesses and questions of the rows above."""

_OTHER_EVIDENCE = (
    Rule(
        name="production-files",
        result="named",
        reason="the files that it commits belong to production",
        condition=_never,
    ),
    Rule(
        name="other-files",
        result="no",
        reason="the files that it commits belong to another stage",
        condition=_never,
    ),
    Rule(
        name="unknown-files",
        result="question",
        reason="it is unknown where the files or the branch that it commits are deployed",
        condition=_never,
    ),
    Rule(
        name="named-dispatch",
        result="named",
        reason="it starts a workflow that was not read, and names a deployment to production",
        condition=_never,
    ),
    Rule(
        name="unknown-step",
        result="question",
        reason="it runs a command, action or workflow that may change production",
        condition=_never,
    ),
)
"""Rows for what the steps do not show. `collect/resolve` sets them from the manifests and workflows of all repositories."""

PARTS = (_DECLARATIONS_AND_CONFLICTS, _NAMES_AND_ASSUMPTIONS, _REMAINING)
"""The rows that `apply_rules` tries, in their order."""
RULES = {rule.name: rule for rule in chain(*PARTS, UNLISTED, _OTHER_EVIDENCE)}
"""All rows by their names."""


def describe_reason(reason: ProductionReason) -> str:
    """Return the condition of a stored row in words. Evidence of another version can name a row that the table lacks."""
    rule = RULES.get(reason.rule)
    return rule.describe(reason.word or "") if rule else "another version of `auditor` has decided this"
