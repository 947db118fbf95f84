# Programs that start other programs. Keep each list sorted.

# Commands whose first argument is the program to start.
launchers:
  - bun x
  - bundle exec
  - bunx
  - c8
  - composer exec
  - corepack
  - coverage run
  - dotenv run
  - go run
  - go tool
  - hatch run
  - npm exec
  - npm x
  - npx
  - nyc
  - pdm run
  - pipenv run
  - pipx run
  - pixi run
  - pnpm dlx
  - pnpm exec
  - pnpx
  - poetry run
  - rye run
  - uv run
  - uv tool run
  - uvx
  - vp exec
  - yarn dlx
  - yarn exec

# Programs that set variables and then start a command, with the words that this command follows. Add a tool that loads
# secrets or selects versions.
wrappers:
  aws-vault: --
  bws: --
  chamber: --
  devbox: --
  devenv: --
  direnv: .
  doppler: -- --command
  dotenv: --
  dotenvx: --
  flox: -- -c
  infisical: -- --command
  mise: -- -c --command
  nix: -c --command
  nix-shell: --run --command
  op: --

# Subcommands with which any program starts the command after `--`. Add a word that cannot mean a change.
launching_verbs: [env, exec, exec-env, run, shell, with]

# Options of launchers and package managers with a value. If an option is missing here and among the flags in
# ../options.yaml, the command after it is unknown.
launcher_options:
  - --cwd
  - --dir
  - --directory
  - --env-file
  - --extra
  - --filter
  - --from
  - --group
  - --index
  - --index-url
  - --only-group
  - --package
  - --pip-args
  - --prefix
  - --project
  - --python
  - --rcfile
  - --registry
  - --source
  - --spec
  - --with
  - --with-editable
  - --with-requirements
  - --workspace
  - -C
  - -F
  - -p

# Programs of npm packages that a package manager starts by their name, as in `pnpm eslint .`. Tools in the catalog
# have the trait `package_program` instead.
package_programs:
  - auto
  - biome
  - changeset
  - cypress
  - db-migrate
  - dotenv
  - dotenvx
  - drizzle-kit
  - eslint
  - jest
  - knex
  - kysely
  - lerna
  - mikro-orm
  - mocha
  - newman
  - next
  - node-pg-migrate
  - nx
  - ovsx
  - payload
  - playwright
  - prettier
  - prisma
  - release-it
  - run-p
  - run-s
  - semantic-release
  - sequelize
  - sequelize-cli
  - stylelint
  - tsc
  - turbo
  - typeorm
  - vite
  - vitest
  - vsce

# Packages whose program has another name.
program_of_package:
  "@azure/static-web-apps-cli": swa
  "@changesets/cli": changeset
  aws-cdk: cdk
  eas-cli: eas
  firebase-tools: firebase
  kysely-ctl: kysely
  netlify-cli: netlify

# Program -> the options that have a value only for this program.
own_options:
  dotenv: --export --file --quote -e -f -q
  npm: -w
  pixi: --environment -e
  yarn: workspace
