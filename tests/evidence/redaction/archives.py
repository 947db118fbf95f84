"""Search outputs that are compressed."""

import gzip
import io
import re
import zipfile
import zlib


def unpack(data):
    """Yield the data, and everything that it contains in compressed form."""
    yield data
    if data.startswith(b"PK"):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            for name in archive.namelist():
                yield from unpack(archive.read(name))
    elif data.startswith(b"\x1f\x8b"):
        yield from unpack(gzip.decompress(data))
    else:
        for header in re.finditer(rb"\x78[\x01\x5e\x9c\xda]", data):
            try:
                yield from unpack(zlib.decompressobj().decompress(data[header.start() :]))
            except zlib.error:
                continue
