package lib.workflow_checks

# A workflow of GitHub Actions with checks for pull requests, in the language of the repository.

# A new file, so that it cannot collide with the jobs, filters and secrets of an existing workflow.
# `kinds` contains `lint`, `secrets`, `vulnerabilities`, `tests` or `build`.
workflow(repository, kinds) := concat("\n", array.concat([_head], [_job(kind, tools) |
	some kind in ["secrets", "vulnerabilities", "lint", "tests", "build"]
	kind in kinds
])) if {
	tools := object.get(input.repository, [repository, "build_tools"], {})
}

_head := `# .github/workflows/pull-request-checks.yml
on: pull_request
permissions:
  contents: read
jobs:`

_job(kind, tools) := sprintf("  check-%v:\n    runs-on: ubuntu-latest\n    steps:\n      - uses: %v\n%v", [
	kind, "actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1", _steps(kind, tools),
])

_steps(kind, tools) := sprintf("      - uses: %v\n        with: {scan-type: fs, %v, exit-code: \"1\"}", [
	"aquasecurity/trivy-action@ed142fd0673e97e23eac54620cfb913e5ce36c25 # v0.36.0", _scanners[kind],
]) if {
	_scanners[kind]
} else := sprintf("      - run: docker build %v", [tools.docker]) if {
	kind == "build"
	is_string(tools.docker)
} else := steps[0] if {
	steps := [concat("", [object.get(_setups, tool, ""), "      - run: ", _commands[tool][kind], _in(folder)]) |
		some tool, folder in tools
	]
	count(steps) > 0
} else := "      - run: FILL_IN_COMMAND"

_in(folder) := "" if folder == "."

_in(folder) := sprintf("\n        working-directory: %v", [folder]) if folder != "."

_scanners := {"secrets": "scanners: secret", "vulnerabilities": `scanners: vuln, severity: "HIGH,CRITICAL"`}

# GitHub's runners contain the other tools.
_setups := {
	"bundler": `      - uses: ruby/setup-ruby@0dafeac902942906541bc140009cdbf32665b601 # v1.315.0
`,
	"terraform": `      - uses: hashicorp/setup-terraform@dfe3c3f87815947d99a8997f908cb6525fc44e9e # v4.0.1
`,
}

_commands := {
	"npm": _javascript("npm ci", "npm"),
	"pnpm": _javascript("corepack enable && pnpm install --frozen-lockfile", "pnpm"),
	"yarn": _javascript("corepack enable && yarn install", "yarn"),
	"bun": _javascript("npm install --global bun && bun install --frozen-lockfile", "bun"),
	"pip": _python("pip install -r requirements.txt pytest && python -m pytest"),
	"python": _python("pip install . pytest && python -m pytest"),
	"uv": _python("pipx install uv && uv run --with pytest pytest"),
	"poetry": _python("pipx install poetry && poetry install && poetry run pytest"),
	"go": {"lint": "go vet ./...", "tests": "go test ./...", "build": "go build ./..."},
	"cargo": {"lint": "cargo clippy -- -D warnings", "tests": "cargo test", "build": "cargo build"},
	"maven": _maven("mvn"),
	"mvnw": _maven("./mvnw"),
	"gradle": {"tests": "./gradlew test", "build": "./gradlew assemble"},
	"dotnet": {"lint": "dotnet format --verify-no-changes", "tests": "dotnet test", "build": "dotnet build"},
	"bundler": {
		"lint": "gem install rubocop && rubocop --lint",
		"tests": "bundle install && bundle exec rake test",
	},
	"composer": {"tests": "composer install && vendor/bin/phpunit"},
	"terraform": {
		"lint": "terraform init -backend=false && terraform validate",
		"tests": "terraform init -backend=false && terraform test",
	},
}

_javascript(install, tool) := {
	"lint": "npx --yes oxlint --deny-warnings",
	"tests": sprintf("%v && %v run test # a script in package.json", [install, tool]),
	"build": sprintf("%v && %v run build # a script in package.json", [install, tool]),
}

_python(tests) := {
	"lint": "pipx run ruff check .",
	"tests": tests,
	"build": "pip install build && python -m build",
}

_maven(tool) := {
	"lint": sprintf("%v --batch-mode pmd:check", [tool]),
	"tests": sprintf("%v --batch-mode test", [tool]),
	"build": sprintf("%v --batch-mode package -DskipTests", [tool]),
}
