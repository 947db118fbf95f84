"""Generated permissions for tests of the count."""

from random import Random

from tests.analysis.people import worlds
from tests.analysis.people.building import STRICT, branch, group, job, service


def each_world(seeds):
    for seed in seeds:
        random = Random(seed)
        yield seed, worlds.create_world(random), random


def share_accounts(accounts, approvals):
    """Return a service with unread writers, where three of 200 people hold each machine account."""
    random = Random(1)
    names = [f"user{number}" for number in range(200)]
    holders = {f"github:bot{number}": " ".join(random.sample(names, 3)) for number in range(accounts)}
    writers = group([*names, *(f"bot{number}" for number in range(accounts))], gap="writers")
    main = branch(writers, **STRICT | {"approvals": approvals})
    return service(job(main), holders=holders | {f"github:{name}": name for name in names})
