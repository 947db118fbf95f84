# Files in the workspace of a job. Keep each list sorted.

# Files that list the dependencies of an application. Scanners need one of them. Add the manifest or lock file of a
# package manager.
dependency_files:
  - Cargo.lock
  - Cargo.toml
  - Gemfile.lock
  - Pipfile.lock
  - build.gradle
  - composer.lock
  - go.mod
  - go.sum
  - gradle.lockfile
  - mix.lock
  - package-lock.json
  - package.json
  - packages.lock.json
  - pnpm-lock.yaml
  - poetry.lock
  - pom.xml
  - pyproject.toml
  - requirements.txt
  - uv.lock
  - yarn.lock
