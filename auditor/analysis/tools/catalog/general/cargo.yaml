# Cargo
programs: [cargo]
lists:
  ignoring_options of clippy: --cap-lints=allow --cap-lints=warn
  checking_options of fmt: --check
commands:
  add, binstall, install: {when: with --git, installs: "git+{--git}@{--rev|--tag|--branch:HEAD}"}
  build: {restores: "{$SCCACHE_BUCKET|$SCCACHE_GCS_BUCKET|$SCCACHE_REDIS_ENDPOINT|$SCCACHE_WEBDAV_ENDPOINT}"}
actions:
  actions-rs/cargo: {runs: "cargo {command} {args}"}
  embarkstudios/cargo-deny-action: {runs: cargo deny check}
examples:
  cargo fmt --check: {effect: check, check: lint, blocks: true}
  cargo fmt: {effect: none}
action_examples:
  - {uses: actions-rs/cargo@v1, with: {command: test}, effects: {checks: [{of: tests, blocks: true}]}}
  - uses: EmbarkStudios/cargo-deny-action@v2
    effects:
      scans: [{subject: filesystem, finds: vulnerabilities, fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
