"""Checks for jobs, after `extends` is resolved: errors other than wrong types for which gocdnext rejects the file."""

import re

from auditor.collectors.gocdnext import NEWEST, Version, scalars
from auditor.collectors.gocdnext.build import non_null, non_null_items, read_texts
from auditor.collectors.gocdnext.check_gate import check_gate
from auditor.collectors.gocdnext.pipeline import Job, Pipeline, text_of
from auditor.model.place import At
from auditor.readers.text.located import Diagnostic, Text, position_of
from auditor.readers.text.yaml import Node
from auditor.words import clip

CLUSTER = re.compile(r"[a-z0-9][a-z0-9_-]{0,62}")
ENVIRONMENT = re.compile(r"[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}")
ALIAS = re.compile(r"[a-z][a-zA-Z0-9_-]*")
VARIABLE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
_ALLOWED_REFERENCE = re.compile(r"needs\.[A-Za-z0-9_-]+\.outputs\.[a-z][a-zA-Z0-9_-]*|CI_[A-Z0-9_]+")
_VARIABLE_REFERENCE = re.compile(r"vars\.[A-Za-z_][A-Za-z0-9_]*")
_KEY_EXPRESSION = re.compile(r'\{\{\s*(\w+)\s+"([^"]*)"\s*\}\}', re.ASCII)
_KEY_LITERAL = re.compile(r"[a-zA-Z0-9\-_.]*")
_SPACE = re.compile(r"[ \t\n]")
_RESERVED_PREFIXES = ("CI_", "GOCDNEXT_")
_MAX_OUTPUTS, _MAX_TOKENS, _MAX_KEY_LENGTH = 64, 16, 1024
CLUSTER_VARIABLE = "PLUGIN_KUBECONFIG"


class _JobChecker:
    """The errors of one job."""

    def __init__(self, job: Job, pipeline: Pipeline) -> None:
        self.job, self.pipeline = job, pipeline
        self.diagnostics: list[Diagnostic] = []

    def refuse(self, code: str, message: str, at: At | None = None) -> None:
        """Add an error, by default at the position of the job."""
        self.diagnostics.append(Diagnostic(code, f'job "{self.job.name}": {message}', at or self.job.at))

    def key_position(self, name: str) -> At:
        """Return the position of a key of the job itself; without the key, the position of the job."""
        node = self.job.own_nodes.get(name)
        return position_of(node) if node is not None else self.job.at


def check(job: Job, pipeline: Pipeline, version: Version) -> list[Diagnostic]:
    """Return the errors of a job."""
    merged_nodes = job.merged_nodes
    checker = _JobChecker(job, pipeline)
    _check_cluster(checker)
    _check_artifacts(checker)
    _check_caches(checker)
    _check_coverage(checker, merged_nodes.get("coverage_report"))
    _check_outputs(checker)
    _check_id_tokens(checker)
    for artifact in job.needs_artifacts:
        if artifact.from_job is None or not artifact.from_job.text:
            checker.refuse("missing-key", "`needs_artifacts` requires `from_job`", artifact.at)
    if job.approval is not None:
        return checker.diagnostics + check_gate(job, version)
    _check_plugin(checker)
    _check_deploy(checker, merged_nodes.get("deploy"), version)
    _check_environment(checker, merged_nodes.get("environment"))
    _check_matrix(checker)
    if (rules := merged_nodes.get("rules")) is not None and non_null_items(rules):
        checker.refuse("not-implemented", "`rules` is not supported", position_of(rules))
    if (when := non_null(merged_nodes.get("when"))) is not None:
        checker.refuse("not-implemented", "`when` is supported only in a pipeline, not in a job", position_of(when))
    return checker.diagnostics


def _check_cluster(checker: _JobChecker) -> None:
    job = checker.job
    if job.cluster is None or not job.cluster.text:
        return
    if not CLUSTER.fullmatch(job.cluster.text):
        checker.refuse("invalid-value", f'"{clip(job.cluster.text)}" is not a valid cluster name', job.cluster.at)
    kubeconfig = job.inputs.get("kubeconfig")
    if kubeconfig is not None and kubeconfig.text:
        checker.refuse("conflict", "`cluster` and `with.kubeconfig` cannot be used together", kubeconfig.at)
    names = {*job.variables, *job.secret_names, *(token.name for token in job.id_tokens), *(job.matrix or {})}
    if CLUSTER_VARIABLE in names:
        checker.refuse("conflict", f"the name {CLUSTER_VARIABLE} is reserved for `cluster`", job.cluster.at)


def _check_artifacts(checker: _JobChecker) -> None:
    artifacts = checker.job.artifacts
    if artifacts is not None and artifacts.when not in {"on_success", "on_failure", "always"}:
        checker.refuse("invalid-value", "`artifacts.when` must be on_success, on_failure or always", artifacts.at)


def _check_caches(checker: _JobChecker) -> None:
    for node in checker.job.cache:
        key = non_null(node.get("key"))
        if key is None or not key.text:
            checker.refuse("missing-key", "a cache requires `key`", position_of(node))
        elif not _is_cache_key(key.text):
            problem = 'the `key` of a cache can contain {{ hash "GLOB" }}, but no other expression'
            checker.refuse("invalid-value", problem, position_of(key))
        if not read_texts(node.get("paths")):
            checker.refuse("missing-key", "a cache requires `paths`", position_of(node))


def _is_cache_key(key: str) -> bool:
    """Return whether gocdnext accepts the key of a cache. Its only expression is `hash`."""
    if len(key) > _MAX_KEY_LENGTH:
        return False
    tokens = list(_KEY_EXPRESSION.finditer(key))
    literals = _KEY_EXPRESSION.split(key)[::3]  # the two groups of each expression are between them
    if any("{{" in literal for literal in literals) or len(tokens) > 5:
        return False
    if tokens and not all(_KEY_LITERAL.fullmatch(literal) for literal in literals):
        return False
    return all(
        expression[1] == "hash"
        and 0 < len(expression[2]) <= 255
        and ".." not in expression[2]
        and not expression[2].startswith("/")
        for expression in tokens
    )


def _check_coverage(checker: _JobChecker, node: Node | None) -> None:
    if node is None or node.is_null:
        return
    path, form, least = (non_null(node.get(name)) for name in ("path", "format", "fail_under"))
    if path is None or not path.text or path.text.startswith("/") or ".." in path.text.split("/"):
        checker.refuse(
            "invalid-value", "`coverage_report.path` must be a relative path in the workspace", position_of(node)
        )
    if form is None or form.text not in {"go-cover", "lcov", "cobertura", "jacoco"}:
        checker.refuse(
            "invalid-value", "`coverage_report.format` must be go-cover, lcov, cobertura or jacoco", position_of(node)
        )
    if least is not None and not 0 <= (scalars.number(least) or 0.0) <= 100:
        checker.refuse("invalid-value", "`coverage_report.fail_under` must be between 0 and 100", position_of(least))


def _check_outputs(checker: _JobChecker) -> None:
    outputs = checker.job.outputs
    if len(outputs) > _MAX_OUTPUTS:
        checker.refuse("too-many", f"more than {_MAX_OUTPUTS} outputs", checker.key_position("outputs"))
    for output in outputs.values():
        if not ALIAS.fullmatch(output.alias):
            checker.refuse("invalid-name", f'"{clip(output.alias)}" is not a valid output name', output.at)
        if not VARIABLE.fullmatch(output.env.text):
            checker.refuse("invalid-name", f'output "{clip(output.alias)}" must refer to a variable', output.env.at)


def _check_id_tokens(checker: _JobChecker) -> None:
    job = checker.job
    if not job.id_tokens:
        return
    tokens = [token for token in job.id_tokens if token.name]
    if len(tokens) > _MAX_TOKENS:
        checker.refuse("too-many", f"more than {_MAX_TOKENS} entries in `id_tokens`", checker.key_position("id_tokens"))
    taken = {*job.variables, *checker.pipeline.variables, *job.secret_names}
    for token in tokens:
        if not VARIABLE.fullmatch(token.name) or token.name.upper().startswith(_RESERVED_PREFIXES):
            checker.refuse("invalid-name", f'"{clip(token.name)}" is not a valid ID token name', token.at)
        if token.name in taken:
            checker.refuse(
                "conflict", f'ID token "{clip(token.name)}" has the same name as a variable or secret', token.at
            )
        if not token.audiences or not all(audience.text.strip() for audience in token.audiences):
            checker.refuse("missing-key", f'ID token "{clip(token.name)}" requires `aud`', token.at)


def _check_plugin(checker: _JobChecker) -> None:
    job = checker.job
    if job.uses is None or not job.uses.text:
        return
    if job.script:
        checker.refuse("conflict", "`uses` and `script` cannot be used together", job.uses.at)
    if text_of(job.image):
        checker.refuse("conflict", "`uses` and `image` cannot be used together", job.uses.at)
    reference = job.uses.text.strip()
    base, at, suffix = reference.partition("@")
    if not reference or _SPACE.search(reference) or (at and not (base and suffix)):
        checker.refuse("invalid-value", f'"{clip(reference)}" is not a valid plugin reference', job.uses.at)


def _check_deploy(checker: _JobChecker, node: Node | None, version: Version) -> None:
    deploy, job = checker.job.deploy, checker.job
    if deploy is None:
        return
    if not job.is_executable:
        checker.refuse("not-executable", "`deploy` requires a job that runs a script or a plugin", deploy.at)
    environment = text_of(deploy.environment).strip()
    if not environment:
        checker.refuse("invalid-value", "`deploy` requires `environment`", deploy.at)
    elif not ENVIRONMENT.fullmatch(environment):
        checker.refuse("invalid-value", f'"{clip(environment)}" is not a valid environment name', deploy.at)
    for name, value in (("version", deploy.version), ("revision", deploy.revision)):
        _check_deploy_text(checker, name, value, version)
    target = node.get("target") if node is not None else None
    if target is None:  # null is an empty mapping
        return
    target_values = {name: value.text.strip() for name, value in (deploy.target or {}).items()}
    if not CLUSTER.fullmatch(target_values.get("cluster", "")):
        checker.refuse("invalid-value", "`deploy.target.cluster` must be a valid cluster name", position_of(target))
    if not target_values.get("application"):
        checker.refuse("missing-key", "`deploy.target` requires `application`", position_of(target))
    if target_values.get("sync_mode") not in {"trigger", "observe"}:
        checker.refuse("invalid-value", "`deploy.target.sync_mode` must be trigger or observe", position_of(target))


def _check_deploy_text(checker: _JobChecker, name: str, value: Text | None, version: Version) -> None:
    """Check the references in `deploy.version` or `deploy.revision`. gocdnext displays these texts, so they must not
    contain secrets."""
    rest, variables = text_of(value), "`vars.NAME`, to " if version == NEWEST else ""
    while value is not None and "${{" in rest:
        body, close, rest = rest.partition("${{")[2].partition("}}")
        if variables and _VARIABLE_REFERENCE.fullmatch(body.strip()):
            continue
        if close and "}" not in body and not _ALLOWED_REFERENCE.fullmatch(body.strip()):
            problem = f"`deploy.{name}` can refer only to {variables}CI_ variables and to outputs of jobs in `needs`"
            checker.refuse("invalid-value", problem, value.at)


def _check_environment(checker: _JobChecker, node: Node | None) -> None:
    if node is None:
        return
    job, kind = checker.job, scalars.type_name(node)
    if not job.is_executable:
        checker.refuse(
            "not-executable", "`environment` requires a job that runs a script or a plugin", position_of(node)
        )
    if kind != "str":
        checker.refuse("wrong-type", f"`environment` must be a string, not {kind}", position_of(node))
    elif not ENVIRONMENT.fullmatch(node.text.strip()):
        checker.refuse(
            "invalid-value", f'"{clip(node.text.strip())}" is not a valid environment name', position_of(node)
        )
    elif job.deploy is not None and job.deploy.environment is not None and job.marked_environment != node.text.strip():
        checker.refuse("conflict", "`environment` and `deploy.environment` differ", position_of(node))


def _check_matrix(checker: _JobChecker) -> None:
    job = checker.job
    if job.parallel is None or job.matrix is None:
        return
    taken = {*checker.pipeline.variables, *job.variables, *job.secret_names, *(token.name for token in job.id_tokens)}
    if not job.matrix:
        checker.refuse("invalid-value", "the matrix is empty", job.parallel)
    for dimension, values in job.matrix.items():
        texts_of_values = [value.text for value in values]
        if not VARIABLE.fullmatch(dimension) or dimension.startswith(_RESERVED_PREFIXES) or dimension in taken:
            problem = f'matrix key "{clip(dimension)}" is not a valid variable name, or is already used'
            checker.refuse("invalid-name", problem, job.parallel)
        if not texts_of_values or len(set(texts_of_values)) != len(texts_of_values):
            checker.refuse(
                "invalid-value", f'matrix key "{clip(dimension)}" requires a list of different values', job.parallel
            )
        if any("," in value or "=" in value for value in texts_of_values):
            checker.refuse(
                "invalid-value", f'a value of matrix key "{clip(dimension)}" contains "," or "="', job.parallel
            )
