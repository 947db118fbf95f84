"""Record the effects of kubectl, Argo Rollouts, kustomize, Argo CD, Flux and helmfile."""

import re
from collections.abc import Iterator
from itertools import pairwise
from typing import Any, NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.checks import canaries, smoke_tests, time_limits, waiting
from auditor.analysis.steps.commands.checks.polls import note_polling
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import (
    assigned_images,
    pulled_setting,
    record_touch,
    reference_setting,
    referenced_images,
)
from auditor.analysis.steps.files import manifests
from auditor.analysis.steps.images.images import UNNAMED_IMAGE, record_build
from auditor.analysis.steps.inputs import remote_manifests
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.kubectl import kube_contexts, migration_jobs
from auditor.analysis.tools.hooks.kubectl.cluster_options import ALIASES, CONNECTION, HELM
from auditor.analysis.tools.hooks.kubectl.progressive_delivery import may_have_rollouts
from auditor.analysis.tools.loading import find_options, require_program
from auditor.analysis.tools.matching import match_words
from auditor.analysis.vocabulary.purposes import stages_of_name
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.printed import BLANK
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.references import mask_references, split_words
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "cluster.yaml")

_KUBECTL = CONNECTION | require_program("kubectl").options
_ARGO_ROLLOUTS = _KUBECTL | {"-t"}
_ARGOCD = require_program("argocd").options
_KUBECTL_READS = _LISTS.words("kubectl_reads")
_WITHOUT_PODS = _LISTS.words("resources_without_pods")
_TASKS = frozenset({"cj", "cronjob", "cronjobs", "job", "jobs"})
_MATCHED_TEXT = re.compile(r"\\\d")  # in the replacement of `sed`
_KUBECTL_LOCAL = _LISTS.words("kubectl_local")
_READING_VERBS = _LISTS.words("reading_verbs")


def record_deployment(
    client: Command, context: JobContext, arguments: Options, verb: str, tool: str, why: str = "", **details: Any
) -> None:
    """Record what a command does to the cluster that its options or the current context select. `why`: the reason why it
    cannot fail, if its options show one. `details`: further arguments of `record_touch`."""
    current, waits = context.actions.current, details.get("waits")
    cluster = arguments.last("--kube-context", "--context") or client.variable("HELM_KUBECONTEXT")
    why = why or (client.weakness if waits and verb != "deploy" else "" if client.fails else client.why)
    applies = (tool, verb) == ("kubectl", "deploy")
    record_touch(
        context,
        client.at,
        verb,
        tool,
        namespace=arguments.last("--namespace") or current.get("namespace", ""),
        cluster=cluster or current.get("cluster", ""),
        credentials=context.kube_credentials(client, arguments.last("--kubeconfig")),
        manifests=manifests.list_files(arguments, client, context) if applies else None,
        kustomizations=manifests.list_kustomizations(arguments, client, context) if applies else None,
        workloads=waiting.list_workloads(arguments) if tool == "kubectl" else None,
        time_limits=time_limits.read_timeout(client, arguments, context.actions) if waits == "rollout" else None,
        program="oc" if client.name == "oc" else "",
        why=why or (waiting.missing_kubeconfig(client, context, arguments) if waits else ""),
        **details,
    )


def _find_effect(program: str, verb: str, command: Command, context: JobContext) -> str:
    """Return the known effect of a verb. Record the command as unknown if no list contains the verb. A variable or
    the value of an unlisted option can precede a verb that only reads."""
    effects = {words[-1]: rules[0].effect for words, rules in require_program(program).commands}
    may_be_value = "$" in verb or any(one.startswith("-") and two == verb for one, two in pairwise(command.words))
    verbs = command.words if may_be_value and effects.keys().isdisjoint(command.words) else [verb]
    if verb and verb not in effects and _READING_VERBS.isdisjoint(verbs):
        context.add_unknown_call(command)
    return effects.get(verb, "observe")


def kubectl(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], _KUBECTL, aliases=ALIASES)
    arguments.drop_unknown_values(verbs=2 if arguments.verb in {"config", "rollout", "set"} else 1, operands=1)
    verb, operands = arguments.verb, arguments.positional[1:]
    if verb == "argo" and operands[:1] == ["rollouts"]:
        arguments = options.parse(command.words[1:], _ARGO_ROLLOUTS, aliases=ALIASES)
        arguments.drop_unknown_values(verbs=3, operands=1)
        _record_argo_rollouts(command, context, arguments, arguments.positional[2:])
        return
    if verb == "config" and operands[:1] in (["use-context"], ["set-context"]):
        kube_contexts.set_context(
            operands[1:2] if operands[0] == "use-context" or not arguments.has("--current") else [],
            arguments.all("--namespace"),
            context,
        )
    if verb in {"apply", "create", "replace", "kustomize"}:
        folders = (operands[:1] or ["."]) if verb == "kustomize" else arguments.all("-k", "--kustomize")
        remote_manifests.record_manifests(arguments.all("-f", "--filename"), folders, command, context)
    if verb in _KUBECTL_LOCAL or not verb:
        return
    if wait := canaries.read_wait(command, arguments, context):
        record_deployment(command, context, arguments, "observe", "kubectl", command="wait", **wait)
        return
    if verb in _KUBECTL_READS or (arguments.last("--dry-run") not in {"none", "false"} and arguments.has("--dry-run")):
        migration_jobs.note_waiting(arguments, command, context)
        waits, name, why = waiting.parse_kubectl_wait(operands, arguments) if verb == "wait" else ("", "", "")
        if waiting.polls_rollout(command, operands):  # the test of its output decides, and not its exit code
            command, waits, name = replace(command, fails=True, conditional=False), "rollout", operands[1]
        reads_status = operands[:1] in (["application"], ["rollout"]) and ".status." in " ".join(command.words)
        if command.is_polled and reads_status:
            note_polling(command, context)
        text = "wait" if waits else ""
        record_deployment(command, context, arguments, "observe", "kubectl", why, name=name, waits=waits, command=text)
        return
    if verb == "tag" and _record_stage_tags(command, context, arguments):
        return
    effect, images, waits = "change", list[ImageSetting](), ""
    if (verb, *operands[:1]) in {("rollout", "restart"), ("delete", "pod"), ("delete", "pods")}:
        context.actions.fetched.restarts.append(command.at)
    if verb == "start-build":  # OpenShift pushes the image to the output of the BuildConfig
        record_build(context, "".join(operands[:1]).rpartition("/")[2] or UNNAMED_IMAGE, [], command.at, pushes=True)
    if verb in {"run", "exec"}:
        smoke_tests.record_request_in_pod(command, context)
    if verb in {"apply", "create", "replace", "run", "set"}:
        generated = _apply_generated(arguments, command, context)
        effect, images = generated or _effect_and_images(verb, operands, arguments, command, context)
    elif verb == "rollout":
        effect = _find_effect("kubectl", "".join(operands[:1]), command, context)
        waits = "deployment" if operands[:1] == ["status"] and arguments.last("--watch", "-w") != "false" else ""
    elif verb == "patch":
        effect, images = _images_from_patch(arguments, command, context)
    elif verb.startswith("$"):
        context.add_unknown_command(f"kubectl {verb}", command.at)
    sets_image = "set image" if [verb, *operands[:1]] == ["set", "image"] else ""
    kind = "".join(operands[1:2] if sets_image else operands[:1]).partition("/")[0].partition(".")[0].lower()
    files = arguments.all("-f", "--filename")
    is_task = effect == "deploy" and (
        verb == "run" or kind in _TASKS or manifests.runs_only({"CronJob", "Job"}, files, command, context)
    )
    record_deployment(
        command,
        context,
        arguments,
        effect,
        "kubectl",
        images=images,
        waits=waits,
        command=sets_image,
        platform="task" if is_task else UNSET,
        without_rollouts=bool(waits) and not may_have_rollouts(context.workspace),
    )


def _record_stage_tags(command: Command, context: JobContext, arguments: Options) -> bool:
    """Record `oc tag SOURCE NAME:STAGE`, which starts the rollout of that stage. Return whether all new tags name a stage."""
    source, *targets = arguments.positional[1:] or [""]
    stages = [split(target)[1] for target in targets]
    if not stages or arguments.has("--delete", "-d") or any("$" in tag or not stages_of_name(tag) for tag in stages):
        return False
    images = referenced_images(command, [source], context)
    for target, stage in zip(targets, stages, strict=True):
        namespace = split(target)[0].rpartition("/")[0]
        own = replace(arguments, values=arguments.values | {"--namespace": [namespace]}) if namespace else arguments
        record_deployment(command, context, own, "deploy", "kubectl", images=images, environment=stage)
    return True


def flux(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], _KUBECTL | {"--source", "--path", "--interval"}, aliases=ALIASES)
    verb = match_words(require_program("flux"), [arguments.verb], ()).rule.effect
    if verb != "unknown":
        record_deployment(command, context, arguments, verb, "flux")
    elif arguments.verb in {"push", "tag"}:
        context.add_unknown_effect("Flux may deploy the artifact", command.at, f"flux {arguments.verb}", "deployment")


def _apply_generated(
    arguments: Options, command: Command, context: JobContext
) -> tuple[str, list[ImageSetting]] | None:
    """Return effect and images of manifests that another kubectl command prints, None if they are unknown. The
    namespace of that command is added to `arguments`, because the manifests contain it."""
    generator = _find_generator(arguments, command)
    if generator is None:
        return None
    source = options.parse(generator.words, _KUBECTL, aliases=ALIASES)
    operands = source.positional[1:]
    if source.verb not in {"create", "get"} or not operands:
        return None
    may_move = bool(generator.edits) and (source.verb == "get" or "namespace" in " ".join(generator.edits))
    if source.has("--namespace") and not arguments.has("--namespace") and not may_move:
        arguments.add("--namespace", source.last("--namespace"))
    kinds = operands[0].partition("/")[0].lower().split(",")
    if all(kind in _WITHOUT_PODS or kind.removesuffix("s") in _WITHOUT_PODS for kind in kinds):
        return "change", []
    if source.has("--image") and not generator.edits:
        return "deploy", referenced_images(command, source.all("--image"), context)
    return None


def _effect_and_images(
    verb: str, operands: list[str], arguments: Options, command: Command, context: JobContext
) -> tuple[str, list[ImageSetting]]:
    """Return whether a command deploys or only changes something, and the images that it sets."""
    if verb == "set" and operands[:1] == ["image"]:
        return "deploy", assigned_images(command, operands[1:], context, any_key=True)
    if verb == "create" and arguments.has("--from"):  # a Job runs the image that its CronJob already has
        return "change", []
    if verb == "run" or (verb == "create" and {"deployment", "deploy", "job", "cronjob"} & set(operands[:1])):
        return "deploy", referenced_images(command, arguments.all("--image"), context)
    if verb in {"apply", "replace"} or (verb == "create" and arguments.has("-f", "--filename", "-k", "--kustomize")):
        migration_jobs.record_jobs(arguments.all("-f", "--filename"), command, context)
        if context.actions.rendered_charts or "helm" in command.stdin:
            from auditor.analysis.tools.hooks.helm.installations import record_applied_templates

            record_applied_templates(arguments, command, context)
        try:
            effect_and_images = manifests.applied_images(arguments, command, context)
        except Unreadable as error:
            context.mark_unknown(("touches",), error.reason, command.at)
            return "deploy", []
        return effect_and_images or (
            "deploy",
            list(context.actions.image_settings)
            or _images_from_sed(command, context)
            or _images_of_unread_files(arguments.all("-f", "--filename"), command),
        )
    return "change", []


def _images_of_unread_files(names: list[str], command: Command) -> list[ImageSetting]:
    """Return an unknown image for files that were not read, because they can contain any image."""
    return [manifests.unknown_setting(names[0], command)] if names else []


def _images_from_sed(command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the references that `sed` inserts into applied manifests: `sed "s|IMAGE|NAME@DIGEST|" FILE | kubectl apply
    -f -`."""
    images = []
    for word in split_words(command.stdin[2:-1]) if command.stdin.startswith("$(") and "sed " in command.stdin else []:
        parts = word.strip("'\"").split(word.strip("'\"")[1:2] or " ")
        if parts[0] != "s" or len(parts) != 4:
            continue
        replaces_image = ("@" in parts[1] or parts[1].lower() == "image") and ":" in parts[2] and " " not in parts[2]
        if "@" in parts[2] or replaces_image:
            reference = _MATCHED_TEXT.sub("IMAGE", parts[2].rpartition(BLANK)[2].removeprefix("image:"))
            image = reference_setting(command, word, "image", reference, context)
            images += [image] if image is not None else []
    return images


def _images_from_patch(arguments: Options, command: Command, context: JobContext) -> tuple[str, list[ImageSetting]]:
    """Return the effect and the images of `kubectl patch`."""
    patch = arguments.last("-p", "--patch")
    keys = ['"image"', '"images"', *(['"value"'] if '/image"' in patch else [])]  # `images`: an Argo CD application
    key = next((key for key in keys if key in patch), "")
    if not key:
        return "change", []
    rest = patch.partition(key)[2].lstrip(": ")
    end = mask_references(rest).find("]")  # a command that prints the digest can contain brackets
    values = rest[:end].split('"')[1::2] if rest.startswith("[") else [rest]
    images = (
        pulled_setting(command, patch, "image", each.strip().lstrip('"').partition('"')[0], context) for each in values
    )
    return "deploy", [image for image in images if image is not None]


def argo_rollouts(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], _ARGO_ROLLOUTS, aliases=ALIASES)
    arguments.drop_unknown_values(verbs=1, operands=1)
    _record_argo_rollouts(command, context, arguments, arguments.positional)


def _record_argo_rollouts(command: Command, context: JobContext, arguments: Options, operands: list[str]) -> None:
    verb = operands[0] if operands else ""
    if verb in {"version", "lint", "dashboard", "completion", ""}:
        return
    sets_image = operands[:2] == ["set", "image"]
    images = assigned_images(command, operands[3:], context, any_key=True) if sets_image else []
    waits, name, why = waiting.parse_argo_wait(verb, operands[2:] if sets_image else operands[1:], arguments)
    skips_steps = verb == "promote" and any(word in {"--full", "--full=true"} for word in command.words)
    effect = _find_effect("argo-rollouts", verb, command, context)
    text = "promote --full" if skips_steps else verb if verb == "promote" else ""
    record_deployment(
        command, context, arguments, effect, "argo-rollouts", why, images=images, name=name, waits=waits, command=text
    )


def kustomize(command: Command, context: JobContext) -> None:
    """Record the images of `kustomize edit set image NAME=REFERENCE`. The next `kubectl apply` deploys them."""
    if command.words[1:2] == ["build"]:
        remote_manifests.record_manifests([], manifests.kustomize_folder(command.words), command, context)
    if command.words[1:4] == ["edit", "set", "image"]:
        context.actions.image_settings += list_kustomize_images(command.words[4:], command, context)


def list_kustomize_images(words: list[str], command: Command, context: JobContext) -> Iterator[ImageSetting]:
    """Yield the image of each argument `NAME=REFERENCE`, `NAME:TAG` or `NAME@DIGEST`."""
    for word in words:
        key, equals, value = word.partition("=")
        if image := reference_setting(command, word, key if equals else "image", value if equals else word, context):
            yield image


def argocd(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], _ARGOCD)
    arguments.drop_unknown_values(verbs=2, operands=1)
    if arguments.positional[:1] == ["app"] and len(arguments.positional) > 1:
        assignments = arguments.all("--helm-set", "--helm-set-string", "-p", "--parameter")
        images = assigned_images(command, assignments, context)
        images += list_kustomize_images(arguments.all("--kustomize-image"), command, context)
        verb = _find_effect("argocd", arguments.positional[1], command, context)
        if arguments.positional[1] == "set":
            context.actions.image_settings += images
        elif arguments.positional[1] == "sync":
            images = images or list(context.actions.image_settings)
        credentials = context.secrets_in(
            " ".join([arguments.last("--auth-token"), command.variable("ARGOCD_AUTH_TOKEN")])
        ) or [name for name in sorted(context.secrets) if "ARGO" in name.upper()]
        namespace = arguments.last("--dest-namespace")
        waits, why = waiting.parse_argocd_wait(arguments)
        record_touch(
            context,
            command.at,
            verb,
            "argocd",
            namespace=namespace,
            credentials=credentials,
            images=images,
            name=arguments.positional[2] if len(arguments.positional) > 2 else "",
            waits=waits,
            why=why or (command.weakness if waits else "" if command.fails else command.why),
        )


def helmfile(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], HELM | find_options("helmfile"), aliases=ALIASES)
    verb = match_words(require_program("helmfile"), arguments.positional, ()).rule.effect
    if verb == "unknown":
        return
    if verb == "deploy":
        from auditor.analysis.steps.inputs.helmfiles import record_helmfiles

        record_helmfiles(arguments.all("-f", "--file"), command, context)
    images = assigned_images(command, arguments.all("--set", "--state-values-set"), context)
    images = images or _images_of_unread_files(arguments.all("-f", "--file") or ["helmfile.yaml"], command)
    waits = "deployment" if arguments.is_on("--wait") else "unknown"  # its files can decide this for each release
    record_touch(
        context,
        command.at,
        verb,
        "helmfile",
        namespace=arguments.last("--namespace"),
        environment=arguments.last("-e", "--environment"),
        cluster=arguments.last("--kube-context"),
        credentials=context.kube_credentials(command, arguments.last("--kubeconfig")),
        images=images if verb == "deploy" else [],
        waits=waits if verb == "deploy" and not may_have_rollouts(context.workspace) else "",
        why="" if command.fails else command.why,
    )


class _Generator(NamedTuple):
    """A kubectl command whose output is applied: `kubectl create ... --dry-run=client -o yaml | kubectl apply -f -`."""

    words: list[str]
    """Its arguments."""
    edits: list[str]
    """The words of the commands through which the output is piped."""


def _find_generator(arguments: Options, command: Command) -> _Generator | None:
    """Return the kubectl command that wrote the only applied file or the standard input, None if there is none."""
    names = arguments.all("-f", "--filename")
    if len(names) != 1:
        return None
    text = (command.stdin if names[0] == "-" else command.files.get(names[0], "")).strip()
    if not text.startswith(("$(kubectl ", "$(oc ")) or not text.endswith(")") or "\n$(" in text:
        return None
    words = [word.strip("'\"") for word in split_words(text[2:-1])]
    end = words.index("|") if "|" in words else len(words)
    return _Generator(words[1:end], words[end:])
