"""No output contains a value of an audited file that has no meaning for a control, whatever its name or format."""

import json
import random
import re
import shutil
import string
from pathlib import Path

import pytest
import yaml

from auditor import reports
from auditor.readers import git_example
from tests import auditing
from tests.api.notify.conftest import receiver as receiver
from tests.evidence.redaction.archives import unpack

PLANTED = yaml.safe_load(Path(__file__).with_name("planted_words.yaml").read_bytes())
PREFIX = "zqxj"


def to_node(value):
    return yaml.compose(json.dumps(value, ensure_ascii=False))


def add_entries(node, entries):
    """Add keys to a mapping, and merge them into those that it has."""
    for key, value in entries.items():
        own = next((inner for name, inner in node.value if name.value == key), None)
        if own is None:
            node.value.append((to_node(key), to_node(value)))
        elif isinstance(value, dict):
            add_entries(own, value)


def mark_node(node, key=""):
    """Put a § into each value without a meaning, and add such values."""
    if isinstance(node, yaml.ScalarNode):
        if key in PLANTED["keys"] and node.tag.endswith(":str"):
            node.value += "§"
        elif key in {"run", "script"}:
            node.value = "\n".join([node.value.rstrip(), *PLANTED["commands"]])
    elif isinstance(node, yaml.SequenceNode):
        for item in node.value[-1:] if key == "script" else node.value:
            mark_node(item, key)
    else:
        keys = {name.value: value for name, value in node.value}
        for name, value in keys.items():
            mark_node(value, name)
        if "runs-on" in keys:
            keys["steps"].value += map(to_node, PLANTED["steps"])
            add_entries(node, {"env": {"PLANTED": "§"}})
        elif "script" in keys:
            add_entries(node, {"variables": {"PLANTED": "§"}})
        elif key in {"containers", "metadata"}:
            add_entries(node, PLANTED[key.removesuffix("s")])


def mark_file(path):
    text = path.read_text("utf-8")
    if path.suffix in {".yaml", ".yml"} and "templates" not in path.parts:
        documents = list(yaml.compose_all(text))
        for document in documents:
            mark_node(document)
            add_entries(document, PLANTED["values"] if path.name == "values.yaml" else {})
        text = yaml.serialize_all(documents, allow_unicode=True, width=1000)
    return text + PLANTED["endings"].get(path.suffix, "")


def plant_words(folder, generator):
    """Change the audited files of the demo, and return each word with its line."""
    words = {}
    for path in sorted(path for name in ("my-org", "prod-cluster", "rendered") for path in (folder / name).rglob("*")):
        if path.is_dir() or ".git" in path.parts or path.name in {"auditor.yaml", "releases.yaml"}:
            continue
        lines = mark_file(path).split("\n")
        for number, line in enumerate(lines):
            for _ in range(line.count("§")):
                word = PREFIX + "".join(generator.choices(string.ascii_lowercase, k=generator.randint(6, 12)))
                words[word] = f"{path.relative_to(folder)}: {line.strip()}"
                lines[number] = lines[number].replace("§", word, 1)
        path.write_text("\n".join(lines), "utf-8")
    return words


@pytest.mark.usefixtures("any_audit_saves")
def test_no_report_evidence_store_bundle_or_notification_contains_a_planted_word(auditor, tmp_path, receiver):
    folder, out, webhook = tmp_path / "demo", tmp_path / "out", receiver()
    shutil.copytree(auditing.FIXTURES / "demo", folder)
    git_example.create_histories(folder)
    out.mkdir()
    command = ["audit", folder, "--replay", folder / "answers", "--store", out / "runs"]
    auditor(*command)  # the next run reports its regressions, and their causes
    words = plant_words(folder, random.Random(124))

    audit = auditor(*command, "--all", *(f"--format={name}={out}/report.{name}" for name in reports.formats()))
    export = auditor("export", "--store", out / "runs", "-o", out / "evidence.zip")
    assert (audit.code, export.code) == (1, 0), audit.err + export.err
    outputs = {str(path): b"\n".join(unpack(path.read_bytes())) for path in out.rglob("*") if path.is_file()}
    outputs["notification"] = json.dumps(webhook.got).encode()

    # A message can cut a word off.
    found = {
        word.decode() for data in outputs.values() for word in re.findall(f"{PREFIX}[a-z]*".encode(), data.lower())
    }
    assert not {line for start in found for word, line in words.items() if word.startswith(start)}
    assert len(words) > 1000
    assert webhook.got[-1]["causes"][0]["effect"] != "new store"
    for name in ("report.json", "evidence.zip"):  # the planted files were read, and the search can read the outputs
        assert b"./bin/notify" in outputs[str(out / name)]
