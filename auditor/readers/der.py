"""Split DER data (ITU-T X.690) into its values, without a native package."""

from collections.abc import Iterator

from msgspec import Struct


class InvalidDer(ValueError):
    """The data is not DER, or has another structure than expected."""


class DerValue(Struct, frozen=True):
    """A DER value. `whole` contains the tag and length, too."""

    tag: int
    content: bytes
    whole: bytes

    def children(self, *tags: int) -> list[DerValue]:
        """Return the values inside. Raises InvalidDer if they do not begin with these tags."""
        values = list(split_der(self.content))
        if [value.tag for value in values[: len(tags)]] != list(tags):
            raise InvalidDer
        return values


def split_der(data: bytes) -> Iterator[DerValue]:
    """Yield consecutive values. Raises InvalidDer."""
    position = 0
    while position < len(data):
        start = position + 2
        size = data[position + 1] if start <= len(data) else 0x80
        if size >= 0x80:  # the other bits give the number of bytes that contain the length
            start += size - 0x80
            size = int.from_bytes(data[position + 2 : start], "big") if 0x80 < size < 0x85 else len(data)
        if start + size > len(data):
            raise InvalidDer
        yield DerValue(data[position], data[start : start + size], data[position : start + size])
        position = start + size
