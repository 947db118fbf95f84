"""Determine the images that `docker buildx bake` builds, from the Compose and HCL files of the repository."""

from collections.abc import Iterator, Mapping, Sequence

from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.docker import compose
from auditor.analysis.tools.loading import list_words
from auditor.readers.shell.state import Command
from auditor.readers.text import yaml
from auditor.readers.text.files import Unreadable
from auditor.readers.text.hcl.cursor import HclError
from auditor.readers.text.hcl.parse import parse
from auditor.readers.text.hcl.tree import Expr

_FILES = (*compose.FILES, *list_words("docker", "templates of bake"))
_MAX_STEPS = 10_000
_MAX_TEXT = 1000


class _UnknownError(Exception):
    """The files do not determine a value."""


def list_images(files: Sequence[str], targets: Sequence[str], command: Command, context: JobContext) -> list[str]:
    """Return the references that the targets get, [] if any of them is unknown. A variable can select each target."""
    blocks: dict[tuple[str, str], dict[str, Expr]] = {}
    services: dict[str, list[str] | None] = {}
    try:
        for name in files or _FILES:
            text = context.read_text(name.removeprefix("cwd://"), command.files)
            if text is None and files:
                return []
            if name.endswith((".yaml", ".yml")):
                _add_services(services, text or "", command, context)
                continue
            body = parse((text or "").encode())
            if body.attributes:  # they replace the defaults of variables
                return []
            for block in body.blocks:
                blocks.setdefault((block.type, "".join(block.labels)), {}).update(block.body.attributes)
        if len(targets) == 1 and "$" in targets[0]:
            targets = [name for kind, name in blocks if kind == "target"] or list(services)
        if not targets and not any(name == "default" for _, name in blocks):
            targets = list(services)
        definition = _Definition(blocks, services, command, has_defaults=not context.actions.unread_code)
        return list(dict.fromkeys(tag for name in targets or ["default"] for tag in definition.list_tags(name)))
    except HclError, RecursionError, Unreadable, _UnknownError, yaml.TextError:
        return []


def _add_services(services: dict[str, list[str] | None], text: str, command: Command, context: JobContext) -> None:
    """Add the references of each service with a build in a Compose file, None if other settings can change them."""
    for file in yaml.parse(text):
        if file.get("include") is not None:
            services["include"] = None
        for name, service in file.pairs("services"):
            has_extension = any(key in {"output", "tags"} for key, _ in service.pairs("build", "x-bake"))
            if name in services or has_extension or service.get("extends") is not None:
                services[name] = None
            elif service.get("build") is not None:
                images = compose.list_build_tags(service) or [service.text_at("image")]
                services[name] = [compose.fill_image(image, command, context) for image in images if image]


class _Definition:
    """The attributes of each group, target and variable."""

    def __init__(
        self,
        blocks: Mapping[tuple[str, str], Mapping[str, Expr]],
        services: Mapping[str, list[str] | None],
        command: Command,
        *,
        has_defaults: bool,
    ) -> None:
        """`has_defaults`: false if an unknown command may have set variables."""
        self._blocks, self._command, self._steps, self._has_defaults = blocks, command, 0, has_defaults
        self._services = services

    def list_tags(self, name: str) -> Iterator[str]:
        """Yield the tags of a group or target. A target without tags inherits those of its last parent that has some."""
        if (group := self._blocks.get(("group", name))) is not None:
            yield from (tag for member in self._list(group.get("targets")) for tag in self.list_tags(member))
            return
        target = self._blocks.get(("target", name), {} if name in self._services else None)
        if target is None or not target.keys().isdisjoint({"matrix", "output"}):
            raise _UnknownError
        inherited = [tags for parent in self._list(target.get("inherits")) if (tags := list(self.list_tags(parent)))]
        own = self._list(target.get("tags")) or self._services.get(name, [])
        if own is None:
            raise _UnknownError
        yield from own or (inherited[-1] if inherited else ())

    def _list(self, expression: Expr | None) -> list[str]:
        if expression is not None and expression.kind != "list":
            raise _UnknownError
        return list(filter(None, map(self._evaluate, expression.items if expression is not None else ())))

    def _evaluate(self, expression: Expr) -> str:
        self._steps += 1
        if self._steps > _MAX_STEPS:
            raise _UnknownError
        if expression.kind == "literal" and isinstance(expression.value, str):
            return expression.value
        if expression.kind == "template":
            return "".join(map(self._evaluate, expression.items))[:_MAX_TEXT]
        variable = self._blocks.get(("variable", expression.value)) if expression.kind == "name" else None
        if variable is None:
            raise _UnknownError
        if expression.value in self._command.prefix or expression.value in self._command.variables:
            return self._command.variable(expression.value) or f"${{{expression.value}}}"
        if "default" not in variable or not self._has_defaults:
            raise _UnknownError
        return self._evaluate(variable["default"])
