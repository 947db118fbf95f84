# Permissions that administer a cloud account, in lower case. Keep each list sorted.

# Managed policies of AWS, and roles of Google Cloud and Azure.
roles: [
  administratoraccess, contributor, iamfullaccess, owner, poweruseraccess, role based access control administrator,
  roles/editor, roles/iam.securityadmin, roles/iam.serviceaccountadmin, roles/iam.serviceaccountkeyadmin,
  roles/iam.serviceaccounttokencreator, roles/iam.workloadidentitypooladmin, roles/owner,
  roles/resourcemanager.projectiamadmin, user access administrator,
]

# Actions of AWS with which a role can get any permission.
actions: [
  "iam:attachrolepolicy", "iam:attachuserpolicy", "iam:createpolicyversion", "iam:putrolepolicy", "iam:putuserpolicy",
  "iam:updateassumerolepolicy",
]

# Resources that give permissions to an identity.
grants: [
  aws_iam_policy_attachment, aws_iam_role_policy, aws_iam_role_policy_attachment,
  aws_iam_role_policy_attachments_exclusive, azurerm_role_assignment, google_project_iam_binding,
  google_project_iam_member,
]
