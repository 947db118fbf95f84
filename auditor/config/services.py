"""Check `services` in `auditor.yaml`. Whether its repositories and jobs exist is checked when they were read."""

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase

from msgspec.structs import replace

from auditor.config.names import check_name, expand_globs
from auditor.model.configuration import ServiceEntry
from auditor.model.place import At
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.images import NotAnImage, parse
from auditor.readers.text.yaml import Node

MAX_NAME = 100
"""Most characters in `deployed_by`."""
_SYSTEM_KEYS = ("branch", "tags", "environment")
_NAMED_SERVICE = re.compile(r"((?:[\w.-]+/)*[\w.-]+):(\w[\w./-]*)(?<!\.git)")
"""The key for one service, such as `my-org/shop:api`."""
_ACTIONS = frozenset({"githubactions", "githubaction", "actions", "gha"})
_NO_SYSTEM = frozenset({"none", "nothing", "no", "false", "yes", "true"})
_EXAMPLE = "Write one line for each repository below `services:`, such as `my-org/shop: {jobs: [deploy.yml/deploy]}`."


def check_layout(root: Node) -> None:
    """Raise Mismatch if `services` or `process` is below `scope`, or if an entry is not a mapping."""
    for parent in filter(None, (root.get("scope"), root.get("scope", "production"))):
        for key in ("services", "process"):
            if parent.get(key) is not None:
                hint = f"Move `{key}` to the top level of the file, without indentation."
                raise Mismatch(f"`{key}` does not belong below `scope`", parent, hint, place=parent.keys[key])
    if (section := root.get("services")) is None or section.is_null:
        return
    if section.entries is None:
        raise Mismatch("services must be a mapping from repositories to their entries", section, _EXAMPLE)
    for name, entry in section.pairs():
        if entry.entries is None:
            problem, hint = "needs `jobs` or `deployed_by`", _EXAMPLE
            if name in ServiceEntry.__struct_fields__:
                problem = "is not below a repository"
            elif _NAMED_SERVICE.fullmatch(name):
                problem, hint = "needs `path`", f"Write `{name}: {{path: FOLDER}}`."
            raise Mismatch(f"services: `{name}` {problem}", section, hint, place=section.keys[name])


def check_named_services(services: Mapping[str, ServiceEntry], root: Node) -> dict[str, dict[str, ServiceEntry]]:
    """Return the entries of single services, by repository and name in lowercase. Raises Mismatch for an invalid one."""
    section = root.get("services") or root
    checked: dict[str, dict[str, ServiceEntry]] = {}
    for key, entry in services.items():
        if not (match := _NAMED_SERVICE.fullmatch(key.lower())):
            continue
        node, own = section.get(key) or section, checked.setdefault(match[1], {})
        if match[2] in own:
            raise Mismatch(f"services: `{key}` has two entries", section, "Combine them.", place=section.keys[key])
        if other := next((each for each, _ in node.pairs() if each not in ("path", "images", "production")), ""):
            message = f"services: `{key}` is one service, so it cannot have `{other}`"
            raise Mismatch(message, node, f"Move `{other}` to an entry for `{match[1]}`.", place=node.keys[other])
        if entry.production is False:
            _check_non_production(key, node)
        elif not (entry.path or entry.images):
            hint = "Add its folder, such as `path: services/api`. To remove its row, write `production: false`."
            raise Mismatch(f"services: `{key}` needs `path`", section, hint, place=section.keys[key])
        _check_links(key, entry, node)
        if same := next((name for name, it in own.items() if {*(it.images or ())} & {*(entry.images or ())}), ""):
            message = f"services: `{key}` has an image of `{match[1]}:{same}`"
            raise Mismatch(message, node.get("images") or node, "Keep each image only in the entry that builds it.")
        own[match[2]] = replace(entry, path=_check_path(key, entry.path, node))
    return checked


def _check_path(name: str, path: str, node: Node) -> str:
    """Return a path without `./` and a final slash. Raises Mismatch if it is outside of the repository."""
    path = posixpath.normpath(path.strip().replace("\\", "/")) if path else ""
    if path.startswith("/") or path.split("/")[0] == "..":
        hint = "Write the path from the root of the repository, such as `services/api`."
        raise Mismatch(f"services: `path` of `{name}` is outside of its repository", node.get("path") or node, hint)
    return path


def check_services(
    services: Mapping[str, ServiceEntry], root: Node, evaluated: Sequence[str]
) -> dict[str, ServiceEntry]:
    """Return the entries of repositories, with the alternatives in their jobs expanded. `evaluated`:
    `scope.production.repositories`. Raises Mismatch for an invalid entry."""
    section = root.get("services") or root
    spellings: dict[str, str] = {}
    checked = {}
    for name, entry in services.items():
        node = section.get(name) or section
        if _NAMED_SERVICE.fullmatch(name):
            continue
        if node.get("path") is not None:
            hint = f"Add the name of the service to the key, as in `{name}:api: {{path: services/api}}`."
            raise Mismatch(
                f"services: `{name}` is a repository, so it has no `path`", node, hint, place=node.keys["path"]
            )
        if not name or re.search(r"[\s#:@,{}]|^/|/$|\.git$", name):
            hint = "Write the name of one repository, such as `my-org/shop`, or a glob, such as `my-org/api-*`."
            raise Mismatch(f"services: `{name}` is not a repository", section, hint, place=section.keys[name])
        if (first := spellings.setdefault(name.lower(), name)) != name:
            message = f"services: `{first}` and `{name}` are the same repository"
            raise Mismatch(message, section, "Combine them in one entry.", place=section.keys[name])
        if entry.production is False:
            _check_non_production(name, node)
        elif not entry.deployed_by.strip() and ((jobs := node.get("jobs")) is None or jobs.is_null):
            hint = (
                "Add `jobs: [deploy.yml/deploy]`, or name another system with `deployed_by: Vercel`. "
                "If no job and no other system deploys it, write `jobs: []`, or `production: false` to skip its branches."
            )
            message = f"services: `{name}` does not state what deploys it"
            raise Mismatch(message, section, hint, place=section.keys[name])
        if (entry.jobs or entry.deployed_by) and _is_omitted(name, evaluated):
            message = f"services: `{name}` is deployed to production, but `scope.production.repositories` omits it"
            hint = f"Add `{name}` to `scope.production.repositories`, or remove the entry."
            raise Mismatch(message, section, hint, place=section.keys[name])
        _check_system(name, entry, node)
        _check_jobs(name, entry, node)
        _check_links(name, entry, node)
        jobs_node = node.get("jobs") or node
        checked[name] = replace(
            entry, jobs=expand_globs(entry.jobs, "jobs", jobs_node), deployed_by=" ".join(entry.deployed_by.split())
        )
    return checked


def locate_services(root: Node, source: str) -> Iterator[tuple[str, At]]:
    """Yield the locations of `process`, of each entry, and of its jobs and keys, with their keys in `Scope.places`."""

    def at(node: Node, line: int) -> At:
        return At(source=source, line=line, column=node.column, pointer=node.pointer)

    if (process := root.get("process")) is not None and not process.is_null:
        yield "process", at(process, process.line)
    section = root.get("services") or root
    if section is not root:
        yield "services", at(section, root.keys["services"][0])
    for name, entry in section.pairs() if section is not root else ():
        key = name.lower() if _NAMED_SERVICE.fullmatch(name) else name
        yield f"services.{key}", at(entry, section.keys[name][0])
        for key in _SYSTEM_KEYS:
            if (value := entry.get(key)) is not None:
                yield f"services.{name}:{key}", at(value, value.line)
        for job in entry.children("jobs"):
            for pattern in expand_globs([job.text], "jobs", job):
                yield f"services.{name}#{pattern}", at(job, job.line)


def explain_wrong_system(deployed_by: str) -> str:
    """Return what to do if a name is not that of another system, or else "". With such a name, the number of people
    would count a system that does not exist instead of the jobs."""
    name = "".join(filter(str.isalnum, deployed_by.lower()))
    if name in _ACTIONS:
        return "For GitHub Actions, list the jobs instead, such as `jobs: [deploy.yml/deploy]`."
    hint = "Write its name, such as `Vercel`. If nothing deploys the repository, write `jobs: []` instead."
    return hint if name in _NO_SYSTEM else ""


def _is_omitted(name: str, evaluated: Sequence[str]) -> bool:
    """Return whether a list of repositories has neither a repository nor one of its folders. A glob can be narrowed."""
    name = name.lower()
    is_listed = any(fnmatchcase(name, each) or each.startswith(f"{name}/") for each in map(str.lower, evaluated))
    return bool(evaluated) and not is_listed and set(name).isdisjoint("*?[")


def _check_non_production(name: str, node: Node) -> None:
    """Raise Mismatch if an entry with `production: false` has another key."""
    if key := next((key for key, _ in node.pairs() if key != "production"), ""):
        message = f"services: `{name}` has `production: false`, so it cannot have `{key}`"
        hint = f"If it does not reach production, remove `{key}`. Otherwise, remove `production`."
        raise Mismatch(message, node, hint, place=node.keys[key])


def _check_system(name: str, entry: ServiceEntry, node: Node) -> None:
    """Raise Mismatch if the keys that describe another system are incomplete or invalid."""
    if len(entry.deployed_by) > MAX_NAME:
        message = f"services: `deployed_by` of `{name}` has more than {MAX_NAME} characters"
        raise Mismatch(message, node.get("deployed_by") or node, "Write only the name of the system, such as `Vercel`.")
    if hint := explain_wrong_system(entry.deployed_by):
        message = f"services: `deployed_by` of `{name}` must name a system that `auditor` does not read"
        raise Mismatch(message, node.get("deployed_by") or node, hint)
    for key in () if entry.deployed_by.strip() else _SYSTEM_KEYS:
        if getattr(entry, key):
            hint = f"Add `deployed_by` with the name of the system, or remove `{key}`. Jobs do not need it."
            message = f"services: `{key}` of `{name}` applies only to another system"
            raise Mismatch(message, node, hint, place=node.keys[key])
    for key, names in (("branch", [entry.branch] if entry.branch else []), ("tags", entry.tag_patterns)):
        for ref in names:
            if not ref or re.search(r"[\s,:~^\\]|^refs/", ref):
                example = "`branch: main`" if key == "branch" else '`tags: ["v*"]`'
                message = f"services: `{ref}` is not a valid value for `{key}`"
                raise Mismatch(message, node.get(key) or node, f"Write a name without `refs/`, such as {example}.")


def _check_jobs(name: str, entry: ServiceEntry, node: Node) -> None:
    """Raise Mismatch for a job without a name."""
    for number, job in enumerate(entry.jobs):
        if not job.strip():
            hint = "Write the file name of the workflow and the ID of the job, such as `deploy.yml/deploy`."
            raise Mismatch(f"services: a job of `{name}` is empty", node.get("jobs", number) or node, hint)


def _check_links(name: str, entry: ServiceEntry, node: Node) -> None:
    """Raise Mismatch for an invalid image or namespace."""
    for number, image in enumerate(entry.images or ()):
        check_name(image, "images", f"services.{name}.images", node.get("images", number) or node)
        try:
            parse(image)
        except NotAnImage:
            hint = "Write the whole name of one image, without a glob, such as `ghcr.io/my-org/shop`."
            message = f"services: `{image}` of `{name}` is not an image"
            raise Mismatch(message, node.get("images", number) or node, hint) from None
    for number, namespace in enumerate(entry.namespaces or ()):
        check_name(namespace, "namespaces", f"services.{name}.namespaces", node.get("namespaces", number) or node)
        if not re.fullmatch(r"[a-z0-9-]{1,63}", namespace):
            hint = "Write the name of one namespace, without a glob, such as `prod`."
            message = f"services: `{namespace}` of `{name}` is not a namespace"
            raise Mismatch(message, node.get("namespaces", number) or node, hint)
