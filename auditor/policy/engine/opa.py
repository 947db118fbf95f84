"""Run policies with the `opa` executable, which is the reference engine.

One server evaluates the controls. Any other query, and each control of a group that failed, runs in its own `opa eval`.
"""

import contextlib
import functools
import hashlib
import json
import re
import shutil
import tempfile
import threading
import weakref
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from auditor import programs
from auditor.errors import AuditorError, CompileError, EngineError, EvaluationError, PolicyError
from auditor.model.record import group_by
from auditor.policy.engine import Answers, NoValue, Outcome, Policies, QueryFailure, QueryValue
from auditor.policy.engine.builtins import ALLOWED, OPERATORS
from auditor.policy.engine.linking import ANSWERS, PACKAGE, Linker
from auditor.policy.engine.opa_server import OpaServer
from auditor.policy.engine.places import one_line
from auditor.policy.engine.queries import ControlQueries, check_loadable, document_error
from auditor.programs import Limits, Result, Server, describe_exit

OLDEST = (1, 17, 0)
LOAD_TIMEOUT = 30.0
BASE_MEMORY = 2048 * 1024 * 1024
MEMORY_PER_BYTE = 140  # OPA needs 35 to 70 bytes for a byte of input
_HINT = "Install OPA from https://www.openpolicyagent.org/docs/#running-opa and add it to the PATH, or use --engine embedded."
_VERSION = re.compile(r"^Version: v?(\d+)\.(\d+)\.(\d+)", re.MULTILINE)
_MODULE = re.compile(r"\bm[0-9]+\.rego\b")
_ENTRY = f"""package {PACKAGE}

answers := values[0] if {{
	request := input
	values := [value |
		_ = [_count(reference) | some reference in request.indexes]
		value := {{id: {{"subjects": data.controls[family][name].subjects, "failures": data.controls[family][name].failures}} |
			some id in request.controls
			[family, name] := split(id, ".")
		}}
	] with input as request.document
}}

_count("") := 0
"""
"""The module of `ANSWERS`. It evaluates the indexes first, because OPA would otherwise evaluate a rule `name[key]` again
for each key, which takes quadratic time. Both steps are in one comprehension, because each expression with `with` has
its own cache. `_count` gets one more definition for each index."""


class Opa:
    """The OPA executable at `path`."""

    name = "opa"

    def __init__(self, path: Path, number: str) -> None:
        self.path, self._number = path, number

    def version(self) -> str:
        return f"opa {self._number}"

    def identity(self) -> dict[str, str]:
        """Return name, version and hash of the executable."""
        try:
            with self.path.open("rb") as file:
                digest = hashlib.file_digest(file, "sha256").hexdigest()
        except OSError as error:
            raise EngineError(f"{self.path}: cannot read the file: {error.strerror}", hint=_HINT) from None
        return {"name": self.name, "version": self.version(), "executable_sha256": digest}

    def load(self, modules: Mapping[str, str], data: bytes = b"{}", *, built_in: Collection[str] = ()) -> OpaPolicies:
        """See `Engine.load`. OPA always loads all modules."""
        policies = OpaPolicies(self, modules, data, Linker(modules, built_in))
        try:
            if not built_in or any(path not in built_in for path in modules) or not policies.start_server():
                outcome = policies.query("true", b"{}", LOAD_TIMEOUT)  # rejects the forbidden built-in functions
                if isinstance(outcome, QueryFailure):
                    raise _compile_error(outcome.error)
        except BaseException:
            policies.close()
            raise
        return policies

    @functools.cached_property
    def capabilities(self) -> bytes:
        """Return the capabilities file for OPA. It allows only what both engines support: certain built-in functions
        and no network access."""
        finished = _run([str(self.path), "capabilities", "--current"])
        try:
            capabilities = json.loads(finished.stdout)
            builtins = [builtin for builtin in capabilities["builtins"] if _is_allowed(builtin)]
        except ValueError, LookupError, TypeError:
            raise EngineError(
                f"{self.path}: `opa capabilities` failed ({describe_exit(finished.code)})", hint=_HINT
            ) from None
        keywords = [word for word in capabilities.get("future_keywords", []) if word == "not"]
        return json.dumps(
            {"builtins": builtins, "features": ["rego_v1"], "future_keywords": keywords, "allow_net": []}
        ).encode()


class OpaPolicies(Policies):
    """Policies in a temporary folder. The files have generated names."""

    def __init__(self, engine: Opa, modules: Mapping[str, str], data: bytes, linker: Linker) -> None:
        check_loadable(modules, data)
        self._engine, self._linker = engine, linker
        self._queries = ControlQueries(modules)
        self._running: weakref.WeakSet[Server] = weakref.WeakSet()
        self._lock, self._closed = threading.Lock(), False
        self._paths = {f"m{number}.rego": path for number, path in enumerate(modules)}
        self._size = len(data) + sum(map(len, modules.values()))
        self._temporary = tempfile.TemporaryDirectory(prefix="auditor-opa-")
        root = Path(self._temporary.name)
        self._folder, self._home, self._capabilities = root / "modules", root / "home", root / "capabilities.json"
        self._server = OpaServer(engine.path, self._folder, self._home, LOAD_TIMEOUT)
        self._indexes = functools.cache(linker.list_indexes)
        try:
            self._folder.mkdir()
            self._home.mkdir()
            self._capabilities.write_bytes(engine.capabilities)
            (self._folder / "data.json").write_bytes(data)
            counts = (f'_count("{reference}") := count({reference})\n' for reference in linker.name_indexes().values())
            (self._folder / "entry.rego").write_bytes("".join([_ENTRY, *counts]).encode())
            for name, path in self._paths.items():
                (self._folder / name).write_bytes(modules[path].encode())
        except BaseException:
            self.close()
            raise

    def ask(self, controls: Sequence[str], document: bytes, *, timeout: float) -> Answers:
        """See `Policies.ask`."""
        if failed := document_error(document):
            return dict.fromkeys(controls, failed)
        query = functools.partial(self.query, document=document, timeout=timeout)
        together = functools.partial(self._query_together, document=document, timeout=timeout)
        answers: Answers = {}
        # Custom controls form their own group, so that an error in one does not repeat the built-in controls.
        for group in group_by(controls, self._linker.contains).values():
            answers |= self._queries.ask(group, query, together)
        return {control: answers[control] for control in controls}

    def start_server(self) -> bool:
        """Start the server now instead of for the first document, and return whether it runs."""
        return self._server.start(self._memory(b"")) is not None

    def evaluate(self, reference: str, document: bytes, *, timeout: float) -> Outcome:
        """See `Policies.evaluate`."""
        return document_error(document) or self.query(reference, document, timeout)

    def query(self, query: str, document: bytes, timeout: float) -> Outcome:
        """Return the value of a query. The document must have been checked before."""
        command = [str(self._engine.path), "eval", "--format", "json", "--stdin-input", "--strict-builtin-errors"]
        command += [
            "--timeout",
            f"{max(1, round(timeout * 1000))}ms",
            "--capabilities",
            str(self._capabilities),
            "--data",
            ".",
            query,
        ]
        limits = Limits(seconds=timeout, memory=self._memory(document))
        try:
            finished = _run(command, limits, document, self._folder, self._home, self._register)
        except EngineError as error:
            return QueryFailure(error)
        return self._outcome(finished, timeout)

    def _query_together(self, controls: Sequence[str], document: bytes, timeout: float) -> Outcome:
        """Return the value of `control_query`. There is none unless each control has an answer."""
        fields = json.dumps({"controls": controls, "indexes": self._indexes(tuple(controls))})
        request = fields[:-1].encode() + b',"document":' + document + b"}"
        served = self._server.evaluate(ANSWERS, request, timeout=timeout, memory=self._memory(document))
        outcome = served or self.query(ANSWERS, request, timeout)
        is_complete = isinstance(outcome, QueryValue) and len(outcome.value) == len(controls)
        return outcome if is_complete else NoValue()

    def _memory(self, document: bytes) -> int:
        return BASE_MEMORY + MEMORY_PER_BYTE * (len(document) + self._size)

    def _outcome(self, finished: Result, timeout: float) -> Outcome:
        """Return the value in the output of OPA. Everything except exit code 0 with JSON and without errors is
        Failed."""
        try:
            answer = json.loads(finished.stdout)
            if errors := answer.get("errors"):
                return QueryFailure(self._error(errors[0], timeout))
            if finished.code == 0:
                return QueryValue(answer["result"][0]["expressions"][0]["value"]) if answer.get("result") else NoValue()
        except ValueError, RecursionError, LookupError, TypeError, AttributeError:
            pass
        return QueryFailure(_no_answer(finished))

    def _error(self, error: Mapping[str, Any], timeout: float) -> AuditorError:
        code, message = str(error.get("code", "")), one_line(str(error.get("message", "")))
        if code == "eval_cancel_error":
            return EngineError(f"OPA did not finish within {timeout:g} seconds.")
        location = error.get("location") or {}
        path = self._paths.get(str(location.get("file", "")), "")
        line, column = (int(location.get("row", 0)), int(location.get("col", 0))) if path else (0, 0)
        message = _MODULE.sub(lambda name: self._paths.get(name[0], name[0]), message.removeprefix(f"{code}: "))
        return EvaluationError(path, line, column, code, message)

    def _register(self, server: Server) -> None:
        """Let `close` end a running OPA. Raises EngineError after `close`."""
        with self._lock:
            if self._closed:
                raise EngineError("The policies are closed.")
            self._running.add(server)

    def close(self) -> None:
        with self._lock:
            self._closed = True
            for server in self._running:
                server.kill()
        self._server.close()
        with contextlib.suppress(OSError):
            self._temporary.cleanup()


def _run(
    command: list[str],
    limits: Limits | None = None,
    stdin: bytes = b"",
    folder: Path = programs.ROOT,
    home: Path = programs.ROOT,
    on_start: Callable[[Server], None] = lambda _: None,
) -> Result:
    """Run OPA without the environment variables of this process. Raises EngineError."""
    limits, environment = limits or Limits(seconds=LOAD_TIMEOUT, memory=BASE_MEMORY), programs.bare_environment(home)
    try:
        return programs.run(command, limits, stdin, environment=environment, folder=folder, on_start=on_start)
    except programs.ProgramError as error:
        raise EngineError(str(error)) from None


def open_opa() -> Opa:
    """Return the executable in the PATH. Raises EngineError if it is missing or too old."""
    executable = shutil.which("opa")
    if executable is None:
        raise EngineError("OPA is not installed.", hint=_HINT)
    path = Path(executable).resolve()
    finished = _run([str(path), "version"])
    number = _VERSION.search(finished.stdout.decode("utf-8", "replace"))
    if finished.code != 0 or number is None:
        raise EngineError(f"{path}: `opa version` failed ({describe_exit(finished.code)})", hint=_HINT)
    if tuple(map(int, number.groups())) < OLDEST:
        raise EngineError(
            f"OPA {'.'.join(number.groups())} is too old. The policies require version {'.'.join(map(str, OLDEST))} or newer.",
            hint=_HINT,
        )
    return Opa(path, ".".join(number.groups()))


def _is_allowed(builtin: Mapping[str, Any]) -> bool:
    """Return whether policies can use a built-in function or operator. `internal.print` is required, because OPA
    crashes if `print` is missing."""
    name = str(builtin["name"])
    return name in ALLOWED or name in OPERATORS or bool(builtin.get("infix")) or name in {"internal.print", "print"}


def _compile_error(error: AuditorError) -> AuditorError:
    if isinstance(error, PolicyError):
        return CompileError(error.path or "policies", error.line, error.column, error.code, error.message)
    return error


def _no_answer(finished: Result) -> EngineError:
    if b"out of memory" in finished.stderr or b"cannot allocate memory" in finished.stderr:
        return EngineError("OPA exceeded its memory limit.", hint="Look for a rule that combines large collections.")
    return EngineError(f"OPA failed ({describe_exit(finished.code)}).")
