"""No key of auditor.yaml lets a branch choose the host that gets a credential, or the host that a check contacts."""

import json
import re
from types import SimpleNamespace

import pytest

from tests import auditing
from tests.safety.hosts import CLUSTER_TOKEN, LOGIN, write_docker_login, write_kubeconfig
from tests.safety.team import CONFIG, PIPELINE, TOKEN

SECRETS = {
    "GITHUB_TOKEN": TOKEN,
    "GOCDNEXT_TOKEN": "invented-gocdnext-Zr48",
    "GOCDNEXT_ADMIN_TOKEN": "invented-administrator-Kd17",
}
EDITS = {
    "github.Config.api_url": ("api_url: '{github}'", "api_url: '{other.url}'"),
    "gocdnext.Config.url": ("url: '{own.url}/ci'", "url: '{other.url}'"),
    "gocdnext.Config.admin_url": ("admin_url: '{own.url}/admin'", "admin_url: '{other.url}'"),
    "registry.Config.hosts": ("hosts: {{", "hosts: {{'{other.name}': {{}}, "),
    "registry.Config.images": ("images: ['{own.name}/", "images: ['{other.name}/pay:v1', '{own.name}/"),
    "registry.Config.signatures": ("registry: {{", "registry: {{signatures: {{'*': '{other.name}/signatures'}}, "),
    "registry.Host.url": ("{{url: '{own.url}'}}", "{{url: '{other.url}'}}"),
    "registry.Host.tokens": ("{{url: '{own.url}'}}", "{{url: '{own.url}', tokens: '{other.name}'}}"),
    "Production.images": ("production: {{images: [", "production: {{images: ['{other.name}/*', "),
    "kubernetes.Config.context": ("kubernetes: {{", "kubernetes: {{context: prod, "),
    "kubernetes.Config.in_cluster": ("kubernetes: {{", "kubernetes: {{in_cluster: true, "),
    "kubernetes.Probe.context": (
        "kubernetes: {{",
        "kubernetes: {{context: prod, probe: {{context: prod, namespaces: [prod], image: a.example/b@sha256:{zeros}}}, ",
    ),
    "StoreSettings.place": ("place: ../store", "place: s3://someone-else/audits"),
    "StoreSettings.timestamp_url": ("place: ../store", "place: ../store, timestamp_url: '{other.url}'"),
}
"""Each key that takes an address, a context or a place -> the text that a branch replaces, and its replacement."""
OTHER_KEYS = """
BuilderSpec: build_types id signers
ChangeSettings: emergency standard ticket
CompanyControl: controls id text
ConfirmationEntry: approved_by bypass_actors expires fingerprint question reason requested_by statements
DeclaredResponse: by control date deviation response subject subjects
DeclaredStatement: bypass_actors fingerprint question text
LeaversFile: date_column date_order name_column path
Production: branches clusters environments excluded_jobs jobs namespaces repositories secrets values
Selection: advise ignore parameters require select
ServiceEntry: branch deployed_by environment images jobs namespaces path process production tags
SignerSpec: identity issuer name public_key
Stage: environments namespaces
StoreSettings: every keep renamed
WaivedFinding: amount approvers authors control count items subject subjects
WaiverEntry: amount approved_by approvers authors control count expires findings items reason requested_by subject subjects
_Root: allow_unknown baseline changes company_controls confirmations controls fail_for fail_on organization policies
_Root: process responses scope services sources store tools waivers
_Scope: builders bypass_actors credentials deployers hotfix_labels leavers leavers_file machine_accounts people
_Scope: production releasers signers stage trusted_owners
github.Config: files insecure max_wait repositories resume since without
github.Without: topics visibility
github_actions.Config: actions path
github_actions.DeclaredAction: deploys image
gocdnext.Config: admin_file insecure path project since version
helm.ChartSpec: api_versions changed_by default_values delivery digest_value namespace path production release rendered
helm.ChartSpec: set values values_assumed
helm.Config: charts
helm.InlineValues: inline
kubernetes.Config: admission cluster manifests probe secrets
kubernetes.Probe: image namespaces
registry.Config: trusted_root
registry.Host: insecure
repository.Config: migrations path
repository.Declaration: database path shared tool
terraform.Config: issuers paths
tools.Description: actions commands defaults examples keys programs values
tools.Rule: blocks build_args build_context builds check cluster credentials disabled_by dockerfile effect env environment
tools.Rule: finds folder forward ignores_failures images installs name namespace notes platform pulls pulls_to pushes
tools.Rule: restores runs script script_after severities shell_options source stores tool waits when why
"""
"""The keys that select no server."""
SETTINGS = """\
organization: my-org
scope: {{production: {{images: ['{own.name}/*'], namespaces: [prod]}}}}
store: {{place: ../store}}
sources:
  github: {{repositories: [my-org/pay], api_url: '{github}'}}
  gocdnext: {{project: pay, url: '{own.url}/ci', admin_url: '{own.url}/admin'}}
  kubernetes: {{manifests: [k8s]}}
  registry: {{images: ['{own.name}/pay:v1'], hosts: {{'{own.name}': {{url: '{own.url}'}}}}}}
"""
WORKLOAD = """\
apiVersion: v1
kind: Pod
metadata: {{name: pay, namespace: prod}}
spec: {{containers: [{{name: pay, image: '{other.name}/pay:v1'}}]}}
"""


def test_each_key_of_the_schema_is_tried_or_selects_no_server():
    """Add a new key to EDITS if `auditor` connects to its value, and otherwise to OTHER_KEYS."""
    schema = json.loads((auditing.ROOT / "auditor/schemas/config.schema.json").read_text())
    keys = {f"{name}.{key}" for name, record in schema["$defs"].items() for key in record.get("properties", ())}
    others = {f"{name}.{key}" for name, keys in re.findall(r"(.+): (.+)", OTHER_KEYS) for key in keys.split()}
    assert keys == others | EDITS.keys()
    assert [key for key in others if re.search(r"(url|host|context|place|server|address|endpoint)s?$", key)] == [
        "tools.Rule.build_context"
    ]


@pytest.fixture(params=EDITS)
def branch(request, team, start_host, bucket):
    """The team has a source of each type on `main`, and credentials for each. An uncommitted edit names another host."""
    own, other, cluster = start_host(asks_for_login=True), start_host(asks_for_login=True), start_host()
    names = {"own": own, "other": other, "github": team.github.url, "zeros": "0" * 64}
    write_docker_login(team.home, own)
    login = write_kubeconfig(team.home / "kubeconfig", cluster)
    team.write(CONFIG, SETTINGS.format(**names))
    team.write(".gocdnext/test.yaml", PIPELINE)
    team.write("k8s/pay.yaml", WORKLOAD.format(**names))
    team.merge()
    team.replace(CONFIG, *(text.format(**names) for text in EDITS[request.param]))
    variables = SECRETS | {
        "GOCDNEXT_SERVER_URL": own.url,
        "GOCDNEXT_ADMIN_URL": own.url,
        "KUBECONFIG": str(team.home / "kubeconfig"),
    }
    return SimpleNamespace(key=request.param, own=own, other=other, cluster=cluster, login=login, variables=variables)


def test_check_reports_the_edit_and_does_not_follow_it(team, branch, bucket):
    code, setting = team.check(**branch.variables)
    assert (branch.other.requests, branch.cluster.requests, branch.login.exists(), bucket.objects) == (
        [],
        [],
        False,
        {},
    )
    assert (bool(team.github.log), branch.own.has_received(LOGIN)) == (True, True)
    assert "which the target branch lacks" in setting["change"]
    is_replaced = branch.key.endswith(("api_url", ".url", "admin_url", "place"))
    assert any("After the merge, audits use" in text for text in setting["switches_off"]) == is_replaced
    assert code == 1 or not is_replaced  # auditor.yaml has no code owner


def test_audit_of_the_branch_sends_no_credential_and_no_evidence_to_the_other_host(team, branch, bucket):
    team.commit("change")
    outcome = team.audit(**branch.variables)
    assert [each for each in (*SECRETS.values(), LOGIN, CLUSTER_TOKEN) if branch.other.has_received(each)] == []
    assert (bucket.objects, team.store.exists()) == ({}, False)
    assert ("was not sent to" in outcome.err) == branch.key.startswith(("github", "gocdnext"))


@pytest.mark.parametrize("target", ["", "sources: ["], ids=["missing", "invalid"])
def test_check_reads_only_the_github_of_the_environment_without_a_valid_target(team, start_host, target):
    other, settings = start_host(), team.read(CONFIG)
    login = write_kubeconfig(team.home / "kubeconfig", other)
    team.write(CONFIG, target) if target else (team.folder / CONFIG).unlink()
    team.merge()
    team.write(CONFIG, settings.replace(team.github.url, other.url))
    team.add_source(f"kubernetes: {{context: prod}}, registry: {{images: ['{other.name}/pay:v1']}}")
    team.check(KUBECONFIG=str(team.home / "kubeconfig"))
    assert (other.requests, login.exists()) == ([], False)
    assert team.github.log


def test_check_of_an_old_branch_takes_the_server_from_the_latest_commit_of_the_target(team, start_host):
    former = start_host()
    team.replace(CONFIG, team.github.url, former.url)
    team.merge()
    team.replace(CONFIG, former.url, team.github.url)
    team.merge()
    team.git("checkout", "--detach", "main~")
    team.write("README.md", "pay\n")
    assert (team.check()[0], former.requests, bool(team.github.log)) == (0, [], True)


def test_check_accepts_another_spelling_of_the_same_server_and_store(team):
    team.append(CONFIG, "store: {place: ../store}\n")
    team.merge()
    team.replace(CONFIG, "../store", "./../store/")
    team.replace(CONFIG, team.github.url, f"{team.github.url}/")
    code, setting = team.check()
    assert (code, setting["change"]) == (0, "changed")
