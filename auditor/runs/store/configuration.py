"""The files of a configuration that are saved with a run, so that its API responses can be evaluated again."""

import hashlib
from collections.abc import Iterator

from auditor.config import NAME, Configuration, redact_configuration
from auditor.readers.text import files, redact
from auditor.readers.text.encoding import UTF_8, decode_text
from auditor.readers.text.files import Unreadable

MAX_FILE_SIZE = 1024 * 1024
"""Maximum size of a file in bytes."""


def configuration_files(configuration: Configuration) -> dict[str, str]:
    """Return the files to save: path -> text. Empty if there is no `auditor.yaml`, or if it changed since it was read.

    `auditor.yaml` is saved under this name. Secrets are removed from it and from the descriptions of tools. Public keys
    and trusted roots are saved unchanged.
    """
    if configuration.path is None:
        return {}
    try:
        data = files.read(configuration.path, limit=MAX_FILE_SIZE)
        if hashlib.sha256(data).hexdigest() != configuration.resolved.sha256:
            return {}
        saved = {NAME: redact_configuration(_as_text(data), configuration.scope)}
    except Unreadable:
        return {}
    hashes = {file.name: file.source.sha256 for file in configuration.tools if file.source is not None}
    for name in dict.fromkeys((*referenced_files(configuration), *hashes)):
        try:
            data = files.read(configuration.root / name, root=configuration.root, limit=MAX_FILE_SIZE)
        except Unreadable:
            continue
        text = _as_text(data)
        if name in hashes and hashlib.sha256(data).hexdigest() == hashes[name]:
            saved[name] = redact.remove_secrets(text)
        elif name not in {NAME, *hashes} and redact.remove_secrets(text) == text:
            saved[name] = text
    return saved


def _as_text(data: bytes) -> str:
    """Return the text of a file. UTF-8 keeps its byte order mark, so that the saved file has the same hash."""
    text, encoding = decode_text(data)
    return data.decode() if encoding in UTF_8 else text


def referenced_files(configuration: Configuration) -> Iterator[str]:
    """Return the paths of the public keys and trusted roots that the configuration refers to."""
    yield from filter(None, (signer.public_key for signer in configuration.scope.signers))
    for entry in configuration.sources:
        root = entry.options.get("trusted_root")
        if root is not None and root.text:
            yield root.text
