"""Record the texts that become commands in the steps of a job, and the code that the steps check out.

A text becomes a command in these places:
- `${{ }}` in `run`, and in inputs such as `script`, `command` and `args`. In an unknown action, this is only possible.
- a variable in `eval`, `sh -c`, `ssh`, `make` or `python -c`, or as the name of a program
- an unquoted variable in a deploying command, because it can add options
- `GITHUB_PATH`, variables such as `BASH_ENV`, and `GITHUB_ENV` if the text can have several lines
- `container`, `services` and `runs-on`
"""

import re
from collections.abc import Iterable, Iterator, Mapping

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.scripts.outsider_texts import OPEN_EVENTS, doubt_output
from auditor.analysis.steps.scripts.printed_values import find_form
from auditor.analysis.steps.scripts.script_inputs import LOADING, Output, ScriptInputs
from auditor.analysis.steps.scripts.traced_values import (
    EMPTY,
    OTHER,
    Form,
    Traced,
    ValueOrigin,
    blend,
    chosen,
    derive,
    either,
    own_ref,
    plain,
)
from auditor.analysis.steps.scripts.undescribed_options import record_action_inputs
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.collectors.github_actions import known_actions
from auditor.collectors.github_actions.calls.declared_actions import name_action
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.credentials.permissions import list_token_writes
from auditor.collectors.github_actions.credentials.secrets import AUTOMATIC
from auditor.collectors.github_actions.inputs.event_origins import has_own_code, ignores_results, is_about_request
from auditor.collectors.github_actions.inputs.value_origins import ANY_NAME, TEMPORARY, trace
from auditor.collectors.github_actions.jobs.job_signs import available_secrets
from auditor.collectors.github_actions.parsing.workflow import Script, Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.script_copies import find_copies, is_json_literal
from auditor.model.facts.inputs import Input, InputType, TextUse
from auditor.model.place import At
from auditor.readers.github_expressions import find_expressions
from auditor.readers.text.located import Text

_RELEVANT = re.compile(r"\$|\bg(?:it|h)\b|\./|sh\b|env|hub\b")
_CODE_INPUT = re.compile(
    r"(?:inline|pre|post|custom)?[-_]?(?:script|commands?|cmd|run)|entrypoint|(?:(?:extra|helm|helmfile)[-_])?args|flags"
)
_FILE_INPUT = re.compile(r"manifests|task-definition|template|(?:values?|env[-_]vars|compose|var)[-_]?files?")
_PAYLOAD = re.compile(r"\bcontext\.payload((?:\??\.\w+\b(?!\())*)")
_WRITE_FILE = re.compile(r"""(?:write|append)File(?:Sync)?\(\s*['"`]([^'"`]+)""")
_OF_REQUEST = re.compile(
    r"(?i)(?<![a-z])(?:(?:pr|pull(?:[_-]?request)?)(?:[._-]?(?:branch|head|id|num|number|ref|sha))?(?![\w.-])"
    r"|(?:pr|pull_request)[._-]head[._-])"
)
"""The name of a value that selects the head of a pull request. Its base and its merged commit are reviewed."""
_WITH_PAYLOAD = frozenset({"deployment", "deployment_status", "repository_dispatch", "workflow_dispatch"})
_EVALUATES = re.compile(r"(?i)\b(?:eval|exec|execSync|iex|Invoke-Expression|system|shell\s*=\s*True)\b")
_COMMITS = re.compile(r"commit|create-pull-request|push-action$(?<!build-push-action)|yaml-update")
_RUNS_NO_FILES = re.compile(r"checkout|setup|install|login|auth|token|credentials|slack|/yq")
_READS_FILES = re.compile(r"artifact|cache|comment|label|changed-files|paths-filter|report|status|metadata|harden")
_BUILDS = re.compile(
    r"bench|build|cargo|changesets|chromatic|cypress|devcontainers|docker|goreleaser|gradle|lint|maven|nix|npm|playwright"
    r"|pre-commit|pulumi|semantic-release|size|sonar|terraform|test|tox|yarn"
)
_LOADED = re.compile(r"""\b(?:require|import)\(\s*['"`](?:\$\{[^}]*WORKSPACE\}|\.|/workspace)/([^'"`]+)""")
_RELEASES = re.compile(r"release|tag|commit|changesets|version")
_CLEANS_OUTPUTS = ("actions/", "aws-actions/", "azure/", "docker/", "google-github-actions/")
_PARSES_ISSUE = re.compile(r"issue.*pars|pars.*issue")
_READS_EVENT = re.compile(r"branch|changed-files|command|find-comment|request-action")
_CHECKS_OUT_REQUEST = re.compile(r"checkout-(?:pr|pull)|(?:pr|pull-request)-checkout")
_TARGET = re.compile(
    r"\$\{\{ *(github\.(?:base_ref|event\.pull_request\.base\.(?:ref|sha)|event\.repository\.default_branch)) *\}\}"
)
_RUNS_PROGRAM = re.compile(r"\b(?:python3?|node|ruby|tsx|deno|(?:bun|go|npm|pnpm|uv|yarn) run)\s")
_OF_ENV = re.compile(r"\$\{\{\s*env\.")
_FIELD = re.compile(r"(?:\.\w+)+")
_SET_OUTPUT = re.compile(r"""setOutput\(\s*['"]([\w-]+)['"],\s*(\w+(?:\.\w+)+)\s*\)""")
_OUTPUT = re.compile(r"""setOutput\(\s*['"]([\w-]+)['"],\s*(.*)""")
_COMPARISON = r"(?:[\w.!]+|/[^/\n]+/\w*)\.(?:test|includes|startsWith|endsWith)\([^()\n]*\)"
_BOOLEAN = re.compile(rf"(?m)\bconst (\w+) = {_COMPARISON};?$")
_CONSTANT = re.compile(rf"""(?:true|false|\d+|'[^'\\]*'|"[^"\\]*"|{_COMPARISON})\s*\);?\s*""")
_RETURN = re.compile(r"(?m)return (\w+(?:\.\w+)+);?$")
_WORDS = re.compile(r"\w+")
_OF_MEMBERS = re.compile(r"(?<!head\.)\blabels?\b|milestone|release")
_CONTEXT_VARIABLES = {
    f"GITHUB_{name.upper()}": name
    for name in ("base_ref", "head_ref", "ref", "ref_name", "repository", "repository_owner", "server_url", "sha",
                 "workspace", "action_path")
}  # fmt: skip
_FILES = frozenset({"GITHUB_ENV", "GITHUB_EVENT_PATH", "GITHUB_OUTPUT", "GITHUB_PATH"})


class ValueInputs(Struct):
    """Follows values through the steps of one variant of a job."""

    code: CheckedOutCode
    _files: dict[str, Output] = {}

    def start_job(self, lookup: Lookup) -> None:
        """Forget the earlier variant, and record the values that select the machine or reach an unread workflow."""
        job, traced = lookup.node.job, lookup.traced
        own = f"{lookup.node.id}#"
        for key in [key for key in traced if key.startswith(own)] if f"{own}checked" in traced else ():
            del traced[key]
        traced[f"{own}checked"] = dict(_list_earlier_checks(lookup))
        self._record("runner", job.runs_on, lookup)
        self._record("action", (text for _, text in job.images), lookup)
        if lookup.node.problem:
            values = [trace(text, lookup) for text in job.inputs.values() if "vars." not in text.text]
            self._start_script(lookup, job.at).record_unknown(values, explain_input("unread-workflow"))
            stored = ((key, trace(text, lookup), text.at) for key, text in job.inputs.items() if "vars." in text.text)
            record_action_inputs(job.uses.text.partition("@")[0] if job.uses else "", stored, self.code.context)

    def finish_job(self, lookup: Lookup) -> None:
        """Record the checkouts, and keep the outputs for later jobs."""
        self.code.context.actions.inputs += self.code.list_inputs()
        forged = lookup.traced.get(f"{lookup.node.id}#outsiders", {})
        keep_outputs(f"outputs#{lookup.node.id}", lookup.node.job.outputs, lookup, forged)

    def run_script(self, step: Step, script: Script, lookup: Lookup, *, is_shell: bool, is_optional: bool) -> None:
        """Record the inputs of a script. `is_optional`: whether the job can continue without its success."""
        loading = (text for layer in lookup.env for name, text in layer.items() if name in LOADING)
        self._record("text", loading, lookup, "environment")
        folder = lookup.folder_of(step)
        reader = self._start_script(lookup, script.at)
        reader.locate, reader.is_certain = script.locate, not is_optional
        reader.folder = self.code.resolve_path(".", trace(folder, lookup).text) if folder is not None else "."
        has_files = self.code.written or self.code.archive or any(self.code.list_foreign())
        unread: dict[str, Traced] = {}
        if step.id and (program := _RUNS_PROGRAM.search(script.text)):
            doubts = doubt_output(map(reader.read_variable, step.env), program[0].strip())
            unread = lookup.traced[step_outputs_key(step, lookup)] = {ANY_NAME: chosen(*doubts)}
        if is_shell and not (has_files or _RELEVANT.search(script.text)):
            self.code.note_command(
                reader.folder, (self.code.resolve_path(reader.folder, w) for w in script.text.split())
            )
            return
        parts, position, values = list[str](), 0, list[Traced]()
        for start, end, _ in find_expressions(script.text):
            written, at = script.text[start:end], script.locate(script.text.count("\n", 0, start))
            value = trace(Text(written, at), lookup)
            if not (is_shell and is_json_literal(script.text, start, end, is_shell=True)):
                reader.record([value], at, "variable" if _OF_ENV.match(written) else UNSET)
            is_literal = len(value.texts) == 1 and not {"$", "\n"} & set(value.text) and "\n" not in written
            placeholder = f"${{{{ #{len(values)}{chr(10) * written.count(chr(10))} }}}}"
            parts += [script.text[position:start], value.text if is_literal else placeholder]
            values.append(value)
            position = end
        if not is_shell:
            self.code.note_run("", [], reader.folder, script.at)
            self._run_other_language(step, script.text, reader, lookup)
            return
        reader.expressions = values
        checked = reader.run("".join([*parts, script.text[position:]]))
        lookup.run.budget.spend(reader.steps)
        if not is_optional:
            lookup.traced[f"{lookup.node.id}#checked"] |= {origin.name: EMPTY for origin in checked}
        variables = lookup.traced.setdefault(f"{lookup.node.id}#env", {})
        for name, value in _parse_assignments(self._files.pop("$GITHUB_ENV", [])).items():
            variables[name] = either([variables[name], value]) if name in variables and is_optional else value
            reader.record([value] if name in LOADING else (), script.at, "environment")
        outputs = _parse_assignments(self._files.pop("$GITHUB_OUTPUT", []))
        lookup.traced[step_outputs_key(step, lookup)] = unread | {key.lower(): each for key, each in outputs.items()}

    def run_action(self, step: Step, uses: Text, lookup: Lookup) -> None:
        """Record the inputs of an action whose steps are not evaluated."""
        name, inputs = uses.text.partition("@")[0].lower(), {key.lower(): text for key, text in step.inputs.items()}
        values = {key: trace(text, lookup) for key, text in inputs.items()}
        if name == "actions/checkout":
            self._check_out(step, uses, inputs, values)
            return
        self._record_code_inputs(step, name, inputs, lookup)
        others = ((key, values[key], inputs[key].at) for key in inputs if not _CODE_INPUT.fullmatch(key))
        record_action_inputs(name_action(uses), others, self.code.context)
        reader = self._start_script(lookup, uses.at)
        if _CHECKS_OUT_REQUEST.search(name):
            self.code.check_out(".", EMPTY, reader.look_up(name, "word", uses.at), uses.at, is_certain=False)
        for key, value in values.items():  # the manifests and values that it deploys
            if _FILE_INPUT.fullmatch(key) and ("deploy" in name or "helm" in name or "ecs" in name):
                reader.data.apply_files(value.text.split(), inputs[key].at)
            elif key in {"values", "overrides"} and ("helm" in name or "k8s" in name):
                reader.data.record([value], inputs[key].at)
        self._note_used_files(step, uses, name, values, lookup)
        if name == "actions/github-script" and "script" in inputs:
            self._run_other_language(step, inputs["script"].text, self._start_script(lookup, uses.at), lookup)
        elif step.id and (outputs := _guess_outputs(name, values, reader, uses.at)) is not None:
            lookup.traced[step_outputs_key(step, lookup)] = {ANY_NAME: outputs}

    def _record_code_inputs(self, step: Step, action: str, inputs: Mapping[str, Text], lookup: Lookup) -> None:
        """Record the expressions in inputs such as `script`. An unknown action only possibly runs them."""
        for key in filter(_CODE_INPUT.fullmatch, inputs):
            texts = _list_expressions(step, key, inputs[key], action)
            if known_actions.is_known(action) or "entrypoint" in inputs:  # GitHub itself runs an `entrypoint`
                self._record("text", texts, lookup)
                continue
            reason = explain_input("unread-action", action[:120], key)
            for text in texts:
                self._start_script(lookup, text.at).record_unknown([trace(text, lookup)], reason)

    def _note_used_files(self, step: Step, uses: Text, name: str, values: Mapping[str, Traced], lookup: Lookup) -> None:
        """Record which checked-out files an action commits, reads or runs, according to its name and inputs."""
        if _COMMITS.search(name):
            folder = values.get("path", values.get("cwd", values.get("repository", EMPTY)))
            self.code.note_commit(self.code.resolve_path(".", folder.text))
        if _is_passive(name):
            self.code.note_command(None, ())
            return
        words = [uses.text, *(word for value in values.values() for word in value.text.split()[:50])]
        self.code.note_command(".", (self.code.resolve_path(".", word) for word in words))
        if name == "actions/github-script":
            for path in _LOADED.findall(values.get("script", EMPTY).text):
                self.code.note_run("node", [path], ".", uses.at)
        elif not _READS_FILES.search(name):
            builds = name.startswith(".") or _BUILDS.search(name) or any(map(_CODE_INPUT.fullmatch, values))
            has_access = list_token_writes(lookup.node) or available_secrets(step, lookup) - {AUTOMATIC}
            folder = values.get("working-directory", plain("."))
            # Only a job with access reports an unknown result, so the actions of other jobs count as builds.
            self.code.note_run("", words[1:], folder.text, uses.at, builds=bool(builds or not has_access))

    def _check_out(self, step: Step, uses: Text, inputs: Mapping[str, Text], values: Mapping[str, Traced]) -> None:
        folder = self.code.resolve_path(".", values.get("path", EMPTY).text)
        repository, at = values.get("repository", EMPTY), inputs.get("ref", inputs.get("repository", uses)).at
        self.code.check_out(folder, repository, values.get("ref", EMPTY), at, is_certain=step.condition is None)
        if "ref" in inputs and "repository" not in inputs and (target := _TARGET.fullmatch(inputs["ref"].text)):
            # The count of people treats this branch like that of the run, but its commit is another one.
            item = Input(type="code", name=target[1], origin="ref", at=at)
            self.code.revisions[-1] = replace(self.code.revisions[-1], inputs=[item], may_be_own=False)

    def _run_other_language(self, step: Step, text: str, reader: ScriptInputs, lookup: Lookup) -> None:
        """Record a script that is not evaluated. Its outputs can contain each variable and field that it names."""
        names = set(_WORDS.findall(text))
        values = [reader.read_variable(name) for layer in lookup.env for name in layer if name in names]
        fields = (field.replace("?", "") or "." for field in _PAYLOAD.findall(text))
        events = {event.name for event in lookup.run.events} & (_WITH_PAYLOAD | OPEN_EVENTS)
        payload = [reader.look_up(field, "lines", step.at) for field in fields if events]
        if _EVALUATES.search(text.replace("exec.exec", "").replace(".exec(", "")):
            reader.record_unknown([*values, *payload], explain_input("script-command"))
        if "GITHUB_ENV" in names:
            reader.record_unknown((each.only("lines") for each in values), explain_input("script-environment"))
        outputs, name = dict[str, Traced](), f"steps.{step.id}.outputs"
        outputs |= dict.fromkeys(_list_constant_outputs(text), OTHER)
        if any(map(is_about_request, lookup.run.events)) and names & {"payload", "pulls", "issues"}:
            for output, field in [*_SET_OUTPUT.findall(text), *(("result", each) for each in _RETURN.findall(text))]:
                form = find_form(field.removeprefix("context.payload."))
                outputs[output.lower()] = reader.look_up(f"{name}.{output}", form, step.at)
            values.append(reader.look_up(name, find_form(text), step.at))
        else:
            values += payload
        self.code.note_command(reader.folder)
        reason = explain_input("script-outputs")
        origins = [
            replace(o, origin="unknown", source=reason) if o.form != "word" else o for o in derive(values).origins
        ]
        for (is_variable, target), copies in find_copies(text).items():
            parts = (
                trace(Text(f"${{{{ {each} }}}}", step.at), lookup) if each else chosen(*origins) for each in copies
            )
            if is_variable and (value := blend(parts)).origins:
                lookup.traced.setdefault(f"{lookup.node.id}#env", {})[target] = value
            elif any(copies) and not is_variable:
                outputs[target.lower()] = blend(parts)
        for path in _WRITE_FILE.findall(text):
            reader.data.write(path, [chosen(*origins)])
        lookup.traced[step_outputs_key(step, lookup)] = {ANY_NAME: chosen(*origins)} | outputs

    def _record(
        self, kind: InputType, texts: Iterable[Text], lookup: Lookup, used_as: TextUse | UnsetType = UNSET
    ) -> None:
        for text in texts:
            inputs = (origin.as_input(kind, text.at) for origin in trace(text, lookup).free_texts)
            self.code.context.actions.inputs += [replace(each, used_as=used_as) for each in inputs]

    def _start_script(self, lookup: Lookup, at: At) -> ScriptInputs:
        variables: dict[str, Traced] = {}

        def read_variable(name: str) -> Traced:
            if name in _FILES or name == "RUNNER_TEMP":
                return plain(f"${name}" if name in _FILES else TEMPORARY)
            is_set = name in _CONTEXT_VARIABLES or any(name in layer for layer in lookup.env)
            if not (is_set or lookup.traced.get(f"{lookup.node.id}#env")):
                return OTHER
            if name not in variables:
                path = f"github.{_CONTEXT_VARIABLES[name]}" if name in _CONTEXT_VARIABLES else f"env.{name}"
                variables[name] = trace(Text(f"${{{{ {path} }}}}", at), lookup) if name.isidentifier() else OTHER
            return variables[name]

        def look_up(name: str, form: Form, at: At) -> Traced:
            if name.startswith("."):
                return trace(Text(f"${{{{ github.event{''.join(_FIELD.findall(name)[:1])} }}}}", at), lookup)
            events = dict.fromkeys(event.name for event in lookup.run.events if not has_own_code(event))
            is_fixed = name == "git log"
            return chosen(*(ValueOrigin(name, "event", event, at, form, is_fixed) for event in events))

        return ScriptInputs(
            code=self.code, read_variable=read_variable, look_up=look_up, locate=lambda _: at, files=self._files
        )


def _is_passive(action: str) -> bool:
    """Return whether the name of an action shows that it runs no checked-out files."""
    return bool(_COMMITS.search(action) or (_RUNS_NO_FILES.search(action) and not action.startswith(".")))


def _guess_outputs(action: str, values: Mapping[str, Traced], reader: ScriptInputs, at: At) -> Traced | None:
    """Return what the outputs of an action can contain. None for publishers whose actions return no text of others."""
    if _PARSES_ISSUE.search(action):
        body = values.get("body", values.get("issue-body"))
        return derive([body or reader.look_up(".issue.body", "lines", at)])
    if action.startswith(_CLEANS_OUTPUTS) and "inference" not in action:
        return None
    if origins := [origin for value in values.values() for origin in value.free_texts if origin.origin != "variable"]:
        reason = explain_input("action-outputs", action[:120])
        return chosen(*(replace(origin, origin="unknown", source=reason) for origin in origins))
    if _RELEASES.search(action):  # it tags or commits what the run has checked out
        return own_ref()
    if _READS_EVENT.search(action) or not (_is_passive(action) or known_actions.is_known(action)):
        return chosen(*doubt_output([reader.look_up("github.event", "line", at)], action))
    return chosen()


def _list_expressions(step: Step, key: str, text: Text, action: str) -> Iterator[Text]:
    """Yield the expressions that become code in an input of an action, each with its line."""
    script = step.scripts.get(key)
    for start, end, _ in find_expressions(text.text):
        if action != "actions/github-script" or not is_json_literal(text.text, start, end, is_shell=False):
            yield Text(text.text[start:end], script.locate(text.text.count("\n", 0, start)) if script else text.at)


def _list_constant_outputs(script: str) -> set[str]:
    """Return the outputs that JavaScript sets only to literals or to the results of comparisons."""
    calls, booleans = _OUTPUT.findall(script), _BOOLEAN.findall(script)
    texts = {name.lower() for name, rest in calls if not (_CONSTANT.fullmatch(rest) or rest.rstrip("); ") in booleans)}
    return {name.lower() for name, _ in calls} - texts if len(calls) == script.count("setOutput") else set()


def step_outputs_key(step: Step, lookup: Lookup) -> str:
    """Return the key of a step's outputs in `Lookup.traced`."""
    return f"{lookup.node.id}#steps.{lookup.step_prefix}{step.id.lower()}"


def keep_outputs(
    key: str, outputs: Mapping[str, Text], lookup: Lookup, forged: Mapping[str, Traced] | None = None
) -> None:
    """Add the outputs of a job, called workflow or composite action to those of its other variants. `forged`: the values
    that the code of an outsider can give them."""
    owner, separator, name = key.rpartition("/" if "/" in key else "#")
    kept = lookup.traced.setdefault(f"{owner}{separator}{name.lower()}", {})
    for output, text in outputs.items():
        values = [kept.get(output.lower()), trace(text, lookup), forged.get(output) if forged else None]
        kept[output.lower()] = either(filter(None, values))


def keep_call_outputs(lookup: Lookup, nodes: Mapping[str, JobNode]) -> None:
    """Keep the outputs of the workflow that a job calls."""
    for called in [nodes[name] for name in lookup.node.called if name in nodes][:1]:
        keep_outputs(f"outputs#{lookup.node.id}", called.workflow.outputs, replace(lookup, node=called))


def uses_request(inputs: Iterable[Input], lookup: Lookup) -> bool:
    """Return whether a job runs code or text of a pull request, or code that the person who starts it selects."""
    events = {event.name for event in lookup.run.events if is_about_request(event)}
    return any(
        (each.origin == "event" and each.source in events and not _OF_MEMBERS.search(each.name))
        or (each.type == "code" and (each.origin == "starter" or (each.origin == "unknown" and bool(events))))
        or (each.type == "code" and "pull/" in each.name)
        for each in inputs
        if each.type in {"code", "text"}
    )


def has_dispatched_request(inputs: Iterable[Input]) -> bool:
    """Return whether a job runs the code of a pull request that the sender of a dispatch selects."""
    selected = (each for each in inputs if each.type == "code" and each.origin == "starter")
    return any(each.selects_request or _OF_REQUEST.search(each.name) for each in selected)


def _list_earlier_checks(lookup: Lookup) -> Iterator[tuple[str, Traced]]:
    """Yield the origins that a needed job has checked, if its failure prevents this job."""
    for node in lookup.node.chain:
        if node.job.condition is None or not ignores_results(node.job.condition.text):
            for need in node.needs:
                yield from lookup.traced.get(f"{need}#checked", {}).items()


def _parse_assignments(output: Output) -> dict[str, Traced]:
    """Return the values of the lines `NAME=VALUE`, and of the lines between `NAME<<END` and `END`."""
    values: dict[str, list[Traced]] = {}
    block, end = "", ""
    for part in output:
        for line in (line for text in part.texts for line in text.split("\n")):
            name, equals, value = line.partition("=")
            if block and line != end:
                values.setdefault(block, []).append(derive([part.part(line)]))
            elif block:
                block = ""
            elif "<<" in name:
                block, _, end = line.partition("<<")
            elif equals and "$" not in name:
                values.setdefault(name.strip(), []).append(part.part(value))
            elif part.origins:
                values.setdefault(ANY_NAME, []).append(derive([part.part(line)]))
    return {name: either(parts) for name, parts in values.items()}
