# Patterns that exclude everything from a scan. Keep each list sorted.

# Paths and globs that match the whole workspace. Add a pattern that excludes every file.
all_files:
  - "*"
  - "**"
  - "**/*"
  - "**/**"
  - .
  - ./
  - ./*
  - ./**
  - ./**/*
  - /
  - /*
  - /**
  - /**/*

# Regular expressions that match any text, without `^` and `$`. Add an expression that excludes every finding.
any_text:
  - ""
  - .
  - .*
  - .*.*
  - .*?
  - .+
  - .+?
  - '[\S\s]*'
  - '[\s\S]*'
  - '[\s\S]+'
  - '[^\n]*'
  - \S*
  - \S+
  - \w
  - \w+

# File with dependencies -> its ecosystem in OSV.
ecosystems:
  Cargo.lock: crates.io
  Cargo.toml: crates.io
  Gemfile.lock: RubyGems
  Pipfile.lock: PyPI
  build.gradle: Maven
  composer.lock: Packagist
  go.mod: Go
  go.sum: Go
  gradle.lockfile: Maven
  mix.lock: Hex
  package-lock.json: npm
  package.json: npm
  packages.lock.json: NuGet
  pnpm-lock.yaml: npm
  poetry.lock: PyPI
  pom.xml: Maven
  pyproject.toml: PyPI
  requirements.txt: PyPI
  uv.lock: PyPI
  yarn.lock: npm

# Option of Trivy -> its dotted paths in the settings file.
trivy_settings:
  exit-code: exit-code
  ignore-policy: ignore-policy vulnerability.ignore-policy
  ignore-status: vulnerability.ignore-status
  ignore-unfixed: vulnerability.ignore-unfixed
  pkg-types: pkg.types
  scanners: scan.scanners
  skip-dirs: scan.skip-dirs
  skip-files: scan.skip-files
  vuln-type: vulnerability.type
