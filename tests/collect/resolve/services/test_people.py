"""Accounts that several people list in `scope.people`."""

from auditor.collectors.gocdnext.server.people import Account, Declarations
from auditor.model.configuration import Scope

PEOPLE = {"ana": ["ana@example.com", "Release@example.com"], "ben": ["ben@example.com", "release@example.com"]}


def test_the_activity_of_a_shared_account_is_attributed_to_nobody():
    declarations = Declarations(Scope(people=PEOPLE, machine_accounts=["release@*"]))

    assert declarations.declared_name(Account("release@example.com")) == ""
    assert declarations.declared_name(Account("ben@example.com")) == "ben"
