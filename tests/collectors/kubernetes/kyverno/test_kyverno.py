"""A second opinion: does Kyverno itself, from its command line, refuse, block and admit what the collector says it
does?

All fixtures are put to it in one process for each set of namespace labels, and what it answers is kept in kyverno.json
by what was asked. It reaches no registry, so every image that a rule takes fails it: what is compared is match, action
and patterns.
"""

import hashlib
import json
import os
import re
import socket
import subprocess
from collections import defaultdict
from pathlib import Path
from typing import Any

import pytest
import yaml

from auditor.collectors.kubernetes.kyverno.policies import read_policy
from auditor.collectors.kubernetes.kyverno.refusals import refusals
from tests import auditing
from tests.collectors.kubernetes.build import objects_of
from tests.collectors.kubernetes.kyverno.rules import RULES
from tests.real import tool

ANSWERS = Path(__file__).with_name("kyverno.json")
SEEN = {"ClusterPolicy", "Policy", "Namespace"}
"""Kinds that the command line takes into account, each policy by itself. Traps with others (settings, webhooks, the
controller, exceptions) are not put to it."""
BESIDE = {"require-attestations", "no-deployments"}
"""Policies of the base that demand something else than the image's own signature."""
OTHERWISE = {
    "A04-selector-unseen": "the command line hands labels on that the webhook does not",
    "A11": "the image escapes beside one that the first rule takes, and this Pod has one alone",
    "A11-validates": "the command line takes the first rule's action for that of the policy",
    "B03-label": "the Pod that escapes carries a label, this one does not",
    "B03-subject": "the image escapes by who creates it, and the command line names nobody",
    "B03-system": "the image escapes by who creates it, and the command line names nobody",
    "B04-roles": "the image escapes by who creates it, and the command line names nobody",
    "B04-subjects": "the image escapes by who creates it, and the command line names nobody",
    "B05": "the Pod that escapes carries a label, this one does not",
    "B05-operation": "the image escapes on UPDATE, and the command line creates",
    "D01-key-beside-attestations": "nobody can be asked here, and that denies whatever is demanded",
    "D01-not-required": "nobody can be asked here, and that denies whatever is demanded",
    "attack-ephemeral-excluded": "the image escapes by a container that is added to a running Pod",
    "attack-illegal-name": "each policy has another name here",
    "attack-manifests-not-there": "the policies are not among the sources, and the command line is given them",
    "attack-no-name": "each policy has another name here",
    "B09": "the image escapes on UPDATE, and the command line creates",
}
POD = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"namespace": "prod"},
    "spec": {"containers": [{"name": "c", "image": "ghcr.io/my-org/app:v1"}]},
}
Asked = tuple[str, str, str]
"""A policy without its name, a Pod without its name, and the labels of its namespace, as canonical JSON."""


def canonical(value: Any) -> str:
    return json.dumps(value, sort_keys=True, default=str)


def question(policy: dict, pod: dict, labels: dict) -> Asked:
    """Labels count only if the policy selects by them."""
    metadata = {key: value for key, value in (policy.get("metadata") or {}).items() if key != "name"}
    written = canonical(policy | {"metadata": metadata})
    return written, canonical(pod), canonical(labels if "namespaceSelector" in written else {})


def key(asked: Asked) -> str:
    """What an answer is kept by: the version of Kyverno that CI has, and what was asked."""
    version = re.search(r"kyverno=(v\S+)", (auditing.ROOT / ".ci/tools").read_text())[1]
    return hashlib.sha256("\n".join((version, *asked)).encode()).hexdigest()[:16]


def answers(questions: list[Asked], folder: Path) -> dict[Asked, str]:
    """`blocked`, `refused`, `admitted` or `crashed` for each question; Kyverno is asked what no answer is kept of."""
    kept = (
        {name: answer for answer, names in json.loads(ANSWERS.read_text()).items() for name in names}
        if ANSWERS.exists()
        else {}
    )
    together = defaultdict(list)
    for asked in dict.fromkeys(questions):
        if key(asked) not in kept:
            together[asked[2]].append(asked)
    for number, (labels, group) in enumerate(together.items()):
        kept |= {key(asked): answer for asked, answer in ask(group, json.loads(labels), folder / str(number)).items()}
    if together:
        used = {key(asked): kept[key(asked)] for asked in questions}
        ANSWERS.write_text(
            json.dumps(
                {
                    answer: sorted(name for name, response in used.items() if response == answer)
                    for answer in ("admitted", "blocked", "crashed", "refused")
                },
                indent=0,
            )
            + "\n"
        )
    return {asked: kept[key(asked)] for asked in questions}


def ask(group: list[Asked], labels: dict, folder: Path) -> dict[Asked, str]:
    """One process, in which every connection is refused: the proxy that it is told of is a port of ours on which nobody listens."""
    (folder / "policies").mkdir(parents=True)
    policies, pods = (
        {text: f"p{number}" for number, text in enumerate(dict.fromkeys(asked[part] for asked in group))}
        for part in (0, 1)
    )
    named = [
        [
            json.loads(text) | {"metadata": json.loads(text)["metadata"] | {"name": name}}
            for text, name in objects.items()
        ]
        for objects in (policies, pods)
    ]
    for policy in named[0]:
        (folder / "policies" / f"{policy['metadata']['name']}.yaml").write_text(yaml.safe_dump(policy))
    (folder / "pods.yaml").write_text(yaml.safe_dump_all(named[1]))
    spaces = sorted({pod["metadata"]["namespace"] for pod in named[1]} | labels.keys())
    selected = [
        {"name": name, "labels": {"kubernetes.io/metadata.name": name, **labels.get(name, {})}} for name in spaces
    ]
    (folder / "values.yaml").write_text(
        yaml.safe_dump(
            {
                "apiVersion": "cli.kyverno.io/v1alpha1",
                "kind": "Values",
                "metadata": {"name": "v"},
                "namespaceSelector": selected,
            }
        )
    )
    inputs = [
        *sorted((folder / "policies").iterdir()),
        "--resource",
        folder / "pods.yaml",
        "--values-file",
        folder / "values.yaml",
    ]
    with socket.socket() as nobody:
        nobody.bind(("127.0.0.1", 0))
        proxy = f"http://127.0.0.1:{nobody.getsockname()[1]}"
        proxies = {name: proxy for both in ("HTTP_PROXY", "HTTPS_PROXY") for name in (both, both.lower())} | {
            "NO_PROXY": "",
            "no_proxy": "",
        }
        command = [tool("kyverno"), "apply", *inputs, "--audit-warn", "--continue-on-fail", "--remove-color"]
        done = subprocess.run(
            command,
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
            stdin=subprocess.DEVNULL,
            env=os.environ | proxies,
        )
    if "panic: " in done.stderr:  # one policy ends the run for all: halves are asked, until it is alone
        half = len(group) // 2
        return (
            ask(group[:half], labels, folder / "a") | ask(group[half:], labels, folder / "b")
            if half
            else {group[0]: "crashed"}
        )
    assert "Applying " in done.stdout and not re.search("^Error: ", done.stderr, re.MULTILINE), (
        f"the command line does not say: {done.stdout[-500:]}{done.stderr[-500:]}"
    )
    blocked = set(re.findall(r"^policy (\S+) -> resource \S+/Pod/(\S+) failed:$", done.stdout, re.MULTILINE))
    refused = set(
        re.findall(r"^[0-9]+\. (p[0-9]+)(?::|$)", done.stdout.partition("Policies Skipped:")[2], re.MULTILINE)
    )
    return {
        asked: "refused"
        if policies[asked[0]] in refused
        else "blocked"
        if (policies[asked[0]], pods[asked[1]]) in blocked
        else "admitted"
        for asked in group
    }


def fixtures(folder: Path) -> dict[str, tuple[list[dict], dict, list[tuple[dict, str]]]]:
    """By trap ("" is the base): its policies, the labels of its namespaces, and Pods with the image that coverage says
    is blocked, "" where one escapes."""
    found = {}
    for path in [None, *sorted((auditing.FIXTURES / "traps/kubernetes").glob("*/trap.yaml"))]:
        if path is not None and yaml.safe_load(path.read_text())["base"] != "kyverno":
            continue
        name = path.parent.name if path is not None else ""
        tree = auditing.lay(
            auditing.FIXTURES / "base/kyverno", path.parent if path is not None else None, folder / f"tree-{name}"
        )
        try:
            documents = [
                d
                for file in sorted((tree / "cluster").rglob("*.y*ml"))
                for d in yaml.safe_load_all(file.read_text())
                if isinstance(d, dict)
            ]
        except yaml.YAMLError:
            continue
        if {d.get("kind") for d in documents} <= SEEN:
            labels = {
                d["metadata"]["name"]: d["metadata"].get("labels") or {} for d in documents if d["kind"] == "Namespace"
            }
            policies = [
                d for d in documents if d["kind"] != "Namespace" and (d.get("metadata") or {}).get("name") not in BESIDE
            ]
            found[name] = (policies, labels, list(pods(tree)))
    return found


def pods(tree: Path):
    """For each namespace and pattern a Pod by tag and one by digest, and what of it coverage says is blocked."""
    evidence = auditing.collect(tree)
    past = {pair for exemption in evidence.exemption.values() for pair in exemption.lets_past or []}
    for identity, coverage in evidence.admission_coverage.items():
        for escape, sample in ((coverage.tag_escapes, ":v1"), (coverage.digest_escapes, "@sha256:" + "0" * 64)):
            if escape is not None and identity not in past:
                image = escape or coverage.pattern.replace("*", "app") + sample
                yield (
                    POD
                    | {
                        "metadata": {"namespace": coverage.namespace.replace("*", "x")},
                        "spec": {"containers": [{"name": "c", "image": image}]},
                    },
                    "" if escape else image,
                )


@pytest.mark.kyverno
@pytest.mark.slow
def test_kyverno_blocks_what_coverage_says_it_blocks(tmp_path_factory):
    """For the base and each trap of it that the command line can judge: the escape is admitted; where there is none, an
    image of the pattern is blocked."""
    folder = tmp_path_factory.mktemp("kyverno")
    cases = [
        (trap, [question(p, pod, labels) for p in policies], image)
        for trap, (policies, labels, own) in fixtures(folder).items()
        for pod, image in own
    ]
    rules = [yaml.safe_load(written(rule)) for rule, _ in RULES]
    found = answers(
        [*(asked for _, own, _ in cases for asked in own), *(question(rule, POD, {}) for rule in rules)], folder
    )
    wrong = {
        trap: image or "an escape"
        for trap, own, image in cases
        if ("blocked" in {found[asked] for asked in own}) is not bool(image)
        and trap not in OTHERWISE
        and "crashed" not in {found[asked] for asked in own}
    }
    assert wrong == {}, "Kyverno says otherwise"
    unlike = {
        rule: found[question(fact, POD, {})]
        for (rule, part), fact in zip(RULES, rules, strict=True)
        if (found[question(fact, POD, {})] != "blocked") is not bool(part)
    }
    assert unlike == {}, "Kyverno refuses other rules than the table"
    taken = {asked[0] for asked, answer in found.items() if answer == "blocked"}
    for text in {asked[0] for asked in found}:
        policy = json.loads(text)
        reasons = refusals(
            read_policy(objects_of(canonical(policy | {"metadata": policy["metadata"] | {"name": "p"}}))[0], "c/p")
        )
        assert not (reasons and text in taken), f"Kyverno takes {text}, of which is said {reasons}"
        assert reasons or all(answer != "refused" for asked, answer in found.items() if asked[0] == text), (
            f"Kyverno refuses {text}"
        )


def written(rule: str) -> str:
    return f"apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {{}}\nspec: {{rules: [{{name: r, {rule}}}]}}\n"
