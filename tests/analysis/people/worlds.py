"""Random small organizations, and random changes to them."""

from functools import lru_cache
from itertools import count

from msgspec.structs import replace

from auditor.analysis.people.permissions import (
    OUTSIDER,
    Branch,
    Bypass,
    DirectAccess,
    Fix,
    Gate,
    Group,
    Job,
    JobInput,
    Machine,
    People,
    Permissions,
)
from tests.analysis.people.building import (
    AT,
    REQUIREMENTS,
    STRICT,
    any_branch,
    branch,
    bypass,
    direct,
    gate,
    group,
    job,
    machine,
    service,
    unread,
)

NAMES = ["ana", "ben", "cho", "dan"]
RIGHTS = [
    ("push",), ("start",), ("approve",), ("account",), ("push", "merge", "account"),
    ("push", "approve", "merge", "account"), ("push", "approve", "merge", "start", "any account"),
]  # fmt: skip
NESTED = {
    Permissions: ("jobs", "direct"),
    Job: ("source", "owners", "protected", "starters", "gates", "definition", "definition_owners", "machines"),
    Machine: ("holders",),
    DirectAccess: ("group", "gates"),
    Branch: ("writers", "pushers", "bypasses"),
    Bypass: ("group",),
    Gate: ("approvers", "bypass"),
    Group: (),
}


def create_world(random):
    """Return permissions without unread evidence. Strict settings are frequent, or nearly all numbers would be 1."""
    numbers = count()

    def chance(probability):
        return random.random() < probability

    holders = {f"{system}:{name}": name for name in NAMES for system in ("github", "gocdnext", "cluster")}
    holders["key:ci"] = random.choice(NAMES)
    for system in ("github", "gocdnext"):
        if chance(0.3):
            holders[f"{system}:bot"] = " ".join(random.sample(NAMES, random.randint(0, 2)))

    holders["github:app"] = ""

    def team(system="github", sizes=(1, 2, 2, 3), among=None):
        logins = sorted(name.partition(":")[2] for name in among or holders if name.startswith(system + ":"))
        logins = [login for login in logins if login != "app" or among or chance(0.2)]
        return group(random.sample(logins, min(len(logins), random.choice(sizes))), system, f"team {next(numbers)}")

    def owners():
        return tuple(team(sizes=(1, 1, 2)) if chance(0.85) else None for _ in range(random.choice((1, 1, 2))))

    def some_bypass():
        if chance(0.15):
            return bypass(group("ci", "key", f"key {next(numbers)}"))
        return bypass(team(sizes=(1, 2)), *random.sample(REQUIREMENTS, random.randint(1, 2)))

    def gates():
        return [
            gate(
                team(system, (2, 3, 3, 4) if system == "gocdnext" else (1, 2, 3)),
                random.choice((1, 2, 2, 3)) if system == "gocdnext" else 1,
                f"gate {next(numbers)}",
                kept_by_server=chance(0.6),
                excludes=random.choice(("", "starter", "starter", "author")),
                bypass=team(system, (1,)) if chance(0.15) else None,
            )
            for system in random.choices(("github", "gocdnext"), k=random.choice((0, 1, 1, 2)))
        ]

    writers = team(sizes=(2, 3, 3, 4, 4))
    main = branch(
        writers,
        pull_request=chance(0.93),
        approvals=random.choice((0, 1, 1, 1, 2, 2)),
        dismisses_stale=chance(0.7),
        last_push=chance(0.7),
        code_owner_review=chance(0.5),
        pushers=team(among=writers.accounts) if chance(0.25) else None,
        workflows_approve=AT if chance(0.15) else None,
        bypasses=tuple(some_bypass() for _ in range(random.choice((0, 0, 0, 1, 1, 2)))),
    )
    accounts = [name for name in ("github:app", "github:app", "github:bot", "github:dan", "key:ci") if name in holders]
    machines = tuple(
        machine(account, team(), *(random.choice(RIGHTS) if account != "key:ci" else ("push", "account")))
        for account in random.choices(accounts, k=random.choice((0, 0, 0, 1, 1, 2)))
    )
    parts = []
    for number in range(random.choice((1, 1, 2))):
        source = any_branch(writers) if chance(0.12) else main
        options = {
            "starters": team(random.choice(("github", "gocdnext"))) if chance(0.4) else None,
            "definition": random.choice((None, main, source)),
            "owners": owners(),
            "machines": machines,
            "definition_owners": owners(),
        }
        parts.append(job(source, *gates(), name=f"prod/job{number}", protected=main, **options))
    if chance(0.2):  # an action of another repository, behind the gates of the job or not
        tools = branch(team(sizes=(2, 3)), "`main` in tools", **(STRICT if chance(0.7) else {"approvals": 1}))
        used = JobInput(name="an action", fix=Fix(control="", text="Pin the action.", at=AT), entered=AT, at=AT)
        parts.append(job(tools, *random.choice(((), parts[0].gates)), name=parts[0].name, input=used))
    if chance(0.12):
        parts.append(direct("CI server", team("gocdnext"), *gates()))
    if chance(0.04):
        parts.append(direct("cluster", team("cluster")))
    return service(*parts, holders=holders)


def add_outsider(world, random):
    """Return the world with an outsider, who chooses an input of a job or gets the keys of machine accounts."""
    anyone = Group(name="anyone on GitHub", system="github", accounts=frozenset([OUTSIDER]), at=AT)
    fix = Fix(control="", text="Quote the title.", at=AT)
    entry = JobInput(name="a title", action="write{s} a title", actor="outsider", fix=fix, entered=AT, at=AT)
    target = random.choice(world.jobs)
    if random.random() < 0.3:
        gates = target.gates if random.random() < 0.7 else ()
        added = job(branch(anyone, "a fork"), *gates, name=target.name, input=entry)
    else:
        accounts = random.sample(["github:app", "github:ana", "github:ben"], random.choice((1, 2, 2, 3)))
        keys = (machine(account, anyone, *random.choice(RIGHTS[2:])) for account in accounts)
        added = replace(target, outsiders=anyone, machines=tuple(replace(key, entry=entry, fix=fix) for key in keys))
    return replace(world, jobs=(*world.jobs, added))


def rewrite(world, change):
    """Apply a function to each part of the permissions. Equal parts get the same result."""
    results = {}

    def visit(value):
        if type(value) is tuple:
            return tuple(map(visit, value))
        if value is not None and value not in results:
            nested = {name: visit(getattr(value, name)) for name in NESTED[type(value)]}
            results[value] = change(replace(value, **nested) if nested else value)
        return results.get(value)

    return visit(world)


@lru_cache(maxsize=4)
def list_parts(world):
    parts = []
    rewrite(world, lambda part: parts.append(part) or part)
    return parts


def change_one(world, random, list_changes):
    """Apply one of the changes that `list_changes` yields for a random part, as values of fields."""
    options = []
    while not options:
        chosen = random.choice(list_parts(world))
        options = list(list_changes(chosen, world, random))
    fields = random.choice(options)
    return rewrite(world, lambda part: replace(part, **fields) if part == chosen else part)


def accounts_of(world, system):
    return sorted(account for account in world.people.holders if account.startswith(system + ":"))


def list_restrictions(part, world, random):
    if isinstance(part, Branch):
        yield from ({rule: True} for rule in ("pull_request", "dismisses_stale", "last_push", "code_owner_review"))
        yield from ({"approvals": part.approvals + 1}, {"workflows_approve": None}, {"bypasses": part.bypasses[1:]})
        if not part.pushers:
            yield {"pushers": replace(part.writers, accounts=frozenset(sorted(part.writers.accounts)[1:]))}
    elif isinstance(part, Gate):
        yield from ({"required": part.required + 1}, {"kept_by_server": True}, {"bypass": None})
        yield {"excludes": part.excludes or random.choice(("starter", "author"))}
    elif isinstance(part, Job):
        yield {"gates": (*part.gates, gate(random.sample(NAMES, 2), name="added"))}
        yield from ({"definition": None}, {"machines": part.machines[1:]})
        yield {"definition_owners": tuple(owner or part.source.writers for owner in part.definition_owners)}


def list_rights(part, world, random):
    if isinstance(part, Group):
        yield {"accounts": part.accounts | {random.choice(accounts_of(world, part.system))}}
    elif isinstance(part, Bypass):
        yield {"requirements": part.requirements | {random.choice(REQUIREMENTS)}}
    elif isinstance(part, Branch):
        yield {"bypasses": (*part.bypasses, bypass(random.choice(NAMES), random.choice(REQUIREMENTS)))}
        yield {"workflows_approve": AT}
    elif isinstance(part, Machine) and part.account != "key:ci":
        yield {"rights": part.rights.union(random.choice(RIGHTS))}
    elif isinstance(part, Job):
        yield {"machines": (*part.machines, machine("github:app", part.source.writers, *random.choice(RIGHTS)))}
    elif isinstance(part, Gate) and not part.bypass:
        yield {"bypass": group(random.choice(NAMES), part.approvers.system)}
    elif isinstance(part, Permissions):
        holders, account = part.people.holders, random.choice(sorted(part.people.holders))
        yield {"people": People({**holders, account: holders[account] | {random.choice(NAMES)}})}
        yield {"direct": (*part.direct, direct("cluster", group(random.choice(NAMES), "cluster")))}


def list_valid_owners(world):
    """Return whether each code owner has write access. Gaining it makes GitHub require the review of that owner."""
    return [
        bool(owner and owner.accounts & job.source.writers.accounts)
        for job in world.jobs
        for owner in (*job.owners, *job.definition_owners)
    ]


def list_losses(part, world, random):
    """Yield changes that make a part of the evidence unread."""
    gap = unread(f"part {random.random()}")
    if isinstance(part, Group):
        known = [account for account in sorted(part.accounts) if random.random() < 0.6]
        yield {"accounts": frozenset(known), "unread": gap}
    elif isinstance(part, Branch):
        yield {"unread": gap, "approvals": 0, "last_push": False}
        yield {"workflows_approve": None, "workflows_unread": gap}
        yield {"bypasses": (*part.bypasses, bypass(replace(group(""), unread=gap)))}
    elif isinstance(part, (Gate, Job, Machine)):
        yield {"unread": gap}
    elif isinstance(part, Permissions):
        for name in NAMES:
            own = {account for account, people in part.people.holders.items() if name in people}
            if all(account.endswith(":" + name) for account in own):
                yield {"people": People({a: people for a, people in part.people.holders.items() if a not in own})}


def fill_in(world, random):
    """Return the world with random values for all unread evidence, and random owners of undeclared accounts."""
    holders = dict(world.people.holders)
    undeclared = [name for name in [*NAMES, "new1", "new2"] if f"github:{name}" not in holders]
    for system in ("github", "gocdnext", "cluster"):
        people = random.sample(undeclared, len(undeclared))
        holders |= {f"{system}:{name}": frozenset([person]) for name, person in zip(undeclared, people, strict=True)}
    world = replace(world, people=People(holders))

    def fill(part):
        if isinstance(part, Group) and part.unread:
            added = {account for account in accounts_of(world, part.system) if random.random() < 0.4}
            return replace(part, accounts=part.accounts | added, unread=())
        if isinstance(part, Branch):
            if part.workflows_unread:
                part = replace(part, workflows_approve=random.choice((AT, None)), workflows_unread=())
            if part.unread:
                part = replace(part, approvals=part.approvals + random.randint(0, 2), unread=())
        if isinstance(part, Gate) and part.unread:
            return replace(part, required=random.randint(0, 2), unread=())
        if isinstance(part, Machine) and part.unread:
            return replace(part, rights=random.choice((part.rights, frozenset())), unread=())
        if isinstance(part, Permissions):
            jobs = [replace(job, unread=()) for job in part.jobs if not job.unread or random.random() < 0.5]
            return replace(part, jobs=tuple(jobs))
        return part

    return rewrite(world, fill)
