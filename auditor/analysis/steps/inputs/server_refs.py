"""Determine the refs that the arguments of Git on a server stand for."""

import re

from msgspec import Struct

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.inputs.checked_out_code import NEWEST_TAG
from auditor.analysis.steps.inputs.images import Run
from auditor.analysis.steps.inputs.sources import RUN_COMMIT
from auditor.analysis.steps.scripts.printed_values import trace_output
from auditor.analysis.steps.scripts.traced_values import EMPTY, own_ref, plain
from auditor.readers.shell.state import Command
from auditor.readers.text.references import split_words

_RUN_REF = re.compile(
    r"\$\{\{ ?github\.(?:ref|ref_name|event\.(?:after|release\.tag_name|workflow_run\.head_sha)) ?\}\}"
    r"|\$\{?(?:GITHUB_REF(?:_NAME)?|CI_BRANCH|CI_TAG_NAME)\b\}?"
)
_PRINTED = re.compile(r"([\w/-]*)\$\((.+)\)")
_CURRENT = re.compile(
    r"""(?:(?:cd|ssh|sudo) .{0,300}[ '"])?git (?:-C \S+ )?(?:branch --show-current"""
    r"""|(?:rev-parse|symbolic-ref) (?:-\S+ )*HEAD[~^@{}\d]*|log (?:-1|-n ?1) --\S+%[Hh]['"]?)['"]?(?: 2>\S+)?"""
)
"""A command that prints a commit that is or was checked out, as scripts save it for a rollback."""
_NAMED = re.compile(r"git rev-parse (?:--\S+ )*(\w[\w./-]*)")
_FILE = re.compile(r"(?:cat |< ?)(\S+)(?: 2>\S+)?")
_SIMPLE = re.compile(r"[\w./-]+(?: [\w./~-]+)?")
"""A command that a report can show completely. Others may contain a password."""


class ServerRefs(Struct):
    """The computed refs of one job."""

    context: JobContext
    _files: dict[str, str] = {}
    """Path -> the ref that the job has saved in this file."""

    def note_writes(self, command: Command) -> None:
        """Note the files to which a command writes its output."""
        for path in command.writes:
            self._files[remove_marks(path)] = self.resolve(command.output.strip())

    def resolve(self, word: str) -> str:
        """Return an argument with the ref that it computes. An unknown ref contains `$`."""
        own, job = own_ref().text, self.context.identity
        word = Run(job, {job: self.context}).expand(word)
        if found := _PRINTED.fullmatch(word):
            ref = self._find_printed(found[2].strip())
            word = ref if ref == NEWEST_TAG.text else found[1] + ref
        return _RUN_REF.sub(own, RUN_COMMIT.sub(own, word))

    def _find_printed(self, script: str) -> str:
        if _CURRENT.fullmatch(script):
            return "HEAD"
        if named := _NAMED.fullmatch(script):
            return named[1]
        if (file := _FILE.fullmatch(script)) and self._files.get(file[1]):
            return self._files[file[1]]
        name, *words = split_words(script.partition(" | ")[0]) or [""]
        if words and trace_output(name, list(map(plain, words)), EMPTY, EMPTY, lambda *_: EMPTY) == NEWEST_TAG:
            return NEWEST_TAG.text
        return f"$({script})" if _SIMPLE.fullmatch(script) else f"$({name.partition('=')[0]} ...)"
