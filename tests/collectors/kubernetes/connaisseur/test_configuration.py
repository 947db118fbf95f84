import pytest

from auditor.collectors.kubernetes.connaisseur.configuration import read_configuration
from tests.collectors.kubernetes.build import objects_of

HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: connaisseur-app-config}\ndata:\n  config:\n"
GOOD = "{name: default, type: cosign, trustRoots: [{name: default, key: 'awskms://x'}]}"


def read(validators: str, policy: str, more: str = ""):
    obj = objects_of(f"{HEAD}    validators: {validators}\n    policy: {policy}\n{more}")[0]
    root = obj.node.get("data", "config")
    return read_configuration(obj, "c/ConfigMap/x", root, complete=True)


@pytest.mark.parametrize(
    ("validators", "policy", "said"),
    [
        (f"[{GOOD}]", "[{pattern: '*:*'}]", ""),
        ("[]", "[{pattern: '*:*'}]", "has no `validators`"),
        (f"[{GOOD}]", "[]", "has no `policy`"),
        (f"[{GOOD}]", "[{validator: default}]", "has no `pattern`"),
        (f"[{GOOD}]", "[{pattern: 'a[b'}]", "is not a valid pattern"),
        (f"[{GOOD}]", "[{pattern: a, with: {mode: sometimes}}]", "is not a valid `mode`"),
        ("[{name: default, type: cosign}]", "[{pattern: a}]", "has no `trustRoots`"),
        ("[{name: default, type: sigstore}]", "[{pattern: a}]", "unknown type"),
        ("[{name: default, type: static, approve: 'true'}]", "[{pattern: a}]", "is not a boolean"),
        (
            "[{name: default, type: cosign, trustRoots: [{name: a}]}]",
            "[{pattern: a}]",
            "has neither key, cert nor keyless",
        ),
        (
            "[{name: default, type: cosign, trustRoots: [{name: a, keyless: {issuer: x}}]}]",
            "[{pattern: a}]",
            "has no `subject`",
        ),
    ],
)
def test_what_connaisseur_does_not_start_with_is_a_defect(validators, policy, said):
    """As its own check of the configuration says."""
    defects = [remark.message for remark in read(validators, policy).defects]
    assert [message for message in defects if said in message] if said else not defects


def test_a_key_that_it_does_not_know_is_a_defect():
    """It reads its configuration strictly."""
    assert read(f"[{GOOD}]", "[{pattern: a}]", "    features: {}\n").defects


def test_rules_say_how_they_let_pass_or_deny():
    """A static validator approves or denies all, one that nobody defined denies, the others verify."""
    allow, deny = "{name: allow, type: static, approve: true}", "{name: deny, type: static}"
    rules = read(
        f"[{GOOD}, {allow}, {deny}]",
        "[{pattern: a, validator: allow}, {pattern: b, validator: deny}, {pattern: c, validator: x}, {pattern: d}]",
    ).rules
    assert [(bool(rule.unverified), rule.denies) for rule in rules] == [
        (True, False),
        (False, True),
        (False, True),
        (False, False),
    ]


@pytest.mark.parametrize(
    "text", ["validators: 3\n    policy: {}", "validators: [3]\n    policy: [{pattern: {}, with: 4}]", "policy: [[]]"]
)
def test_odd_configurations_are_no_crash(text):
    """Whatever has not the shape it should have is a defect."""
    obj = objects_of(f"{HEAD}    {text}\n")[0]
    root = obj.node.get("data", "config")
    assert read_configuration(obj, "c", root, complete=True).defects
