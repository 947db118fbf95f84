"""Find the options with which the installed version of cosign creates no signature or attestation."""
# upstream: sigstore/cosign cmd/cosign/cli/signcommon/common.go, up to 3.1

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.attesting import COSIGN_VERSION
from auditor.analysis.steps.options import Options
from auditor.model.facts.actions import Obstacle
from auditor.readers.shell.state import Command
from auditor.readers.text.references import is_reference

_OFF = frozenset({"false", "f", "0"})
_DEFAULT_SERVICES = {
    "fulcio-url": "https://fulcio.sigstore.dev",
    "rekor-url": "https://rekor.sigstore.dev",
    "oidc-issuer": "https://oauth2.sigstore.dev/auth",
    "timestamp-server-url": "",
}
"""Option -> the only value that cosign accepts beside a signing configuration."""
_IGNORING_LOG_OPTION = frozenset({"3.0.0", "3.0.1", "3.0.2"})
"""The versions that ignore `--tlog-upload=false` instead of rejecting it."""


def find_version(context: JobContext) -> str:
    """Return the version of cosign in a job, such as `3` or `2.6.1`. Any other text means that it is unknown."""
    return context.actions.current.get(COSIGN_VERSION, "").removeprefix("v")


def read_option(name: str, arguments: Options, command: Command) -> str:
    """Return the value of an option. Cosign also reads each option from a variable, such as `COSIGN_YES`."""
    return arguments.last(f"--{name}") or command.variable("COSIGN_" + name.upper().replace("-", "_"))


def find_obstacle(arguments: Options, command: Command, context: JobContext) -> Obstacle | None:
    """Return why `cosign sign` or `cosign attest` fails, None if it works or if this is unknown."""
    operands = arguments.positional[1:]
    if len(operands) > 1 and any(map(is_reference, operands)):  # a variable can contain further options
        return None
    version = find_version(context)
    major = version.partition(".")[0]
    if major == "2" and _waits_for_consent(arguments, command):
        return Obstacle(cause="consent")
    if major == "3" and (option := _find_rejected_option(arguments, command, version)):
        return Obstacle(cause="option", text=option)
    return None


def _waits_for_consent(arguments: Options, command: Command) -> bool:
    upload = read_option("tlog-upload", arguments, command).lower()
    has_consent = arguments.is_on("--yes", "-y") or read_option("yes", arguments, command).lower() not in {"", *_OFF}
    may_read_answer = command.stdin.lower().startswith("y") or any(each.name == "yes" for each in command.sources)
    return not (has_consent or may_read_answer or upload in _OFF or "$" in upload)


def _find_rejected_option(arguments: Options, command: Command, version: str) -> str:
    """Return an option that conflicts with the signing configuration, which cosign 3 uses by default."""

    def read(name: str) -> str:
        return read_option(name, arguments, command)

    switch = read("use-signing-config").lower()
    if switch in _OFF or "$" in switch:
        return ""
    if read("tlog-upload").lower() in _OFF and version not in _IGNORING_LOG_OPTION:
        return "--tlog-upload=false"
    if read("new-bundle-format").lower() in _OFF and not arguments.has("--bundle"):
        return "--new-bundle-format=false"
    others = (name for name, default in _DEFAULT_SERVICES.items() if read(name) not in {"", default})
    return next((f"--{name}" for name in others if "$" not in read(name)), "")
