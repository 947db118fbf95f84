# Tools that determine a version and create its release
programs: [goreleaser, release-it, release-please, semantic-release, standard-version]
hook: git.release_tool
examples:
  npx semantic-release --dry-run: {effect: none}
