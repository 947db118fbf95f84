"""Follow chosen values into files, and record those that determine what a command deploys."""

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from fnmatch import fnmatchcase
from itertools import pairwise

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.scripts.traced_values import EMPTY, OTHER, STORED, Traced, blend, has_data, list_secrets
from auditor.analysis.tools.loading import list_words
from auditor.analysis.vocabulary.secrets import names_key
from auditor.model.place import At
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "script_inputs.yaml")
_FILE_OPTIONS, _TEXT_OPTIONS = _LISTS.words("file_options"), _LISTS.words("text_options")
_KEY_OPTIONS = _LISTS.words("key_options")
_NOTE = re.compile(r"(?i)annotation|change.?cause|comment|description|message|\bnotes?\b|reason")
_MANIFEST = re.compile(r"[^$]*\.(?:env|json|properties|tpl|ya?ml)")
_IN_PLACE = re.compile(r"-[a-zA-Z]{0,3}i\S*|--in-?place.*")
_OF_YQ = re.compile(r"\b(?:str)?env\((\w+)\)|\b(?:env|ENV)\.(\w+)")
_VARIABLE = re.compile(r"\$\{?([A-Za-z_]\w*)")
_TERRAFORM = ("*.auto.tfvars*", "terraform.tfvars*", "*.tf", "*.tf.json")
_IMPLIED = {"compose": ("*compose*.y*ml", ".env"), "helmfile": (".",)} | dict.fromkeys(
    ("terraform", "terragrunt", "tofu"), _TERRAFORM
)
"""Program -> the files that it reads without an option."""


class DeployedData(Struct):
    """The data of one command."""

    code: CheckedOutCode
    folder: str
    read_variable: Callable[[str], Traced]

    def write(self, path: str, values: Iterable[Traced]) -> None:
        """Record that a file contains values."""
        if path not in {OTHER.text, "-", ""} and not path.startswith("$GITHUB_") and has_data(value := blend(values)):
            path = self.code.resolve_path(self.folder, path)
            self.code.written[path] = blend([self.code.written.get(path, EMPTY), value])

    def read(self, words: Iterable[Traced]) -> Iterator[Traced]:
        """Yield the chosen values in the files, folders and patterns that these words name."""
        for word in words:
            if word.text.startswith("<("):
                yield word
            for text in word.texts if self.code.written else ():
                for name in filter(None, text.rpartition("=")[2].removeprefix("file://").split(",")):
                    path = self.code.resolve_path(self.folder, name)
                    yield from (value for file, value in self.code.written.items() if _contains(path, file))

    def record(self, values: Iterable[Traced], at: At) -> None:
        """Record that values are deployed."""
        value = blend(values)
        inputs = [origin.as_input("manifests", at) for origin in value.free_texts if not origin.is_note]
        self.code.context.actions.inputs += [*inputs, *self.code.list_stored(value, "manifests", at)]

    def run(self, name: str, arguments: Sequence[Traced], stdin: Traced, at: At) -> Traced:
        """Record what a command edits or deploys. Return the chosen values in the manifests that it prints."""
        texts = [word.text for word in arguments]
        operands = [word for word in arguments if not word.text.startswith("-")]
        if name in {"cp", "mv"} and len(operands) > 1:
            for source in operands[:-1]:
                for path in (texts[-1], posixpath.join(texts[-1], posixpath.basename(source.text))):
                    self.write(path, self.read([source]))
        elif name in {"sed", "yq", "perl"} and any(map(_IN_PLACE.fullmatch, texts)):
            values = [*self.list_filtered(name, arguments), *self.read(operands)]
            for word in (word for word in operands if word is operands[-1] or _MANIFEST.fullmatch(word.text)):
                self.write(word.text, values)
        elif name == "kustomize" and texts[:1] == ["edit"] and "annotation" not in texts:
            self.write("kustomization.yaml", [*arguments, *self.read(operands[3:])])
        elif name == "kustomize" or (name, *texts[:1]) == ("kubectl", "kustomize"):
            return blend(self.read(operands[1:] or [Traced((".",))]) if texts[:1] != ["edit"] else ())
        elif name == "git" and "commit" in texts and self.code.written:  # Argo CD or Flux can deploy them
            folder = self.code.resolve_path(self.folder, texts[1] if texts[0] == "-C" else ".")
            replace(self, folder=self.code.find_root(folder)).apply_files(["*.yaml", "*.yml"], at)
        elif not set(list_words(name, "applying")).isdisjoint(texts):
            values = list(self._list_applied(name, arguments, stdin))
            if "template" in texts[:3] or any(text.startswith("--dry-run") and "none" not in text for text in texts):
                return blend(values)
            self.record(values, at)
        return EMPTY

    def apply_files(self, names: Iterable[str], at: At) -> None:
        """Record that files are deployed."""
        self.record(self.read(Traced((name,)) for name in names), at)

    def list_filtered(self, name: str, arguments: Sequence[Traced]) -> Iterator[Traced]:
        """Yield the arguments of a filter, and the variables that it reads. `jq` and `yq` quote the values of these."""
        program = " ".join(word.text for word in arguments if not has_data(word))
        for index, word in enumerate(arguments):
            if index > 1 and arguments[index - 2].text == "--arg":
                yield _assign(_list_keys(f"${arguments[index - 1].text}", program), word)
            else:
                yield word
            for match in _OF_YQ.finditer(word.text) if name in {"jq", "yq"} else ():
                yield _assign(_list_keys(match[0], word.text), self.read_variable(match[1] or match[2]))

    def substitute(self, arguments: Sequence[Traced], templates: Iterable[str]) -> Iterator[Traced]:
        """Yield the variables that `envsubst` inserts into these files."""
        text = " ".join(word.text for word in arguments if "$" in word.text and not has_data(word))
        for path in () if text else templates:
            with suppress(Unreadable):  # the deployment then has a gap
                name = self.code.context.find_own_path(self.code.resolve_path(self.folder, path))
                text += (self.code.context.workspace.text(name, {}) or "") if name and "$" not in name else ""
        return map(self.read_variable, dict.fromkeys(_VARIABLE.findall(text)))

    def _list_applied(self, name: str, arguments: Sequence[Traced], stdin: Traced) -> Iterator[Traced]:
        texts = [word.text for word in arguments]
        pairs = [(word.text, after) for word, after in pairwise(arguments)]
        for word in (word for word in arguments if word.text.startswith("-") and "=" in word.text):
            pairs.append((word.text.partition("=")[0], word.part(*(text.partition("=")[2] for text in word.texts))))
        for option, value in pairs:
            if value.text.startswith("file://"):
                yield from self.read([value])
            elif option in _TEXT_OPTIONS or (option == "-p" and "patch" in texts):
                yield value
            elif option in _KEY_OPTIONS or (texts[:2] == ["set", "env"] and "=" in value.text):
                yield _assign([value.text.partition("=")[0]], value)
            elif option in _FILE_OPTIONS and not ("=" in value.text and _NOTE.search(value.text.partition("=")[0])):
                yield from [stdin] if value.text in {"-", "/dev/stdin"} else self.read([value])
            elif name in {"gcloud", "helm", "nomad"} and option[:1] != "-":
                yield from self.read([value])
        folder = next((value.text for option, value in pairs if option == "-chdir"), ".")
        implied = _IMPLIED.get("compose" if "compose" in (*texts, name.removeprefix("docker-")) else name, ())
        yield from self.read(Traced((f"{folder}/{pattern}",)) for pattern in implied)


def _contains(path: str, file: str) -> bool:
    """Return whether a path or pattern names a file, or a folder in which the file can be a manifest."""
    inside = file if path == "." and not file.startswith(("/", "~", "..")) else file.partition(f"{path}/")[2]
    is_below = (path == "." or file.startswith(f"{path}/")) and _MANIFEST.fullmatch(inside) is not None
    return is_below or file == path or ("*" in path and fnmatchcase(file, path))


def _list_keys(reference: str, program: str) -> list[str]:
    """Return the text before each use of a variable in a program of `jq` or `yq`, which contains its key."""
    before = re.split(rf"{re.escape(reference)}(?!\w)", program)[:-1]
    return [re.split(r"[|,]", text)[-1] for text in before] or [reference]


def _assign(keys: Sequence[str], value: Traced) -> Traced:
    """Return a value that cannot add other keys. A description does not determine what runs, and neither does a password."""
    if all(map(_NOTE.search, keys)):
        return Traced(
            tuple(STORED.sub("", text) for text in value.texts), tuple(replace(o, is_note=True) for o in value.origins)
        )
    if all(map(names_key, list_secrets(value) or [""])):
        return Traced(tuple(STORED.sub("", text) for text in value.texts), value.origins)
    return value
