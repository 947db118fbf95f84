"""Find files that deploy something, but that `auditor` does not read. Reports list them, so that readers do not assume
that they were evaluated."""

import re
from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.vocabulary.stages import names_production
from auditor.discovery.base import ARCHIVES, NOT_LIVE
from auditor.readers.folders import is_in_dependencies, walk_names
from auditor.readers.git.placeholders import mark_search
from auditor.readers.text import files
from auditor.readers.text.globs import matches_pieces
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.unchanged_folder import ListedFile

COMPOSE = "Docker Compose"
_NAMES = {
    "helmfile": ("helmfile.yaml", "helmfile.yml", "helmfile.yaml.gotmpl", "helmfile.d/*.yaml*", "helmfile.d/*.yml*"),
    "Generated Helm charts": (
        "Chart.yaml.in",
        "Chart.yaml.j2",
        "Chart.yaml.template",
        "Chart.yaml.tmpl",
        "Chart.yaml.tpl",
    ),
    "Skaffold": ("skaffold*.yaml", "skaffold*.yml"),
    COMPOSE: ("*compose*.yaml", "*compose*.yml", "docker-stack*.yaml", "docker-stack*.yml"),
    "Nomad": ("*.nomad", "*.nomad.hcl", "*.nomad.json"),
    "Pulumi": ("Pulumi.yaml", "Pulumi.yml"),
    "AWS CDK": ("cdk.json",),
    "CDK for Terraform": ("cdktf.json",),
    "cdk8s": ("cdk8s.yaml",),
    "Serverless Framework": ("serverless.yml", "serverless.yaml", "serverless.ts", "serverless.js", "serverless.json"),
    "AWS Copilot": ("copilot/*/manifest.yml",),
    "AWS CodeDeploy": ("appspec.yml", "appspec.yaml"),
    "Google Cloud Deploy": ("clouddeploy*.yaml", "clouddeploy*.yml"),
    "Azure Bicep": ("*.bicep",),
    "Azure Developer CLI": ("azure.yaml",),
    "Rancher Fleet": ("fleet.yaml",),
    "werf": ("werf.yaml", "werf.yml"),
    "DevSpace": ("devspace.yaml",),
    "Kamal": ("config/deploy.yml", "config/deploy.*.yml"),
    "Capistrano": ("Capfile",),
    "Heroku": ("heroku.yml",),
    "Procfile": ("Procfile",),  # many platforms read this file
    "Fly.io": ("fly.toml", "fly.*.toml"),
    "Render": ("render.yaml",),
    "Vercel": ("vercel.json",),
    "Netlify": ("netlify.toml",),
    "Railway": ("railway.json", "railway.toml"),
}
"""Product -> the names of its files, with their folder if the name alone is not specific."""
_YAML, _HCL = frozenset({".yaml", ".yml", ".json"}), frozenset({".tf", ".tofu", ".hcl"})
_TEXTS = (
    (
        "OpenShift templates",
        _YAML,
        b"Template",
        (
            rb"""kind(?:(?<![^{,\s]kind)|(?<=["']kind)(?<![^{,\s]["']kind))"""  # a literal at the beginning is faster
            rb"""["']?\s*:\s*["']?Template["']?\s*(?:[,}#\n]|$)"""
        ),
    ),
    (
        "helmfile",
        _YAML,
        b"releases",
        (
            rb"releases(?<![^\n]releases)\s*:[ \t]*(?:#.*)?\n(?:[ \t]*(?:#.*)?\n){0,20}[ \t]*-[ \t]+(?:name|chart)\s*:.*\n"
            rb"(?:(?:[ \t#-].*)?\n)*?[ \t]+chart\s*:"
        ),
    ),
    (
        "Terraform deployments",
        _HCL,
        b"resource",
        (
            rb"""(?m)^\s*resource\s+"?(?:kubernetes_|helm_release|kubectl_manifest|nomad_job"""
            rb"|aws_ecs_(?:service|task_definition)|aws_lambda_function|aws_apprunner_service"
            rb"|google_cloud_run|google_cloudfunctions"
            rb"|azurerm_container_(?:app|group)|azurerm_(?:linux|windows)_(?:web|function)_app)"
        ),
    ),
    (
        "Terraform deployments",
        frozenset({".json"}),
        b'"resource"',
        rb'"(?:kubernetes_\w+|helm_release|kubectl_manifest)"\s*:',
    ),
    ("Nomad", _HCL, b"job", rb"""(?m)^job\s+"[^"]+"\s*\{"""),
    (
        "AWS CloudFormation",
        _YAML,
        b"AWS::",
        (
            rb"""Type["']?\s*:\s*["']?AWS::(?:Serverless::(?:Function|Application)"""
            rb"|ECS::(?:Service|TaskDefinition)|Lambda::Function|AppRunner::Service|EKS::)"
        ),
    ),
    ("Amazon ECS", frozenset({".json"}), b"containerDefinitions", rb'"containerDefinitions"\s*:'),
    ("Ansible", _YAML, b"kubernetes.core.", rb"(?m)^[\s-]*kubernetes\.core\.(?:k8s|helm)\s*:"),
    ("Ansible", _YAML, b"community.kubernetes.", rb"(?m)^[\s-]*community\.kubernetes\.(?:k8s|helm)\s*:"),
    ("Tanka", frozenset({".json"}), b"tanka.dev", rb'"apiVersion"\s*:\s*"tanka\.dev/'),
    ("KubeVela", _YAML, b"core.oam.dev", rb"(?m)^apiVersion:\s*[\"']?core\.oam\.dev/"),
    (
        "Google App Engine",
        _YAML,
        b"runtime:",
        (
            rb"(?m)\Aruntime:\s*\w+(?s:.*)"
            rb"^(?:entrypoint|handlers|service|env|instance_class|automatic_scaling)\s*:"
        ),
    ),
)
"""Product, suffixes, a text that each of its files contains, and the expression that identifies them."""
_PATTERNS = tuple((product, suffixes, text, re.compile(pattern)) for product, suffixes, text, pattern in _TEXTS)
_SUFFIXES = tuple(_YAML | _HCL)
_UNUSED_FOLDERS = NOT_LIVE | ARCHIVES
_OPENSHIFT = re.compile(rb"""apiVersion["']?\s*:\s*["']?(?:template\.openshift\.io/)?v1["']?\s*(?:[,}#\n]|$)""")
"""The API version of OpenShift templates. Other products have objects of the same kind."""
_ENDINGS = tuple({*_SUFFIXES, *(name.rpartition("*")[2] for names in _NAMES.values() for name in names)} - {""})
"""Endings of all files that a product can use, except those in `helmfile.d`."""
_MARKS = [(max(name.split("*"), key=len), product, name) for product, names in _NAMES.items() for name in names]
"""A part of each path that a pattern in `_NAMES` matches, the product and the pattern."""

PRODUCTS = tuple(dict.fromkeys([*_NAMES, *(product for product, *_ in _TEXTS)]))
HOSTING = ("Vercel", "Netlify", "Render", "Railway", "Heroku", "Fly.io")
"""Platforms that can deploy a branch on GitHub without a pipeline."""
PARTLY_READ = frozenset({"Amazon ECS", COMPOSE, "Pulumi", "Serverless Framework", "Terraform deployments"})
"""Products in whose files the images of a deployment are read."""


def find(root: Path, prefix: str = "") -> dict[str, list[str]]:
    """Return the files below the root of a repository by product, each with `prefix` before its path.

    Dependencies, examples, tests and archives are left out, and so are Docker Compose files whose path does not
    name production.
    """
    files_by_product: dict[str, list[str]] = {}
    files.add_opened({_summarize})
    for file in walk_names(root):
        if isinstance(file, ListedFile) and (file.name.endswith(_ENDINGS) or "helmfile.d/" in file.name):
            for product in _products_of(file, root):
                files_by_product.setdefault(product, []).append(f"{prefix}{file.name}")
    return files_by_product


def _products_of(file: ListedFile, root: Path) -> Iterator[str]:
    """Yield the products that use a file."""
    name = file.name
    if not is_in_use(root, name):
        return
    parts, known = tuple(name.split("/")), set[str]()
    for mark, product, pattern in _MARKS:
        if (
            mark in name
            and product not in known
            and _matches(parts, pattern)
            and (product != COMPOSE or any(map(names_production, parts)) or parts[-1].startswith("docker-stack"))
        ):
            known.add(product)
            yield product
    if name.endswith(_SUFFIXES) and not file.entry.is_symlink():
        yield from _products_in(file, known)


def is_in_use(root: Path, path: str) -> bool:
    """Return whether a file is outside of dependencies, examples, tests and archives. `path` is relative to `root`."""
    folder = path.rpartition("/")[0]
    return not (_is_unused(folder) or is_in_dependencies(root, folder))


@cache_by_text
def _is_unused(folder: str) -> bool:
    return any(part.lstrip("._").lower() in _UNUSED_FOLDERS for part in folder.split("/"))


def _products_in(file: ListedFile, known: set[str]) -> Iterator[str]:
    """Yield the products that the content of a file identifies."""
    entry = file.entry
    try:
        data = files.read(entry.path, is_tracked=False)
    except files.Unreadable as error:
        mark_search(error, file.name, "unsupported")
        return
    yield from _match_content(entry.name, data, known)


def _summarize(path: Path, data: bytes) -> object:
    """See `files.Summary`."""
    return list(_match_content(path.name, data, set()))


def _match_content(name: str, data: bytes, known: set[str]) -> Iterator[str]:
    suffix = name[dot:] if (dot := name.rfind(".")) > 0 else ""
    for product, suffixes, text, pattern in _PATTERNS:
        if product in known or suffix not in suffixes or text not in data or not pattern.search(data):
            continue
        if product != "OpenShift templates" or _OPENSHIFT.search(data):
            known.add(product)
            yield product


def _matches(parts: tuple[str, ...], pattern: str) -> bool:
    """Return whether the end of a path matches a pattern, part by part."""
    wanted = [part.split("*") for part in pattern.split("/")]
    return len(parts) >= len(wanted) and all(map(matches_pieces, wanted, parts[-len(wanted) :]))
