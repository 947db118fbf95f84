# pre-commit and prek
programs: [pre-commit, pre_commit, prek]
lists:
  options: --color --config --directory --files --from-ref --hook-stage --origin --skip --source --stage --to-ref -c -d
    -o -s
defaults: {hook: pre_commit.record_hooks}
actions:
  pre-commit/action: {hook: scanning.run_hooks, disabled_by: extra_args=--help}
  j178/prek-action:
    hook: scanning.run_hooks
    renamed: {extra_args: extra-args}
    disabled_by: install-only=true extra-args=--help extra-args=--version
  tox-dev/action-pre-commit-uv: {hook: scanning.run_hooks}
  clowdhaus/terraform-composite-actions/pre-commit: {effect: check, check: lint}
  pre-commit-ci/lite-action: {effect: none, lists: {app: pre-commit-ci-lite}}
examples:
  pre-commit run --all-files: [{effect: check, check: lint, blocks: true}, {effect: unknown}]
action_examples:
  - {uses: tox-dev/action-pre-commit-uv@v1, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: pre-commit/action@v3.0.1, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: j178/prek-action@v1, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: clowdhaus/terraform-composite-actions/pre-commit@v1, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: j178/prek-action@v1, with: {install-only: true}, effects: {}}
  - {uses: pre-commit/action@v3.0.1, with: {extra_args: --help}, effects: {}}
  - uses: pre-commit/action@v3.0.1
    with: {extra_args: "--files ${{ vars.FILES }}"}
    effects: {checks: [{of: lint, blocks: true}]}
