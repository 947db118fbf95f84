"""The name of a custom Django field does not show its column type."""

from auditor.analysis.migrations.datatypes import fits, type_by_class


def test_only_the_same_custom_field_can_be_compared():
    custom = type_by_class("HandleField", (100,))
    assert fits(type_by_class("varchar", (100,)), custom) is None
    assert fits(custom, type_by_class("HandleField", (50,))) is False
