"""Recognize the declarations from which a library generates a column, such as `title_fr` from `title`."""

import re

_LIBRARIES = (
    # The suffix of the column, text that the file contains, and the declaration of FIELD.
    (r"[a-z]+(?:_[a-z]{2,4})?", "TranslationOptions", r"\bfields\s*\+?=[^=]{0,2000}?[\"']FIELD[\"']"),
    (r"[a-z]{2}(?:_[a-z]{2,4})?", "TranslatedField", r"\bFIELD\s*=\s*TranslatedField\("),
    (r"[a-z]{2}(?:_[a-z]{2,4})?", "TransMeta", r"\btranslate\s*=[^=]{0,2000}?[\"']FIELD[\"']"),
    ("currency", "MoneyField", r"\bFIELD\s*=\s*[\w.]*MoneyField\("),
    ("markup_type", "MarkupField", r"\bFIELD\s*=\s*[\w.]*MarkupField\("),
)


class GeneratedColumn:
    """A column whose name may consist of the name of a field and a suffix that a library appends."""

    def __init__(self, column: str) -> None:
        splits = [(column[:end], column[end + 1 :].lower()) for end, sign in enumerate(column) if end and sign == "_"]
        self._declarations = [
            (marker, re.compile(declaration.replace("FIELD", re.escape(field))))
            for suffixes, marker, declaration in _LIBRARIES
            for field, suffix in splits
            if re.fullmatch(suffixes, suffix)
        ]

    def is_declared_in(self, text: str) -> bool:
        """Return whether code declares a field from which a library generates the column."""
        return any(marker in text and pattern.search(text) for marker, pattern in self._declarations)
