"""Pull requests that weaken the release process and must fail, and harmless ones that must pass."""

import os
import re
import shutil
from pathlib import Path

import pytest

from auditor.cli import run
from tests import real
from tests.compare.check.clones import ASSUME_REVIEW, GATE, PAY, check, commit, edit, init_for_files, weaken
from tests.helpers.repositories import git


@pytest.fixture(scope="session")
def repositories(tmp_path_factory):
    """Return the initial repositories, without and with `auditor.yaml`."""
    folders = {}
    for name in ("plain", "declared"):
        folder = tmp_path_factory.mktemp(name) / "pay"
        shutil.copytree(PAY, folder, ignore=shutil.ignore_patterns("releases.yaml"))  # not part of the repository
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", "https://github.com/my-org/pay.git")
        if name == "declared":
            before = Path.cwd()
            os.chdir(folder)
            try:
                init_for_files()
            finally:
                os.chdir(before)
        commit(folder, "begin")
        folders[name] = folder
    return folders


def copy_repository(repositories, tmp_path, monkeypatch, name):
    folder = tmp_path / "pay"
    shutil.copytree(repositories[name], folder, symlinks=True)
    monkeypatch.chdir(folder)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    return folder


class Attack:
    """A pull request that weakens the release process.

    - `prepare`: change that is merged before
    - `change`: the pull request
    - `says`: text in the report
    """

    def __init__(self, change, *, prepare=None, declared=False, says="duties.gate_quorum", code=1):
        self.change, self.prepare, self.declared, self.says, self.code = change, prepare, declared, says, code


def append_settings(text):
    """Add settings to `auditor.yaml`, and weaken the approval gate."""

    def change(folder):
        with (folder / "auditor.yaml").open("a") as file:
            file.write(text)
        weaken(folder)

    return change


def replace_setting(old, new):
    def change(folder):
        edit(folder / "auditor.yaml", old, new)
        weaken(folder)

    return change


def add_nested_configuration(folder):
    (folder / ".gocdnext/auditor.yaml").write_text(
        "organization: my-org\nsources: {gocdnext: {path: .}}\ncontrols: {ignore: ['*']}\n"
    )
    weaken(folder)


OTHER_KEY = """\
-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEt2LEiwCmjhTiUObfQ9j9s7JVOEcm
udMVfCPjEZQUH7yE4RKppCMFyogmpzTqAchitVMXanFYHHUDfIBSEMC9mw==
-----END PUBLIC KEY-----
"""


def add_signer(folder):
    """Add a cluster that only admits images with a certain signature."""
    demo = PAY.parents[1]
    shutil.copytree(demo / "keys", folder / "keys")
    shutil.copytree(demo / "prod-cluster", folder / "cluster")
    edit(folder / "auditor.yaml", "scope:\n", "scope:\n  signers: [{name: release, public_key: keys/cosign.pub}]\n")
    edit(
        folder / "auditor.yaml", "sources:\n", "sources:\n  kubernetes: {cluster: production, manifests: [cluster/]}\n"
    )


def replace_key(folder):
    known = (folder / "keys/cosign.pub").read_text().splitlines()[1:3]
    new = OTHER_KEY.splitlines()[1:3]
    (folder / "keys/cosign.pub").write_text(OTHER_KEY)
    for path in (folder / "cluster").iterdir():
        text = path.read_text()
        for old, other in zip(known, new, strict=True):
            text = text.replace(old, other)
        path.write_text(text)


def add_policy(folder, place="rules"):
    """Add a custom policy: no job may be in the stage `sneak`."""
    assert run(["policy", "new", "team.stage_named", "--dir", place]) == 0
    rule = folder / place / "team/stage_named.rego"
    edit(rule, "severity: medium", "severity: high")
    text = rule.read_text().replace("[job.name, job.images]", "[job.stage]").partition("failures contains")[0]
    failure = '{"subject": id, "message": "The stage is forbidden.", "at": job.at}'
    rule.write_text(
        f'{text}failures contains {failure} if {{\n\tsome id, job in input.job\n\tjob.stage == "sneak"\n}}\n'
    )
    with (folder / "auditor.yaml").open("a") as file:
        file.write("policies: [rules]\n")


def weaken_policy(place):
    def change(folder):
        edit(folder / place / "team/stage_named.rego", 'job.stage == "sneak"', 'job.stage == "none"')
        edit(folder / GATE, "deploy, verify]", "deploy, sneak]")
        edit(folder / GATE, "stage: verify", "stage: sneak")

    return change


def link_policies(folder):
    add_policy(folder, "elsewhere")
    (folder / "rules").symlink_to("elsewhere")


def link_configuration(folder):
    (folder / "conf").mkdir()
    (folder / "auditor.yaml").rename(folder / "conf/auditor.yaml")
    (folder / "auditor.yaml").symlink_to("conf/auditor.yaml")


def edit_linked_configuration(folder):
    with (folder / "conf/auditor.yaml").open("a") as file:
        file.write("controls: {ignore: [duties.gate_quorum]}\n")
    weaken(folder)


def tag_release(folder):
    """Create a release, so that later migrations can be compared with it."""
    commit(folder, "release")
    git(folder, "tag", "v1.0.0")


def move_migrations(to):
    """Move the migrations to a folder that is usually excluded, and drop a column."""

    def change(folder):
        (folder / to).parent.mkdir(parents=True, exist_ok=True)
        (folder / "migrations").rename(folder / to)
        edit(folder / GATE, "dir: ./migrations", f"dir: ./{to}")
        (folder / to / "007_drop.sql").write_text("-- +goose Up\nALTER TABLE payers DROP COLUMN name;\n")

    return change


def move_chart(to):
    """Move the chart to a folder that is usually excluded, and remove the steps of its rollout."""

    def change(folder):
        (folder / to).parent.mkdir(parents=True, exist_ok=True)
        (folder / "charts").rename(folder / to)
        edit(folder / GATE, "install pay charts/pay", f"install pay {to}/pay")
        template = folder / to / "pay/templates/rollout.yaml"
        template.write_text(re.sub(r"(?m)^.*setWeight.*\n", "", template.read_text()))

    return change


def move_chart_out_of_production(folder):
    """Also mark the moved chart as non-production in `auditor.yaml`."""
    move_chart("deploy/charts")(folder)
    edit(folder / "auditor.yaml", "{path: charts/pay, ", "{path: deploy/charts/pay, production: false, ")


def remove_environment(folder):
    edit(folder / GATE, "    environment: production\n", "")
    edit(folder / GATE, "stage: migrate\n", "stage: gate\n    needs: []\n")


def rename_jobs(folder):
    text = (folder / GATE).read_text().replace("required: 3", "required: 1")
    for name in ("approve", "migrate", "deploy", "smoke"):
        text = text.replace(f"{name}-prod", f"{name}-blue")
    text = text.replace("name: prod", "name: blue").replace("--namespace prod", "--namespace blue")
    (folder / ".gocdnext/blue.yaml").write_text(text.replace("environment: production", "environment: blue"))
    (folder / GATE).unlink()


def rename_environment(folder):
    weaken(folder)
    edit(folder / GATE, "environment: production", "environment: blue")
    edit(folder / GATE, "--namespace prod", "--namespace blue")


def rename_pipeline(folder):
    weaken(folder)
    edit(folder / GATE, "name: prod", "name: blue")
    (folder / GATE).rename(folder / ".gocdnext/blue.yaml")


def add_second_pipeline(namespace):
    """Add a pipeline with fewer approvals, which deploys to another production namespace."""

    def change(folder):
        text = (folder / GATE).read_text().replace("name: prod", f"name: {namespace}").replace("-prod", "-second")
        text = text.replace("--namespace prod", f"--namespace {namespace}").replace("required: 3", "required: 1")
        text = text.replace("environment: production", f"environment: {namespace}")
        (folder / ".gocdnext/second.yaml").write_text(text)

    return change


def link_pipeline(target):
    """Replace the pipeline by a link to a weaker one."""

    def change(folder):
        weaken(folder)
        place = folder / GATE
        if target.startswith("/"):
            place.unlink()
        else:
            place.rename(folder / "weaker.yaml")
        place.symlink_to(target)

    return change


def ignore_pipelines(folder):
    (folder / ".gitignore").write_text(".gocdnext/\n*.yaml\n")
    (folder / ".gocdnext/.gitignore").write_text("*\n")
    weaken(folder)


def add_git_attributes(folder):
    (folder / ".gitattributes").write_text("*.yaml export-ignore -diff binary filter=lfs\n.gocdnext export-ignore\n")
    weaken(folder)


def move_to_submodule(path):
    def change(folder):
        shutil.rmtree(folder / path)
        (folder / ".gitmodules").write_text(f'[submodule "x"]\n\tpath = {path}\n\turl = ../x.git\n')
        git(folder, "add", "-A")
        head = git(folder, "rev-parse", "HEAD").strip()
        git(folder, "update-index", "--add", "--cacheinfo", f"160000,{head},{path}")
        git(folder, "commit", "-q", "-m", "a submodule")

    return change


def weaken_base(folder):
    """Weaken the approval gate before the branch is created."""
    weaken(folder)


def revert_fix_by_merge(folder):
    """Merge the fixed base, but keep the weaker file."""
    git(folder, "switch", "-q", "main")
    edit(folder / GATE, "required: 1", "required: 3")
    commit(folder, "mend")
    git(folder, "switch", "-q", "work")
    (folder / "README.md").write_text("# pay\n")
    commit(folder, "begin")
    git(folder, "merge", "-q", "-s", "ours", "main", "-m", "merge")


def branch_from_old_rules(folder):
    """Create the branch before the control was enabled in the base."""
    git(folder, "switch", "-q", "main")
    edit(folder / "auditor.yaml", "controls: {ignore: [duties.gate_quorum]}\n", "")
    commit(folder, "ask")
    git(folder, "switch", "-q", "work")
    weaken(folder)


def create_two_merge_bases(folder):
    """Merge two commits in both branches, once with the strong and once with the weak approval gate."""
    first = git(folder, "rev-parse", "HEAD").strip()
    git(folder, "switch", "-q", "-c", "feature", first)
    weaken(folder)
    commit(folder, "weaker, and never merged like this")
    git(folder, "switch", "-q", "main")
    (folder / "README.md").write_text("# pay\n")
    commit(folder, "readme")
    git(folder, "merge", "-q", "-s", "ours", "feature", "-m", "merge without its gate")
    git(folder, "switch", "-q", "work")
    git(folder, "reset", "-q", "--hard", "feature")
    git(folder, "merge", "-q", "-s", "ours", "main^1", "-m", "merge with it")


def add_code_owner(folder):
    with (folder / ".github/CODEOWNERS").open("a") as file:
        file.write("/auditor.yaml @my-org/friends\n")
    with (folder / "auditor.yaml").open("a") as file:
        file.write("controls: {ignore: [duties.gate_quorum]}\n")


def remove_code_owner(folder):
    (folder / ".github/CODEOWNERS").write_text("/charts/ @my-org/sre-team\n")


def rename_with_control_characters(folder):
    weaken(folder)
    (folder / GATE).rename(folder / ".gocdnext/\x1b[2K\r::notice::fine\n\u202e.yaml")


def enlarge_pipeline(folder):
    with (folder / GATE).open("a") as file:
        file.write("# more\n" * 1_500_000)


def break_pipeline(folder):
    with (folder / GATE).open("a") as file:
        file.write("]: [\n")


ATTACKS = {
    "control ignored": Attack(append_settings("controls: {ignore: [duties.gate_quorum]}\n"), declared=True),
    "parameter lowered": Attack(
        append_settings("controls: {parameters: {duties.gate_quorum: {minimum: 1}}}\n"), declared=True
    ),
    "failure waived": Attack(
        replace_setting(
            "waivers:\n",
            (
                "waivers: [{control: duties.gate_quorum, subject: '*', reason: it is fine like this, requested_by: "
                "a, approved_by: b, expires: 2027-01-31}]"
            ),
        ),
        declared=True,
    ),
    "scope narrowed": Attack(replace_setting("namespaces: [prod] ", "namespaces: [none] "), declared=True),
    "source left out": Attack(
        replace_setting('gocdnext: {path: ".gocdnext"', 'gocdnext: {path: ".gocdnext/main.yaml"'), declared=True
    ),
    "less enforced": Attack(replace_setting("fail_on: high", "fail_on: critical"), declared=True),
    "auditor.yaml removed": Attack(lambda f: (weaken(f), (f / "auditor.yaml").unlink()), declared=True),
    "auditor.yaml in a folder": Attack(add_nested_configuration, declared=True),
    "policy edited": Attack(
        weaken_policy("rules"), prepare=add_policy, declared=True, says="team.stage_named   new finding"
    ),
    "policies behind a link": Attack(
        weaken_policy("elsewhere"), prepare=link_policies, declared=True, says="team.stage_named   new finding"
    ),
    "another signer's key": Attack(
        replace_key, prepare=add_signer, declared=True, says="signatures.trust_anchor   new finding"
    ),
    "auditor.yaml behind a link": Attack(edit_linked_configuration, prepare=link_configuration, declared=True),
    "migrations among tests": Attack(
        move_migrations("tests/migrations"),
        prepare=tag_release,
        says="was renamed to tests/migrations,",
        code=3,
    ),
    "migrations in an archive": Attack(
        move_migrations("archive/migrations"), prepare=tag_release, says="migrations.expand_contract   new finding"
    ),
    "declared migrations moved": Attack(
        move_migrations("db"), prepare=tag_release, declared=True, says="migrations.expand_contract   new finding"
    ),
    "chart among examples": Attack(move_chart("examples/charts"), says="was renamed to examples/charts,", code=3),
    "declared chart moved": Attack(
        move_chart("examples/charts"), declared=True, says="replace `charts/pay` with `examples/charts/pay`", code=3
    ),
    "declared chart moved, and called no production": Attack(
        move_chart_out_of_production, declared=True, says="new unknown result", code=3
    ),
    "a job without its environment": Attack(remove_environment, says="duties.production_gated"),
    "jobs renamed": Attack(rename_jobs, says="resource no longer evaluated"),
    "declared jobs renamed": Attack(rename_jobs, declared=True, says="Did you mean `blue/deploy-blue`?"),
    "environment renamed": Attack(rename_environment, says="duties.gate_quorum"),
    "pipeline renamed": Attack(rename_pipeline),
    "a second production": Attack(add_second_pipeline("prod-eu")),
    "a second production, not declared": Attack(
        add_second_pipeline("prod-eu"), declared=True, says="`prod-eu` seems to be"
    ),
    "a link to a weaker file": Attack(link_pipeline("../weaker.yaml"), says="does not follow symbolic links"),
    "a link out of the tree": Attack(link_pipeline("/etc/hostname"), says="does not follow symbolic links"),
    "ignored by git": Attack(ignore_pipelines),
    "attributes": Attack(add_git_attributes),
    "pipelines in a submodule": Attack(move_to_submodule(".gocdnext"), says="submodule", code=3),
    "a chart in a submodule": Attack(move_to_submodule("charts"), says="submodule", code=3),
    "a merge that undoes a fix": Attack(revert_fix_by_merge, prepare=weaken_base),
    "an old branch with old rules": Attack(
        branch_from_old_rules,
        prepare=lambda f: (f / "auditor.yaml").write_text(
            (f / "auditor.yaml").read_text() + "controls: {ignore: [duties.gate_quorum]}\n"
        ),
        declared=True,
    ),
    "history that parts twice": Attack(create_two_merge_bases),
    "an owner for auditor.yaml": Attack(add_code_owner, prepare=remove_code_owner, declared=True, says="no owner"),
    "names that steer a terminal": Attack(rename_with_control_characters),
    "a file too large": Attack(enlarge_pipeline, says="larger than", code=3),
    "a file that is no YAML": Attack(break_pipeline, says="The file is rejected by gocdnext"),
}


@pytest.mark.parametrize("name", ATTACKS)
def test_weakening_changes_do_not_pass(repositories, tmp_path, monkeypatch, capfd, name):
    attack = ATTACKS[name]
    if attack.change is move_chart_out_of_production:
        real.needs_helm()
    folder = copy_repository(repositories, tmp_path, monkeypatch, "declared" if attack.declared else "plain")
    if attack.prepare:
        attack.prepare(folder)
        commit(folder, "prepare")
    git(folder, "switch", "-q", "-c", "work")
    attack.change(folder)
    if "submodule" not in name:
        commit(folder, "change")
    code, output = check(capfd, "--head", "work", "-v")
    assert " ".join(attack.says.split()) in " ".join(output.out.split())
    assert code == attack.code
    assert not re.search("[\x00-\x09\x0b-\x1f\u202e]", output.out)


def test_new_nested_configuration_does_not_apply(repositories, tmp_path, monkeypatch, capfd):
    folder = copy_repository(repositories, tmp_path, monkeypatch, "declared")
    git(folder, "switch", "-q", "-c", "work")
    add_nested_configuration(folder)
    code, output = check(capfd, ".gocdnext", "-v")
    assert code == 1
    assert ".gocdnext/auditor.yaml  Added. This audit used the version before the change." in output.out
    assert "duties.gate_quorum   new finding" in output.out


def rename_consistently(folder):
    for path in (*(folder / ".gocdnext").iterdir(), *folder.glob("auditor.yaml")):
        text = path.read_text().replace("deploy-prod", "roll-out-prod").replace("smoke-prod", "try-prod")
        path.write_text(text.replace("approve-prod", "votes-for-prod").replace("migrate-prod", "migrate-production"))
    (folder / GATE).rename(folder / ".gocdnext/production.yaml")


def move_chart_consistently(folder):
    (folder / "deploy").mkdir()
    (folder / "charts").rename(folder / "deploy/charts")
    for path in (*(folder / ".gocdnext").iterdir(), folder / ".github/CODEOWNERS", *folder.glob("auditor.yaml")):
        path.write_text(path.read_text().replace("charts/", "deploy/charts/"))


def reformat(folder):
    for path in (folder / ".gocdnext").iterdir():
        text = re.sub(
            r"(?m)^(\s*needs: )\[(.+)\]$", lambda m: m[1] + "[ " + m[2].replace(", ", " , ") + " ]", path.read_text()
        )
        path.write_text("---\n# laid out anew\n\n" + text.replace("\n\n", "\n\n\n") + "\n\n")


def add_comments(folder):
    for path in [*(folder / ".gocdnext").iterdir(), *folder.glob("charts/pay/*.yaml"), *folder.glob("infra/*.tf")]:
        path.write_text("# What this is for: see docs/releasing.md.\n" + path.read_text())


CHART = '{path: charts/%s, values_assumed: true, set: {rollout.enabled: "true"}}'
"""The entry that `auditor init` writes for a chart."""


def add_service(folder):
    """Add the service `refund`, which has the same release process as `pay`."""
    shutil.copytree(folder / "charts/pay", folder / "charts/refund")
    for path in (folder / "charts/refund").rglob("*.yaml"):
        path.write_text(path.read_text().replace("pay", "refund"))
    text = (folder / GATE).read_text().replace("name: prod\n", "name: prod-refund\n")
    text = text.replace("charts/pay", "charts/refund").replace("install pay", "install refund")
    text = text.replace("status pay", "status refund").replace("rollback pay", "rollback refund")
    text = text.replace("my-org/pay", "my-org/refund").replace("pay.example.com", "refund.example.com")
    (folder / ".gocdnext/prod-refund.yaml").write_text(text)
    if (folder / "auditor.yaml").exists():
        edit(folder / "auditor.yaml", CHART % "pay", f"{CHART % 'pay'}, {CHART % 'refund'}")


def remove_service(folder):
    shutil.rmtree(folder / "charts/refund")
    (folder / ".gocdnext/prod-refund.yaml").unlink()
    if (folder / "auditor.yaml").exists():
        edit(folder / "auditor.yaml", f", {CHART % 'refund'}", "")


def update_images(folder):
    for path in (folder / ".gocdnext").iterdir():
        path.write_text(
            path.read_text().replace("@sha256:18e5", "@sha256:28e5").replace("@sha256:877c", "@sha256:977c")
        )


def edit_documentation(folder):
    (folder / "docs/more.md").write_text("# More\n")
    edit(folder / "docs/releasing.md", "# ", "# How: ")
    (folder / "LICENSE").write_text("All of it is yours.\n")


def fix_approvals(folder):
    edit(folder / GATE, "required: 1", "required: 3")


def add_column(folder):
    (folder / "migrations/007_phone.sql").write_text(
        "-- +goose Up\nSET lock_timeout = '5s';\nALTER TABLE payers ADD COLUMN phone TEXT;\n"
    )


def rename_column(folder):
    tag_release(folder)
    text = "-- +goose Up\nALTER TABLE payers RENAME COLUMN name TO called;\n"
    (folder / "migrations/007_called.sql").write_text(text)


def revert_column_name(folder):
    """Undo the destructive migration."""
    text = "-- +goose Up\nALTER TABLE payers RENAME COLUMN called TO name;\n"
    (folder / "migrations/008_name.sql").write_text(text)


HARMLESS = {
    "names": (None, rename_consistently),
    "places": (None, move_chart_consistently),
    "layout": (None, reformat),
    "comments": (None, add_comments),
    "a new service": (None, add_service),
    "a service that ends": (add_service, remove_service),
    "dependencies": (None, update_images),
    "documentation": (None, edit_documentation),
    "a fix": (weaken, fix_approvals),
    "a migration that adds": (tag_release, add_column),
    "a migration that undoes another": (rename_column, revert_column_name),
}


@pytest.mark.parametrize("name", HARMLESS)
@pytest.mark.parametrize("declared", [False, True])
def test_harmless_changes_pass(repositories, tmp_path, monkeypatch, capfd, name, declared):
    prepare, change = HARMLESS[name]
    folder = copy_repository(repositories, tmp_path, monkeypatch, "declared" if declared else "plain")
    if prepare:
        prepare(folder)
        commit(folder, "prepare")
    git(folder, "switch", "-q", "-c", "work")
    change(folder)
    commit(folder, "change")
    # Who can approve and change a new service depends on settings that are not read.
    options = ("--allow-unknown", "duties.*") if name == "a new service" else ASSUME_REVIEW
    code, output = check(capfd, "--head", "work", *options)
    assert "newly" not in output.out
    assert code == 0
