"""Read the links between the pages of a list (RFC 8288), and decide whether a stored page is still the last one."""

import re
from urllib.parse import urlsplit

import msgspec

from auditor.readers.http.address import path_on_server
from auditor.readers.http.response_store import StoredResponse


def next_page_url(answer: StoredResponse) -> str:
    """Return the URL of the next page from the header `Link`, or "" if there is none."""
    for address, parameters in re.findall(r"<([^<>]*)>([^<>]*)", answer.headers.get("link", "")):
        if re.search(r';\s*rel="?next"?\s*(?:[;,]|$)', parameters):
            return str(address)
    return ""


def make_links_relative(header: str, server: str) -> str:
    """Remove the host of a server from its own links, so that they stay valid if its address changes."""

    def shorten(link: re.Match[str]) -> str:
        path = path_on_server(link[1], server)
        target = urlsplit(server).path + path
        return f"<{target}>" if path and not target.startswith("//") else link[0]

    return re.sub(r"<([^<>]*)>", shorten, header)


def may_have_new_successor(page: StoredResponse, page_size: int) -> bool:
    """Return whether a list can have grown beyond its stored last page, although this page is unchanged.

    An ETag covers only the body, and a response with status 304 need not contain links. `page_size`: the number of
    entries on a full page, or 0 if it is unknown.
    """
    if next_page_url(page):
        return False
    if not page_size:
        return True
    try:
        return len(msgspec.json.decode(page.body, type=list[msgspec.Raw])) >= page_size
    except msgspec.MsgspecError, RecursionError:  # in a mapping, the number of all entries is part of the body
        return False
