"""Describe the actions of a solution, with example people."""

from collections.abc import Iterator
from string import ascii_uppercase

from auditor.analysis.people.accounts import ANYBODY, Accounts, Actor, unnamed
from auditor.analysis.people.counter import Solution
from auditor.analysis.people.permissions import (
    OUTSIDER,
    UNNAMED_GATE,
    Branch,
    DirectAccess,
    Group,
    Job,
    JobInput,
    Machine,
)
from auditor.analysis.people.plans import EDIT, MERGE, OWNER, REVIEW, START
from auditor.analysis.people.reviews import eligible_owners
from auditor.analysis.people.routes import Change, Path
from auditor.analysis.people.words import conjugate, quote
from auditor.model.facts.services import UNKNOWN_PATH, UNREAD_FILES, PathStep, StepType
from auditor.model.place import At
from auditor.words import capitalize, join_words

_OUTSIDER = "the outsider"


def list_actors(solution: Solution) -> dict[str, list[Actor]]:
    """Return the people of each role. A person who is assumed to have several accounts keeps the first name."""
    names: dict[int, str] = {}
    actors: dict[str, list[Actor]] = {}
    for role, parts in solution.cast.parts.items():
        for seat, layer in parts:
            bit = solution.cast.seats[seat][layer.home]
            actor = unnamed(layer.system, f"seat{seat}") if bit == ANYBODY else solution.run.directory.actor(layer, bit)
            account = layer.shared or actor.account
            actors.setdefault(role, []).append(Actor(names.setdefault(seat, actor.person), account))
    return actors


def list_machines(solution: Solution) -> dict[Machine, Actor]:
    """Return the machine accounts that act in a solution, each with a holder."""
    if not solution.run.machines:
        return {}
    actors = {actor.account: actor for actors in list_actors(solution).values() for actor in actors}
    return {machine: actors[machine.account] for machine in solution.run.machines if machine.account in actors}


def uses_second_account(solution: Solution) -> bool:
    """Return whether one person acts with two accounts in the same system."""
    actors = {actor for actors in list_actors(solution).values() for actor in actors}
    return len({(actor.person, actor.account.partition(":")[0]) for actor in actors}) < len(actors)


def list_steps(path: Path, solution: Solution) -> list[PathStep]:
    """Return the steps of a path in the order in which they happen."""
    return list(_Steps(path, solution).all())


def name_target(branch: Branch) -> str:
    """Return where a change is pushed. If a job runs any branch, a new one is enough."""
    return "a new branch" if branch.name == "any branch" else branch.name


def _is_obvious(actor: Actor, group: Group) -> bool:
    """Return whether the name of a group only repeats the account: it is a deploy key, or is listed by name."""
    is_list = group.name.startswith("`")
    return group.system == "key" or (is_list and f"`{actor.account.partition(':')[2]}`" in group.name.lower())


class _Steps:
    def __init__(self, path: Path, solution: Solution) -> None:
        self.path, self.plan, self.run = path, solution.plan, solution.run
        self.actors = list_actors(solution)
        self.machines = list_machines(solution)
        self.letters: dict[str, str] = {}
        self.accounts: dict[tuple[str, str], str] = {}

    def all(self) -> Iterator[PathStep]:
        target, change = self.path.target, self.path.route.change
        yield from self.entries()
        for machine, holder in self.machines.items() if not self.run.outsiders else ():
            name = self.name(holder.person)
            who = name if holder.person in self.letters else f"`{name}`"
            text = capitalize(f"{who} ({machine.holders.name}) {machine.action}.")
            yield PathStep(type="earlier", text=text, people=[name], at=machine.at)
        if isinstance(target, DirectAccess):
            action = (
                f"change{{s}} a workload in the cluster {quote(target.name)}"
                if target.type == "cluster"
                else f"send{{s}} a pipeline to the CI server {quote(target.name)} and start{{s}} it"
            )
            yield self.step("apply", self.actors[START], action, target.group.at, target.group)
            yield from self.gates()
        elif target.name == UNREAD_FILES:
            yield self.step(
                "edit", self.actors[MERGE], "may be able to deploy with a file that was not read", target.at
            )
        elif target.name == UNKNOWN_PATH:
            yield self.step("edit", self.actors[MERGE], "may be able to deploy outside of the known paths", target.at)
        elif change and target.input and target.input.action:
            yield self.write(target.input, change)
            yield self.start(target)
            yield from self.gates()
        elif change:
            earlier = list(self.earlier(change))
            yield from earlier
            yield from self.change(change, is_open=bool(earlier))
            yield self.start(target)
            yield from self.gates()

    def entries(self) -> Iterator[PathStep]:
        """Yield how an outsider gets the machine accounts."""
        entered = set[JobInput]()
        for machine, holder in self.machines.items() if self.run.outsiders else ():
            if (entry := machine.entry) is not None and entry not in entered:
                entered.add(entry)
                yield self.step(
                    "earlier", [holder._replace(account=OUTSIDER)], entry.action, entry.entered, machine.holders
                )
                yield PathStep(type="earlier", text=f"{entry.name}.", at=entry.at)
            yield PathStep(type="earlier", text=capitalize(f"{_OUTSIDER} {machine.action}."), at=machine.at)

    def write(self, used: JobInput, change: Change) -> PathStep:
        if used.actor == "third_party":
            return PathStep(type="edit", text=f"{used.action}.", at=used.entered)
        return self.step("edit", self.actors[MERGE], used.action, used.entered, change.branch.writers)

    def earlier(self, change: Change) -> Iterator[PathStep]:
        """Yield the steps before the last edit. They need accounts that give no approval after it."""
        review, branch = self.plan.review, change.branch
        if self.run.outsiders or not (review.fresh or review.earlier):
            return
        writers = self.run.members(branch.writers, "approve")
        used = {actor.account for role in (OWNER, REVIEW) for actor in self.actors.get(role, ())}
        editor = self.actors.get(EDIT, self.actors[MERGE])[0]

        def take(accounts: Accounts) -> Actor | None:
            free = (actor for actor in self.run.directory.actors(accounts) if actor.account not in used)
            first = next(free, None)
            actor = next(free, first) if first and first.account == editor.account else first
            if actor:
                used.add(actor.account)
            return actor

        approvers, missing = [], review.earlier
        if review.owner and not review.owner_is_fresh:
            # If no owner is free, an owner gives the approval after the last edit.
            approvers.append(take(eligible_owners(review.owner, branch.writers, self.run)))
            missing -= 1 if approvers[0] or change.rules.approvals <= 1 else 0
        approvers += [take(writers) for _ in range(missing)]
        if review.workflow == "opens":
            yield PathStep(type="earlier", text="A workflow opens a pull request.", at=self.workflow_at(change))
        else:
            is_writer = editor.account in branch.writers.accounts or self.run.opens(branch.writers.unread)
            is_writer |= any(m.account == editor.account and "approve" in m.rights for m in self.machines)
            is_free = is_writer and editor.account not in used
            author = editor if is_free else take(writers)
            if author and (author != editor or any(approvers)):
                yield self.step("earlier", [author], "open{s} a pull request with a harmless change", branch.at)
        if any(approvers):
            action = "approve{s} the harmless change. Later pushes do not dismiss approvals"
            yield self.step("earlier", [actor for actor in approvers if actor], action, branch.at)

    def change(self, change: Change, is_open: bool) -> Iterator[PathStep]:
        review, branch, merger = self.plan.review, change.branch, self.actors[MERGE]
        editor = self.actors.get(EDIT, merger)
        what = "a pipeline change" if self.path.type == "job file" else "a change"
        bypass = change.bypasses[0] if change.bypasses else None
        group = bypass.group if bypass else branch.pushers
        at = bypass.at if bypass else branch.at
        if not change.rules.pull_request and editor == merger:
            how = ", bypassing the branch rules" if bypass else " without a review"
            yield self.step("edit", editor, f"push{{es}} {what} to {name_target(branch)}{how}", at, group)
            return
        action = f"push{{es}} {what} to the pull request" if is_open else f"open{{s}} a pull request with {what}"
        yield self.step("edit", editor, action, branch.writers.at)
        if review.owner and review.owner_is_fresh:
            action = "approve{s} the pull request as a code owner"
            yield self.step("review", self.actors[OWNER], action, review.owner.at, review.owner)
        if REVIEW in self.actors:
            yield self.step("review", self.actors[REVIEW], "approve{s} the pull request", branch.at)
        if review.workflow == "approves":
            yield PathStep(
                type="review", text="A workflow approves the pull request with its token.", at=self.workflow_at(change)
            )
        how = ", bypassing the branch rules" if bypass else ""
        yield self.step("merge", merger, f"merge{{s}} the pull request into {branch.name}{how}", at, group)

    def workflow_at(self, change: Change) -> At:
        return change.branch.workflows_approve or change.branch.at

    def start(self, job: Job) -> PathStep:
        name, receives = quote(job.name), f". The job receives {job.credential}" if job.credential else ""
        if job.other_system:
            return PathStep(type="start", text=f"{name} deploys the change.", at=job.at)
        if job.input:
            return PathStep(type="start", text=f"{name} uses {job.input.name}{receives}.", at=job.input.at)
        if starters := self.plan.starters:
            return self.step("start", self.actors[START], f"start{{s}} {name}{receives}", job.at, starters)
        if self.path.type == "job":
            return PathStep(type="start", text=f"{name} starts {job.trigger}{receives}.", at=job.at)
        names = [gate.name for gate in job.gates if not gate.kept_by_server]
        removed = [quote(name) for name in names if name != UNNAMED_GATE]
        if UNNAMED_GATE in names:
            removed.append("the approvals of earlier jobs")
        without = f", without {join_words(removed)}" if removed else ""
        return PathStep(type="start", text=f"The edited job {name} starts on the push{without}{receives}.", at=job.at)

    def gates(self) -> Iterator[PathStep]:
        for gate, bypass, role in self.plan.passages:
            name = "a possible approval gate" if gate.name == UNNAMED_GATE else f"the approval gate {quote(gate.name)}"
            action = f"{'bypass{es}' if bypass else 'approve{s}'} {name}"
            at = bypass.at if bypass else gate.at
            yield self.step("gate", self.actors[role], action, at, bypass or gate.approvers)

    def step(self, kind: StepType, actors: list[Actor], action: str, at: At, group: Group | None = None) -> PathStep:
        """Return a step. In `action`, `{s}` and `{es}` mark the endings of verbs in the singular."""
        one = len(actors) == 1
        action = conjugate(action, is_singular=one)
        who = join_words([self.introduce(actor) for actor in actors])
        if group and group.accounts == {OUTSIDER}:
            who = group.name
        elif group and not any(actor.account == machine.account for actor in actors for machine in self.machines):
            is_known = all(actor.account in group.accounts for actor in actors)
            if not (is_known and all(_is_obvious(actor, group) for actor in actors)):
                who += f" ({'' if one else 'each '}{'' if is_known else 'possibly '}{group.name})"
        people = list(dict.fromkeys(self.name(actor.person) for actor in actors))
        return PathStep(type=kind, text=capitalize(f"{who} {action}."), people=people, at=at)

    def name(self, person: str) -> str:
        if person == OUTSIDER:
            return _OUTSIDER
        if ":?" not in person:
            return person.partition(":")[2] or person
        letter = ascii_uppercase[len(self.letters) % len(ascii_uppercase)]
        return self.letters.setdefault(person, f"person {letter}")

    def introduce(self, actor: Actor) -> str:
        """Return the name of a person, and the account if it is not obvious."""
        name = self.name(actor.person)
        text = name if actor.person in {OUTSIDER, *self.letters} else f"`{name}`"
        system, _, login = actor.account.partition(":")
        if system != "key" and any(machine.account == actor.account for machine in self.machines):
            return f"{text} with this account" if login.startswith("?") else f"{text} with the account `{login}`"
        first = self.accounts.setdefault((actor.person, system), login)
        if login.startswith("?") or (login == first and login.partition("@")[0] == name.lower().partition("@")[0]):
            return text
        return f"{text} with the {'deploy key' if system == 'key' else 'account'} `{login}`"
