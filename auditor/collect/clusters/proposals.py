"""Propose the settings that running clusters show, for `auditor init --context`.

An admission policy cannot vouch for itself: everyone who can change it can add a signer. Signers and builders are
therefore comments until a person accepts them.
"""

import re
import textwrap
from collections.abc import Iterator, Sequence

from msgspec import Struct

from auditor.collect.clusters.options import choose_name
from auditor.config import Configuration
from auditor.model.configuration import RunningScope, SignerSpec
from auditor.model.evidence import Evidence
from auditor.model.facts.kubernetes import Attestor

KEY_FOLDER = "keys"


class SignerProposal(Struct, frozen=True, kw_only=True):
    """A signer that an admission policy trusts."""

    signer: SignerSpec
    origin: str
    """What the signer is, and which policy trusts it."""
    key: str = ""
    """The content of the file `signer.public_key`. Empty without a key, or if the policy only refers to it."""
    is_accepted: bool = False

    @property
    def is_complete(self) -> bool:
        """Return whether the entry works as it is."""
        return bool(self.key or self.signer.identity)


class BuilderProposal(Struct, frozen=True, kw_only=True):
    """A builder that an admission policy requires."""

    id: str
    is_accepted: bool = False


class ClusterProposal(Struct, frozen=True, kw_only=True):
    """What `--context` and `--registry` add to a new auditor.yaml."""

    clusters: Sequence[tuple[str, str]] = ()
    """The name and the context of each cluster."""
    registries: Sequence[str] = ()
    running: RunningScope = RunningScope()
    signers: Sequence[SignerProposal] = ()
    builders: Sequence[BuilderProposal] = ()

    @property
    def needs_decision(self) -> bool:
        """Return whether the file has signers or builders in comments."""
        return not all(each.is_accepted for each in self.signers) or not all(each.is_accepted for each in self.builders)


def propose_cluster(configuration: Configuration, evidence: Evidence) -> ClusterProposal:
    """Return the proposal for the clusters and registries that the options have added to a configuration."""
    added = [each for each in configuration.sources if each.is_from_option]
    clusters = [each.options for each in added if each.collector == "kubernetes"]
    required = (each for each in evidence.live.required_attestation.values() if each.reaches_production is not False)
    return ClusterProposal(
        clusters=[(each.text_at("cluster"), each.text_at("context")) for each in clusters],
        registries=[host for each in added if each.collector == "registry" for host, _ in each.options.pairs("hosts")],
        running=evidence.scope.running or RunningScope(),
        signers=_list_signers(evidence),
        builders=[BuilderProposal(id=name) for name in sorted({it for each in required for it in each.builders or ()})],
    )


def _list_signers(evidence: Evidence) -> list[SignerProposal]:
    """Return each key and identity once, with a name after its first policy."""
    live, found = evidence.live, dict[tuple[str, str], SignerProposal]()
    for attestor in live.attestor.values():
        rule, policy = live.verify_rule.get(attestor.rule), live.admission_policy.get(attestor.policy)
        if rule is None or policy is None or rule.reaches_production is False:
            continue
        for key, signer, what in _describe_signers(attestor):
            if key not in found:
                plain = re.sub(r"[^a-z0-9]+", "-", policy.name.lower()).strip("-") or "release"
                name = choose_name(plain, {each.signer.name for each in found.values()})
                found[key] = SignerProposal(
                    signer=SignerSpec(name=name, **signer or {"public_key": f"{KEY_FOLDER}/{name}.pub"}),
                    origin=f"{what} in {policy.kind} {policy.name}",
                    key="" if signer else _format_key(attestor.public_key or ""),
                )
    return list(found.values())


def _describe_signers(attestor: Attestor) -> Iterator[tuple[tuple[str, str], dict[str, str], str]]:
    """Yield what identifies each signer, its keyless settings, and its description. Sample keys and identities that
    others can use are findings, so they are not proposed."""
    if attestor.public_key and not attestor.known_sample:
        yield ("key", attestor.public_key), {}, f"key with SHA-256 {attestor.fingerprint}"
    elif attestor.fingerprint is None and attestor.reference and attestor.key_state != "tenant":
        yield ("reference", attestor.reference), {}, f"export this key yourself: {attestor.reference}"
    for each in attestor.identities:
        issuer, subject = each.issuer or each.issuer_regexp, each.subject or each.subject_regexp
        if issuer and subject and (each.wide == "" or each.selects_repositories):
            yield (issuer, subject), {"issuer": issuer, "identity": subject}, "keyless identity"


def _format_key(encoded: str) -> str:
    lines = ["-----BEGIN PUBLIC KEY-----", *textwrap.wrap(encoded, 64), "-----END PUBLIC KEY-----"]
    return "".join(f"{line}\n" for line in lines) if encoded else ""
