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
