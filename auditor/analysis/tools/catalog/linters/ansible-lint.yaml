# Ansible Lint
programs: [ansible-lint]
traits: [linter]
lists:
  idle_arguments: --list-profiles --list-rules --list-tags -L -T
examples:
  ansible-lint: {effect: check, check: lint, blocks: true}
