"""Read branches, tags and other references with dulwich. Import this module only where a repository is read."""

import os
import re
from functools import cached_property
from pathlib import Path
from typing import override

from dulwich.objects import ObjectID
from dulwich.refs import DiskRefsContainer, Ref, SymrefLoop, check_ref_format

from auditor.readers.text import files

_MAX_REFERENCE, _MAX_LIST = 4096, 8 * 1024 * 1024
_HEADS = {b"HEAD", b"FETCH_HEAD", b"ORIG_HEAD"}
_HASH = re.compile(rb"[0-9a-f]{40}(?:[0-9a-f]{24})?")


class References(DiskRefsContainer):
    """The references of a repository. Each method raises Unreadable.

    dulwich opens files of any size and type, and treats an unreadable reference as missing. The two methods that read
    files therefore use `files.read`.
    """

    def resolve(self, name: str) -> str:
        """Return the object ID of a reference such as `refs/heads/main`, or "" if it does not exist."""
        try:
            identity = self[Ref(os.fsencode(name))]
        except KeyError, SymrefLoop:
            return ""
        return identity.decode() if _HASH.fullmatch(identity) else ""

    def read_target(self, name: str) -> str:
        """Return the target of a symbolic reference, or "" if the reference is missing or not symbolic."""
        text = (self.read_loose_ref(Ref(os.fsencode(name))) or b"").decode(errors="replace")
        target = text.removeprefix("ref:").strip()
        return target if text.startswith("ref:") and target.isprintable() and " " not in target else ""

    def list_branches(self) -> set[str]:
        """Return the names of the local branches and of the branches of the remote `origin`."""
        names = self.subkeys(Ref(b"refs/heads/")) | self.subkeys(Ref(b"refs/remotes/origin/"))
        return {name.decode(errors="replace") for name in names} - {"HEAD"}

    def read_pushed_branches(self) -> dict[str, str]:
        """Return name -> commit for the branches of `origin`, or of the only remote, as of the last fetch. Local branches
        count only in a repository that has never fetched or pushed, because it has no others."""
        remotes = {os.fsdecode(name).partition("/")[0] for name in self.subkeys(Ref(b"refs/remotes/"))}
        remote = min(remotes) if len(remotes) == 1 else "origin"
        prefix = f"refs/remotes/{remote}/" if remotes else "refs/heads/"
        names = set(map(os.fsdecode, self.subkeys(Ref(os.fsencode(prefix))))) - {"HEAD"}
        return {name: commit for name in sorted(names) if (commit := self.resolve(prefix + name))}

    @override
    def read_loose_ref(self, name: Ref) -> bytes | None:
        path = os.fsdecode(self.refpath(name))
        if not os.path.lexists(path) or Path(path).is_dir():
            return None
        if name not in _HEADS and not (name.startswith(b"refs/") and check_ref_format(name)):
            return None
        content = files.read(path, limit=_MAX_LIST if name == b"FETCH_HEAD" else _MAX_REFERENCE)
        return content.partition(b"\t")[0].partition(b"\n")[0].strip()  # FETCH_HEAD has more columns and lines

    @override
    def get_packed_refs(self) -> dict[Ref, ObjectID]:
        return self._packed

    @cached_property
    def _packed(self) -> dict[Ref, ObjectID]:
        path = Path(os.fsdecode(self.path), "packed-refs")
        lines = files.read(path, limit=_MAX_LIST).splitlines() if path.is_file() else []
        columns = (line.partition(b" ") for line in lines)
        return {Ref(name): ObjectID(identity) for identity, _, name in columns if _HASH.fullmatch(identity)}
