"""Plays single permitted actions of single people. It shares no logic with the count, and needs complete evidence."""

from typing import NamedTuple

WORKFLOW = "workflow"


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

    def __init__(self, people, gates, starters, branch=None, owners=None):
        self.people, self.gates, self.starters, self.branch, self.owners = people, gates, starters, branch, owners
        if branch:
            self.writers = branch.writers.accounts
            groups = [branch.writers, branch.pushers, *(bypass.group for bypass in branch.bypasses)]
            self.can_push = {account for group in groups if group for account in group.accounts}

    def users(self, accounts):
        return [(p, a) for a in sorted(accounts) for p in sorted(self.people.holders.get(a, [a]))]

    def actions(self, state):
        """Yield the name of each permitted action, and the state after it."""

        def by(person, **changes):
            return state._replace(acted=state.acted | {person} if state.final else state.acted, **changes)

        if state.stage == "new" and not self.branch:
            for person, account in self.users(self.starters.accounts):
                yield "apply", State("running", "", account, True, starter=account, acted=frozenset([person]))
        elif state.stage == "new":
            for person, account in self.users(self.writers):
                yield "open", State("open", account, account)
                yield "open", State("open", account, account, True, acted=frozenset([person]))
            if self.branch.workflows_approve:
                yield "open", State("open", WORKFLOW)
            for person, account in self.users(self.can_push):
                if self.may_update(account) and not self.applies("pull request", account):
                    yield "push", State("merged", "", account, True, merger=account, acted=frozenset([person]))
        elif state.stage == "open":
            for person, account in self.users(self.writers - {state.author} - state.approvals):
                yield "approve", by(person, approvals=state.approvals | {account})
            if self.branch.workflows_approve and WORKFLOW not in {state.author, *state.approvals}:
                yield "workflow", state._replace(approvals=state.approvals | {WORKFLOW})
            for person, account in self.users(self.can_push):
                if not state.final:
                    old = state.old_approvals | state.approvals
                    yield "push", State("open", state.author, account, True, old, acted=frozenset([person]))
                elif self.may_merge(account, state):
                    acted = state.acted | {person}
                    yield "merge", State("merged", "", state.pusher, True, merger=account, acted=acted)
        elif state.stage == "merged":
            if not self.starters:
                yield "start", state._replace(stage="running", starter=state.merger, merger="")
            for person, account in self.users(self.starters.accounts if self.starters else ()):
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
            for person, account in self.users(gate.approvers.accounts - state.approvals - {excluded}):
                yield "approve gate", by(person, approvals=state.approvals | {account})
            for person, _ in self.users(gate.bypass.accounts if gate.bypass else ()):
                yield "bypass gate", by(person, **passed)

    def may_update(self, account):
        pushers = self.branch.pushers
        return not pushers or account in pushers.accounts or account.startswith("key:")

    def applies(self, requirement, account):
        return self.branch.pull_request and not any(
            account in bypass.group.accounts and bypass.requirements & {requirement, "pull request"}
            for bypass in self.branch.bypasses
        )

    def may_merge(self, account, state):
        branch, current = self.branch, set(state.approvals)
        if branch.last_push and self.applies("last push approved", account):
            current.discard(state.pusher)
            if not current:
                return False
        dismissed = branch.dismisses_stale and self.applies("fresh approvals", account)
        valid = current if dismissed else current | state.old_approvals
        if self.applies("approvals", account) and len(valid) < branch.approvals:
            return False
        owners = self.owners.accounts & self.writers if self.owners else None
        if owners and branch.code_owner_review and self.applies("code owner review", account) and not valid & owners:
            return False
        return self.may_update(account)


def list_attempts(permissions):
    people = permissions.people
    attempts = [Attempt(people, access.gates, access.group) for access in permissions.direct]
    for job in permissions.jobs:
        attempts += [Attempt(people, job.gates, job.starters, job.source, owners) for owners in job.owners]
        kept = [gate for gate in job.gates if gate.kept_by_server]
        for owners in job.definition_owners if job.definition else ():
            for starters in dict.fromkeys([None, job.starters]):
                attempts.append(Attempt(people, kept, starters, job.definition, owners))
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
