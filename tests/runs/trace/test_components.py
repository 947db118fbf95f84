"""Finds a component in images. It can be listed in a signed SBOM, not listed, or unknown."""

import pytest

from auditor.readers.http.response_store import ResponseStore
from auditor.runs.trace.components import find_component
from tests import auditing
from tests.readers.oci import recipes
from tests.runs.trace import images

START = "ghcr.io/my-org/my-app:\n  - {image: v1.4.0}\n"
LOG4J = "{attest: v1.4.0, what: sbom, lists: {log4j-core: 2.24.3, netty: 4.2.0}}"


def sections(folder, steps, component="log4j", answers=".answers"):
    """Return the page as section -> [(state, text)]. `steps` create the registry."""
    folder = auditing.lay(auditing.FIXTURES / "base/registry", None, folder / "tree")
    (folder / recipes.NAME).write_text(START + "".join(f"  - {step}\n" for step in steps))
    page = find_component(auditing.collect(folder), ResponseStore(folder / answers), component)
    return {section.title: [(line.state, line.text) for line in section.statements] for section in page.sections}


@pytest.mark.parametrize("how", ["", ", bundle: true"])
def test_component_in_an_sbom(tmp_path, how):
    """A part of its name is enough, in any letter case, and wherever the SBOM is stored."""
    expected = [("", "ghcr.io/my-org/my-app:v1.4.0: log4j-core 2.24.3")]
    assert sections(tmp_path, [LOG4J.replace("}}", "}" + how + "}")], "Log4J") == {"Contain it": expected}


def test_component_in_no_sbom(tmp_path):
    """The page lists the images whose SBOMs were searched."""
    page = sections(tmp_path, [LOG4J], "openssl")
    assert page["Contain it"] == [("", "No SBOM contains a component with `openssl` in its name")]
    assert page["Do not contain it"] == [("", "ghcr.io/my-org/my-app:v1.4.0")]


@pytest.mark.parametrize(
    "step",
    [
        "{sign: v1.4.0}",
        LOG4J.replace("what", "key: rogue, what"),
        "{attest: v1.4.0, what: sbom, with: {components: 0}}",
    ],
    ids=["none", "by another key", "empty"],
)
def test_invalid_sbom(tmp_path, step):
    """It is unknown whether the image contains the component."""
    page = sections(tmp_path, [step])
    assert page["Unknown"] == [("unknown", "ghcr.io/my-org/my-app:v1.4.0: it has no valid SBOM")]


def test_missing_sbom(tmp_path):
    """The evidence does not contain the component lists, so the responses are needed."""
    page = sections(tmp_path, [LOG4J], answers="elsewhere")
    assert page["Unknown"] == [("unknown", "ghcr.io/my-org/my-app:v1.4.0: its SBOM is not available")]


def test_without_a_registry_source(tmp_path):
    """The components of all images are unknown."""
    *_, unknown = find_component(images.demo(), ResponseStore(tmp_path), "log4j").sections
    assert unknown.statements[0].text == "No registry was read"
