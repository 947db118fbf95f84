"""Describe a job by what shows whether it changes production, independent of the CI system."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import NamedTuple

from msgspec import Struct

from auditor.analysis.scope.declared import JobDeclaration, find_job_declaration, remove_variants
from auditor.analysis.steps.context import Actions, Clues, JobContext
from auditor.analysis.vocabulary.purposes import (
    Stage,
    names_cleanup,
    names_deployment,
    names_documentation,
    names_other_work,
    stages_of_arguments,
    stages_of_name,
    stages_of_role,
    stages_of_secret,
    stages_of_title,
)
from auditor.analysis.vocabulary.stages import has_production_twin, names_stage, production_counterparts
from auditor.analysis.vocabulary.words import split_words, translate
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed, declare_job
from auditor.model.ids import pipeline_name, repository_of
from auditor.model.place import At
from auditor.readers.text.text_cache import cache_by_arguments

TYPED_COMMAND = "a command from an input"
"""The tool of a change whose command the person who starts the job types."""
_IMAGE_TAG = re.compile(r"(?<=[\w}]):\w[\w.-]{0,60}-\$[^/:@]{1,60}$")
"""A tag with a prefix before the commit or version. Copied workflows often keep the prefix of another environment."""
_COMPARISON = re.compile(r"[!=]= *'[\w-]+'")
"""A test for a stage. It does not show that pull requests reach this stage."""
_EXCLUSION = re.compile(r"!= *'(?!pro?d)[\w-]+'")
"""A test that excludes another stage, and therefore does not indicate it."""
_SEPARATOR = re.compile(r"[ ./_-]")
_REQUEST_VALUE = re.compile(r"(?:-[\w-]+=)?\$\{\{ *github\.(?:event\.(?:number|pull_request\.[\w.]+)|head_ref) *\}\}")
_RELEASING = frozenset({"manual", "push", "tag", "upstream", "poll", "dispatch", "release"})


class Word(NamedTuple):
    """The word that decides about a change, as in `ProductionReason`."""

    text: str = ""
    found_in: str = ""
    at: At | None = None


class _Names(NamedTuple):
    """The names of one type around a command."""

    stages: set[Stage]
    """The stages that they indicate."""
    found_in: str
    texts: Iterable[str] = ()
    read: Callable[[str], set[Stage]] = stages_of_name


class Question(NamedTuple):
    """Why it is unknown whether a job changes production, and how to answer this."""

    reason: str
    hint: str
    at: At


class Selection(Struct):
    """A choice with which the person who starts a job selects its target."""

    offered: tuple[str, ...]
    secrets: dict[str, set[str]]
    """Each option for which the job runs -> the secrets that it receives then."""
    is_environment: bool
    """Whether the name of the choice shows that its options are environments."""
    others: frozenset[str] = frozenset()
    """Set by `decide`: the options that are not production."""

    @property
    def is_elsewhere(self) -> bool:
        """Whether the job runs only for other environments."""
        return self.is_environment and self.others.issuperset(self.secrets)

    @property
    def other_secrets(self) -> set[str]:
        """The secrets that the job receives only for other environments."""
        kept = (names for option, names in self.secrets.items() if option not in self.others)
        return set[str]().union(*self.secrets.values()).difference(*kept)


class JobSigns(Struct, kw_only=True):
    """A job whose steps were evaluated."""

    identity: str
    context: JobContext
    names: list[str]
    """The ID and title of the job, and those of the jobs that call it."""
    own_names: Collection[str] = ()
    """The ID and title of the job, if another job calls it."""
    pipeline_names: list[str]
    locations: Mapping[str, At] = {}
    """A value of `ProductionReason.found_in` -> its location. Other words have the location of their command."""
    is_called_for_other_stage: bool = False
    """Whether the inputs from its caller name another stage. They count more than the names of the pipeline."""
    causes: Collection[str]
    """What starts the job: `Start.cause`, or `release`."""
    branches: Collection[str] = ()
    """The branches whose pushes start the job. Empty if they include the default branch."""
    listed_branches: Collection[str] = ()
    """The same branches, also if they include the default branch."""
    tags: Collection[str] = ()
    """The only word in each pattern of the tags that start the job. Empty if other tags, events or people also do."""
    default_branch: str = ""
    """The default branch, if it is the only branch whose pushes start the job."""
    is_for_feature_branches: bool = False
    """Whether pushes to arbitrary branches start the job, but those to the default branch do not."""
    runs_for_pushes: bool = False
    """Whether a push starts the job. The values of a pull request are then empty."""
    removes_previews: bool = False
    """Whether the job is named after a cleanup, and runs only for one pull request or a deleted branch."""
    choices: Collection[str] = ()
    """The targets from which the person who starts the job can choose."""
    offers_all_environments: bool = False
    """Whether the person who starts the job selects its environment from all those of the repository."""
    selection: Selection | None = None
    environment_stage: Stage | None = None
    """The kind of its environment, if the steps that set the variables for this environment name it."""
    has_gate: bool = False
    """Whether the job has an environment of GitHub, or waits for an approval gate."""
    has_deploying_neighbor: bool = False
    """Whether another job of the pipeline is named like a deployment."""
    has_own_runner: bool = False
    """Whether the job runs on a machine of the organization, which may have access without a secret."""
    runner_labels: Collection[str] = ()
    has_all_secrets: bool = False
    """Whether the job receives every secret, without naming it."""
    has_identity: bool = False
    """Whether every step can request an OIDC token, and log in by itself."""
    git_tokens: Collection[str] = ()
    """The secrets that the job only passes as a token for GitHub, whatever their names."""
    has_unknown_environment: bool = False
    """Whether the job computes the name of its environment, or calls a workflow that was not read."""
    is_passive: bool = False
    """Whether the job is an approval gate or a notification, which has no steps of its own."""
    is_outside_entry: bool = False
    """Whether these are the runs of a listed job for the branch of another stage, which have their own targets."""
    is_unread_deployment: bool = False
    """Whether the job calls a workflow that was not read, and is declared or named as a change of production."""
    has_credentials: bool = True
    """False for a call that passes none. The called workflow can still have its own runner or environment."""
    assumption: Assumed | None = None
    """Set if an unread call is assumed to change nothing."""
    pushed_branch: str = ""
    """A branch that the job pushes, if the only question about the job is who deploys this branch."""
    doubted: list[At] = []
    """The unknown commands and calls that may deploy, if none is assumed to do so."""
    possible_push: Question | None = None
    """Why the job may push an image, although no name says so."""
    question: Question | None = None
    """Set by `decide` if the target of a change is unknown."""
    question_reasons: set[str] = set()
    """The reasons of its questions. Other gaps in its changes are files that could not be read."""

    @property
    def pipeline(self) -> str:
        """The name of its pipeline."""
        return pipeline_name(self.identity)

    @property
    def actions(self) -> Actions:
        """The effects of its steps."""
        return self.context.actions

    @property
    def all_names(self) -> list[str]:
        """The names of the job and its pipeline."""
        return [*self.names, *self.pipeline_names]

    @property
    def is_releasing(self) -> bool:
        """Whether a push, a tag, a release or a person starts the job."""
        return not _RELEASING.isdisjoint(self.causes)

    @property
    def is_for_requests(self) -> bool:
        """Whether only pull requests start the job."""
        return set(self.causes) == {"pull_request"}

    @property
    def purpose_names(self) -> list[str]:
        """The names that can show a deployment. A job such as `smoke` does other work, whatever its caller is named."""
        own = [name for name in self.telling_names if name in self.own_names]
        return list(self.own_names) if any(map(names_other_work, own)) else self.names

    @property
    def telling_names(self) -> list[str]:
        """The names that show what the job does. `build` is also the usual name of a job that does everything."""
        return [name for name in self.names if name.lower() != "build" or self.has_deploying_neighbor]

    @property
    def explaining_names(self) -> list[str]:
        """The names that can make a question about the job unnecessary. A job such as `build-web` can also deploy."""
        return [name for name in self.names if self.has_deploying_neighbor or not _names_only_build(name)]

    @property
    def unexplained_pipeline_names(self) -> list[str]:
        """The names of its pipeline, unless they can describe another job that is named like a deployment."""
        return [] if self.has_deploying_neighbor else self.pipeline_names

    @property
    def hands_over(self) -> bool:
        """Whether the job starts a deployment in another repository, according to the name of the workflow or repository."""
        own = {"", repository_of(self.identity)}
        dispatches = [each for each in self.actions.dispatches if each.repository not in own]
        is_named = any(names_deployment(name) for each in dispatches for name in (each.name, each.repository))
        return is_named and self.named_stages != {"other"} and not self.is_for_documentation

    @property
    def has_commits(self) -> bool:
        """Whether the job commits manifests. Their review is a gate only if the job makes no other change."""
        return any(touch.commits for touch in self.actions.touches)

    @property
    def git_credentials(self) -> set[str]:
        """The secrets with which the job pushes commits or calls GitHub."""
        return {*self.git_tokens, *(touch.credential for touch in self.actions.touches if touch.commits)}

    @property
    def is_for_documentation(self) -> bool:
        """Whether the names or commands of the job or its pipeline indicate documentation or reports."""
        return any(map(names_documentation, [*self.all_names, *_list_texts(self.actions)]))

    @property
    def is_for_other_work(self) -> bool:
        """Whether the job is named after work that is no deployment."""
        return any(map(names_other_work, self.telling_names))

    @property
    def is_for_production_site(self) -> bool:
        """Whether the job or its pipeline is named after production, and neither after documentation."""
        return self.named_stages == {"production"} and not any(map(names_documentation, self.all_names))

    def clues(self, at: At) -> Clues:
        """Return what is known about the command or action at a location."""
        return self.actions.clues.get(at) or Clues()

    def declaration(self, scope: Scope, *, through_caller: bool = False) -> JobDeclaration:
        """Return whether `auditor.yaml` lists or excludes the job. `through_caller`: an entry for its caller counts."""
        return (
            "" if self.is_outside_entry else find_job_declaration(self.identity, scope, through_caller=through_caller)
        )

    @property
    def plain_id(self) -> str:
        """The ID without the events and the environment in parentheses."""
        return remove_variants(self.identity)

    def setting(self, key: str) -> str:
        """Return the line of auditor.yaml that lists the job under a key of `scope.production`."""
        return declare_job(self.identity, key)

    def ask(self, reason: str, at: At, hint: str = "") -> Question:
        """Return a question about the job, with the lines that answer it."""
        self.question_reasons.add(reason)
        question = Question(reason, f"{describe_answer(self.identity)} {hint}".strip(), at)
        self.actions.hint_types[question.hint] = self.actions.hint_types.get(hint) or "declaration"
        return question

    def list_questions(self) -> list[Question]:
        """Return the open questions about whether the job changes production."""
        actions = self.actions
        unknown = filter(None, map(actions.unknown_lists.get, ("touches", "touches.production")))
        found = [Question(each.message, each.hint, each.at) for each in unknown]
        if actions.unreadable_reason and actions.unreadable_at is not None:
            found.append(Question(actions.unreadable_reason, actions.unreadable_hint, actions.unreadable_at))
        return [each for each in found if each.reason in self.question_reasons]

    @property
    def has_open_steps(self) -> bool:
        """Whether the job has a question about an unknown step."""
        return bool(self.question_reasons and self.list_questions())

    def withdraw_questions(self) -> Question | None:
        """Remove the open questions, and return the first one."""
        questions, actions = self.list_questions(), self.actions
        for name in ("touches", "touches.production"):
            if name in actions.unknown_lists and actions.unknown_lists[name].message in self.question_reasons:
                del actions.unknown_lists[name]
        if actions.unreadable_reason in self.question_reasons:
            actions.unreadable_reason, actions.unreadable_hint, actions.unreadable_at = "", "", None
        return next(iter(questions), None)

    def is_elsewhere(self, at: At, target: str = "") -> bool:
        """Return whether a command is for another environment. `target`: the name of its namespace or environment."""
        stages = stages_of_name(target or self.context.environment)
        return stages == {"other"} if stages else (self.environment_stage or self.find_stage(at)) == "other"

    @property
    def named_stages(self) -> set[Stage]:
        """The kinds of environments that the names of the job indicate, or else those of its pipeline."""
        return _unite(map(stages_of_title, self.names)) or self._find_pipeline_stages()

    @property
    def pipeline_stages(self) -> set[Stage]:
        """The kinds of environments that the names of its pipeline indicate."""
        return _unite(map(stages_of_title, self.pipeline_names))

    def _find_pipeline_stages(self) -> set[Stage]:
        return {"other"} if self.is_called_for_other_stage else self.pipeline_stages

    def _find_role_stages(self, at: At) -> set[Stage]:
        """Return what the role of a command indicates, if the job changes its role. An only role can serve all stages."""
        roles = {(login.platform, login.role) for login in self.actions.logins if login.target == "cloud"}
        is_changed = len(roles) > len(dict(roles))
        return _agree(list(map(stages_of_role, self.clues(at).roles))) if is_changed else set()

    def _may_remove(self, at: At) -> bool:
        """Return whether the command at a location removes something, or is not understood."""
        is_known = any(touch.at == at and not touch.unread for touch in self.actions.touches)
        words = self.clues(at).arguments[:5]
        return any(map(names_cleanup, words)) or not (is_known or any(map(names_deployment, words)))

    def _find_runner_stages(self, at: At) -> set[Stage]:
        """Return what the labels of a staging server indicate for a command that changes this server. Other commands
        can reach production from there."""
        if not any(map(names_stage, self.runner_labels)) or any(
            map(self.context.is_for_infrastructure, self.context.secrets)
        ):
            return set()
        is_local = any(each.at == at for each in self.actions.local_changes)
        return _unite(map(stages_of_name, self.runner_labels)) if is_local else set()

    def find_stage(self, at: At) -> Stage | None:
        """Return the stage that the command at a location, or the names around it, indicate."""
        return self.find_stage_word(at)[0]

    def find_stage_word(self, at: At, *, has_unknown_value: bool = False) -> tuple[Stage | None, Word]:
        """Return the stage in the nearest name, and its word. If names indicate both kinds and no other name decides,
        production counts. `has_unknown_value`: the target can have another value than those in the arguments."""
        found = None
        for names in self._list_names(at, has_unknown_value=has_unknown_value):
            if len(names.stages) == 1:
                found = names
                break
            found = found or (names if names.stages else None)
        if found is None:
            return None, Word()
        stage: Stage = "production" if "production" in found.stages else "other"
        text = next((text for text in found.texts if stage in found.read(text)), "")
        return stage, Word(find_word(text, stage), found.found_in, self.locations.get(found.found_in, at))

    def find_named_word(self, stage: Stage) -> Word:
        """Return the word for a stage in the names of the job, or else in those of its pipeline."""
        for found_in, names in (("job name", self.names), ("pipeline name", self.pipeline_names)):
            for name in (name for name in names if stage in stages_of_title(name)):
                return Word(find_word(name, stage), found_in, self.locations.get(found_in))
        return Word()

    def _list_names(self, at: At, *, has_unknown_value: bool) -> Iterator[_Names]:
        """Yield the names around a command, the nearest first."""
        clues = self.clues(at)
        comparison = _COMPARISON if self.is_for_requests else _EXCLUSION
        arguments = [comparison.sub("", word) if "=" in word else word for word in clues.arguments]
        if self.runs_for_pushes:
            arguments = [word for word in arguments if not _REQUEST_VALUE.fullmatch(word)]
        if "pm2" in arguments[:2] and self.named_stages == {"other"}:  # staging also runs Node.js in this mode
            arguments = [word for word in arguments if word != "production"]

        def read_values(found_in: str, words: list[str]) -> _Names:
            stages = stages_of_arguments(words)
            is_doubtful = "other" in stages and (has_unknown_value or _has_counterpart(clues.variants))
            return _Names(
                stages - {"other"} if is_doubtful else stages, found_in, words, lambda word: stages_of_arguments([word])
            )

        def read_lists(found_in: str, names: Collection[str]) -> _Names:
            return _Names(_agree(list(map(stages_of_name, names))), found_in, names)

        yield read_values("arguments", [_IMAGE_TAG.sub("", word) if "-$" in word else word for word in arguments])
        logins = [login.role for login in self.actions.logins]
        if clues.roles and all(has_production_twin(role, logins) for role in clues.roles):
            yield _Names({"other"}, "cloud role", sorted(clues.roles))
        keys = [stages_of_secret(name) for name in clues.credentials if self.context.is_for_infrastructure(name)]
        if not (_agree(keys) == {"other"} and self.named_stages == {"other"}):  # otherwise, the title is a copy
            yield _Names(_unite(map(stages_of_title, clues.titles)), "step name", clues.titles, stages_of_title)
        choices = () if self.context.environment in self.choices else self.choices  # it is the selected option
        has_branch = any("ref_name" in word.lower() for word in arguments)  # the branch selects the target
        for names in (read_lists("inputs", choices), read_lists("branches", self.branches if has_branch else ())):
            yield names._replace(stages=names.stages & {"production"})
        yield _Names(_unite(map(stages_of_title, self.names)), "job name", self.names, stages_of_title)
        yield read_values("variables", clues.settings)
        roles = _Names(self._find_role_stages(at), "cloud role", sorted(clues.roles), stages_of_role)
        yield roles._replace(stages=roles.stages & {"other"})  # a pipeline for staging can also read from production
        if self.is_called_for_other_stage:
            yield _Names({"other"}, "inputs")
        yield _Names(self._find_pipeline_stages(), "pipeline name", self.pipeline_names, stages_of_title)
        yield read_values("arguments", arguments)
        yield read_lists("inputs", choices)
        yield read_lists("branches", self.branches)
        yield roles
        credentials = [stages_of_secret(name) for name in clues.credentials]
        if len(_unite(credentials)) == 1:
            yield _Names(_agree(credentials), "secrets", sorted(clues.credentials), stages_of_secret)
        yield read_lists("tags", self.tags)
        yield _Names(self._find_runner_stages(at), "runner labels", self.runner_labels)
        if self.removes_previews and self._may_remove(at):
            yield _Names({"other"}, "triggers")


@cache_by_arguments
def find_word(text: str, stage: Stage) -> str:
    """Return the last word for a stage in a text, such as `prod` or `pre-prod`. The rest of the text can be secret."""
    words = split_words(translate(text))
    pairs = ["-".join(words[index : index + 2]) for index in range(len(words) - 1)]
    found = [word for word in words if stages_of_name(word) == {stage}]
    return (found or [pair for pair in pairs if stages_of_name(pair) == {stage}] or [""])[-1]


def describe_answer(job: str) -> str:
    """Return how to declare whether the job with this ID changes production."""
    return (
        f"If the job changes production, add `{declare_job(job, 'jobs')}` to auditor.yaml. "
        "If it does not, use `excluded_jobs` instead of `jobs`."
    )


def _names_only_build(name: str) -> bool:
    """Return whether `build` is the only word in a name that shows a purpose."""
    first, *rest = split_words(name) or [""]
    return first == "build" and not any(names_other_work(word) or names_deployment(word) for word in rest)


def _has_counterpart(variants: list[list[str]]) -> bool:
    """Return whether a command also runs without the name of another environment: for `shop` and `staging.shop`."""
    if len(variants) < 2 or all(map(stages_of_arguments, variants)):
        return False
    forms = [[part for part in _SEPARATOR.split(" ".join(words)) if part not in {"", "www"}] for words in variants]
    plain = {tuple(parts) for parts, words in zip(forms, variants, strict=True) if not stages_of_arguments(words)}
    named = (parts for parts in forms if tuple(parts) not in plain)
    if any(tuple(part for part in parts if not stages_of_name(part)) in plain for parts in named):
        return True
    return any(production_counterparts(set(words)) for words in zip(*variants, strict=False))


def _list_texts(actions: Actions) -> list[str]:
    return [text for clues in actions.clues.values() for text in (*clues.titles, *clues.arguments)]


def _unite(stages: Iterable[set[Stage]]) -> set[Stage]:
    return {stage for each in stages for stage in each}


def _agree(stages: list[set[Stage]]) -> set[Stage]:
    """Return production if one name indicates it, and another environment only if all names do."""
    united = _unite(stages)
    return {"production"} if "production" in united else united if all(stages) else set()
