"""Write the admission policies of the starter, and the delivery that applies them."""

import os
import posixpath
import re
import shlex
import textwrap
from collections.abc import Iterable, Sequence
from pathlib import Path

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.starter.images import list_spellings
from auditor.collect.starter.manifests import add_resources, find_kustomization
from auditor.collect.starter.signers import ISSUER, Signer
from auditor.collect.starter.step import Step, check_name, format_apply
from auditor.collect.starter.team import Runner, Team
from auditor.collect.starter.templating import fill
from auditor.errors import UsageError
from auditor.model.facts.deliveries import Delivery
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.yaml import Node
from auditor.words import join_quoted

_FOLDERS = ("cluster", "admission-policies")
"""The second name applies if a new delivery for the first one would also apply other files."""
_NAMESPACE = r"[a-z0-9][a-z0-9-]*"
_BUILDER_ID = "extractPayload(image, attestations.provenance).predicate.runDetails.builder.id"


def add_warning_policies(step: Step, team: Team, signers: Sequence[Signer]) -> dict[Signer, Path]:
    """Add a policy for each signer that only warns. Return the folder of each policy."""
    if not _has_kyverno(team):
        step.note(
            "The starter has policies only for Kyverno. After the first signed release, "
            "`auditor explain signatures.admission_policy` prints one for your admission controller."
        )
        return {}
    folders = {}
    for signer in signers:
        runners = team.list_runners(signer.images)
        used, name = [each.namespace for each in runners], f"{signer.name}-images.yaml"
        is_known = used and all(re.fullmatch(_NAMESPACE, each) for each in used)
        namespaces = _list_namespaces(team, used) if is_known else _guess_namespaces(team, used)
        if not is_known:
            step.note(
                f"Your files do not show each production namespace of {join_quoted(signer.images)}. Check that its policy "
                f"has your namespaces ({', '.join(namespaces)})."
            )
        if runners:
            path = _prepare_folder(step, team, runners[0], signer.name) / name
        else:
            path = team.find_folder(signer.repository) / _FOLDERS[0] / name
            step.note(f"Move `{os.path.relpath(path)}` to your manifests, or apply it: {format_apply(path)}.")
        folders[signer] = path.parent
        _add_policy(step, team, path, _format_policy(signer, namespaces))
    step.note(
        "The policy needs Kyverno 1.19. Even while it only warns, Kyverno adds digests to the images of new Pods."
    )
    if any(each.destinations for each in team.evidence.cluster.values()):
        step.note("You have several production clusters. Apply the policies in each of them.")
    return folders


def enforce(step: Step, team: Team) -> None:
    """Add the edits after which the policies reject, and the ban on Deployments with Pods."""
    if not _has_kyverno(team):
        step.note(
            "The starter has policies only for Kyverno. `auditor explain signatures` shows what yours still needs."
        )
        return
    policies = {
        name: each
        for name, each in team.evidence.admission_policy.items()
        if each.origin == "file" and each.verifies and each.reaches_production is not False
    }
    if not policies:
        hint = "First run `auditor init --starter 1`. If you did, add its folder to `sources.kubernetes.manifests`."
        raise UsageError("No admission policy was found that verifies your images.", hint)
    own = [each for each in team.runners if each.is_deployment] + team.list_runners([it.name for it in team.images])
    names = (f"{each.kind.lower()}/{each.name}" for each in policies.values() if not each.namespace)
    step.tests += [shlex.join(["kubectl", "get", name]) for name in names]  # without a policy, nothing warns
    namespaces = _list_namespaces(team, (each.namespace for each in own))
    step.tests += [fill("dry-run.sh", NAMESPACE=namespace).strip() for namespace in namespaces]
    warning = {rule.policy for rule in team.evidence.verify_rule.values() if rule.action == "Audit"}
    for identity, policy in policies.items():
        file = team.read(policy.at)
        spec = file.find("/spec", policy.at.line)
        if identity not in warning:
            continue
        if spec is None or not policy.kind.endswith("ImageValidatingPolicy"):
            step.edit(file.describe(policy.at.line, "Set `failureAction: Enforce` and `failurePolicy: Fail`."))
            continue
        step.edit(file.set_entry(spec, "Reject images that fail the policy.", ["validationActions: [Deny]"]))
        if spec.text_at("failurePolicy") == "Ignore":
            step.edit(file.set_entry(spec, "Reject images that cannot be verified.", ["failurePolicy: Fail"]))
    if team.uses_flagger:
        step.note(
            "Flagger needs Deployments with Pods. For its ban, run `auditor explain rollouts.deployments_forbidden`."
        )
    else:
        edited = [team.locate(policy.at) for identity, policy in policies.items() if identity in warning]
        _add_ban(step, team, team.locate(next(iter(policies.values())).at).with_name("rollouts-only.yaml"), edited)


def _has_kyverno(team: Team) -> bool:
    return all("kyverno" in each.engine for each in team.evidence.cluster.values())


def _list_namespaces(team: Team, used: Iterable[str]) -> list[str]:
    """Return the used namespaces, and the other production namespaces that are no pattern."""
    declared = (name for name in team.evidence.scope.production.namespaces if not any(sign in name for sign in "*?["))
    hint = "Correct it in `scope.production.namespaces` of auditor.yaml, or in the file that sets it."
    return sorted(check_name(name, "namespace", hint) for name in {*declared, *used})


def _guess_namespaces(team: Team, used: Sequence[str]) -> list[str]:
    """Return the declared namespaces, and those of deployments and manifests that name no other environment."""
    names = {*used, *(touch.namespace or "" for _, _, touch, _ in team.list_deploys())}
    names |= {each.namespace for each in team.evidence.workload.values() if each.rolled_out}
    plain = (name for name in names if re.fullmatch(_NAMESPACE, name) and not names_other_environment(name))
    return _list_namespaces(team, plain) or ["default"]


def _format_selector(namespaces: Sequence[str]) -> str:
    label = "kubernetes.io/metadata.name"
    if len(namespaces) == 1:
        return flow_style({"matchLabels": {label: namespaces[0]}})
    return flow_style({"matchExpressions": [{"key": label, "operator": "In", "values": list(namespaces)}]})


def _format_policy(signer: Signer, namespaces: Sequence[str]) -> str:
    names = (name for image in signer.images for name in list_spellings(image))
    globs = (name + end for name in names for end in ("", ":*", "@*"))  # Kyverno compares whole references
    tests = [
        f"{_BUILDER_ID}.startsWith(\n        '{builder[:-1]}')"
        if builder.endswith("*")
        else f"{_BUILDER_ID} ==\n        '{builder}'"
        for builder in signer.builders
    ]
    return fill(
        "images.yaml",
        NAME=f"{signer.name}-images",
        SELECTOR=_format_selector(namespaces),
        GLOBS="\n".join(f"    - {flow_style({'glob': glob})}" for glob in globs),
        BUILDER_TEST=tests[0] if len(tests) == 1 else "(" + " ||\n        ".join(tests) + ")",
        ATTESTOR=textwrap.indent(_format_attestor(signer), " " * 8),
    )


def _format_attestor(signer: Signer) -> str:
    if signer.key:
        return "key:\n  data: |\n" + textwrap.indent(signer.key, "    ")
    key = "subjectRegExp" if signer.identity.startswith("^") else "subject"
    # Kyverno rejects each signature if an attestor has several identities.
    identity = f"    - issuer: {ISSUER}\n      {key}: '{signer.identity}'"
    return f"ctlog: {{url: https://rekor.sigstore.dev}}\nkeyless:\n  identities:\n{identity}"


def _add_policy(step: Step, team: Team, path: Path, text: str) -> None:
    step.files[path] = text
    add_resources(step, team, path)


def _add_ban(step: Step, team: Team, path: Path, edited: Sequence[Path]) -> None:
    """Add a ban for each production namespace that has none. `edited`: the other policies that this step changes."""
    refusals = [each for each in team.evidence.workload_refusal.values() if each.origin == "file"]
    protected = {each.namespace for each in refusals if each.escapes == []}
    prefixes = {each.namespace: each.own_images for each in refusals if each.own_images}
    owners = sorted({f"{posixpath.dirname(name)}/" for image in team.images for name in list_spellings(image.name)})
    bans = []
    for namespace in _list_namespaces(team, (each.namespace for each in team.list_deployments())):
        own = [check_name(prefix, "image") for prefix in prefixes.get(namespace) or owners if prefix]
        if own and namespace not in protected:
            test = " && ".join(f"!c.image.startsWith('{prefix}')" for prefix in own)
            selector = _format_selector([namespace])
            bans.append(
                fill("rollouts-only.yaml", NAME=f"rollouts-only-{namespace}", SELECTOR=selector, IMAGE_TEST=test)
            )
    if bans:
        _add_policy(step, team, path, "---\n".join(bans))
        step.note("The ban also applies to other teams' Deployments of your organization's images in these namespaces.")
        if any(each.delivery for each in team.runners):
            step.note("If this release fails, revert this step too. The ban rejects the previous Deployments.")
        else:  # before this, the ban would reject the rollback to Deployments with Pods
            step.note(f"Apply the policies only after this release has succeeded: {format_apply(*edited, path)}.")


def _prepare_folder(step: Step, team: Team, runner: Runner, name: str) -> Path:
    """Return the folder for the policy of a workload, and add the delivery that applies this folder."""
    delivery = runner.delivery
    if delivery is not None and delivery.kind == "HelmRelease":  # the Kustomization that applies it is the model
        delivery = next((team.evidence.delivery[each] for each in delivery.applied_by), None)
    if delivery is None:
        folder = team.find_clone(team.locate(runner.at)) / _FOLDERS[0]
        step.note(f"Apply the policy: {format_apply(folder / f'{name}-images.yaml')}.")
        return folder
    folder = team.find_source(delivery) / _FOLDERS[0]
    if _is_applied(step, team, folder):
        return folder
    if any(not path.name.endswith("-images.yaml") for path in folder.glob("[!.]*")):
        folder = folder.with_name(_FOLDERS[1])
    if not _is_applied(step, team, folder):
        _add_delivery(step, team, delivery, f"{name}-policies", folder)
    return folder


def _is_applied(step: Step, team: Team, folder: Path) -> bool:
    """Return whether a production delivery applies a folder, or this step adds one."""
    deliveries = (each for each in team.evidence.delivery.values() if each.result == "production")
    is_new = any(path.parent == folder for path in step.files)
    return is_new or any(not each.has_chart and team.find_applied(each) == folder for each in deliveries)


def _add_delivery(step: Step, team: Team, model: Delivery, name: str, folder: Path) -> None:
    """Add a delivery for the folder beside that of the workload, so that whatever applies one also applies the other."""
    file = team.read(model.at)
    node, place = file.find("", model.at.line), file.path.parent
    if node is None or place.name == "templates":  # a chart creates the delivery
        place = team.find_source(model) / "argocd"
    elif place.name == "flux-system":  # Flux owns these files
        place = place.parent
    is_flux = model.kind == "Kustomization" and node is not None
    text = _format_flux(node, name, folder) if is_flux and node else _format_application(model, node, name, folder)
    path = place / f"{name}.yaml"
    step.files[path] = text
    add_resources(step, team, path)
    if not is_flux and not (model.applied_by and place == file.path.parent) and not find_kustomization(place):
        step.note(f"Unless an Application applies its folder, apply the new Application: {format_apply(path)}.")


def _format_flux(model: Node, name: str, folder: Path) -> str:
    source, cluster = model.get("spec", "sourceRef"), model.get("spec", "kubeConfig")
    return fill(
        "flux-kustomization.yaml",
        METADATA=flow_style({"name": name, "namespace": model.text_at("metadata", "namespace") or "flux-system"}),
        PATH=f"./{folder.name}",
        SOURCE=flow_style(source.plain() if source else {}),
        TARGET=f"  kubeConfig: {flow_style(cluster.plain())}" if cluster else "",
    )


def _format_application(model: Delivery, node: Node | None, name: str, folder: Path) -> str:
    address = node.text_at("spec", "source", "repoURL") if node else ""
    if not address or "{{" in address or remove_secrets(address) != address:
        address = f"https://{model.source}.git"
    cluster = model.cluster or "https://kubernetes.default.svc"
    namespace = node.text_at("metadata", "namespace") if node else ""
    # An automatic sync beside a manual one would be a new way to change production.
    is_manual = node is not None and model.kind == "Application" and node.get("spec", "syncPolicy", "automated") is None
    return fill(
        "application.yaml",
        METADATA=flow_style({"name": name, "namespace": namespace or "argocd"}),
        SOURCE=flow_style({"repoURL": address, "targetRevision": model.revision or "HEAD", "path": folder.name}),
        DESTINATION=flow_style({"server" if "://" in cluster else "name": cluster}),
        SYNC_POLICY="" if is_manual else "  syncPolicy: {automated: {prune: true, selfHeal: true}}",
    )
