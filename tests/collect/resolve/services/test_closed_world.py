"""A service passes only if every input is accounted for. The worlds are seeded, and a failure names the seed."""

from random import Random
from typing import get_args

import pytest
from msgspec.structs import replace

from auditor.collect.resolve.services.inputs import WRITERS
from auditor.model.facts.inputs import Input, InputOrigin, InputType
from tests.collect.resolve.services.organization import (
    PAY,
    collect,
    count_again,
    environment,
    github,
    pipeline,
    workflow,
)

UNRESOLVED = [
    {"origin": "unknown"},
    {"origin": "job", "source": f"{PAY}#missing.yml/build"},
    {"origin": "ref", "repository": "my-org/unread", "ref": "main"},
    {"origin": "ref", "repository": "someone/tools", "ref": "v1"},
    {"origin": "download", "name": "https://tools.example/install.sh"},
    {"origin": "registry", "name": "ghcr.io/my-org/unread:1", "source": "ghcr.io/my-org/unread"},
]
RESOLVED = [{"origin": "pinned"}, {"origin": "ref"}, {"origin": "ref", "repository": "actions/checkout", "ref": "v5"}]
WORLDS = 4
"""For each unresolved origin, there are worlds with zero to three jobs that build for the production job."""


@pytest.fixture(scope="module")
def compliant(tmp_path_factory):
    """Return the evidence of compliant services for both CI systems."""
    answers = github(environments={"production": environment()})
    return [
        collect(tmp_path_factory.mktemp("world"), files, answers)
        for files in (workflow(environment="production"), pipeline())
    ]


def create_inputs(identity, job, random, builders):
    """Return a production job and the jobs that build for it -> the fields of their inputs, which are all safe."""
    inputs = {identity: []}
    for number in range(builders):
        builder = f"{job.pipeline}/build-{number}"
        inputs[random.choice(sorted(inputs))].append({"origin": "job", "source": builder})
        inputs[builder] = []
    for fields in inputs.values():
        fields.extend(random.choices(RESOLVED, k=random.randint(1, 2)))
    return inputs


def least(evidence, job, inputs, kind):
    jobs = {
        name: replace(
            job,
            inputs=[Input(**{"type": kind, "name": "tools", "at": job.at, **each}) for each in fields],
            **({"touches": [], "secrets": [], "production_credentials": []} if "/build-" in name else {}),
        )
        for name, fields in inputs.items()
    }
    return count_again(evidence, job=jobs)[0][PAY].least


@pytest.mark.parametrize("system", [0, 1], ids=["github_actions", "gocdnext"])
@pytest.mark.parametrize("kind", get_args(InputType))
def test_an_input_that_cannot_be_resolved_never_passes(compliant, system, kind):
    """Each unresolved origin replaces one input of a safe world."""
    evidence = compliant[system]
    ((identity, job),) = evidence.job.items()
    for seed in range(WORLDS * len(UNRESOLVED)):
        random = Random(f"{system} {kind} {seed}")
        # An image is deployed, so it is an input only of the production job.
        inputs = create_inputs(identity, job, random, builders=0 if kind == "image" else seed % WORLDS)
        assert least(evidence, job, inputs, kind) == 2, seed
        fields = random.choice(list(inputs.values()))
        fields[random.randrange(len(fields))] = UNRESOLVED[seed // WORLDS]
        # Every number assumes that a third party's package is what it claims to be.
        is_assumed = kind == "package" and UNRESOLVED[seed // WORLDS].get("repository") == "someone/tools"
        assert least(evidence, job, inputs, kind) == (2 if is_assumed else 1), seed


def test_each_origin_has_writers():
    assert set(WRITERS) == set(get_args(InputOrigin))
