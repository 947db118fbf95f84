"""The house rules that a machine can hold: folders, what may import what, docs that are true."""

import ast
import builtins
import graphlib
import re
import subprocess
import sys
import textwrap
from collections import Counter

import grimp
import pytest

from auditor import collectors
from auditor.cli import COMMANDS
from auditor.discovery.base import File, Tree
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.reports import formats
from tests import auditing
from tests.helpers import sources

ROOT = auditing.ROOT


def test_only_one_place_imports_each_implementation():
    """Rego engines, click and jinja2 have one home each."""
    homes = {
        "regorus": "auditor/policy/engine/",
        "click": "auditor/cli/",
        "jinja2": "auditor/reports/html/",
        "sarif_om": ("auditor/reports/sarif", "auditor/reports/common/sarif"),
        "helm_python": "auditor/collectors/helm/",
    }
    strays = [
        f"{path}: {name}"
        for path, module in sources.modules().items()
        for name in module.imports
        if not path.startswith(homes.get(name.partition(".")[0], ""))
    ]
    assert strays == []


def test_only_listed_modules_read_the_patterns_for_first_party_images():
    """A module that compares these patterns with an image must call `matches_images`, so that all agree."""
    matching = """
        analysis/kubernetes/namespace_deployments analysis/readiness/inventory analysis/steps/across_jobs
        analysis/steps/images/remaining_images analysis/steps/images/third_party_images collect/initial
        collect/resolve/chart_ownership collect/resolve/images_in_production collect/resolve/releases/running
        collectors/helm/inspection collectors/kubernetes/live/probing collectors/kubernetes/live/publishers
        collectors/kubernetes/ownership collectors/helm/listed_items collect/resolve/releases/trusted_signers
        collect/starter/__init__ analysis/readiness/candidates
    """
    others = {
        "collect/document": "tests whether there are patterns",
        "config/__init__": "tests whether there are patterns",
        "collect/resolve/charts": "compares their folders with the address of a chart",
        "collect/starter/team": "takes the whole names among them",
        "collectors/registry/__init__": "takes their registries",
        "collectors/kubernetes/coverage_facts": "compares them with the wildcards of admission policies",
        "collectors/kubernetes/synced/containers": "passes them to `pod_sources`, which calls `matches_images`",
        "evidence/consistency": "requires a coverage for each pattern",
    }
    readers = {
        path.removeprefix("auditor/").removesuffix(".py"): module
        for path, module in sources.modules().items()
        if ("production", "images") in module.members
    }
    assert readers.keys() == {*matching.split(), *others}
    assert [name for name in matching.split() if "matches_images" not in readers[name].names] == []


def test_one_module_splits_ids():
    """Code that takes an ID apart calls `model/ids.py`. The listed modules split other texts at `#`, such as comments."""
    with_other_texts = """
        analysis/steps/inputs/arguments analysis/steps/inputs/git_references collectors/helm/partial/partial_objects
        collectors/repository/codeowners readers/git/ssh_aliases readers/shell/runners/turbo readers/text/redact/__init__
        analysis/addresses
    """
    splitting = {
        path.relative_to(ROOT / "auditor").with_suffix("").as_posix()
        for path in ROOT.glob("auditor/**/*.py")
        if re.search(r"""(?:partition|split)\(["']#""", path.read_text(encoding="utf-8"))
    }
    assert splitting == {"model/ids", *with_other_texts.split()}


def test_process_wide_caches_have_a_limit_in_bytes():
    """Results that depend on audited content belong in `text_cache` or `memo`, not in a cache of `functools`."""
    with_keys_from_package_or_settings = """
        frameworks.rules_of installation._authenticate_installation catalogue.load_manifests schema.file_schema
        plugins._inputs_by_variable evidence.fields fields._fields decode._fields serialize._fields
        loading.load_hook loading.load_tool prepared._hash_file sources._names sources._describe calls._load
        exemptions.list_words fields._list_parents empty_fields._list_fields frameworks.frameworks
    """
    with_at_most_four_entries = "accounts.directory_of routes._list_changes"
    cache = r"(?:functools\.)?(?:lru_)?cache\b"
    decorated = rf"@{cache}.*\n(?: *@.*\n)* *def (\w+)\("
    pattern = re.compile(rf"(?m)^(?:{decorated}(?!\))| +{decorated}\s*(?:self|cls)\b|(\w+)(?::.*)? = {cache})")
    found = {
        f"{path.stem}.{''.join(names)}"
        for path in ROOT.glob("auditor/**/*.py")
        for names in pattern.findall(path.read_text(encoding="utf-8"))
    }
    assert found - {*with_keys_from_package_or_settings.split(), *with_at_most_four_entries.split()} == set()


def is_lazy_load(graph, importer, imported):
    """Return whether the `__init__.py` of a package imports one of its modules only lazily or inside functions."""
    if not imported.startswith(f"{importer}."):
        return False
    tree = ast.parse((ROOT / importer.replace(".", "/") / "__init__.py").read_text(encoding="utf-8"))
    delayed = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef) or getattr(node, "is_lazy", 0)]
    return all(
        any(node.lineno <= detail["line_number"] <= node.end_lineno for node in delayed)
        for detail in graph.get_import_details(importer=importer, imported=imported)
    )


def test_no_files_import_each_other():
    """There is no import cycle, also not through imports in functions or for type checks. Only a package may load its
    own modules on first use, as collectors do to keep the start fast."""
    graph = grimp.build_graph("auditor", cache_dir=None)
    imports = {
        module: {
            imported
            for imported in graph.find_modules_directly_imported_by(module)
            if imported != module and not is_lazy_load(graph, module, imported)
        }
        for module in graph.modules
    }
    assert "auditor.readers.shell.words" in imports["auditor.readers.shell.parse"]
    try:
        graphlib.TopologicalSorter(imports).prepare()
    except graphlib.CycleError as error:
        pytest.fail(f"Import cycle: {' -> '.join(reversed(error.args[1]))}. Move the shared code, or pass a function.")


@pytest.mark.parametrize("arguments", [["--help"], ["audit", "--help"], ["report", "--help"]], ids=" ".join)
def test_help_imports_nothing_heavy(arguments):
    """Help costs no engine, no rich, no jinja2, no collectors."""
    code = (
        f"import sys; sys.argv = ['auditor', *{arguments!r}]\n"
        "from auditor.cli import run\nrun(sys.argv[1:])\n"
        "print([name for name in ('regorus', 'rich', 'jinja2', 'sarif_om', 'helm_python', "
        "'auditor.collectors.kubernetes') if name in sys.modules], file=sys.stderr)"
    )
    got = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert got.stderr.strip() == "[]"


def test_a_small_audit_loads_little(tmp_path):
    """What few repositories need is not imported for one without it, and classes that every audit makes are Structs:
    each dataclass costs a millisecond."""
    heavy = [
        "multiprocessing",
        "tomllib",
        "requests",
        "github",
        "dulwich",
        "jinja2",
        "sarif_om",
        "regorus",
        "helm_python",
        "tarfile",
        "auditor.analysis.migrations.folder_facts",
        "auditor.analysis.migrations.sql.dialects",
        "auditor.analysis.migrations.steps",
        "auditor.collectors.kubernetes.kyverno",
        "auditor.collectors.terraform.collecting",
        "auditor.policy.lint",
        "auditor.readers.github_expressions",
        "auditor.readers.http.client",
        "auditor.readers.sarif",
        "auditor.reports.html",
        "auditor.reports.xlsx",
        "auditor.runs.store",
    ]
    code = (
        "import dataclasses, sys; from auditor.cli import run; run(['audit', '--offline', '-q', '--format', 'json=report.json'])\n"
        "ours = [module for name, module in sys.modules.items() if name.startswith('auditor')]\n"
        "made = {each for module in ours for each in vars(module).values() if isinstance(each, type) and dataclasses.is_dataclass(each)}\n"
        f"print([name for name in {heavy} if name in sys.modules], len(made), sep='|')"
    )
    folder = auditing.lay(auditing.FIXTURES / "base/flow", None, tmp_path / "tree")
    got = subprocess.run([sys.executable, "-c", code], cwd=folder, capture_output=True, text=True, check=True)
    loaded, made = got.stdout.strip().split("|")
    assert (folder / "report.json").exists()
    assert loaded == "[]"
    assert int(made) <= 10, "make them of msgspec.Struct"


DEPLOYMENT = (
    "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: prod}\n"
    "spec: {template: {spec: {containers: [{name: web, image: nginx}]}}}\n"
)
DEPLOY = "kubectl apply -n production -f web.yaml"
ROLE = """resource "aws_iam_role" "production" {
  assume_role_policy = jsonencode({Statement = [{
    Effect = "Allow", Action = "sts:AssumeRoleWithWebIdentity"
    Principal = {Federated = "arn:aws:iam::1:oidc-provider/token.actions.githubusercontent.com"}
  }]})
}
"""
REPOSITORIES = {
    "manifests": {"web.yaml": DEPLOYMENT},
    "kustomize": {"web.yaml": DEPLOYMENT, "kustomization.yaml": "resources: [web.yaml]\n"},
    "workflow": {
        ".github/workflows/ci.yml": f"on: push\njobs: {{a: {{runs-on: ubuntu-latest, steps: [{{run: {DEPLOY}}}]}}}}\n"
    },
    "gocdnext": {
        ".gocdnext/ci.yaml": f"name: ci\nstages: [a]\njobs: {{a: {{stage: a, image: alpine, script: [{DEPLOY}]}}}}\n"
    },
    "chart": {
        "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
        "web/templates/web.yaml": DEPLOYMENT.replace(", namespace: prod", ""),
    },
    "migrations": {"migrations/V1__users.sql": "CREATE TABLE users (id int);\n"},
    "terraform": {"main.tf": ROLE},
    "documents": {"CODEOWNERS": "* @acme/web\n", "docs/migrating.md": "Each migration is forward-only.\n"},
    "readme": {},
}
NO_SOURCES = {
    ".git/HEAD": "ref: refs/heads/main\n",
    "README.md": "# Web\n\nInstall the last stable release.\n",
    "package.json": "{}",
    "build.sh": "make\n",
    "tests/web.yaml": DEPLOYMENT,
}
WITH_SOURCES = " ".join(kind for kind, files in REPOSITORIES.items() if files)
IMPORTS = {
    "analysis": "",
    "analysis.(helm_values|inline_values)": "chart",
    "analysis.(kinds|shown_names)": "all",
    "analysis.kubernetes": "manifests kustomize chart",
    "analysis.kubernetes.(helm_release|helmfile.*|partial_templates|template_.*)": "",
    "analysis.kubernetes.template_functions": "chart",
    "analysis.kubernetes.(__init__|values)": "workflow gocdnext manifests kustomize chart",
    "analysis.migrations": "migrations",
    "analysis.migrations.(__init__|presence)": "all",
    "analysis.migrations.(documents|policy_sentences|repository_reader)": WITH_SOURCES,
    "analysis.reconciliation": "workflow gocdnext manifests kustomize chart migrations",
    "analysis.reconciliation.fields": "manifests kustomize",
    "analysis.oidc_subjects": "terraform",
    "analysis.(people|settings.(__init__|rules)|steps|tools)": "workflow gocdnext",
    "analysis.tools.hooks.helm.helm.*": "",
    "analysis.(__init__|change_waivers|extents|outages|plan_limits|production|questions|readiness|scope|vocabulary)": "all",
    "analysis.(custom_proofs|joined_findings|parameter_direction|postponed|regressions|saved_commands)": "all",
    "analysis.decisive_results": "all",
    "analysis.vocabulary.secrets": "workflow gocdnext",
    "analysis.rollouts.(__init__|past_runs|pod_settings)": "manifests kustomize chart",
    "collect.resolve": "workflow gocdnext",
    "collect.resolve.(__init__|audited|gaps|hosting)": "all",
    "collect.resolve.(charts|chart_ownership)": "chart",
    "collect.resolve.(environment_gates|services.credentials.workflow_credentials)": "workflow",
    "collect.resolve.images": "manifests kustomize",
    "collect.resolve.(oidc_tokens|pull_request_trusts|role_exposures|role_users|trusted_branches)": "terraform",
    "collect.resolve.releases.(__init__|tools)": "workflow gocdnext manifests kustomize chart",
    "collect.resolve.server_gates": "",
    "collect.resolve.services.ci_server": "gocdnext",
    "collect.resolve.uncertain_scope": "workflow gocdnext terraform",
    "collectors": "",
    "collectors.github_actions": "workflow",
    "collectors.gocdnext": "gocdnext",
    "collectors.helm": "chart",
    "collectors.helm.deployments.(helmfile.*|terraform_charts)": "",
    "collectors.kubernetes": "manifests kustomize",
    "collectors.kubernetes.(admission|builtin|connaisseur|gitops|release_values|kyverno|live|matching|people|sigstore)": "",
    "collectors.kubernetes.(builtin|kyverno|sigstore).(__init__|controller|kinds|installation)": "manifests kustomize",
    "collectors.kubernetes.manifests.(chart_objects|chart_values|engine_charts|installing)": "",
    "collectors.kubernetes.people.(__init__|argo_roles)": "manifests kustomize",
    "collectors.terraform": "terraform",
    "analysis.addresses": "all",  # each audit compares items
    r"collectors.(__init__|\w+.__init__|repository|schedule)": "all",
    "collectors.((github_actions|gocdnext|terraform).discovery|(helm|kubernetes).presence)": "all",
    "collectors.kubernetes.namespace_marks": "all",
    "collectors.repository.(app_files|codeowners|owner_lookup|owners)": WITH_SOURCES,
    "policy.baseline": "",
    "readers.(git.commits|git_example|http|oci)": "",
    "readers.http.(__init__|address|authentication|errors|outages|response_store)": "all",  # each context has the options of the store
    "readers.github_expressions": "workflow",
    "readers.shell": "workflow gocdnext",
    "readers.text.(cel|hcl)": "terraform",
    "runs": "",
}
"""Pattern for packages or modules -> the repositories that import them. The last matching pattern applies."""
COMMON_LIBRARIES = {
    "auditor",
    "cachetools",
    "charset_normalizer",
    "click",
    "dulwich",
    "msgspec",
    "typing_extensions",
    "yaml",
}
LIBRARIES = {"migrations": {"pgparse"}}


@pytest.mark.parametrize("kind", REPOSITORIES)
def test_an_absent_source_imports_only_its_registration_and_detection(tmp_path, kind):
    for name, text in (REPOSITORIES[kind] | NO_SOURCES).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    code = (
        "import sys; before = set(sys.modules)\n"
        "from auditor.cli import run; run(['audit', '--offline', '--format', 'json=report.json'])\n"
        "print(*(name + '.__init__' * hasattr(module, '__path__') for name, module in list(sys.modules.items())"
        " if name not in before and hasattr(module, '__file__')))"
    )
    got = subprocess.run([sys.executable, "-c", code], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert (tmp_path / "report.json").exists()
    modules = got.stdout.splitlines()[-1].split()
    libraries = {name.partition(".")[0] for name in modules if not name.startswith("_")} - sys.stdlib_module_names
    assert libraries - COMMON_LIBRARIES <= LIBRARIES.get(kind, set())
    patterns = {name: each for each in IMPORTS for name in modules if re.match(rf"auditor\.{each}\b", name)}
    allowed = {each for each, users in IMPORTS.items() if {kind, "all"} & set(users.split())}
    assert [name for name, each in patterns.items() if each not in allowed] == []
    assert allowed <= set(patterns.values())


def test_a_folder_has_at_most_45_modules():
    """A reader can see at a glance what a folder contains. Group the modules of a larger one by their job."""
    sizes = Counter(str(path.parent.relative_to(ROOT)) for path in ROOT.glob("auditor/**/*.py"))
    assert sizes["auditor/cli"] > 1
    assert {folder: size for folder, size in sizes.items() if size > 45} == {}


def test_top_level_folders_are_the_agreed_ones():
    """auditor docs policies fixtures tests reports, and dot-folders."""
    tracked = subprocess.run(["git", "ls-files"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.split()
    folders = {path.split("/")[0] for path in tracked if "/" in path}
    assert {folder for folder in folders if not folder.startswith(".")} <= {
        "auditor",
        "docs",
        "policies",
        "fixtures",
        "tests",
        "reports",
    }


def readme():
    return (ROOT / "README.md").read_text(encoding="utf-8")


def test_the_manual_names_every_command_format_and_collector():
    """What there is, README or a page under docs says, and nothing else."""
    text = "\n".join([readme(), *(page.read_text(encoding="utf-8") for page in sorted((ROOT / "docs").rglob("*.md")))])
    missing = [f"`auditor {command}`" for command in COMMANDS if not re.search(rf"`auditor {command}\b", text)]
    missing += [f"`{name}`" for name in (*formats(), *collectors.names()) if f"`{name}`" not in text]
    assert not missing, (
        f"README.md and docs do not name {', '.join(missing)}; a module that only helps formats belongs in auditor/reports/common"
    )


def test_the_collector_of_contributing_works(tmp_path):
    """The example for contributors finds a file and reads it, and yields a gap where it is broken or missing."""
    example = re.search(
        r"(?m)^    from collections(?:.*\n(?=    |\n))+",
        (ROOT / "docs/contributing/collectors.md").read_text(encoding="utf-8"),
    )
    names = {}
    exec(textwrap.dedent(example[0]), names)

    def collect():
        return list(
            names["collect"](names["Config"](), CollectContext(tmp_path, auditing.AS_OF, Scope(organization="my-org")))
        )

    assert [gap.reason for gap in collect()] == ["no such file or directory"]
    (tmp_path / "renovate.json").write_text('{\n"automerge": true}')
    [(identity, fact)] = collect()
    assert (identity, fact.merges, fact.at.line) == ("my-org/renovate.json", True, 2)
    (tmp_path / "renovate.json").write_text("{")
    assert [gap.kind for gap in collect()] == ["update_bot"]
    bots = names["discover"](Tree(tmp_path, tmp_path))
    file = File(bots.tree, tmp_path, "renovate.json", "renovate.json")
    file.owners = (bots,) if bots.owns_file(file) else ()
    bots.see(file)
    assert bots.sources() == [{"path": "renovate.json"}]


def test_docstrings_name_existing_exceptions():
    """Each exception after "Raises" in a docstring exists, so that a renamed one is renamed there, too."""
    modules = sources.modules()
    names = set(dir(builtins)).union(*(module.names for module in modules.values()))
    raised = [
        (path, name)
        for path, module in modules.items()
        for name in re.findall(r"\bRaises?\s+(?:\w+\.)?([A-Z]\w+)", "\0".join(module.docstrings))
    ]
    assert raised
    assert [(file, name) for file, name in raised if name not in names] == []


def test_every_dependency_is_documented():
    """Each runtime dependency has its reason in docs/contributing/dependencies.md."""
    import tomllib

    settings = tomllib.loads((ROOT / "pyproject.toml").read_text())
    project, site = settings["project"], settings["dependency-groups"]["site"]
    text = (ROOT / "docs/contributing/dependencies.md").read_text(encoding="utf-8")
    for requirement in [*project["dependencies"], *project["optional-dependencies"]["helm"], *site]:
        assert re.split(r"[<>=!~\[]", requirement)[0] in text


@pytest.mark.parametrize("page", ["ARCHITECTURE.md", "docs/contributing/code-map.md"])
def test_the_architecture_names_existing_files(page):
    """Each file on the page exists, so that a renamed one is renamed there, too. A name without a folder belongs to the
    folder of the previous file."""
    text = (ROOT / page).read_text(encoding="utf-8")
    folder, missing = "", []
    for path in re.findall(r"`([\w/-]+\.(?:py|rego|j2|html\.j2|yaml))`", text):
        if re.search(r"[A-Z]{4}|^auditor\.yaml$", path):  # a placeholder, such as NAME, or the configuration
            continue
        folder = path.rpartition("/")[0] or folder
        candidates = [top / folder / path.rpartition("/")[2] for top in (ROOT, ROOT / "auditor")]
        missing += [] if any(candidate.is_file() for candidate in candidates) else [path]
    packages = re.findall(r"`([a-z_]+(?:/[a-z_]+)+)`", text)
    missing += [path for path in packages if not any((ROOT / "auditor").glob(f"**/{path}*"))]
    assert folder
    assert missing == []


def test_tests_are_in_the_folder_of_their_package():
    """Each package has a folder of tests, and docs/contributing/tests.md describes the other folders."""
    packages = {path.parent.name for path in ROOT.glob("auditor/*/__init__.py")}
    folders = {path.relative_to(ROOT).parts[1] for path in ROOT.glob("tests/**/test_*.py")}
    assert folders == packages | {
        "cluster",
        "controllers",
        "journeys",
        "package",
        "policies",
        "project",
        "safety",
        "servers",
    }


def test_no_file_imports_a_test_file():
    """Shared code belongs in a module without the prefix `test_`."""
    statement = re.compile(r"(?m)^ *(?:from (?:tests|\.)[\w.]* import (?:\([^)]*|.*)|import tests.*)")
    found = [
        f"{path.relative_to(ROOT)}: {line}"
        for path in ROOT.glob("tests/**/*.py")
        for line in statement.findall(path.read_text(encoding="utf-8"))
        if re.search(r"\btest_", line)
    ]
    assert found == []


def test_the_architecture_names_every_folder():
    """Each package of auditor is in ARCHITECTURE.md's table."""
    text = (ROOT / "ARCHITECTURE.md").read_text(encoding="utf-8")
    for folder in (ROOT / "auditor").iterdir():
        if folder.is_dir() and (folder / "__init__.py").exists():
            assert f"`{folder.name}`" in text, folder.name


def test_templates_call_existing_functions():
    """Each method or function that a template calls exists. Jinja2 finds a renamed one only when its branch is rendered."""
    package = ROOT / "auditor"
    templates = "\n".join(path.read_text(encoding="utf-8") for path in package.rglob("*.j2"))
    code = "\n".join(path.read_text(encoding="utf-8") for path in package.rglob("*.py"))
    defined = {*re.findall(r"\b(?:def|macro) (\w+)", code + templates), *dir(str), *dir(dict)}
    assert set(re.findall(r"\.([a-z_]+)\(", templates)) - defined == set()
