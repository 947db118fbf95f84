"""Collector `terraform`: reads cloud trust policies, which allow external identities to access a cloud account.

Terraform is not run, and remote modules are not downloaded. The steps:

1. `modules` reads the files of each folder, and `inputs` finds those that set its variables elsewhere.
2. `instances` expands `for_each`, `count`, module calls and `variable_files`, and `values` evaluates expressions.
3. `gcp`, `aws` and `azure` find the trust policies, with their conditions as `formulas`.
4. `issuers`, `claims` and `github_claims` determine the product of the tokens, and what the conditions require of them.
5. `entries` gives each instance its ID.
"""

from collections.abc import Iterator

import msgspec

from auditor.discovery.base import Discovery, Tree
from auditor.evidence.context import CollectContext
from auditor.model.gap import Gap
from auditor.model.record import Fact, Record

KINDS = ("federation_trust",)


class Config(Record, frozen=True, kw_only=True):
    """Cloud trust policies for AWS, Google Cloud and Azure in Terraform files."""

    paths: list[str] = msgspec.field(default_factory=lambda: ["."])
    """Folders (with their subfolders), files or glob patterns."""
    issuers: list[str] = []
    """URLs of gocdnext servers. If the list is empty, every unrecognized token issuer is treated as a gocdnext
    server."""


def paths(config: Config) -> list[str]:
    """Return the paths of the Terraform files."""
    return config.paths


def discover(tree: Tree) -> Discovery:
    """Return the discovery of folders with trust policies, for projects without auditor.yaml."""
    from auditor.collectors.terraform.discovery import TrustDiscovery

    return TrustDiscovery(tree)


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield trust policies for external issuers, and gaps for everything that could not be read."""
    from auditor.collectors.terraform import collecting

    return collecting.collect(config, context)
