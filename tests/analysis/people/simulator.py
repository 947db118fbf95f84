"""Plays single permitted actions of single people. It shares no logic with the count, and needs complete evidence."""

from functools import cache
from typing import NamedTuple

WORKFLOW = "workflow"
OWNER = "owner "
"""Marks an approval that also counts as that of a code owner."""


class State(NamedTuple):
    stage: str = "new"
    """`new`, `open` (pull request), `merged`, `running` or `deployed`."""
    author: str = ""
    pusher: str = ""
    final: bool = False
    """Whether the last edit has happened."""
    old_approvals: frozenset = frozenset()
    approvals: frozenset = frozenset()
    merger: str = ""
    starter: str = ""
    gate: int = 0
    acted: frozenset = frozenset()
    """People who acted from the last edit on."""


class Attempt:
    """An attempt to change production through one job and file, or through one direct access."""

    def __init__(self, people, gates, starters, branch=None, owners=None, machines=(), outsiders=None):
        self.people, self.gates, self.starters, self.branch, self.owners = people, gates, starters, branch, owners
        self.machines, self.outsiders = machines, outsiders
        if branch:
            self.reviewers = self.users(branch.writers, "approve")
            self.owning = {*self.users(owners)} & {*self.users(branch.writers)}
            groups = [branch.pushers, *(bypass.group for bypass in branch.bypasses)]
            listed = [user for group in groups for user in self.users(group)]
            self.editors = sorted({*self.users(branch.writers, "push"), *listed})
            self.mergers = sorted({*self.users(branch.writers, "merge"), *listed})

    def holders(self, accounts):
        return {(person, account) for account in accounts for person in self.people.holders.get(account, [account])}

    @cache  # noqa: B019
    def users(self, group, right=None):
        """Return each person who can act as a member of a group or with a right, and the account for it."""
        users = self.holders(group.accounts) if group and not self.outsiders else set()
        for machine in self.machines if group else ():
            is_member = "account" in machine.rights and machine.account in group.accounts
            can_be_member = "any account" in machine.rights and group.accounts and group.system == "github"
            if right in machine.rights or is_member or can_be_member:
                users |= {(person, machine.account) for person, _ in self.holders(machine.holders.accounts)}
        return sorted(users)

    def actions(self, state):
        """Yield the name of each permitted action, and the state after it."""

        def by(person, **changes):
            return state._replace(acted=state.acted | {person} if state.final else state.acted, **changes)

        if state.stage == "new" and not self.branch:
            for person, account in self.users(self.starters):
                yield "apply", State("running", "", account, True, starter=account, acted=frozenset([person]))
        elif state.stage == "new":
            for person, account in self.reviewers:
                yield "open", State("open", account, account)
                if (person, account) in self.editors:  # an account that can only approve cannot push the last edit
                    yield "open", State("open", account, account, True, acted=frozenset([person]))
            for person, account in self.holders(self.outsiders.accounts if self.outsiders else ()):  # from a fork
                yield "open", State("open", account, account, True, acted=frozenset([person]))
            if self.branch.workflows_approve and not self.outsiders:
                yield "open", State("open", WORKFLOW)
            for person, account in self.mergers:
                if self.may_update((person, account)) and not self.applies("pull request", (person, account)):
                    yield "push", State("merged", "", account, True, merger=account, acted=frozenset([person]))
        elif state.stage == "open":
            for person, account in self.reviewers:
                if account != state.author and account not in state.approvals:
                    is_owner = (person, account) in self.owning
                    yield "approve", by(person, approvals=state.approvals | {account, *[OWNER + account][:is_owner]})
            if (
                self.branch.workflows_approve
                and not self.outsiders
                and WORKFLOW not in {state.author, *state.approvals}
            ):
                yield "workflow", state._replace(approvals=state.approvals | {WORKFLOW})
            for person, account in self.mergers if state.final else self.editors:
                if not state.final:
                    old = state.old_approvals | state.approvals
                    yield "push", State("open", state.author, account, True, old, acted=frozenset([person]))
                elif self.may_merge((person, account), state):
                    acted = state.acted | {person}
                    yield "merge", State("merged", "", state.pusher, True, merger=account, acted=acted)
        elif state.stage == "merged":
            if not self.starters:
                yield "start", state._replace(stage="running", starter=state.merger, merger="")
            for person, account in self.users(self.starters, "start"):
                yield "start", by(person, stage="running", starter=account, merger="")
        elif state.stage == "running" and state.gate == len(self.gates):
            yield "deploy", state._replace(stage="deployed")
        elif state.stage == "running":
            gate = self.gates[state.gate]
            passed = {"gate": state.gate + 1, "approvals": frozenset()}
            if len(state.approvals) >= gate.required:
                yield "continue", state._replace(**passed)
                return
            excluded = {"starter": state.starter, "author": state.pusher}.get(gate.excludes)
            for person, account in self.users(gate.approvers):
                if account != excluded and account not in state.approvals:
                    yield "approve gate", by(person, approvals=state.approvals | {account})
            for person, _ in self.users(gate.bypass):
                yield "bypass gate", by(person, **passed)

    def may_update(self, user):
        return not self.branch.pushers or user in self.users(self.branch.pushers) or user[1].startswith("key:")

    def applies(self, requirement, user):
        return self.branch.pull_request and not any(
            user in self.users(bypass.group) and bypass.requirements & {requirement, "pull request"}
            for bypass in self.branch.bypasses
        )

    def may_merge(self, user, state):
        branch, current = self.branch, set(state.approvals)
        if branch.last_push and self.applies("last push approved", user):
            current -= {state.pusher, OWNER + state.pusher}
            if not current:
                return False
        dismissed = branch.dismisses_stale and self.applies("fresh approvals", user)
        valid = current if dismissed else current | state.old_approvals
        by_owners = {approval for approval in valid if approval.startswith(OWNER)}
        if self.applies("approvals", user) and len(valid - by_owners) < branch.approvals:
            return False
        has_owners = self.owners and self.owners.accounts & branch.writers.accounts
        if has_owners and branch.code_owner_review and self.applies("code owner review", user) and not by_owners:
            return False
        return self.may_update(user)


def list_attempts(permissions):
    people = permissions.people
    attempts = [Attempt(people, access.gates, access.group) for access in permissions.direct]
    for job in permissions.jobs:
        attempts += [
            Attempt(people, job.gates, job.starters, job.source, owners, job.machines, job.outsiders)
            for owners in job.owners
        ]
        kept = [gate for gate in job.gates if gate.kept_by_server]
        for owners in job.definition_owners if job.definition else ():
            for starters in dict.fromkeys([None, job.starters]):
                attempts.append(Attempt(people, kept, starters, job.definition, owners, job.machines, job.outsiders))
    return attempts


def play_randomly(permissions, random):
    """Return the number of people of one random sequence of actions, or None if it does not change production."""
    attempt, state = random.choice(list_attempts(permissions)), State()
    while state.stage != "deployed":
        options = {}
        for name, following in attempt.actions(state):
            options.setdefault(name, []).append(following)
        if not options:
            return None
        states = options[random.choice(sorted(options))]
        # Of several random actors, the one who adds nobody is preferred: such sequences can disprove a number.
        state = min(random.choices(states, k=3), key=lambda following: len(following.acted))
    return len(state.acted)


def list_alone(permissions):
    """Return each person for whom some sequence of actions changes production without another person."""
    found = set()
    for attempt in list_attempts(permissions):
        seen, waiting = set(), [State()]
        while waiting:
            state = waiting.pop()
            if state.stage == "deployed":
                found |= state.acted
            following = {each for _, each in attempt.actions(state) if len(each.acted) < 2} - seen
            seen |= following
            waiting += following
    return found


def fewest_people(permissions, limit=7):
    """Return the smallest number of people over all sequences of actions, or `limit` if none has fewer."""
    for attempt in list_attempts(permissions):
        seen, waiting = set(), [State()]
        while waiting:
            state = waiting.pop()
            if len(state.acted) >= limit:
                continue
            if state.stage == "deployed":
                limit = len(state.acted)
            for _, following in attempt.actions(state):
                if following not in seen:
                    seen.add(following)
                    waiting.append(following)
    return limit
