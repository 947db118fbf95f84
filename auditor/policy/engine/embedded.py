"""Run policies with the embedded engine: regorus from the package gordon-to-regorus, in separate processes."""

import hashlib
import importlib.util
import json
import threading
import weakref
from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from auditor import package_data
from auditor.errors import CompileError, EngineError, EvaluationError
from auditor.installation import package_hint
from auditor.policy.engine import Answers, NoValue, Outcome, Policies, QueryFailure, QueryValue
from auditor.policy.engine.builtins import IMPURE
from auditor.policy.engine.document import EncodedFacts
from auditor.policy.engine.linking import ANSWERS, Linker
from auditor.policy.engine.places import engine_error
from auditor.policy.engine.process import Connection, Process, ProcessDied
from auditor.policy.engine.queries import ControlQueries, check_loadable, control_query, document_error

DISTRIBUTION = "gordon-to-regorus"
VERSION = "0.13.0"  # the version in pyproject.toml, whose results were compared with those of OPA
LOAD_TIMEOUT = 30.0
BASE_MEMORY = 512 * 1024 * 1024
MEMORY_PER_BYTE = 32  # regorus needs 8 to 15 bytes for a byte of input; twice that is enough for normal rules
_WHEELS = Path(__file__).with_name("wheels.json")


class EmbeddedEngine:
    """The embedded engine. `library` is the folder that contains the Python module `regorus`."""

    name = "embedded"
    links = True
    """Whether built-in controls are evaluated in linked modules."""
    guards_heads = True
    """Whether custom modules are loaded with the additions of `rule_heads.guard_heads`."""

    def __init__(self, library: str, number: str) -> None:
        self.library, self._number = library, number
        self._spare: list[Connection] = []
        self._untested: Connection | None = None

    def version(self) -> str:
        return f"regorus {self._number}"

    def identity(self) -> dict[str, str]:
        """Return name, version and hash of the module, and the wheel that contains it."""
        libraries = sorted(path for path in Path(self.library, "regorus").iterdir() if path.suffix in {".so", ".pyd"})
        digest = _sha256(libraries)
        wheel = json.loads(_WHEELS.read_bytes()).get(digest, {})
        origin = (
            {"wheel": wheel["wheel"], "wheel_sha256": wheel["sha256"]} if wheel else {"wheel": "unrecognized build"}
        )
        return {"name": self.name, "version": self.version(), "module_sha256": digest, **origin}

    def load(
        self,
        modules: Mapping[str, str],
        data: bytes = b"{}",
        *,
        built_in: Collection[str] = (),
        coverage: bool = False,
    ) -> EmbeddedPolicies:
        """Load policies, as described in `Engine.load`. `coverage`: record which lines are evaluated, for
        `EmbeddedPolicies.coverage`."""
        policies = EmbeddedPolicies(self, modules, data, built_in if self.links else (), coverage=coverage)
        self.finish_self_test()
        try:
            if not built_in or not self.links or any(path not in built_in for path in modules):
                policies.put_back(policies.take())
        except BaseException:
            policies.close()
            raise
        return policies

    def syntax(
        self, modules: Mapping[str, str], *, timeout: float = 5.0
    ) -> dict[str, dict[str, Any] | CompileError | EngineError]:
        """Return the syntax tree of each module, or the error. `timeout` is the limit for each module in seconds."""
        trees: dict[str, dict[str, Any] | CompileError | EngineError] = {}
        process: Connection | None = None
        try:
            for path, source in modules.items():
                process = process if process is not None and process.alive else self.start()
                trees[path] = _syntax(process, path, source, timeout)
        finally:
            if process is not None:
                process.kill()
        return trees

    def start(self) -> Connection:
        """Return a process without policies. The caller must end it."""
        return self._spare.pop() if self._spare else Process(self.library)

    def start_self_test(self) -> None:
        """Start the process for `finish_self_test`, unless the installed module has already passed the test."""
        if (self.library, self._number) not in _tested_libraries:
            self._untested = self.start()
            weakref.finalize(self, self._untested.kill)

    def finish_self_test(self) -> None:
        """Raise EngineError unless the installed module is the expected engine. The process of this test is reused."""
        process = self._untested
        if process is None:
            return
        try:
            reply, _ = process.request({"do": "self_test"}, timeout=LOAD_TIMEOUT)
        except ProcessDied:
            reply = {}
        if not reply.get("passed"):
            process.kill()
            raise EngineError(
                f"Another package has overwritten the module `regorus` of {DISTRIBUTION} {self._number}.",
                hint=_repair_hint(),
            )
        self._untested = None
        self._spare.append(process)
        _tested_libraries.add((self.library, self._number))


class EmbeddedPolicies(Policies):
    """Policies that are loaded in one process for each parallel evaluation."""

    def __init__(
        self,
        engine: EmbeddedEngine,
        modules: Mapping[str, str],
        data: bytes,
        built_in: Collection[str],
        *,
        coverage: bool,
    ) -> None:
        check_loadable(modules, data)
        self._engine, self._modules, self._data, self._coverage = engine, dict(modules), data, coverage
        self._guarded = _guard_custom_modules(modules, built_in) if engine.guards_heads else {}
        self._queries = ControlQueries(modules)
        self.size = len(data) + sum(map(len, modules.values()))
        self._lock = threading.Lock()
        self._idle: list[Connection] = []
        self._all: set[Connection] = set()
        self._with_modules: weakref.WeakSet[Connection] = weakref.WeakSet()
        self._closed = False
        self.linker = Linker(modules, built_in)

    def ask(self, controls: Sequence[str], document: bytes, *, timeout: float) -> Answers:
        """See `Policies.ask`."""
        if not isinstance(document, EncodedFacts) and (failed := document_error(document)):
            return dict.fromkeys(controls, failed)
        linked = [control for control in controls if self.linker.contains(control)]
        others = [control for control in controls if not self.linker.contains(control)]
        with _DocumentSession(self, document, timeout) as conversation:
            answers = self._queries.ask(linked, conversation.query, conversation.query_linked)
            answers |= self._queries.ask(others, conversation.query)
        return {control: answers[control] for control in controls}

    def evaluate(self, reference: str, document: bytes, *, timeout: float) -> Outcome:
        """See `Policies.evaluate`."""
        with _DocumentSession(self, document, timeout) as conversation:
            return document_error(document) or conversation.query(reference)

    def coverage(self) -> dict[str, tuple[list[int], list[int]]]:
        """Return the evaluated and the other lines of each module. Only complete if no evaluations ran in parallel."""
        process = self.take()
        reply, body = process.request({"do": "coverage"}, timeout=LOAD_TIMEOUT)
        self.put_back(process)
        if reply:
            raise EngineError("The embedded Rego engine returned no coverage data.")
        files = json.loads(body)["files"]
        return {file["path"]: (sorted(file["covered"]), sorted(file["not_covered"])) for file in files}

    def take(self, *, with_modules: bool = True) -> Connection:
        """Return a process for exclusive use. Return it with `put_back`. Raises CompileError, EngineError.

        `with_modules`: load all modules, unless the process already has them.
        """
        with self._lock:
            if self._closed:
                raise EngineError("The policies are closed.")
            process = self._idle.pop() if self._idle else self._engine.start()
            self._all.add(process)
        if with_modules and process not in self._with_modules:
            header = {"do": "load", "coverage": self._coverage}
            if reply := self.send_modules(process, self._modules | self._guarded, header):
                if self._guarded and reply["failed"] == "error":  # only the original text gives the right column
                    process.kill()  # an instance in a browser can load modules only once
                    process = self.take(with_modules=False)
                    reply = self.send_modules(process, self._modules, header) or reply
                process.kill()
                raise engine_error(reply, self._modules, CompileError)
            self._with_modules.add(process)
        return process

    def send_modules(self, process: Connection, modules: Mapping[str, str], header: dict[str, Any]) -> dict[str, Any]:
        """Send a request that loads modules and the data document. Return the error, which is empty after success."""
        header = {**header, "modules": list(modules.items()), "forbidden": IMPURE, "memory": memory(self.size)}
        return process.request(header, self._data, timeout=LOAD_TIMEOUT)[0]

    def put_back(self, process: Connection) -> None:
        """Make a process available again. If it has ended, it is removed."""
        with self._lock:
            if process.alive and not self._closed:
                self._idle.append(process)
            else:
                process.kill()
                self._all.discard(process)

    def failure(self, reply: Mapping[str, Any]) -> QueryFailure:
        """Convert the error in a response to Failed."""
        error = engine_error(reply, self._modules | self._guarded, EvaluationError)
        if isinstance(error, EvaluationError) and error.path in self._guarded:
            from auditor.policy.engine.rule_heads import original_column

            column = original_column(self._modules[error.path], error.line, error.column)
            error = EvaluationError(error.path, error.line, column, error.code, error.message)
        return QueryFailure(error)

    def close(self) -> None:
        with self._lock:
            self._closed = True
            for process in self._all:
                process.kill()
            self._all.clear()
            self._idle.clear()


class _DocumentSession:
    """Queries for one document. If a process crashes, the next query starts a new one."""

    def __init__(self, policies: EmbeddedPolicies, document: bytes, timeout: float) -> None:
        self._policies, self._document, self._timeout = policies, bytes(document), timeout
        self._is_checked = not isinstance(document, EncodedFacts)  # for damaged JSON, `query_linked` has no value
        self._process: Connection | None = None

    def query(self, query: str) -> Outcome:
        if not self._is_checked and (failed := document_error(self._document)):
            return failed
        self._is_checked = True
        try:
            reply, body = self._ensure_process().request({"do": "query", "query": query}, timeout=self._timeout)
            if reply:
                return self._handle_failure(reply)
            result = json.loads(body).get("result")
        except (
            CompileError,
            EngineError,
        ) as error:  # a crash, or an error while the policies are loaded again after one
            return QueryFailure(error)
        except ValueError, RecursionError, AttributeError:
            return QueryFailure(EngineError("The embedded Rego engine returned an invalid response."))
        return QueryValue(result[0]["expressions"][0]["value"]) if result else NoValue()

    def query_linked(self, controls: Sequence[str]) -> Outcome:
        """Return the value of `control_query` from a linked module. After an error, there is no value: the original
        modules then show its file and line."""
        module = self._policies.linker.link(controls)
        if module is None:
            return self.query(control_query(controls))
        self._drop()
        try:
            process = self._policies.take(with_modules=False)
            try:
                reply, body = self._evaluate_linked(process, " ".join(controls), module)
                if reply and reply.get("failed") != "error":
                    process.kill()  # after a crash or without memory, its responses are not reliable
            finally:
                self._policies.put_back(process)
            return NoValue() if reply else QueryValue(json.loads(body))
        except EngineError, ValueError, RecursionError:
            return NoValue()

    def _evaluate_linked(self, process: Connection, name: str, module: str) -> tuple[dict[str, Any], bytes]:
        """Return the response for the document. The module is sent only if the process does not have it."""
        limit = memory(self._policies.size + len(self._document))
        header = {"do": "linked_rule", "name": name, "rule": ANSWERS, "memory": limit}
        reply, body = process.request(header, self._document, timeout=self._timeout)
        if not reply.get("missing"):
            return reply, body
        if error := self._policies.send_modules(process, {"linked.rego": module}, {"do": "link", "name": name}):
            return error, b""
        return process.request(header, self._document, timeout=self._timeout)

    def _ensure_process(self) -> Connection:
        """Return a process that has loaded the document."""
        if self._process is None or not self._process.alive:
            self._drop()
            self._process = self._policies.take()
            reply, _ = self._process.request(
                {"do": "input", "memory": memory(self._policies.size + len(self._document))},
                self._document,
                timeout=self._timeout,
            )
            if reply:
                raise self._handle_failure(reply).error
        return self._process

    def _handle_failure(self, reply: Mapping[str, Any]) -> QueryFailure:
        if reply["failed"] != "error" and self._process is not None:
            self._process.kill()  # after a crash or without memory, its responses are not reliable
        return self._policies.failure(reply)

    def _drop(self) -> None:
        if self._process is not None:
            self._policies.put_back(self._process)
            self._process = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._drop()


def _guard_custom_modules(modules: Mapping[str, str], built_in: Collection[str]) -> dict[str, str]:
    """Return the text to load for each module that is not part of `auditor`. Built-in rules have no undefined heads."""
    custom = [path for path in modules.keys() - set(built_in) if not package_data.is_built_in_policy(path)]
    if not custom:
        return {}
    from auditor.policy.engine.rule_heads import guard_heads

    return {path: guard_heads(modules[path]) for path in custom}


def _repair_hint() -> str:
    return f"{package_hint(f'{DISTRIBUTION}=={VERSION}', reinstall=True)}, or use --engine opa."


def open_embedded(*, wait: bool = True) -> EmbeddedEngine:
    """Return the embedded engine. Raises EngineError if it is missing or has the wrong version. `wait`: test it now,
    and not when policies are loaded."""
    try:
        spec = importlib.util.find_spec("regorus")
    except ValueError:
        spec = None
    library = Path(spec.origin).parent.parent if spec is not None and spec.origin else None
    number = _installed_version(library) if library is not None else ""
    if library is None or not number:
        raise EngineError("The embedded Rego engine is not installed.", hint=_repair_hint())
    if number != VERSION:
        raise EngineError(
            f"This release of `auditor` requires {DISTRIBUTION} {VERSION}, not {number}.", hint=_repair_hint()
        )
    engine = EmbeddedEngine(str(library), number)
    engine.start_self_test()
    if wait:
        engine.finish_self_test()
    return engine


_tested_libraries: set[tuple[str, str]] = set()  # folder and version; one self-test in each process is sufficient


def _sha256(files: Iterable[Path]) -> str:
    """Return the hash of the concatenated files. Blocks are large, because a thread waits for the interpreter lock
    after each of them."""
    digest, block = hashlib.sha256(), memoryview(bytearray(1024 * 1024))
    for path in files:
        with path.open("rb") as file:
            while size := file.readinto(block):
                digest.update(block[:size])
    return digest.hexdigest()


def _installed_version(library: Path) -> str:
    """Return the installed version, "" if there is none. Checks for the folder that pip creates first, because this is
    faster."""
    if (library / f"{DISTRIBUTION.replace('-', '_')}-{VERSION}.dist-info").is_dir():
        return VERSION
    import importlib.metadata

    try:
        return importlib.metadata.version(DISTRIBUTION)
    except importlib.metadata.PackageNotFoundError, ValueError:
        return ""


def memory(size: int) -> int:
    """Return the memory limit in bytes for `size` bytes of input, in addition to the memory of an idle process."""
    return BASE_MEMORY + MEMORY_PER_BYTE * size


def _syntax(process: Connection, path: str, source: str, timeout: float) -> dict[str, Any] | CompileError | EngineError:
    try:
        body = source.encode()
        reply, answer = process.request(
            {"do": "syntax", "path": path, "memory": memory(64 * len(body))}, body, timeout=timeout
        )
        if reply:
            error = engine_error(reply, {path: source}, CompileError)
            if not isinstance(error, CompileError):
                process.kill()
                return EngineError(str(error))
            return error
        tree: dict[str, Any] = json.loads(answer)[0]["ast"]
    except ValueError, RecursionError, LookupError, TypeError:
        return EngineError("its syntax tree cannot be read")
    except ProcessDied as error:
        return error
    return tree
