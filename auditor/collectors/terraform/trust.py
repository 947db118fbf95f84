"""The trust that the modules for AWS, Azure and Google Cloud return."""

from dataclasses import dataclass, field
from typing import Literal

from auditor.collectors.terraform.formulas import TRUE, Formula
from auditor.collectors.terraform.modules import Resource
from auditor.collectors.terraform.values import Unknown
from auditor.model.facts.federation import CloudRole, RoleInstallation, SharedProvider
from auditor.model.place import At


@dataclass(slots=True)
class Trust:
    """A cloud trust policy before its conversion to a fact."""

    cloud: Literal["gcp", "aws", "azure"]
    resource: Resource
    issuer: str | Unknown
    """Unknown if it cannot be determined, like `condition`."""
    condition: Formula | Unknown = TRUE
    at: At | None = None
    part: str = ""
    """The suffix of its ID, if a resource has several trusts."""
    grants: list[str] = field(default_factory=list)
    """The roles that the identities receive."""
    beside: str = ""
    """Who else has access, independently of the condition. "" if there is nobody."""
    serves: Literal["production", "another", ""] = ""
    """The environment of the identity, judging by names."""
    acts_as: str = ""
    """The identity that external identities can impersonate."""
    account: str = ""
    """The AWS account of the role. "" if it is unknown."""
    provider: Resource | None = None
    """The workload identity provider of a role binding in Google Cloud."""
    shared_provider: SharedProvider | None = None
    """Set if the provider also serves other accounts or members."""
    role: CloudRole | None = None
    """The name by which login steps select the identity."""
    installation: RoleInstallation | None = None

    @property
    def place(self) -> At:
        return self.at or self.resource.at(self.resource.body.line, self.resource.body.column)
