"""Values of variables in other files of the repository, and grants whose provider is elsewhere."""

import json

import pytest

from auditor.readers.text.files import MAX_BYTES
from auditor.readers.text.hcl.trusts import has_external_trust
from tests.collectors.terraform.collecting import collect

__all__ = ["collect"]

MAIN, STAGE, ANY = (f"repo:o/r:{end}" for end in ("ref:refs/heads/main", "environment:stage", "*"))
CREDENTIAL = """
resource "azurerm_federated_identity_credential" "c" {
  %s
  issuer  = "https://token.actions.githubusercontent.com"
  subject = %s
}
"""
REQUIRED = 'variable "s" {}\n' + CREDENTIAL % ("", "var.s")
WITH_DEFAULT = f'variable "s" {{\n default = "{MAIN}"\n}}\n' + CREDENTIAL % ("", "var.s")
PARTS = 'variable "r" {}\nvariable "e" {}\n' + CREDENTIAL % ("", '"repo:${var.r}:environment:${var.e}"')
POOL = "principalSet://iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/ci"


def subjects(facts):
    """Return the ID without file and resource -> the subject, or None if it is unknown."""
    return {
        identity.partition("#")[2].replace("azurerm_federated_identity_credential.c", ""): next(
            (pin.values[0] for pin in fact.pins or () if pin.claim == "sub"), None
        )
        for identity, fact in facts.items()
    }


def sets(subject):
    return f's = "{subject}"\n'


@pytest.mark.parametrize(
    ("code", "files", "expected"),
    [
        (
            REQUIRED,
            {"infra/dev.tfvars": sets(STAGE), "infra/prod.tfvars": sets(MAIN)},
            {"": MAIN, "@dev.tfvars": STAGE},
        ),
        (REQUIRED, {"infra/dev.tfvars": sets(ANY), "infra/prod.tfvars": sets(MAIN)}, {"": ANY, "@prod.tfvars": MAIN}),
        (REQUIRED, {"infra/a.tfvars": sets(MAIN), "infra/b.tfvars": sets(MAIN)}, {"": MAIN}),
        (REQUIRED, {"infra/a.tfvars": sets(ANY), "infra/b.tfvars": sets("repo:*")}, {"": ANY}),
        (REQUIRED, {"infra/env/prod.tfvars.json": json.dumps({"s": MAIN})}, {"": MAIN}),
        (REQUIRED, {"vars/prod.tfvars": sets(MAIN)}, {"": MAIN}),
        (REQUIRED, {"other/main.tf": "", "other/env/prod.tfvars": sets(MAIN)}, {"": None}),
        (REQUIRED, {"infra/examples/a.tfvars": sets(MAIN), "infra/example.tfvars": sets(MAIN)}, {"": None}),
        (REQUIRED, {"infra/terraform.tfvars": sets(MAIN), "infra/a.auto.tfvars": sets(ANY)}, {"": ANY}),
        (WITH_DEFAULT, {"infra/env/prod.tfvars": sets(ANY)}, {"": ANY, "@defaults": MAIN}),
        (WITH_DEFAULT, {"envs/prod.tfvars": sets(ANY) + "a = 1\nb = 2\n"}, {"": ANY, "@defaults": MAIN}),
        (WITH_DEFAULT, {"main.tf": "", "envs/prod.tfvars": sets(ANY)}, {"": ANY, "@defaults": MAIN}),
        (REQUIRED, {"envs/prod.tfvars": sets(MAIN) + "a = 1\nb = 2\n"}, {"": None}),
        (WITH_DEFAULT, {"infra/example-com.tfvars": sets(ANY)}, {"": ANY, "@defaults": MAIN}),
        (PARTS, {"infra/common.tfvars": 'r = "o/r"\n', "infra/stage.tfvars": 'e = "stage"\n'}, {"": STAGE}),
    ],
    ids=[
        "several files",
        "the worst has the ID",
        "equal files",
        "broad policies are one finding",
        "subfolder",
        "folder beside",
        "file of another folder",
        "examples",
        "priority",
        "default and file",
        "shared file replaces a default",
        "file of a parent folder",
        "shared file resolves no unknown value",
        "domain in the name",
        "combined files",
    ],
)
def test_each_variable_file_is_a_possible_input(collect, code, files, expected):
    """Each input is evaluated, and the worst result has the ID of the resource."""
    facts, _ = collect({"infra/main.tf": code, **files}, paths=["infra"])
    assert subjects(facts) == expected


def test_instance_names_its_variable_file(collect):
    """The fix shows where to change the value."""
    facts, _ = collect({"infra/main.tf": REQUIRED, "infra/env/prod.tfvars": sets(ANY)})
    assert [fact.variable_files for fact in facts.values()] == ["env/prod.tfvars"]


def test_module_gets_its_values_from_a_call_outside_of_the_paths(collect):
    """The ID does not depend on the calls, and an empty `for_each` creates nothing."""
    call = """
variable "products" {
  type = map(object({ name = string, branches = optional(set(string), ["main"]) }))
}
module "m" {
  source   = "../modules/ci"
  for_each = var.products
  name     = each.value.name
  branches = each.value.branches
}
"""
    module = CREDENTIAL % ("for_each = var.branches", '"repo:o/${var.name}:ref:refs/heads/${each.value}"')
    products = {"a": {"name": "r"}, "b": {"name": "web", "branches": []}, "c": {"name": "pay", "branches": ["v1"]}}
    files = {
        "modules/ci/main.tf": 'variable "name" {}\nvariable "branches" {}\n' + module,
        "live/main.tf": call,
        "live/terraform.tfvars.json": json.dumps({"products": products}),
        "examples/main.tf": 'module "m" {\n source = "../modules/ci"\n name = "*"\n branches = ["*"]\n}\n',
    }
    facts, gaps = collect(files, paths=["modules"])
    assert (subjects(facts), gaps) == ({"": MAIN, 'module.m["c"].["v1"]': "repo:o/pay:ref:refs/heads/v1"}, [])


def call(subject):
    return f'module "m" {{\n source = "../m"\n s = "{subject}"\n}}\n'


@pytest.mark.parametrize(
    ("files", "path", "expected"),
    [
        ({"b/main.tf.json": json.dumps({"module": {"m": {"s": ANY, "source": "../m"}}})}, "m", ANY),
        ({"b/main.tf": call(ANY)}, "a/../m", ANY),
        ({"b/main.tf": call(ANY) + "x = {"}, "m", None),
        ({"a/other.tf": call(ANY) + "x = {"}, "m", None),
    ],
    ids=["JSON in one line", "path with a parent", "invalid caller", "invalid file of a caller"],
)
def test_exact_call_does_not_hide_another_one(collect, files, path, expected):
    """A call that cannot be read can have any value."""
    facts, _ = collect({"m/main.tf": WITH_DEFAULT, "a/main.tf": call(MAIN), **files}, paths=[path])
    assert subjects(facts)[""] == expected


@pytest.mark.parametrize(("subject", "expected"), [(ANY, ANY), (MAIN, None)])
def test_unreadable_file_elsewhere_does_not_hide_the_calls(collect, subject, expected):
    """The file can contain a further call."""
    files = {"m/main.tf": WITH_DEFAULT, "a/main.tf": call(subject), "b/large.tf": "#" * (MAX_BYTES + 1)}
    assert subjects(collect(files, paths=["m"])[0])[""] == expected


@pytest.mark.parametrize(
    ("index", "expected"),
    [(".0", ANY), ('["0"]', ANY), ("[0.0]", None), ("[1]", MAIN), ("[terraform.workspace]", None)],
)
def test_try_uses_its_default_only_for_a_missing_element(collect, index, expected):
    """Terraform converts an index to a number."""
    code = f'locals {{\n all = ["{ANY}"]\n}}\n' + CREDENTIAL % ("", f'try(local.all{index}, "{MAIN}")')
    facts, gaps = collect({"infra/main.tf": code})
    assert subjects(facts) == {"": expected}
    assert not any("Unknown(" in gap.reason for gap in gaps)


def test_comparison_with_an_unknown_part_does_not_remove_the_resource(collect):
    """The text can have any value when Terraform runs."""
    over = f'for_each = [for s in ["{ANY}"] : s if "${{data.a.b.name}}-ci" == "prod-ci"]'
    assert subjects(collect({"infra/main.tf": CREDENTIAL % (over, "each.value")})[0]) == {"": None}


def test_unreadable_variable_file_is_a_possible_input(collect):
    """It can replace the default with any value."""
    facts, gaps = collect({"infra/main.tf": WITH_DEFAULT, "infra/env/prod.tfvars": "s = {"}, paths=["infra/main.tf"])
    assert subjects(facts)[""] is None
    assert "federation_trust.pins" in {gap.kind for gap in gaps}


def test_empty_default_of_a_root_folder_does_not_remove_the_resource(collect):
    """The values can be set when Terraform runs."""
    code = 'variable "s" {\n default = []\n}\n' + CREDENTIAL % ("for_each = var.s", "each.value")
    assert subjects(collect({"infra/main.tf": code})[0]) == {"": None}


@pytest.mark.parametrize(
    ("over", "subject"),
    [
        ('toset(formatlist("repo:%s:ref:refs/heads/main", keys({ "o/r" = 1 })))', "each.key"),
        (f'merge([for s in ["{MAIN}"] : {{ (s) = s }}]...)', "each.value"),
        ("{ a = {} }", f'try(each.value.subject, "{MAIN}")'),
        ("{ a = {} }", f'lookup(each.value, "subject", coalesce("", "{MAIN}"))'),
        (
            '{ for p in setproduct(["o/r"], ["main"]) : p[0] => p }',
            '"repo:${each.key}:ref:refs/heads/${each.value[1]}"',
        ),
        (f'length(["a"]) > 0 ? distinct(compact(split(",", "{MAIN},"))) : []', "each.value"),
    ],
)
def test_functions_for_collections(collect, over, subject):
    """The usual ways to build the argument of `for_each`."""
    facts, gaps = collect({"infra/main.tf": CREDENTIAL % (f"for_each = {over}", subject)})
    assert (list(subjects(facts).values()), gaps) == ([MAIN], [])


def grant(role, member):
    return f'resource "google_project_iam_member" "g" {{\n role = "roles/{role}"\n member = {member}\n}}\n'


@pytest.mark.parametrize(
    ("code", "is_unknown"),
    [
        (grant("iam.workloadIdentityUser", f'"{POOL}/*"'), True),
        (grant("run.admin", '"principalSet://iam.googleapis.com/${var.pool}/attribute.repository/o/r"'), True),
        (grant("iam.workloadIdentityUser", "var.member"), True),
        (f'module "grants" {{\n source = "example/iam/google"\n members = ["{POOL}/*"]\n}}\n', True),
        (grant("iam.workloadIdentityUser", '"serviceAccount:${var.project}.svc.id.goog[web/web]"'), False),
        (grant("viewer", '"principalSet://iam.googleapis.com/locations/global/workforcePools/staff/*"'), False),
    ],
    ids=["whole pool", "direct access", "variable", "module", "GKE", "people"],
)
def test_grant_whose_provider_is_elsewhere_is_unknown(collect, code, is_unknown):
    """The file is found without auditor.yaml, and the grant is a gap."""
    _, gaps = collect({"infra/main.tf": code})
    assert (has_external_trust(code.encode()), bool(gaps)) == (is_unknown, is_unknown)


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"b/main.tf": call(ANY)}, {MAIN, ANY}),
        ({"b/main.tf": call(MAIN)}, {MAIN}),
        ({"b/main.tf": call(ANY) + "x = {"}, {MAIN, None}),
        ({"b/main.tf": 'variable "s" {}\n' + call("${var.s}"), "b/prod.tfvars": sets(ANY)}, {MAIN, ANY}),
        ({"examples/main.tf": call(ANY), "m/test.tfvars": sets(ANY)}, {MAIN}),
    ],
)
def test_call_inside_of_the_paths_does_not_hide_other_calls(collect, files, expected):
    facts, _ = collect({"m/main.tf": WITH_DEFAULT, "a/main.tf": call(MAIN), **files}, paths=["a", "m"])
    assert set(subjects(facts).values()) == expected
