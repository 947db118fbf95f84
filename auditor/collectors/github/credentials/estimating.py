"""Estimate for `auditor doctor` how much of the rate limit an audit needs, by reading some repositories twice."""

import math
import tempfile
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import msgspec

from auditor.collectors import Notice
from auditor.collectors.github import Config, job_settings
from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.handover import previous_reader, read_part, read_with_any
from auditor.collectors.github.credentials.pool import Pool
from auditor.collectors.github.credentials.quota import GRAPHQL, REST, Cost
from auditor.collectors.github.repositories import ConfiguredRepository
from auditor.evidence.collected import WantedSettings
from auditor.readers.http.rate_limits import format_reset
from auditor.readers.http.response_store import ResponseStore

MAX_SAMPLES = 5
_PER_SAMPLE = 10
"""One of this many repositories is measured."""


def describe(pool: Pool, repositories: list[ConfiguredRepository], config: Config) -> Iterator[Notice]:
    """Yield the limit of each credential, and what the next audit and later ones need."""
    for api in pool.apis:
        if pool.is_accepted(api):
            pool.read_limits(api)
    # anonymous access has too few requests
    has_limit = pool.left() is not None and not pool.apis[0].client.is_anonymous
    costs = _measure(pool, repositories, files=config.files) if has_limit else None
    yield from _describe_credentials(pool)
    left = pool.left()
    if costs is None or left is None:
        return
    first, unchanged, samples = costs
    stored = sum(previous_reader(pool, repository.name) is not None for repository in repositories)
    needed = first * (len(repositories) - stored) + unchanged * stored
    yield Notice(
        "note" if needed.exceeds(left) else "ok",
        f"GitHub: the next audit of {pool.owner} needs about {needed}. With cached responses and no changes, an audit "
        f"needs about {unchanged * len(repositories)}. Measured with {samples} of {len(repositories):,} repositories.",
    )
    if needed.exceeds(left):
        size = sum((size for quota in pool.quotas() if (size := quota.size)), Cost())
        for_requests = (needed.requests - left.requests) / max(size.requests, 1)
        for_points = (needed.points - left.points) / max(size.points, 1)
        hours = math.ceil(max(for_requests, for_points))
        step = (
            "It waits for the resets."
            if config.max_wait_seconds >= hours * 3600
            else f"Set `sources.github.max_wait: {hours + 1}h`, or run the audit again after each reset."
        )
        yield Notice("note", f"GitHub: this audit exceeds the rate limit, and takes up to {hours} h longer. {step}")


def _describe_credentials(pool: Pool) -> Iterator[Notice]:
    for quota, apis in pool.quotas().items():
        labels = " and ".join(api.credentials.label for api in apis)
        reset = format_reset(min(quota.reset(REST), quota.reset(GRAPHQL)))
        yield Notice("ok", f"GitHub: {quota.left} are left for {labels}. The limit resets at {reset}.")
        if len(apis) > 1:
            yield Notice("note", f"GitHub: {labels} belong to the same user, so they share one rate limit.")
    for api in pool.apis if len(pool.apis) > 1 else ():
        label = api.credentials.label
        if api in pool.unusable:
            yield Notice("note", f"GitHub: {label} is not used for {pool.owner}. {pool.unusable[api]}")
        elif not pool.is_accepted(api):
            yield Notice("note", f"GitHub rejected {label}. Replace or remove these credentials.")


def _measure(pool: Pool, repositories: list[ConfiguredRepository], *, files: bool) -> tuple[Cost, Cost, int] | None:
    """Return the average cost of a repository without and with stored responses, and the number of samples."""
    count = min(MAX_SAMPLES, math.ceil(len(repositories) / _PER_SAMPLE))
    samples = [repositories[len(repositories) * (2 * number + 1) // (2 * count)] for number in range(count)]
    first, unchanged, measured = Cost(), Cost(), 0
    with tempfile.TemporaryDirectory(prefix="auditor-") as folder:
        context = msgspec.structs.replace(pool.context.separate(), answers=ResponseStore(Path(folder)))
        empty = Pool(pool.apis[0].url, pool.owner, context, pool.run)
        empty.organization.lists.update(pool.organization.lists)
        empty.plan_for(len(repositories))
        for api, original in zip(empty.apis, pool.apis, strict=True):
            api.listed = original.listed
        for sample in samples:
            results = [read_with_any(empty, sample, files=files) for _ in range(2)]
            if all(result.is_complete and result.attempt.is_visible for result in results):
                wanted = job_settings.guess_wanted(results[0].content) if files else WantedSettings()
                read = partial(job_settings.read, results[0].content[0], wanted)
                cold, warm = (result.attempt.cost + read_part(empty, sample, read).attempt.cost for result in results)
                first += cold
                unchanged += _with_next_token(previous_reader(empty, sample.name), cold, warm)
                measured += 1
    return (first * (1 / measured), unchanged * (1 / measured), measured) if measured else None


def _with_next_token(api: Api | None, cold: Cost, warm: Cost) -> Cost:
    """Return the cost of a later run. An App has another token then, for which the stored ETags are not valid."""
    return Cost(cold.requests, warm.points) if api is not None and api.credentials.app else warm
