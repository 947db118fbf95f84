package lib.workflow_secrets

# How a step of GitHub Actions passes a secret to its program without an argument: [fix, example].

hide(disclosure) := [
	sprintf("Pass `%v` as a build secret. %v", [disclosure.secret, _mount(disclosure.secret)]),
	sprintf("docker build --secret id=%v . # or the input `secrets` of the action", [disclosure.secret]),
] if {
	disclosure.where == "image"
} else := [
	sprintf("Remove `%v` from the command, and set `%v` in its `env`.", [disclosure.secret, variables[0]]),
	_env(variables[0], disclosure.secret),
] if {
	variables := [variable | some text, variable in _variables; _runs(disclosure, text)]
	count(variables) > 0
} else := [
	sprintf("Pass `%v` in a file or standard input, and keep the other arguments.", [disclosure.secret]),
	sprintf("%v\nrun: |\n  %v", [_env("SECRET", disclosure.secret), commands[0]]),
] if {
	commands := array.concat(_headers(disclosure), [_docker_login | _runs(disclosure, "docker login")])
	count(commands) > 0
} else := [
	concat(" ", [
		sprintf("Pass `%v` in an environment variable, a file or standard input.", [disclosure.secret]),
		"If the value is not confidential, store it as a variable (`vars`) instead.",
		"If the program accepts only arguments, add a waiver.",
	]),
	"",
]

_mount(secret) := sprintf("In the Dockerfile, replace `ARG` with `RUN --mount=type=secret,id=%v,env=%v`.", [
	secret, secret,
])

_env(variable, secret) := sprintf("env:\n  %v: ${{ secrets.%v }}", [variable, secret])

# The command contains all of these words, in any form.
_runs(disclosure, words) if {
	disclosure.where == "argument"
	every word in split(words, " ") { contains(disclosure.command, word) }
}

# Words of a command -> the variable that its program reads.
_variables := {
	"firebase --token": "FIREBASE_TOKEN",
	"fly --access-token": "FLY_API_TOKEN",
	"goose": "GOOSE_DBSTRING",
	"netlify --auth": "NETLIFY_AUTH_TOKEN",
	"sonar.login=": "SONAR_TOKEN",
	"sonar.token=": "SONAR_TOKEN",
	"vercel --token": "VERCEL_TOKEN",
}

_docker_login := `printf '%s' "$SECRET" | docker login --password-stdin FILL_IN_OPTIONS`

_headers(disclosure) := [sprintf(`curl --header @<(printf '%v %%s' "$SECRET") FILL_IN_OPTIONS`, [header]) |
	_runs(disclosure, "curl")
	some found in regex.find_all_string_submatch_n(`([A-Za-z-]+:|Bearer|Bot) \$`, disclosure.command, 1)
	header := regex.replace(found[1], `^(Bearer|Bot)$`, "Authorization: $1")
]
