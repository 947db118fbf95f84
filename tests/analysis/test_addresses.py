"""Of a download, only the owner and a hash are stored."""

import re
from types import SimpleNamespace

import pytest

from auditor.analysis.addresses import outline_address
from auditor.analysis.extents import Extent, exceeds
from auditor.analysis.path_items import _name_target
from auditor.words import clip

LONG = f"https://example.com/{'a' * 80}/install.sh"


@pytest.mark.parametrize(
    ("address", "outline"),
    [
        ("https://get.example.com/otter/install.sh", "https://get.example.com/…#"),
        ("HTTPS://get.example.com//otter/install.sh", "HTTPS://get.example.com/…#"),
        ("get.example.com/install#otter", "get.example.com/…#"),
        ("${{ vars.BASE }}/otter", "${{ vars.BASE }}/…#"),
        ("https://github.com/my-org/tools/raw/main/otter.sh", "https://github.com/my-org/tools/…#"),
        ("git::https://git.example/otter.git?ref=v1", "git::https://git.example/…#@v1"),
        ("my-org/tools@main", "my-org/tools@main"),
        ("s3://releases/shop.zip", "s3://releases/shop.zip"),
    ],
)
def test_the_path_of_a_download_is_omitted(address, outline):
    assert re.sub("#[0-9a-f]{16}", "#", outline_address(address)) == outline


def test_addresses_that_differ_only_at_their_end_have_different_outlines():
    assert outline_address(LONG) != outline_address(LONG.replace("install", "other"))


def test_a_trusted_path_still_matches_its_pattern():
    assert outline_address("https://example.com/tools/otter", ["example.com/tools/*"]) == "https://example.com/tools/*"


def list_items(address):
    path = SimpleNamespace(type="job", other_system=False, name="cd.yml/ship", input=f"the program `{clip(address)}`")
    return Extent(frozenset({f"{_name_target(path)}: direct"}))


@pytest.mark.parametrize("address", ["https://example.com/a.sh", "git.example/a/b@main", "git.example/a?ref=v1", LONG])
def test_an_item_with_the_whole_address_accepts_only_this_download(address):
    accepted = list_items(address)
    assert not exceeds(list_items(outline_address(address)), accepted)
    assert exceeds(list_items(outline_address(address.replace("/a", "/c"))), accepted)
