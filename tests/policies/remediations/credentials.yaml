credentials.no_direct_access:
  - {paste: 1, trap: kubernetes/people-edit, removes: true, file: cluster/access.yaml, at: "roleRef:\n.*\n.*\n  name: edit(?=\nsubjects:\n- kind: Group)"}
credentials.not_on_argv:
  - {paste: 1, trap: gocdnext/11-53-password-option, file: .gocdnext/prod.yaml, at: "docker login .*$", replace: {REGISTRY_TOKEN: API_TOKEN}}
  - {paste: 2, trap: gocdnext/11-53-curl-header, file: .gocdnext/prod.yaml, at: "curl -fsS -H .*$"}
  - {paste: 3, trap: gocdnext/11-53-curl-header, file: .gocdnext/prod.yaml, at: "curl -fsS -H .*$", replace: {DB_URL: API_TOKEN}}
credentials.trust_condition:
  - paste: 1
    trap: terraform/11-51-starts-with
    file: infra/google.tf
    at: "attribute_condition = <<-EOT\n[^\n]*\n  EOT"
    replace: {shop: my-app}
  - paste: 2
    trap: terraform/11-51-aws-wildcard
    file: infra/aws.tf
    at: "Condition = [{]\n *StringLike = [{]\n[^}]*}\n *}"
  - paste: 3
    trap: terraform/attack-github-any-ref-of-google
    file: infra/github.tf
    at: "attribute_condition .*"
    replace: {OWNER/NAME: my-org/my-app}
  - {paste: fix, trap: terraform/attack-github-any-ref-of-google, file: infra/github.tf, at: "attribute_condition .*"}
  - {paste: fix, trap: terraform/11-51-aws-wildcard, file: infra/aws.tf, at: "Condition = [{]\n *StringLike = [{]\n[^}]*}\n *}"}
credentials.workload_identity:
  - paste: 1
    trap: gocdnext/11-50-kubeconfig-secret
    file: .gocdnext/prod.yaml
    without: '^    secrets: \[PROD_KUBECONFIG\]\n    uses: .*\n    with:\n(      .*\n)+'
