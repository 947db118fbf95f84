"""Parse XML into a small tree with line numbers. Declarations of entities and references to them are rejected, so
nothing is expanded or fetched."""

from xml.parsers import expat

from msgspec import Struct

from auditor.readers.text.encoding import decode_text
from auditor.readers.text.yaml import TextError

MAX_DEPTH = 64
MAX_NODES = 200_000


class Element(Struct):
    """An element. `name` has no namespace, and `text` excludes the text of child elements."""

    name: str
    attributes: dict[str, str]
    line: int
    text: str = ""
    children: list[Element] = []

    def get(self, name: str) -> str:
        return self.attributes.get(name, "")


class _Tree:
    """Builds a tree from the events of the parser."""

    def __init__(self, encoding: str | None) -> None:
        self.parser = expat.ParserCreate(encoding, namespace_separator="\n")
        self.top = Element("", {}, 0)
        self.stack, self.count = [self.top], 0
        self.held: list[str] = []
        for name in (
            "EntityDeclHandler",
            "UnparsedEntityDeclHandler",
            "SkippedEntityHandler",
            "ExternalEntityRefHandler",
        ):
            setattr(self.parser, name, self.refuse)
        self.parser.StartElementHandler = self.start
        self.parser.EndElementHandler = self.end
        self.parser.CharacterDataHandler = self.held.append

    def refuse(self, *_: object) -> int:
        raise TextError("it declares entities, which are not expanded", self.parser.CurrentLineNumber)

    def flush(self) -> None:
        if self.held:
            self.stack[-1].text += "".join(self.held)
            self.held.clear()

    def start(self, name: str, attributes: dict[str, str]) -> None:
        self.flush()
        self.count += 1
        if len(self.stack) > MAX_DEPTH or self.count > MAX_NODES:
            raise TextError("it is too large or nested too deeply", self.parser.CurrentLineNumber)
        if "\n" in "".join(attributes):  # a namespace
            attributes = {key.rpartition("\n")[2]: value for key, value in attributes.items()}
        element = Element(name.rpartition("\n")[2], attributes, self.parser.CurrentLineNumber)
        self.stack[-1].children.append(element)
        self.stack.append(element)

    def end(self, _: str) -> None:
        self.flush()
        self.stack.pop()


def parse(data: bytes) -> Element:
    """Return the root element. Raises TextError if the XML is invalid, empty or too large, or if it declares or refers
    to entities."""
    is_utf16 = decode_text(data).encoding == "utf_16"  # then an encoding that the file declares is outdated
    tree = _Tree("utf-16" if is_utf16 else None)
    try:
        tree.parser.Parse(data, True)
    except expat.ExpatError as error:
        raise TextError(f"it is not valid XML: {expat.ErrorString(error.code)}", error.lineno) from None
    except (ValueError, LookupError) as error:
        raise TextError(f"its encoding is not supported ({type(error).__name__})") from None
    finally:
        del tree.parser  # its handlers refer to the tree, so both would remain in memory until garbage collection
    if not tree.top.children:
        raise TextError("it is empty")
    return tree.top.children[0]
