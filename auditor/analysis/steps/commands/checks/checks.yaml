# Programs that check code. Keep each list sorted.

# Programs of web frameworks that run migrations and, with `test` or `spec`, tests. Add the program of such a framework.
frameworks:
  - artisan
  - django-admin
  - manage.py
  - rails
  - rake

# Programs that start tests, linters or builds by a name, such as `make test`. Add a build tool or package manager.
build_tools:
  - bazel
  - bun
  - bundle
  - cargo
  - composer
  - deno
  - dotnet
  - go
  - gradle
  - gradlew
  - hatch
  - just
  - make
  - mix
  - mvn
  - mvnw
  - npm
  - npx
  - nx
  - pdm
  - pipenv
  - pnpm
  - poetry
  - python
  - python3
  - rake
  - sbt
  - swift
  - task
  - tox
  - turbo
  - uv
  - yarn

# Build tools whose other commands have no effect outside of the job. Add a package manager or compiler.
harmless_build_tools:
  - bundle
  - cargo
  - composer
  - dotnet
  - go
  - gradle
  - gradlew
  - mvn
  - mvnw
  - npm
  - pnpm
  - poetry
  - uv
  - yarn

# Commands of build tools that run no task of the project. Add a command that manages dependencies or settings.
built_in_tasks: [
  add, audit, build, cache, ci, clean, config, dedupe, env, export, fetch, get, help, i, install, list, lock, ls, mod, outdated, pip,
  prune, python, restore, self, store, sync, test, tool, venv, version, vet,
]

# Programs that check code only with certain arguments: the program, and the words that its command must contain. Unknown
# programs with the command `lint`, `test` or `build` need no entry. Add a command that lints.
lint_commands: [
  astro check, dart analyze, dprint check, flutter analyze, helm lint, lefthook run, mix credo, mix dialyzer,
  nix --fail-on-change fmt, php-cs-fixer --dry-run, php-cs-fixer check, pint --test,
  terraform fmt, terraform validate, tofu fmt, tofu validate, ty check,
]

# The same for tests. Add a command that runs tests.
tests_commands: [
  cargo llvm-cov, cargo nextest run, cargo tarpaulin, codecept run, go-junit-report -set-exit-code, nix flake check,
  node --test, terraform test, tofu test, xcodebuild test,
]

# The same for builds. Add a command that builds an application, not its documentation, or that plans
# infrastructure.
build_commands: [
  atmos terraform plan, cdk diff, cdk synth, cdktf diff, cdktf plan, cdktf synth, cmake --build, docker buildx bake,
  docker compose --build, docker-compose --build, docker-compose build, eleventy, goreleaser --snapshot,
  goreleaser build, hugo, netlify deploy --build, nix build, nix-build, nuxi generate,
  nuxt generate, pulumi preview, rails assets:precompile, rake assets:precompile, rollup, terraform plan,
  terragrunt plan, terramate plan, terraspace plan, tofu plan, tsup, vercel build, webpack, wrangler deploy --dry-run,
]

# Commands that print manifests. If their output is discarded, they only validate the files, as a linter does.
rendering_commands: [helm template, kubectl kustomize, kustomize build]

# Linter or test runner -> its subcommands that run checks, if it also has others.
checking_verbs:
  buf: breaking lint
  cypress: run
  golangci-lint: run
  k6: cloud run
  newman: run
  playwright: test

# Options with a value of the programs that run several tasks, such as Make and Nx.
task_options:
  - --base
  - --directory
  - --exclude
  - --file
  - --filter
  - --projects
  - -C
  - -F
  - -f
  - -p
