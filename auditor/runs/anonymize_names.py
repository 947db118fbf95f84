"""Replace the names of people with pseudonyms: in single names, in the IDs of resources, and in sentences.

`NameReplacer` keeps the form of a name, so that the controls give the same results:

    dana              ->  person-1
    user dana         ->  user person-1
    dana@example.com  ->  person-1@example.invalid
    team platform     ->  team platform

An *actor* is the name of a person, team, app or role, as GitHub's rules list it. Only people get a pseudonym. It is
derived from a random salt that is not saved, so it cannot be found by trying names. If several documents are anonymized
together, people are numbered instead, in the order in which their names are first replaced.
"""

import hashlib
import hmac
import re
import secrets
from collections.abc import Mapping
from fnmatch import fnmatchcase

from auditor.model.accounts import matches_account
from auditor.model.evidence import Evidence
from auditor.runs.anonymize_access import anonymize_key
from auditor.runs.anonymize_reviews import NAMED_RESOURCE
from auditor.runs.anonymize_services import anonymize_sentence

DEPLOY_KEY_PREFIX = "deploy-key:"
"""Prefix of a deploy key in `scope.people`. Titles of keys often contain a name."""
_SHORTEST_HASH = 6
"""Number of hexadecimal digits in a pseudonym. It gets more only if another person has the same digits."""

_OTHER_ACTORS = re.compile(
    r"(team|app|role|mannequin|bot|integration|organization) .*|deploy keys|(organization|enterprise) owners|workflows"
    r"|an anonymous request|.*\[bot\]|.+/.+|[0-9a-f]{64}|\?"
)
"""Actors that are no people, or that are unknown."""
_MENTION = re.compile(r"(?<![\w@.+-])(@?)([\w.+-]+@[\w-]+\.[\w.-]+\w|(?<=@)[\w-]+(?![\w/-]))")
"""An e-mail address or `@login`. The first group is the leading `@`, and the second the name."""
_ACCOUNT = re.compile(r"(?:(?<=whether )|(?<=and )|(?<=account )|(?<=account of )|(?<=why ))[^\s@`/]+@[\w-]+(?= )")
"""An address with a host name instead of a domain, such as `dana@laptop`, in a sentence about accounts."""
_APPROVERS = re.compile(r"has `approvers` .* in Git\.", re.DOTALL)
"""The difference between two lists of approvers. Those on the gocdnext server are in no field with names."""
_BYPASS_USER = re.compile(r"(#(?:tags/)?user )([^\s`]+)")
"""The end of the ID of a bypass, such as `#user dana`. The second group is the name."""
_CLUSTER_USER = re.compile(r"(/people/User/)([^`\n]+)")
"""The end of the ID of a cluster's user. The second group is the name."""


def anonymize_subject(resource: str, pseudonyms: Mapping[str, str]) -> str:
    """Replace the name in the ID of a resource with its entry in `pseudonyms`, or with `person` if it has none."""
    replacements = {**pseudonyms, "*": "*"}
    for pattern in (_BYPASS_USER, _CLUSTER_USER, NAMED_RESOURCE):
        resource = pattern.sub(lambda match: match[1] + replacements.get(match[2].lower(), "person"), resource)
    return resource


def _list_bypassing_people(evidence: Evidence) -> set[str]:
    """Return the entries of `scope.bypass_actors` and `scope.releasers` that name one person. A name without `user` can
    also be that of a team or an App, and a glob could not match a pseudonym."""
    scope, bypasses = evidence.scope, (*evidence.bypass.values(), *evidence.tag_bypass.values())
    users = {each.name for each in bypasses if each.name and each.actor.startswith("user ")}
    others = {each.name for each in bypasses if not each.actor.startswith("user ")}
    known = {*users, *scope.people, *(account for accounts in scope.people.values() for account in accounts)} - others

    def is_person(entry: str) -> bool:
        name = entry.removeprefix("user ")
        # Pseudonyms ignore the case, so an entry that the controls do not match would begin to match.
        has_other_case = any(user != name and user.lower() == name.lower() for user in users)
        return (name != entry or name in known) and not has_other_case and not set(name) & set("*?[")

    return set(filter(is_person, (*scope.bypass_actors, *scope.releasers)))


class NameReplacer:
    """Assigns the pseudonyms for one evidence document.

    First pass all names to the methods for single names. Then call `index_names()`, so that `replace_names()` also finds
    them in sentences.
    """

    def __init__(self, evidence: Evidence, shared_pseudonyms: dict[str, str] | None) -> None:
        """`shared_pseudonyms`: the numbered people of several documents, to which new names are added."""
        scope = evidence.scope
        self._salt = secrets.token_bytes(32) if shared_pseudonyms is None else b""
        self._pseudonyms: dict[str, str] = {} if shared_pseudonyms is None else shared_pseudonyms
        """Name in lower case -> pseudonym."""
        self._bypassing_people = _list_bypassing_people(evidence)
        declared = (entry for entry in (*scope.bypass_actors, *scope.releasers) if entry not in self._bypassing_people)
        self._kept_globs = [*declared, *scope.machine_accounts]
        """Globs of the actors that keep their names, because the controls compare them with these settings."""
        for waiver in evidence.configuration.waivers:
            self._kept_globs += [glob.replace("[", "[[]") for glob in waiver.authors]  # `[bot]` is no character class
        self._machine_accounts = scope.machine_accounts
        self._declared_people = {name.lower() for name in scope.people}
        self._domains: dict[str, list[str]] = {}
        """Local part of an e-mail address -> its domains. Addresses that differ only there stay different."""
        self._known_names: re.Pattern[str] | None = None
        """Matches each name that had a pseudonym when `index_names()` was called."""

    # Single names

    def pseudonym(self, name: str) -> str:
        """Return the pseudonym of a person, and assign one if there is none yet."""
        key = name.lower()
        if key not in self._pseudonyms:
            self._pseudonyms[key] = self._hash_name(key) if self._salt else f"person-{len(self._pseudonyms) + 1}"
        return self._pseudonyms[key]

    def _hash_name(self, name: str) -> str:
        """Return the shortest unused pseudonym that the salted hash of a name gives."""
        digest = hmac.new(self._salt, name.encode("utf-8", "replace"), hashlib.sha256).hexdigest()
        taken = set(self._pseudonyms.values())
        candidates = (f"person-{digest[:length]}" for length in range(_SHORTEST_HASH, len(digest)))
        return next(candidate for candidate in candidates if candidate not in taken)

    def find_pseudonym(self, name: str) -> str:
        """Return the pseudonym of a person who is in the evidence. Other people get none, because a name such as
        `root` would then be replaced in all messages."""
        return self._pseudonyms.get(name.lower(), "a person")

    def replace_actor(self, actor: str) -> str:
        """Replace the name of a person, such as `dana`, `user dana`, `@dana` or `dana@example.com`. Keep teams, apps and
        the accounts that match `_kept_globs`."""
        if actor.startswith(DEPLOY_KEY_PREFIX):
            return DEPLOY_KEY_PREFIX + self.pseudonym(actor)
        if actor.startswith("sub:"):  # without its prefix, an approver of gocdnext would count as a display name
            return f"sub:{self.pseudonym(actor)}"
        if actor.lower() in self._declared_people and not self._is_kept(actor):
            return self.pseudonym(actor)

        prefix, user_marker, name = actor.rpartition("user ")  # the first two are empty without `user `
        is_no_person = (
            not name.strip() or _OTHER_ACTORS.fullmatch(actor) or matches_account(self._machine_accounts, name)
        )
        if is_no_person or self._is_kept(actor) or self._is_kept(name):
            return actor
        mention_marker = "@" if name.startswith("@") else ""
        login, at_sign, domain = name.removeprefix("@").partition("@")
        new_domain = self._replace_domain(login, domain) if at_sign else ""
        return f"{prefix}{user_marker}{mention_marker}{self.pseudonym(login)}{new_domain}"

    def replace_declared(self, entry: str) -> str:
        """Replace an entry of `scope.bypass_actors` or `scope.releasers`, if it names one person."""
        return self.replace_actor(entry) if entry in self._bypassing_people else entry

    def _is_kept(self, actor: str) -> bool:
        return any(fnmatchcase(actor, glob) for glob in self._kept_globs)

    def _replace_domain(self, login: str, domain: str) -> str:
        """Return `@example.invalid` for the first domain of a login, `@example2.invalid` for the second, and so on."""
        domains = self._domains.setdefault(login.lower(), [])
        if domain.lower() not in domains:
            domains.append(domain.lower())
        number = domains.index(domain.lower()) + 1
        return "@example.invalid" if number == 1 else f"@example{number}.invalid"

    def replace_person(self, name: str) -> str:
        """Replace a name that is known to be that of a person, even if it looks like a team."""
        return self.pseudonym(name) if "/" in name else self.replace_actor(name)

    def replace_account(self, name: str) -> str:
        """Replace an account of a person. In a cluster, its name can be a URL or an ARN. Groups are kept."""
        if name == "*" or name.startswith(("group:", "system:")):
            return name
        is_url = "/" in name and ":" in name and not name.startswith(DEPLOY_KEY_PREFIX)
        return self.pseudonym(name) if is_url else self.replace_actor(name)

    # IDs

    def replace_account_id(self, identity: str) -> str:
        """Replace the name in the ID of an `access_account`, which has the form `SYSTEM:NAME`."""
        system, _, name = identity.partition(":")
        replaced = anonymize_key(name, self.replace_account) if system == "key" else self.replace_account(name)
        return f"{system}:{replaced}"

    def replace_in_resource_ids(self, text: str) -> str:
        """Replace the name in the ID of a bypass, cluster user, leaver or removal, whatever text contains it."""
        text = _CLUSTER_USER.sub(lambda match: match[1] + self.replace_account(match[2]), text)
        text = NAMED_RESOURCE.sub(
            lambda match: match[0] if match[2] == "*" else match[1] + self.pseudonym(match[2]), text
        )
        return _BYPASS_USER.sub(lambda match: match[1] + self.replace_actor(match[2]), text)

    # Sentences

    def index_names(self) -> None:
        """Make `replace_names()` find each name that has a pseudonym by now, as a whole word. Single letters are omitted."""
        names = [re.escape(name) for name in self._pseudonyms if len(name) > 1]
        if names:
            alternatives = "|".join(sorted(names, key=len, reverse=True))  # `dana smith` must precede `dana`
            self._known_names = re.compile(rf"(?<![\w-])(?:{alternatives})(?![\w-])", re.IGNORECASE)

    def replace_names(self, text: str) -> str:
        """Replace all addresses, mentions and known names in a sentence."""
        text = _APPROVERS.sub("has a different `approvers` on the server than in Git.", text)
        text = _MENTION.sub(lambda match: match[1] + self.replace_actor(match[2]), text)
        text = _ACCOUNT.sub(lambda match: self.replace_actor(match[0]), text)
        if self._known_names is None:
            return text
        return self._known_names.sub(lambda match: self._find_matched_pseudonym(match[0]), text)

    def _find_matched_pseudonym(self, written: str) -> str:
        """Return the pseudonym for a match of a known name. The pattern treats more letters as equal than `lower()` does,
        such as the Turkish `ı` and `i`."""
        if pseudonym := self._pseudonyms.get(written.lower()):
            return pseudonym
        name = next(name for name in self._pseudonyms if re.fullmatch(re.escape(name), written, re.IGNORECASE))
        return self._pseudonyms[name]

    def replace_in_question(self, text: str) -> str:
        """Replace the names in the ID, an answer or the text of a question."""
        return anonymize_sentence(text, (), self.replace_person, self.replace_names)
