"""Check the settings of `auditor.yaml` that have the right type, but may have an unusable value.

Each function gets the decoded setting and `document`, the parsed YAML of the whole file, which has the line of each key.
It raises `Mismatch` with a message, the YAML node to point at, and a hint. For example, `fail_on: severe` gives "fail_on
must be one of …". Larger parts of the file, such as `waivers` and `services`, have their own modules.
"""

import re
from collections.abc import Collection, Sequence
from pathlib import Path

from msgspec.structs import asdict, replace

from auditor.config.baseline import is_date
from auditor.config.waivers import ACCOUNT_HINT, ACCOUNT_NAME
from auditor.model.accounts import AccountIndex
from auditor.model.configuration import (
    DEPLOY_KEY,
    BuilderSpec,
    ChangeSettings,
    CommonScope,
    CompanyControl,
    DeclaredResponse,
    ManagementResponse,
    Selection,
    StoreSettings,
)
from auditor.model.control import SEVERITIES
from auditor.readers.text.decode import Mismatch, did_you_mean
from auditor.readers.text.durations import parse_duration
from auditor.readers.text.redact import remove_secrets
from auditor.readers.text.regular_expressions import find_pattern_error
from auditor.readers.text.yaml import Node
from auditor.sources import load_module
from auditor.sources import names as source_names

_KEYS_OF_OTHER_TOOLS = frozenset({"disable", "disabled", "exclude", "excluded", "skip", "off"})
"""The keys with which other tools turn off a rule."""
_COMPANY_CONTROL_HINTS = {
    "id": "Enter the ID that your assessor uses, such as `CM-1`.",
    "text": "Enter the wording of your control.",
}
_RESPONSE_TEXTS = {
    "control": "Enter the ID of the control, such as `duties.gate_quorum`.",
    "response": "Write what management states about the deviation.",
    "by": "Enter the name of the person who responds.",
}
_RESPONSE_DATES = {
    "deviation": "Enter a day on which the deviation existed.",
    "date": "Enter the day on which the response was written.",
}


def check_source_keys(document: Node, valid_keys: Collection[str]) -> None:
    """Raise Mismatch for a source that is written outside of `sources`. `valid_keys`: the keys of the top level."""
    for key, _ in document.pairs():
        is_collector = key not in valid_keys and key in source_names()
        if is_collector and not getattr(load_module(key), "DECLARED", False):
            hint = f"Indent `{key}` below `sources:`."
            raise Mismatch(f"unknown key `{key}` in the configuration", document, hint, place=document.keys[key])


def check_control_keys(document: Node) -> None:
    """Raise Mismatch for an attempt to turn off a control with a key that other tools use, or with its ID as a key."""
    controls = document.get("controls")
    if controls is None:
        return
    for key, _ in controls.pairs():
        is_control_id = "." in key and key.partition(".")[0] not in Selection.__struct_fields__
        if is_control_id or key in _KEYS_OF_OTHER_TOOLS:
            hint = (
                f"To turn a control off, write `ignore: [{key if is_control_id else 'CONTROL'}]`. "
                "To only report its findings, use `advise`. To change its limits, use `parameters`."
            )
            raise Mismatch(f"unknown key `{key}` in controls", controls, hint, place=controls.keys[key])


def check_organization(organization: str, document: Node) -> None:
    """Raise Mismatch for an empty name."""
    if not organization.strip():
        hint = "Enter the name of your organization, such as my-org, or remove the key."
        raise Mismatch("`organization` is empty", _find_node(document, "organization"), hint)


def check_fail_on(severity: str, document: Node) -> None:
    """Raise Mismatch for an unknown severity."""
    if severity not in SEVERITIES:
        raise Mismatch(f"fail_on must be one of {', '.join(SEVERITIES)}", _find_node(document, "fail_on"))


def check_signers(scope: CommonScope, document: Node) -> None:
    """Raise Mismatch for a signer that has neither a key nor a complete identity."""
    for number, signer in enumerate(scope.signers):
        if not signer.public_key and not (signer.issuer and signer.identity):
            raise Mismatch(
                f"the signer `{signer.name}` is incomplete",
                _find_node(document, "scope", "signers", number),
                "Add `public_key`, or both `issuer` and `identity`.",
            )


def check_store(store: StoreSettings, document: Node) -> None:
    """Raise Mismatch for an unusable duration or address of the run store."""
    for key, duration in (("every", store.every), ("keep", store.keep)):
        if not parse_duration(duration) and document.get("store", key) is not None:
            raise Mismatch(f"store.{key} must be a duration such as 24h or 400d", _find_node(document, "store", key))
    if store.timestamp_url and not re.fullmatch(r"https?://[^\s/@]+(/\S*)?", store.timestamp_url):
        raise Mismatch(
            "store.timestamp_url must be an HTTP or HTTPS URL without credentials",
            _find_node(document, "store", "timestamp_url"),
            "Use the URL of a timestamp authority, such as https://timestamp.example.com/tsr.",
        )
    is_only_scheme = re.fullmatch(r"\w+://+", store.place)
    if is_only_scheme:
        hint = "Add the bucket: `s3://BUCKET/PATH`."
        raise Mismatch("store.place names no bucket", _find_node(document, "store", "place"), hint)


def check_changes(changes: ChangeSettings, document: Node) -> None:
    """Raise Mismatch for an unusable pattern or account name."""
    if changes.ticket and (error := find_pattern_error(changes.ticket)):
        hint = r"Write a regular expression for one ticket in single quotes, such as 'PAY-\d+' or '(PAY|OPS)-\d+'."
        raise Mismatch(f"changes.ticket {error}", _find_node(document, "changes", "ticket"), hint)
    if changes.emergency and (error := find_pattern_error(changes.emergency)):
        hint = r"Write a regular expression in single quotes, such as '^hotfix/' or 'INC-\d+'."
        raise Mismatch(f"changes.emergency {error}", _find_node(document, "changes", "emergency"), hint)
    for number, account in enumerate(changes.standard):
        if not ACCOUNT_NAME.fullmatch(account):
            message = f"changes.standard: `{account}` is not a valid account name"
            raise Mismatch(message, _find_node(document, "changes", "standard", number), ACCOUNT_HINT)


def check_people(scope: CommonScope, document: Node) -> None:
    """Raise Mismatch for a person without a name or an account, and for a personal account under two names."""
    owners: dict[str, str] = {}
    index = AccountIndex(scope.people, scope.machine_accounts)
    for name, accounts in scope.people.items():
        entry = _find_node(document, "scope", "people", name)
        if not name.strip() or not accounts:
            problem = f"`{name}` has no accounts" if name.strip() else "a name is empty"
            hint = "Write the name with e-mail addresses and GitHub logins: `dana: [dana@example.com, dana-gh]`."
            raise Mismatch(f"scope.people: {problem}", entry, hint)
        for number, account in enumerate(accounts):
            location = _find_node(entry, number)
            is_one_word = account.split() == [account]
            if not is_one_word and not account.startswith(DEPLOY_KEY):  # the title of a deploy key can have spaces
                message = f"scope.people: `{account}` is not an e-mail address or a login"
                raise Mismatch(message, location, "Write each account as an entry of its own, without spaces.")
            first_owner = owners.setdefault(account.lower(), name)
            if first_owner != name and not index.is_machine(account):
                message = f"scope.people: `{account}` is listed under both `{first_owner}` and `{name}`"
                hint = (
                    "Use one name for each person. If several people hold its key, add it to `scope.machine_accounts`."
                )
                raise Mismatch(message, location, hint)


def check_credentials(scope: CommonScope, document: Node) -> None:
    """Raise Mismatch for an entry of `scope.credentials` that is not a secret with one account."""
    for secret, account in (scope.credentials or {}).items():
        is_secret_name = re.fullmatch(r"\w+", secret)
        is_account = re.fullmatch(rf"[\w.-]+(?:\[bot\])?|{DEPLOY_KEY}.+", account)
        if not (is_secret_name and is_account):
            hint = (
                f"Write the name of the secret with a login, `NAME[bot]` or `{DEPLOY_KEY}TITLE`: `TOKEN: release-user`."
            )
            message = f"scope.credentials: `{secret}: {account}` is not a secret with its account"
            raise Mismatch(message, _find_node(document, "scope", "credentials", secret), hint)


def check_trusted_owners(scope: CommonScope, document: Node) -> None:
    """Raise Mismatch for an entry of `scope.trusted_owners` that cannot match an owner."""
    listed = document.get("scope", "trusted_owners")
    items = listed.items if listed else None
    for owner, item in zip(scope.trusted_owners or (), items or (), strict=False):
        # A space, a version, a list, a URL, or a slash at either end.
        if not owner or re.search(r"[\s@,]|://|^/|/$", owner):
            hint = "Write one name or host, without a version or `https://`: `some-org` or `get.example.com`."
            raise Mismatch(f"scope.trusted_owners: `{owner}` is not an owner", item, hint)


def check_builders(entries: Sequence[str | BuilderSpec], scope: CommonScope, document: Node) -> list[BuilderSpec]:
    """Return the entries of `scope.builders` as records, without duplicates. Raises Mismatch for contradicting entries
    and unknown signers."""
    builders: dict[str, BuilderSpec] = {}
    signer_names = [signer.name for signer in scope.signers]
    for number, entry in enumerate(entries):
        builder = BuilderSpec(id=entry) if isinstance(entry, str) else entry
        location = _find_node(document, "scope", "builders", number)
        if builder.id in builders and builders[builder.id] != builder:
            message = f"scope.builders: there are two entries with the ID {builder.id}"
            raise Mismatch(message, location, "Combine them in one entry.")
        for name in builder.signers:
            if name not in signer_names:
                hint = did_you_mean(name, signer_names) or "Add the signer to scope.signers, or correct its name."
                raise Mismatch(f"scope.builders: there is no signer `{name}`", _find_node(location, "signers"), hint)
        builders[builder.id] = builder
    return list(builders.values())


def check_policy_folders(folders: Sequence[Path], document: Node) -> None:
    """Raise Mismatch for an entry of `policies` that is not a folder."""
    for number, folder in enumerate(folders):
        if not folder.is_dir():
            hint = "Create the folder, or correct its path."
            raise Mismatch(f"policies: {folder.name} is not a folder", _find_node(document, "policies", number), hint)


def check_baseline_path(path: Path, document: Node) -> None:
    """Raise Mismatch if `baseline` names a folder."""
    if path.is_dir():
        raise Mismatch("baseline must be a file, not a folder", _find_node(document, "baseline"))


def _find_node(parent: Node, *keys: str | int) -> Node:
    """Return the node to which an error points: the one at these keys, or `parent` if there is none."""
    return parent.get(*keys) or parent


def check_company_controls(controls: Sequence[CompanyControl], root: Node) -> list[CompanyControl]:
    """Return the controls without secrets. Raises Mismatch for an empty or repeated ID, and for an empty text."""
    checked: dict[str, CompanyControl] = {}
    for number, control in enumerate(controls):
        entry = root.get("company_controls", number) or root
        for key, hint in _COMPANY_CONTROL_HINTS.items():
            if not getattr(control, key).strip():
                raise Mismatch(f"company_controls: `{key}` is empty", entry.get(key) or entry, hint)
        name, text = (" ".join(remove_secrets(value).split()) for value in (control.id, control.text))
        if name in checked:
            message = f"company_controls: there are two entries with the ID `{name}`"
            raise Mismatch(message, entry.get("id") or entry, "Combine them in one entry, or change one ID.")
        checked[name] = replace(control, id=name, text=text)
    return list(checked.values())


def check_responses(responses: Sequence[DeclaredResponse], root: Node) -> list[ManagementResponse]:
    """Return the responses with their lines, and without secrets. Raises Mismatch."""
    checked = []
    for number, response in enumerate(responses):
        entry = root.get("responses", number) or root
        _check_response(response, entry)
        fields = asdict(response)
        fields["response"] = remove_secrets(response.response).strip()
        checked.append(ManagementResponse(**fields, line=entry.line))
    return checked


def _check_response(response: DeclaredResponse, entry: Node) -> None:
    if bool(response.subject) == bool(response.subjects):
        raise Mismatch(
            "a response requires either `subject` (exact) or `subjects` (patterns)",
            entry,
            'To respond for all resources of the control, use `subjects: ["*"]`.',
        )
    for key, hint in _RESPONSE_TEXTS.items():
        if not getattr(response, key).strip():
            raise Mismatch(f"responses: `{key}` is empty", entry.get(key) or entry, hint)
    for key, hint in _RESPONSE_DATES.items():
        if not is_date(value := getattr(response, key)):
            message = f"responses: `{key}` must be a date such as 2026-11-07, not `{value}`"
            raise Mismatch(message, entry.get(key) or entry, hint)
    if response.date < response.deviation:
        raise Mismatch(
            f"responses: the response of {response.date} is dated before the deviation of {response.deviation}",
            entry.get("date") or entry,
            "Correct `date` or `deviation`. To accept a finding in advance, add a waiver.",
        )
