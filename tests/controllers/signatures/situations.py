"""Pairs of a release and an admission policy. fixtures/signatures/verdicts.yaml has the webhook's verdict for each.

Unless a situation is about it, auditor.yaml agrees with the policy, so that only the comparison with the release can
find a rejection.
"""

from dataclasses import replace

from tests.controllers.offline import OTHER_FULCIO
from tests.controllers.signatures.policies import (
    GITHUB_SIGSTORE,
    KEY,
    SPDX,
    WITHOUT_LOGS,
    require_all,
    require_signature,
    require_signature_in_cluster_policy,
    trust,
)
from tests.controllers.signatures.situation import REPOSITORY, Situation

_WORKFLOWS = f"https://github.com/{REPOSITORY}/.github/workflows"
_MAIN, _CALLED, _HOTFIX = (f"{_WORKFLOWS}/{name}.yml@refs/heads/main" for name in ("deploy", "image", "hotfix"))
_PREFIX = f"{_WORKFLOWS}/deploy.yml@refs/tags/v"
_STAR, _PATTERN = f"{_PREFIX}*", "^" + _PREFIX.replace(".", r"\.") + ".+$"
_ANY_TAG, _BY_PREFIX = trust(_PATTERN, field="subjectRegExp"), f"ID.startsWith('{_PREFIX}')"
_COSIGN_2, _NO_LOG = "v2.6.1", "--tlog-upload=false --use-signing-config=false"

_on_main = Situation(require_all(trust(_MAIN), builder=f"ID == '{_MAIN}'"), (_MAIN,))
_on_tags = Situation(require_signature(_ANY_TAG), (_PATTERN,), builders=(_STAR,), tags=("v1.0.0", "v1.1.0"))
_signed_tags = replace(_on_tags, provenance="")
_with_star = replace(_signed_tags, signers=(_STAR,))
_signed_main = Situation(require_signature(trust(_MAIN)), (_MAIN,), provenance="")
_with_cosign_2 = replace(_on_main, cosign=_COSIGN_2, provenance="cosign")
_with_key = Situation(require_signature(KEY), (), provenance="")
_two_workflows = Situation(
    require_signature(trust(_MAIN, _HOTFIX)), (_MAIN, _HOTFIX), ("deploy.yml", "hotfix.yml"), provenance=""
)
_both_roots = replace(
    _on_tags,
    policy=require_all(_ANY_TAG, builder=_BY_PREFIX, provenance=_ANY_TAG | GITHUB_SIGSTORE),
    visibility="private",
)

SITUATIONS = {
    # identities
    "exact subject": _on_main,
    "exact subject, cosign 2": _with_cosign_2,
    "anchored subjectRegExp": _signed_tags,
    "renamed workflow": replace(_on_main, workflows=("release.yml",)),
    "tags against main": replace(_on_main, tags=_on_tags.tags),
    "called workflow, caller trusted": replace(_on_main, is_called=True),
    "called workflow, itself trusted": Situation(
        require_all(trust(_CALLED), builder=f"ID == '{_CALLED}'"), (_CALLED,), is_called=True
    ),
    "star in subject": replace(_with_star, policy=require_signature(trust(_STAR))),
    "star in subject, ClusterPolicy, cosign 2": replace(
        _with_star, policy=require_signature_in_cluster_policy("Cosign", subject=_STAR), cosign=_COSIGN_2
    ),
    "star in subject, ClusterPolicy for bundles": replace(
        _with_star, policy=require_signature_in_cluster_policy("SigstoreBundle", subject=_STAR)
    ),
    "subjectRegExp, ClusterPolicy for bundles": replace(
        _signed_tags, policy=require_signature_in_cluster_policy("SigstoreBundle", subjectRegExp=_PATTERN)
    ),
    "two identities in one attestor": _two_workflows,
    "two identities in one attestor, cosign 2": replace(_two_workflows, cosign=_COSIGN_2),
    "two attestors with one identity each": replace(
        _two_workflows, policy=require_signature(trust(_MAIN), trust(_HOTFIX))
    ),
    # builders
    "builder equals one tag": replace(_on_tags, policy=require_all(_ANY_TAG, builder=f"ID == '{_PREFIX}1.0.0'")),
    "builder equals a star": replace(_on_tags, policy=require_all(_ANY_TAG, builder=f"ID == '{_STAR}'")),
    "builder by prefix": replace(_on_tags, policy=require_all(_ANY_TAG, builder=_BY_PREFIX)),
    "builder by pattern": replace(_on_tags, policy=require_all(_ANY_TAG, builder=f"ID.matches(r'{_PATTERN}')")),
    # trust roots and logs
    "another root": replace(
        _signed_main, options=f"--use-signing-config=false --fulcio-url={OTHER_FULCIO} --insecure-skip-verify"
    ),
    "private provenance, public root": replace(_on_main, visibility="private"),
    "private provenance, both roots": _both_roots,
    "private provenance, both roots, main against tags": replace(_both_roots, tags=()),
    "no log entry, keyless": replace(_signed_main, options=_NO_LOG),
    "no log entry, key": replace(_with_key, options=_NO_LOG),
    "no log entry, key, log ignored": replace(_with_key, options=_NO_LOG, policy=require_signature(KEY | WITHOUT_LOGS)),
    "log entry, key": _with_key,
    # copies
    "crane copy": replace(_on_main, copy="crane copy"),
    "cosign copy of bundles": replace(_on_main, copy="cosign copy"),
    "cosign copy, cosign 2": replace(_with_cosign_2, copy="cosign copy"),
    "oras copy -r of bundles": replace(_on_main, copy="oras copy -r"),
    "oras copy -r, cosign 2": replace(_with_cosign_2, copy="oras copy -r"),
    # formats
    "cosign 2 SBOM beside a bundle": replace(_on_main, cosign=_COSIGN_2),
    "SPDX, policy for CycloneDX": replace(_on_main, sbom="spdx"),
    "SPDX, policy for SPDX": replace(
        _on_main, sbom="spdx", policy=require_all(trust(_MAIN), builder=f"ID == '{_MAIN}'", sbom=SPDX)
    ),
    # advice
    "printed policy, two workflows": replace(_two_workflows, policy=None, provenance="actions/attest"),
    "printed policy, tags": replace(_on_tags, policy=None),
    "printed policy, private provenance": replace(_on_main, policy=None, visibility="private"),
}
