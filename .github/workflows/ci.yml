name: ci
on:
  pull_request:
  merge_group:
  push: {branches: [main]}
permissions: {contents: read}

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with: {path: ~/.cache/auditor-tools, key: "tools-lint-${{ hashFiles('.ci/tools') }}"}
      - run: .ci/tools uv opa
      - run: make setup check site dist

  group:
    strategy:
      fail-fast: false
      matrix:
        groups: [wheel readme, core-1, core-2, core-3, long, lowest, cluster, kyverno, rollouts, browser, release]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # Debian, because Ubuntu has no package chromium-headless-shell.
    container: golang:1.26-trixie@sha256:4ee9ffa999b4583ce281939cdff828763083610292f252279a0cee77473bd9a7
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with: {init-shell: none, generate-run-shell: false}
      - run: apt-get update -q
      - run: micromamba create -q -y -p /opt/python --override-channels -c conda-forge python=3.15 nodejs=26
      - run: echo /opt/python/bin >>"$GITHUB_PATH"
      - run: echo GOTOOLCHAIN=go1.27.3 >>"$GITHUB_ENV" # the Go of the image downloads this release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" # its files belong to another user
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/auditor-tools
          key: tools-${{ matrix.groups }}-${{ hashFiles('.ci/tools', 'uv.lock', 'auditor/browser/build/*.py', 'auditor/browser/regorus/**') }}
          restore-keys: tools-${{ matrix.groups }}-
      - run: make test-groups GROUPS="${{ matrix.groups }}"

  # The quick tests on macOS. A failure blocks neither a merge nor a release.
  platform:
    runs-on: macos-15
    timeout-minutes: 45
    continue-on-error: true
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: pipx install uv==0.13.9
      - run: make setup
      - run: .venv/bin/pytest -n auto -m 'not slow'

  # The required check. Without the condition, a failed group would skip it, and GitHub accepts a skipped check.
  test:
    needs: [lint, group]
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - env: {RESULTS: "${{ needs.lint.result }} ${{ needs.group.result }}"}
        run: test "$RESULTS" = "success success"

  scan:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: aquasecurity/trivy-action@ed142fd0673e97e23eac54620cfb913e5ce36c25 # v0.36.0
        with:
          scan-type: fs
          scanners: vuln,secret
          severity: HIGH,CRITICAL
          exit-code: "1"
          skip-dirs: fixtures,tests # contain keys and tokens for tests
