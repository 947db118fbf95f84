"""Run the embedded engine in a separate process, whose arguments are `FOLDER_OF_REGORUS LIFELINE`.

This module imports nothing from `auditor`, so that it starts in milliseconds and has no access to secrets. Each request
and response is a header and a body. Both start with their length in eight bytes. The header of a request is written with
`marshal`, and that of a response as JSON. The process ends when its input ends.
"""

import _signal  # type: ignore[import-not-found]  # importing signal takes milliseconds
import marshal
import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:  # importing typing takes milliseconds
    from collections.abc import Callable
    from typing import Any, BinaryIO

MAX_FRAME = 1 << 40  # maximum length of a header or body in bytes
KEPT_LINKED = 64  # number of engines with a linked module; an audit needs about six, tests of null fields need more


class Worker:
    """An engine with its modules. `ask` processes one request, and returns the header and body of the response."""

    def __init__(self, regorus: Any) -> None:
        self.regorus = regorus
        self.idle = address_space()
        self.engine: Any = None
        self.linked: dict[str, Any] = {}  # name -> engine with a linked module; the most recently used one is last

    def ask(self, header: dict[str, Any], payload: bytes) -> tuple[dict[str, Any], bytes]:
        limit_memory(self.idle, header.get("memory"))
        try:
            reply: tuple[dict[str, Any], bytes] = getattr(self, "do_" + header["do"])(header, payload)
            return reply
        except MemoryError:
            return {"failed": "memory"}, b""
        except Exception as error:  # Regorus raises plain exceptions for errors in policies
            return {"failed": "error", "text": str(error)[:20000]}, b""
        except BaseException as error:
            self.engine = None
            self.linked.clear()
            return {"failed": "panic", "text": f"{type(error).__name__}: {error}"[:2000]}, b""

    def do_load(self, header: dict[str, Any], payload: bytes) -> tuple[dict[str, Any], bytes]:
        self.engine = self.new_engine(header, payload)
        return {}, b""

    def do_link(self, header: dict[str, Any], payload: bytes) -> tuple[dict[str, Any], bytes]:
        """Load a linked module into an engine of its own."""
        if len(self.linked) >= KEPT_LINKED:
            del self.linked[next(iter(self.linked))]
        self.linked[header["name"]] = self.new_engine(header, payload)
        return {}, b""

    def do_linked_rule(self, header: dict[str, Any], payload: bytes) -> tuple[dict[str, Any], bytes]:
        """Return the value of a rule in a linked module. A copy of the engine evaluates it, so that the document and
        the values of the rules do not stay in memory."""
        if header["name"] not in self.linked:
            return {"missing": True}, b""
        self.linked[header["name"]] = self.linked.pop(header["name"])
        engine = self.linked[header["name"]].clone()
        engine.set_input_json(payload.decode())
        return {}, engine.eval_rule_as_json(header["rule"]).encode()

    def new_engine(self, header: dict[str, Any], payload: bytes) -> Any:
        """Return an engine with the modules in the header, and the data in the body."""
        engine = self.regorus.Engine()
        if header.get("coverage"):
            engine.set_enable_coverage(True)
        for name, arguments in header["forbidden"].items():
            engine.add_extension(name, arguments, refuse(name))
        for path, source in header["modules"]:
            engine.add_policy(path, source)
        engine.add_data_json(payload.decode())
        engine.set_input_json("{}")
        engine.eval_query_as_json("true")  # reports errors that involve several modules, such as conflicts
        return engine

    def do_input(self, _header: dict[str, Any], payload: bytes) -> tuple[dict[str, Any], bytes]:
        self.engine.set_input_json(payload.decode())
        return {}, b""

    def do_query(self, header: dict[str, Any], _payload: bytes) -> tuple[dict[str, Any], bytes]:
        return {}, self.engine.eval_query_as_json(header["query"]).encode()

    def do_syntax(self, header: dict[str, Any], payload: bytes) -> tuple[dict[str, Any], bytes]:
        engine = self.regorus.Engine()
        engine.add_policy(header["path"], payload.decode())
        return {}, engine.get_ast_as_json().encode()

    def do_coverage(self, _header: dict[str, Any], _payload: bytes) -> tuple[dict[str, Any], bytes]:
        return {}, self.engine.get_coverage_report_as_json().encode()

    def do_self_test(self, _header: dict[str, Any], _payload: bytes) -> tuple[dict[str, Any], bytes]:
        """Evaluate a policy that only the expected build of regorus evaluates correctly."""
        engine = self.regorus.Engine()
        engine.add_extension("auditor.refused", 0, refuse("auditor.refused"))
        engine.add_policy("self.rego", SELF_TEST)
        engine.set_input_json('{"a": {"b": 1}}')
        answer = engine.eval_query("data.self")["result"][0]["expressions"][0]["value"]
        return {"passed": answer == {"absent": True, "leaves": [["a", "b"]]}}, b""


SELF_TEST = """package self
import future.keywords.not
absent if not startswith(input.missing, "x")
leaves := [path | walk(input, [path, value]); is_number(value)]
"""


def refuse(name: str) -> Callable[..., object]:
    """Return a function that replaces a forbidden built-in function and raises an error."""

    def raise_error(*_: object) -> object:
        raise ValueError(f"policies cannot call {name}")

    return raise_error


def limit_memory(idle: int, additional: int | None) -> None:
    """Limit the memory to that of an idle process (`idle`) plus `additional` bytes, if the system supports it. The
    engine aborts if it needs more."""
    if additional:
        try:
            import resource

            resource.setrlimit(resource.RLIMIT_AS, (idle + additional, resource.getrlimit(resource.RLIMIT_AS)[1]))
        except ImportError, ValueError, OSError:
            pass


def address_space() -> int:
    """Return the address space in use, in bytes. The engine can reserve a gigabyte before it uses any memory."""
    try:
        with open("/proc/self/statm", "rb") as file:  # noqa: PTH123
            return int(file.read().split()[0]) * os.sysconf("SC_PAGE_SIZE")
    except OSError, ValueError:
        return 1 << 31


def die_with_parent(lifeline: int) -> None:
    """End this process when the parent process ends, which closes the other end of the pipe.

    The system sends SIGIO, which ends a process by default. Python code cannot check the pipe, because it does not run
    during an evaluation.
    """
    try:
        import fcntl
        import resource

        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        fcntl.fcntl(lifeline, fcntl.F_SETOWN, os.getpid())
        fcntl.fcntl(lifeline, fcntl.F_SETFL, fcntl.fcntl(lifeline, fcntl.F_GETFL) | os.O_ASYNC)
    except ImportError, AttributeError, ValueError, OSError:
        pass  # on all systems, an idle process ends with its input


def read_frame(stream: BinaryIO) -> bytes:
    head = stream.read(8)
    size = int.from_bytes(head, "big")
    if len(head) < 8 or size > MAX_FRAME:
        raise EOFError
    body = stream.read(size)
    if len(body) < size:
        raise EOFError
    return body


def encode_header(reply: dict[str, Any]) -> bytes:
    """Return the JSON of a header. Only errors need the module `json`, whose import doubles the time of the start."""
    if all(value is True for value in reply.values()):
        return b"{%s}" % ",".join(f'"{name}": true' for name in reply).encode()
    import json

    return json.dumps(reply).encode()


def main() -> None:
    if int(sys.argv[2]) >= 0:
        die_with_parent(int(sys.argv[2]))
    sys.path.append(sys.argv[1])
    requests, replies = open(0, "rb"), open(os.dup(1), "wb")  # noqa: SIM115, PTH123
    os.dup2(2, 1)  # output of libraries must not be part of the responses
    import regorus

    worker = Worker(regorus)
    while True:
        try:
            header, payload = marshal.loads(read_frame(requests)), read_frame(requests)  # noqa: S302
        except EOFError:
            return
        if hasattr(_signal, "setitimer"):  # its signal ends the process, also while the engine runs
            _signal.setitimer(_signal.ITIMER_PROF, header["seconds"])
        reply, body = worker.ask(header, payload)
        del payload
        for part in (encode_header(reply), body):
            replies.write(len(part).to_bytes(8, "big"))
            replies.write(part)
        replies.flush()
