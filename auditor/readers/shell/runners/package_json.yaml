# Commands and options of JavaScript package managers. Keep each list sorted.

# Options with a value. If an option is missing here, auditor reads its value as the name of a script.
options:
  - --cache
  - --cache-dir
  - --concurrency
  - --cwd
  - --dir
  - --env-file
  - --exclude
  - --filter
  - --from
  - --ignore
  - --include
  - --jobs
  - --loglevel
  - --max-parallel
  - --names
  - --prefix
  - --prefix-colors
  - --registry
  - --reporter
  - --scope
  - --workspace
  - --workspace-concurrency
  - -C
  - -F
  - -j

# Commands that pnpm, Yarn and Bun have themselves. They take precedence over a script with the same name.
builtins:
  - add
  - audit
  - cache
  - config
  - create
  - dlx
  - exec
  - init
  - install
  - link
  - outdated
  - pack
  - publish
  - remove
  - unlink
  - version
  - why

# Further commands of pnpm.
pnpm_builtins:
  - deploy
  - env
  - fetch
  - prune
  - rebuild
  - setup
  - update

# Further commands of Bun.
bun_builtins:
  - build
  - test
  - update
  - x

# Command -> the event whose scripts it runs.
events:
  npm ci: install
  npm i: install
  npm install: install
  npm publish: publish
  npm version: version
  pnpm i: install
  pnpm install: install
  pnpm publish: publish
  yarn: install
  yarn install: install
  yarn publish: publish

# Event -> its scripts, in the order in which they run.
hooks:
  install: preinstall install postinstall prepare
  publish: prepublishOnly prepack prepare postpack publish postpublish
  version: preversion version postversion
