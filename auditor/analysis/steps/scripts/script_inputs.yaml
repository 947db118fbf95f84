# Commands of tools with the trait `deploying_options` that only print a credential or an identity. No
# option changes a deployment or runs code.
identifying: [
  aws ecr get-login-password, aws ecr-public get-login-password, aws sts get-caller-identity, az account get-access-token,
  az account show, gcloud auth print-access-token, gcloud auth print-identity-token,
]
# Programs that pass their arguments to a shell, or expand them in a similar way.
evaluating: [eval, make, su, trap, watch]
# Program -> its options and subcommands whose value is code. Tools in the catalog have the list `code` instead.
code_options:
  mongosh: --eval
  mysql: --execute -e
  node: --eval --print -e -p
  npx: --call -c
  perl: -E -e
  php: -r
  psql: --command -c
  pwsh: -Command -c
  python: -c
  python3: -c
  rails: runner
  ruby: -e
# Programs that run their input, or the file in their first argument.
interpreters: [mongosh, mysql, node, npx, perl, php, psql, pwsh, python, python3, ruby]
# Programs that print parts of their input and arguments.
filters: [awk, base64, basename, cat, cut, dirname, envsubst, grep, head, jq, rev, sed, sort, tail, tee, tr, uniq, xargs, yq]
# Commands that run no file of the current folder.
editing: [
  ":", "[", "[[", chmod, cp, curl, date, diff, exit, "false", find, gh, ls, mkdir, mv, rm, sleep, test, touch, "true", wc,
]
# Further commands that only read or report files.
reading: [apt, apt-get, cmp, column, comm, du, file, md5sum, pwd, realpath, sha256sum, shasum, stat, tar, tree, unzip, which, zip]
# Programs that run the scripts, plugins or configuration in the current folder and in their arguments.
building: [
  bazel, bun, bundle, cargo, cmake, composer, deno, dotnet, go, gradle, just, make, mvn, nix, nox, npm, npx, pip, pip3, pnpm,
  poetry, pre-commit, pytest, rake, task, terraform, tofu, tox, uv, yarn,
]
# Commands that start the program in their next argument, which decides whether the later arguments are code.
launchers: [bundle exec, bunx, npm exec, npx, pipenv run, pipx run, pnpm dlx, pnpm exec, poetry run, uv run, uvx, yarn dlx]
# Their options without a value.
launcher_flags: [--, --frozen, --locked, --no-dev, --no-install, --no-project, --no-sync, --quiet, --yes, -q, -y]
# Variables with which programs load code or get further options.
loading: [
  BASH_ENV, GIT_SSH_COMMAND, JAVA_TOOL_OPTIONS, LD_PRELOAD, NODE_OPTIONS, PERL5OPT, RUBYOPT, TF_CLI_ARGS,
  TF_CLI_ARGS_apply,
]
# Options of the subcommands in the list `applying` of a tool that name a file or folder.
file_options: [
  --compose-file, --env-file, --env-vars-file, --file, --filename, --from-env-file, --from-file, --kustomize, --patch-file,
  --set-file, --state-values-file, --template-file, --values, --var-file, --yaml, -c, -f, -k, -var-file,
]
# Their options whose value can contain further keys, for example after a comma.
text_options: [
  --cli-input-json, --container-definitions, --patch, --set, --set-env-vars, --set-json, --set-string, --state-values-set,
  --update-env-vars,
]
# Their options that set exactly one key.
key_options: [--from-literal, --set-literal, --var, -var]
