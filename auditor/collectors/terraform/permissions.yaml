# Permissions that administer a cloud account or change its workloads, in lower case. Keep each list sorted.

# Managed policies of AWS, and roles of Google Cloud and Azure.
roles: [
  administratoraccess, contributor, iamfullaccess, owner, poweruseraccess, role based access control administrator,
  roles/editor, roles/iam.securityadmin, roles/iam.serviceaccountadmin, roles/iam.serviceaccountkeyadmin,
  roles/iam.serviceaccounttokencreator, roles/iam.workloadidentitypooladmin, roles/owner,
  roles/resourcemanager.projectiamadmin, user access administrator,
]

# Access policies of EKS, and roles of Google Cloud and Azure, that change workloads in a cluster.
cluster_roles: [
  amazoneksadminpolicy, amazoneksclusteradminpolicy, amazonekseditpolicy, azure kubernetes service cluster admin role,
  azure kubernetes service contributor role, azure kubernetes service rbac admin,
  azure kubernetes service rbac cluster admin, azure kubernetes service rbac writer, roles/container.admin,
  roles/container.developer,
]

# Roles of Google Cloud that deploy to a platform without Kubernetes.
platform_roles: [
  roles/appengine.appadmin, roles/appengine.deployer, roles/cloudfunctions.admin, roles/cloudfunctions.developer,
  roles/run.admin, roles/run.developer,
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
