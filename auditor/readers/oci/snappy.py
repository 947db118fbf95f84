"""Decompress a Snappy block, the format in which GitHub stores the bundles of attestations."""

from auditor.readers.oci.strict_json import InvalidContent

_INVALID = "it is not a valid Snappy block"
_LITERAL, _SHORT_COPY, _COPY = 0, 1, 2
_MAX_SHORT_LITERAL = 60


# upstream: google/snappy format_description.txt, since 1.0.3
def decompress(data: bytes, limit: int) -> bytes:
    """Return the content of a block, which may have `limit` bytes. Raises InvalidContent."""
    size, position = _read_size(data)
    if size > limit:
        raise InvalidContent(f"it has {size} bytes, more than the limit of {limit}")
    output = bytearray()
    while position < len(data):
        kind, upper = data[position] & 3, data[position] >> 2
        width = max(0, upper + 1 - _MAX_SHORT_LITERAL) if kind == _LITERAL else {_SHORT_COPY: 1, _COPY: 2}.get(kind, 4)
        number = int.from_bytes(data[position + 1 : position + 1 + width], "little")
        position += 1 + width
        if kind == _LITERAL:
            length = (number if width else upper) + 1
            output += data[position : position + length]
            position += length
        else:
            length, offset = ((upper & 7) + 4, upper >> 3 << 8 | number) if kind == _SHORT_COPY else (upper + 1, number)
            if not 0 < offset <= len(output):
                raise InvalidContent(_INVALID)
            start = len(output) - offset
            output += (output[start : start + length] * (length // offset + 1))[:length]  # it can overlap its source
        if position > len(data) or len(output) > size:
            raise InvalidContent(_INVALID)
    if len(output) != size:
        raise InvalidContent(_INVALID)
    return bytes(output)


def _read_size(data: bytes) -> tuple[int, int]:
    """Return the size of the content, and the position after it. Raises InvalidContent."""
    size = 0
    for index, byte in enumerate(data[:5]):
        size |= (byte & 0x7F) << 7 * index
        if not byte & 0x80:
            return size, index + 1
    raise InvalidContent(_INVALID)
