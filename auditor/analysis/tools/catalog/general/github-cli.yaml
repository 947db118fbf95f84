# Clients of GitHub and GitLab
programs: [gh, glab, hub]
hook: git.gh
examples:
  gh release create v1.0.0: {effect: release}
