# RuboCop
programs: [rubocop]
traits: [linter]
lists:
  fixing_options: --auto-correct --auto-correct-all --autocorrect --autocorrect-all --fix-layout -A -a -x
  ignoring_options: --auto-gen-config --fail-level=f --fail-level=fatal
  idle_arguments: --init --list-target-files --show-cops -L -V -v
examples:
  rubocop: {effect: check, check: lint, blocks: true}
  rubocop --auto-gen-config: {effect: check, check: lint, blocks: false}
