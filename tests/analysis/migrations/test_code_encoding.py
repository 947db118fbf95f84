"""Migrations in a programming language that are not saved as UTF-8."""

import pytest

from auditor.analysis.migrations.encoding import text_of
from auditor.readers.text.yaml import TextError


def test_a_single_byte_encoding_is_read():
    assert text_of("1_Add.cs", b'Sql("caf\xe9");') == 'Sql("café");'


def test_a_byte_that_can_hide_a_quote_is_rejected():
    with pytest.raises(TextError):
        text_of("1_Add.cs", b'Sql("\x95\\");')
