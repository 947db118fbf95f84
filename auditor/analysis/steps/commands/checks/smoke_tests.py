"""Record requests and test scripts. They are smoke tests if they run after a deployment."""

import re
from collections.abc import Iterable
from itertools import pairwise

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.commands import launchers, nested
from auditor.analysis.steps.commands.checks import smoke_targets
from auditor.analysis.steps.commands.declared_matches import is_declared_rollback
from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.tools.hooks.ssh import server_effects
from auditor.analysis.tools.loading import has_trait
from auditor.analysis.vocabulary.stages import STAGE_WORDS
from auditor.analysis.vocabulary.words import normalize
from auditor.model.facts.actions import Smoke, UnknownCommand
from auditor.model.place import At
from auditor.readers.shell.state import SOMETIMES, Command
from auditor.readers.text.references import mask_references
from auditor.readers.text.text_cache import cache_by_text

_REQUESTS = HTTP_CLIENTS | {"grpcurl", "grpc_health_probe", "httpie"}
_HIDES_EXIT_CODE = re.compile(r"[|;\n]|(?<!&)&(?:\s|$)")
NO_FAIL = "without `--fail`, error responses count as success"
_SENDS = re.compile(r"-[fgikLsSv]*(?:[dTF].*|X(?:POST|PUT|PATCH|DELETE))|--(?:data|form|json|upload-file).*")
_POSTS = re.compile(r"--(?:post|body)-.*")  # options of wget
_SERVICE_TEST = re.compile(
    r"\b(?:smoke\w*|e2e|end to end|acceptance|health(?:check|y|z)?|synthetics?|cypress|playwright|newman|k6|hurl"
    r"|(?:ping|check|test|wait for|wait on) (?:url|endpoint|site|website|http|response)|(?:url|http|site) (?:check|status))\b"
)
"""Words that name a test of a running service."""
_POSSIBLE_TEST = re.compile(
    r"\b(?:ping|verif\w+|validat\w+|check|checks|tests?|probe|sanity(?! (?:deploy|studio|graphql|build|schema))"
    r"|wait|poll|heartbeat|is active|lighthouse|lhci|monitor)\b"
)
_AROUND_TESTS = re.compile(
    r"\b(?:install|setup|set up|cache|upload|download|report|results?|notify|notification|slack|comment|summary|seed"
    r"|check out|checkout|login|credentials|create|delete|clean ?up|disable|enable|update|npm ci)\b"
)
_TEST_WORDS = STAGE_WORDS | {"api", "check", "checks", "run", "tests", "the"}
_OTHER_REQUEST = re.compile(r"\b(?:ping url|purge|(?:in|re)validate|notify|sitemap|(?:clear|flush) cache)\b")
_SUBSTITUTION = re.compile(r"\$\((?!git rev-parse).*\)")
_VERSION = re.compile(
    r"(?i)\$[\w{( .-]{0,80}?(?:sha|version|commit|revision|build_?id|rev-parse|ref_name|tag)(?![a-z])"
)
_HEALTH_PATH = re.compile(
    r"(?i)/?$|[^?]*(?:health(?:checks?|[yz])?(?![a-z])"
    r"|/_?(?:alive|info|live(?:ness|z)?|login|metrics|ping|readiness|readyz?|status|up|version)"
    r"(?:\.\w+)?/?(?:\?|$))"
)
_ADDRESS = re.compile(
    r"(?i)https?://|(?<![a-z])(?<!database_)(?<!db_)(?<!redis_)(?:domain|endpoint|host|ur[il])(?![a-z])"
)
_TARGET = re.compile(r"^deploy(?: (?!and\b|then\b|with\b)\w+)*")
STEP_NAME = "step name"
"""Key in `Actions.current` for the name of the running step."""
_WITHOUT_TRAFFIC = frozenset({"--no-promote", "--no-traffic", "--skip-domain"})
_MOVES_TRAFFIC = frozenset({"alias", "migrate", "promote", "set-traffic", "update-traffic"})
_STAGED_ADDRESS = re.compile(r"[\w}](?:---|-dot-)[\w$]|status\.traffic|\$\(.*--skip-domain")


def record_probe(
    command: Command,
    context: JobContext,
    tool: str,
    why: str = "",
    host: str = "",
    *,
    calls_service: bool = False,
    can_wait: bool = True,
    is_possible: bool = False,
) -> None:
    """Record a request or test, with the deployment and wait commands before it. `why`: the reason why it cannot
    fail. `calls_service`: it does so, whatever its names are. `can_wait`: whether it can replace a command that waits.
    `is_possible`: as in `Smoke.possible`."""
    names = _list_names(command, context)
    is_certain = calls_service or tool in _REQUESTS or _SERVICE_TEST.search(names) is not None
    may_wait = can_wait and (is_certain or "unit" not in names.split())
    if not is_certain:  # without an address, it may only test files
        is_possible |= not any(map(_ADDRESS.search, [*command.variables, *command.prefix, *command.words]))
    touches = context.actions.touches
    follows = ["deploy"] if any(each.verb == "deploy" for each in touches) else []
    follows += ["wait"] if any(each.verb == "observe" and each.waits for each in touches) else []
    why = why or command.weakness
    if command.is_output_tested and tool in _REQUESTS:  # no response and an error response both fail the test
        why = SOMETIMES if command.is_test_conditional else ""
    rollbacks = {
        each
        for each in command.on_failure
        if is_rollback(each) or is_declared_rollback(each, context) or _restores_over_ssh(each, context)
    }
    if context.actions.remote_commands and server_effects.rolls_back(command):
        rollbacks |= {each for each in command.on_failure if each.name in server_effects.CONTAINER_TOOLS}
    if context.actions.staged_deployments:
        context.actions.staged_tests[command.at] = command
    if "deploy" in follows or (rollbacks and any(touch.tool == "ssh" for touch in touches)):
        context.actions.rollback_commands |= rollbacks
        context.actions.failure_handlers.update(command.on_failure if not why else ())
    is_server = bool(command.on_failure) and not context.actions.has_temporary_machine
    probe = Smoke(
        tool=tool,
        host=host,
        fails=not why,
        why=why,
        rolls_back=bool(rollbacks) or (is_server and server_effects.rolls_back(command)),
        follows=follows,  # type: ignore[arg-type]
        waits=("version" if _checks_version(command) else "deployment" if is_certain else "unknown")
        if may_wait
        else UNSET,
        possible=is_possible or UNSET,
        may_check_version=calls_service or is_possible or UNSET,
        at=command.at,
    )
    context.actions.probes.append(probe)
    if any(handler.name not in {"echo", "exit", "printf", "sleep"} for handler in command.on_failure):
        context.actions.handled_probes.add(command.at)
    earlier = {effect.at for effect in context.actions.unknown_effects} | {touch.at for touch in touches}
    context.actions.effects_before.setdefault(command.at, earlier)


def _calls_staged_version(test: Command, promoted: list[str]) -> bool:
    """Return whether a test receives the address of a single version, such as the one that is `promoted` later."""
    variables = [value for name, values in test.variables.items() if "URL" in name for value in values]
    given = [*test.words, *test.prefix.values()]
    has_address = test.name in _REQUESTS or any("://" in word for word in given)
    return any(
        text.startswith(tuple(promoted)) or _STAGED_ADDRESS.search(text[:500])
        for text in given + ([] if has_address else variables)
    )


def note_traffic(command: Command, words: list[str], context: JobContext) -> None:
    """Note a deployment without traffic, or mark the tests that must succeed before a command moves the traffic to it.
    `words`: the positional arguments of this cloud client."""
    actions = context.actions
    if not _WITHOUT_TRAFFIC.isdisjoint(command.words):
        actions.staged_deployments.append(command.at)
    elif actions.staged_deployments and not _MOVES_TRAFFIC.isdisjoint(words[:4]):
        promoted = words[1:2] if words[0] == "promote" else []
        for index, probe in enumerate(actions.probes):
            test = actions.staged_tests.get(probe.at)
            if (
                test is not None
                and (test.aborts or not command.precedes_failure)
                and _calls_staged_version(test, promoted)
            ):
                tested = [at for at in actions.staged_deployments if at in actions.effects_before[probe.at]]
                actions.probes[index] = replace(probe, protects=[*tested, command.at])
        actions.staged_deployments, actions.staged_tests = [], {}


def _restores_over_ssh(command: Command, context: JobContext) -> bool:
    """Return whether `ssh` restores a version. The version that its own script looks up is the broken one."""
    commands = nested.ssh_commands(command, context) if command.name == "ssh" else []
    return server_effects.restores_version(commands)


def _checks_version(request: Command) -> bool:
    """Return whether the job fails unless the response contains the commit or version of the run."""
    expected = _SUBSTITUTION.sub("", request.expected_output)
    return request.is_output_tested and not request.is_test_conditional and _VERSION.search(expected) is not None


def record_request(request: Command, context: JobContext, host: str, *, can_wait: bool = True) -> None:
    """Record a request that only reads. It is no test if the script only keeps or prints the response."""
    is_lenient = ignores_errors(request.words) and not request.is_output_tested
    if not smoke_targets.is_third_party(request.words) and (request.output_use or not (is_lenient and request.nested)):
        is_possible = is_lenient and request.output_use == "decisive"
        why = NO_FAIL if is_lenient and not is_possible and not (request.nested and request.weakness) else ""
        is_possible |= _OTHER_REQUEST.search(_list_names(request, context)) is not None
        record_probe(request, context, request.name, why, host, can_wait=can_wait, is_possible=is_possible)


def record_unread_test(command: Command, context: JobContext, inputs: Iterable[str] = ()) -> None:
    """Record an unread program or action that is or may be a test, according to its names and the names of its
    `inputs`."""
    words = (word for word in command.words[:3] if not word.startswith(("-", "$")) and " " not in word)
    own = _split_names(word.rpartition("/")[2] for word in words)
    names = f"{own} {_name_step(context)}"
    if not (inputs or _may_name_test(own) or _may_name_test(names)):
        return
    if _AROUND_TESTS.search(names) is None and _SERVICE_TEST.search(own) and "deploy " not in f"{names} ":
        record_probe(command, context, command.name, calls_service=True)
    elif _AROUND_TESTS.search(own) is None and (
        _SERVICE_TEST.search(_split_names(inputs))
        or (_AROUND_TESTS.search(names) is None and (_SERVICE_TEST.search(names) or _POSSIBLE_TEST.search(names)))
    ):
        record_probe(command, context, command.name, calls_service=True, is_possible=True)


@cache_by_text
def _may_name_test(names: str) -> bool:
    return bool(_SERVICE_TEST.search(names) or _POSSIBLE_TEST.search(names))


def record_named_step(effects: list[UnknownCommand], context: JobContext) -> None:
    """Record a step without a recognized test as a possible one, if it has unknown `effects` and is named like a test."""
    name = _name_step(context) if effects else ""
    if (_SERVICE_TEST.search(name) or "wait for deployment" in name) and not _AROUND_TESTS.search(name):
        words, at = effects[-1].command.removeprefix("& ").removeprefix(". ").split()[:1], effects[-1].at
        command = Command(words, at)
        record_probe(command, context, command.name, calls_service=True, is_possible=True)


def names_service_test(command: Command, context: JobContext) -> bool:
    """Return whether a command or its step is named like a test of a running service."""
    names = _list_names(command, context)
    return _SERVICE_TEST.search(names) is not None and not _AROUND_TESTS.search(names)


def suggests_test(request: Command, urls: list[str], context: JobContext) -> bool:
    """Return whether a request requires the version of the run, or it, its step or its job is named like a test."""
    paths = [mask_references(url).split("://")[-1].partition("/")[2].partition("?")[0] for url in urls]
    names = (_name_step(context), _split_names([context.identity.rpartition("/")[2]]), _split_names(paths))
    return _checks_version(request) or any(
        (_SERVICE_TEST.search(name) or _POSSIBLE_TEST.search(name))
        and not (_AROUND_TESTS.search(name) or _OTHER_REQUEST.search(name))
        for name in names
    )


def is_health_path(path: str) -> bool:
    """Return whether the path of a URL names only the start page or the state of a service."""
    return _HEALTH_PATH.match(path) is not None


def is_in_test(context: JobContext) -> bool:
    """Return whether the current step is named only like a test of a running service."""
    rest, count = _SERVICE_TEST.subn("", _name_step(context))
    return count > 0 and _TEST_WORDS.issuperset(rest.split())


def _name_step(context: JobContext) -> str:
    """Return the words of the name of the step, without the target of a deployment, as in "Deploy to health"."""
    return _split_title(context.actions.current.get(STEP_NAME, ""))


@cache_by_text
def _split_title(title: str) -> str:
    return _TARGET.sub("deploy", _split_names([title]))


def _list_names(command: Command, context: JobContext) -> str:
    return _split_names([context.actions.current.get(STEP_NAME, ""), *command.words[:12]])


def _split_names(names: Iterable[str]) -> str:
    """Return the words of names in lower case."""
    return _split_text(" ".join(names)[:500])


@cache_by_text
def _split_text(text: str) -> str:
    return normalize(text).replace("_", " ").lower()


def mark_later_probes(deployment: At, actions: Actions) -> None:
    """Mark the requests and tests that ran before or after a command that turns out to be a deployment."""
    for index, probe in enumerate(actions.probes):
        if deployment not in actions.effects_before.get(probe.at, ()):
            actions.probes[index] = replace(probe, precedes=[*(probe.precedes or ()), deployment])
        elif probe.at == deployment and probe.tool not in _REQUESTS:  # only its names suggest that it also tests
            actions.probes[index] = replace(probe, follows=sorted({"deploy", *probe.follows}), possible=True)
        elif "deploy" not in probe.follows:
            actions.probes[index] = replace(probe, follows=["deploy", *probe.follows])


def is_rollback(command: Command) -> bool:
    """Return whether a command that runs after a failure restores the previous version. `abort` is not a rollback,
    because it has no effect on a completed rollout."""
    command = launchers.started_program(command) or command
    words = [word for word in command.words[1:] if not word.startswith("-")]
    name = command.name
    if name in {"helm", "helm3"}:
        return "rollback" in words[:6]
    if name in {"kubectl", "oc", "kubecolor"}:
        return "undo" in words and bool({"rollout", "rollouts"} & set(words))
    if name in {"kubectl-argo-rollouts", "argo-rollouts"}:
        return "undo" in words
    if name == "gcloud":
        return "update-traffic" in words and "--to-latest" not in command.words
    if name in {"fly", "flyctl"}:
        return "deploy" in words and any(word.partition("=")[0] in {"--image", "-i"} for word in command.words)
    if name == "aws":
        return words[:2] == ["ecs", "update-service"]
    return not {"rollback", "releases:rollback"}.isdisjoint(words) and has_trait(name, "rolls_back")


def record_remote_request(request: Command, client: Command, context: JobContext) -> None:
    """Record a request that the client of a platform runs beside the deployed application."""
    if any(_HIDES_EXIT_CODE.search(word) for word in client.words):
        mark_remote_script(request, context)
    elif client.name == "heroku" and {"-x", "--exit-code"}.isdisjoint(client.words):
        record_probe(request, context, request.name, nested.WITHOUT_EXIT_CODE)
    else:
        record_probe(request, context, request.name, NO_FAIL if ignores_errors(request.words) else "")


def mark_remote_script(request: Command, context: JobContext) -> None:
    """Mark the smoke tests as unknown because of a request in a script that runs on another machine."""
    reason = "a script on the server sends a request after the deployment, and the effect of its failure is unknown"
    context.mark_unknown(("smokes",), reason, request.at, "Run the smoke test in a step of its own.")


def sends_data(request: Command) -> bool:
    """Return whether a request has a body, or a method that changes something."""
    words = request.words[1:]
    methods = {word.upper().removeprefix("--REQUEST=").removeprefix("--METHOD=") for word in words}
    pattern = _POSTS if request.name == "wget" else _SENDS
    return bool(methods & {"POST", "PUT", "PATCH", "DELETE"}) or any(map(pattern.fullmatch, words))


def is_download(command: Command) -> bool:
    """Return whether a request downloads a file. Other requests only test the server."""
    for word, following in pairwise([*command.words[1:], ""]):
        if word in {"-o", "--output", "-O"} and following in {"/dev/null", "-"}:
            continue
        if word in {"-O", "--output", "--output-dir", "-P"} or (word.startswith("-o") and word != "-o/dev/null"):
            return True
        ends_flags = word[:1] == "-" and word[1:2] != "-" and word[-1:] in {"o", "O"}
        if command.name == "curl" and ends_flags and following not in {"/dev/null", "-"}:
            return True
    return command.is_output_installed


def ignores_errors(words: list[str]) -> bool:
    """Return whether a request with curl succeeds for an error response."""
    return words[0].endswith("curl") and not any(
        word.startswith("--fail") or (word[:1] == "-" and word[1:2] != "-" and "f" in word) for word in words
    )


def record_request_in_pod(command: Command, context: JobContext) -> None:
    """Record a request from a Pod in the cluster, such as `kubectl exec POD -- curl URL`."""
    words = command.words
    request = words[words.index("--") + 1 :] if "--" in words else []
    if request and request[0].rsplit("/", 1)[-1] in _REQUESTS:
        detached = command.words[1:2] == ["run"] and not {"-i", "-it", "--stdin", "--attach", "-ti"} & set(words)
        why = "the Pod runs in the background, so its failure is not detected" if detached else ""
        why = NO_FAIL if ignores_errors(request) else why
        host = smoke_targets.requested_host(request)
        record_probe(command, context, "kubectl", why, host if host.count(".") > 1 else "", calls_service=True)
