"""The programs that are replaced or wrapped in the jobs of a pipeline: `python -m tests.controllers.programs NAME ...`.

Variables with the prefix `TEST_` come from `shell.py`. A command without a substitute fails.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from urllib.request import Request, urlopen

from tests.controllers import durations

_MANIFEST = "application/vnd.oci.image.manifest.v1+json"


def run_cosign(arguments: list[str]) -> None:
    """Run cosign against the substitute for Sigstore. If TEST_COSIGN_2 is set, it has the defaults of cosign 2."""
    command, *options = arguments
    if command == "copy":
        _run_real("cosign", *arguments)
    assert command in {"sign", "attest"}, arguments
    assert _find_options(options, "--key") or "COSIGN_IDENTITY_TOKEN" in os.environ, "The job lacks `id-token: write`."
    if os.environ.get("TEST_COSIGN_2"):
        options = ["--new-bundle-format=false", "--use-signing-config=false", *options]
    if "--use-signing-config=false" in options:  # the addresses then default to the public Sigstore
        services = (f"--{name}={os.environ['TEST_SIGSTORE']}" for name in ("fulcio-url", "rekor-url", "oidc-issuer"))
        options = [*services, *options]
    _run_real("cosign", command, "--oidc-disable-ambient-providers", *options)


def run_watch(arguments: list[str]) -> None:
    """Run `kubectl argo rollouts` with a shortened timeout."""
    if timeouts := _find_options(arguments, "--timeout", "-t"):
        [namespace] = _find_options(arguments, "--namespace", "-n")
        command = ["kubectl", "get", "rollouts,analysistemplates", "-n", namespace, "-o", "json"]
        objects = json.loads(subprocess.check_output(command))["items"]
        [rollout] = (each for each in objects if each["kind"] == "Rollout" and each["metadata"]["name"] in arguments)
        templates = [each for each in objects if each["kind"] == "AnalysisTemplate"]
        seconds = durations.shorten_timeout(durations.parse_seconds(timeouts[-1]), rollout, templates)
        arguments = [*arguments, f"--timeout={seconds}s"]
    _run_real("kubectl-argo-rollouts", *arguments)


def run_docker(arguments: list[str]) -> None:
    """Tag the empty image of this release instead of building one."""
    tags = _find_options(arguments, "--tag", "-t")
    match arguments:
        case ["login", *_]:
            sys.stdin.read()
        case ["buildx", "build", *_]:
            for tag in tags:
                _copy_image(select_image(os.environ["TEST_IMAGE"].split(), tag), [tag])
        case ["buildx", "imagetools", "create", *_, source]:
            _copy_image(source, tags)
        case _:
            raise NotImplementedError(arguments)


def run_crane(arguments: list[str]) -> None:
    """Run crane, but skip the login."""
    if arguments[:2] == ["auth", "login"]:
        sys.stdin.read()
    else:
        _run_real("crane", *arguments)


def run_oras(arguments: list[str]) -> None:
    """Run `oras copy` without TLS."""
    _run_real("oras", *arguments, "--from-plain-http", "--to-plain-http")


def run_syft(arguments: list[str]) -> None:
    [output] = _find_options(arguments, "--output", "-o")
    name, _, path = output.partition("=")
    image = {"type": "container", "name": arguments[0].partition("@")[0], "version": _read_manifest(arguments[0])[0]}
    library = {"type": "library", "name": "example", "version": "1.0"}
    cyclonedx = {"bomFormat": "CycloneDX", "specVersion": "1.6", "metadata": {"component": image}}
    formats = {
        "cyclonedx-json": cyclonedx | {"components": [library]},
        "spdx-json": {"spdxVersion": "SPDX-2.3", "name": image["name"], "packages": [{"name": library["name"]}]},
    }
    Path(path).write_text(json.dumps(formats[name]))


def run_curl(arguments: list[str]) -> None:
    """Send nothing. A download is empty, and other requests fail while production runs TEST_BROKEN_IMAGE."""
    if outputs := _find_options(arguments, "--output", "-o"):
        Path(outputs[0]).touch()
    elif image := os.environ.get("TEST_BROKEN_IMAGE"):
        namespace = os.environ["TEST_NAMESPACE"]
        command = ["kubectl", "get", "rollouts,deployments", "-n", namespace, "-o", "jsonpath={..image}"]
        if image in subprocess.check_output(command, text=True):
            sys.exit("curl: (22) The smoke test failed.")


def select_image(images: Sequence[str], tag: str) -> str:
    """Return the image that a build pushes as NAME:TAG. The default is the first image."""
    return next((image for image in images if tag.startswith(f"{image.partition('@')[0]}:")), images[0])


def _find_options(arguments: list[str], *names: str) -> list[str]:
    words = [part for word in arguments for part in (word.split("=", 1) if word.startswith("--") else [word])]
    return [words[index + 1] for index, word in enumerate(words) if word in names]


def _run_real(name: str, *arguments: str) -> None:
    os.execv(shutil.which(name, path=os.environ["TEST_PATH"]), [name, *arguments])


def _format_url(image: str) -> str:
    match = re.fullmatch(r"(\w+\.localhost)/([^:@]+)[:@](.+)", image)
    assert match, f"`{image}` is not an image in the test's registry."
    return "http://{}/v2/{}/manifests/{}".format(*match.groups())


def _read_manifest(image: str) -> tuple[str, bytes]:
    with urlopen(Request(_format_url(image), headers={"Accept": _MANIFEST})) as response:
        return response.headers["Docker-Content-Digest"], response.read()


def _copy_image(source: str, targets: list[str]) -> None:
    for target in targets:
        urlopen(
            Request(_format_url(target), _read_manifest(source)[1], {"Content-Type": _MANIFEST}, method="PUT")
        ).close()


PROGRAMS = {
    "cosign": run_cosign,
    "kubectl-argo-rollouts": run_watch,
    "docker": run_docker,
    "crane": run_crane,
    "oras": run_oras,
    "syft": run_syft,
    "curl": run_curl,
}

if __name__ == "__main__":
    PROGRAMS[sys.argv[1]](sys.argv[2:])
