# Git. A push to a hosting platform can be a deployment.
programs: [git]
hook: git.record_command
lists:
  options of clone: --branch --config --depth --filter --origin --reference -b -c -j -o
  options: --git-dir --work-tree -C -c
  options of tag: --cleanup --file --local-user --message -F -m -u
  options of push: --exec --push-option --receive-pack --repo -o
  reading of tag: --contains --delete --list --merged --points-at --sort --verify -d -l -v
  # Also for the other subcommands that select code.
  options of checkout: --branch --config --create --depth --filter --format --message --onto --origin --orphan --output
    --prefix --reference --repo --source --strategy -B -R -X -b -c -j -m -o -s
commands:
  push: {platform: other, waits: never}
examples:
  git status: {effect: none}
