"""What the page reads after a verification. The page calls the public methods of `Reading` by name."""

import base64
from functools import cached_property

import msgspec

from auditor.browser import conclusions
from auditor.browser.summary import Summary, summarize
from auditor.browser.tables import Table, create_tables
from auditor.errors import BundleError
from auditor.runs.bundle import deriving
from auditor.runs.bundle.verifying import VerifiedBundle


class Reading:
    """A bundle after its verification."""

    def __init__(self, bundle: VerifiedBundle, verdict: str, fingerprint: str = "", authorities: bytes = b"") -> None:
        """`fingerprint` and `authorities` are those of the key and the certificates that the assessor added."""
        self._verification = bundle.verification
        self._summary = summarize(bundle.verification, verdict, fingerprint, authorities)
        # the last check can fail after the pages were derived
        self._contents = bundle.contents if bundle.verification.exit_code != 1 else None

    @cached_property
    def _tables(self) -> list[Table]:
        if (contents := self._contents) is None:
            return []
        assessment = deriving.assess(contents.store, contents.inputs, contents.register, contents.layout)
        return create_tables(assessment, contents.register)

    def summarize(self) -> Summary:
        """Return the verdict, what is proven, and the hashes."""
        return self._summary

    def list_tables(self) -> list[dict[str, object]]:
        """Return the tables without their rows. Raises BundleError if the bundle has none."""
        if not self._tables:
            raise BundleError(
                "This page cannot derive tables from the bundle.",
                "Read the checks for the reason, and use `verify.html` of the release that wrote the bundle.",
            )
        return [table.describe() for table in self._tables]

    def read_rows(self, table: int, query: str, start: int) -> dict[str, object]:
        """Return a page of the rows that match the query."""
        return self._tables[table].page(query, start)

    def export(self, entered: object) -> str:
        """Return the workbook with the conclusions of the assessor, in Base64."""
        parsed = msgspec.convert(entered, conclusions.Conclusions)
        workbook = conclusions.workbook(parsed, self._verification, self._summary, self._tables)
        return base64.b64encode(workbook).decode()
