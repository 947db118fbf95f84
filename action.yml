name: auditor
description: Report what a pull request makes worse, as annotations, a job summary, a SARIF file and a comment. Can also run scheduled audits.

inputs:
  command:
    description: "`check` reports the regressions of a pull request. `audit` evaluates everything and keeps the run in the store that auditor.yaml names."
    default: check
  path:
    description: Folder to evaluate.
    default: .
  base:
    description: Target branch of the change. Default is the target of the pull request or merge queue, or the default branch.
    default: ""
  fail-on:
    description: Lowest severity that fails the job (low, medium, high, critical). Default is the value in auditor.yaml, or high.
    default: ""
  comment:
    description: Set to true to write a comment on the pull request and to update it. Requires `pull-requests write`.
    default: "false"
  token:
    description: Token to write the comment, and to read GitHub settings if auditor.yaml contains the source github.
    default: ${{ github.token }}
  extras:
    description: Extras to install besides those that the repository needs (dask, helm, keyless, kubernetes, store, all).
    default: ""
  cache:
    description: Set to false to download the packages in each run.
    default: "true"

outputs:
  sarif:
    description: SARIF file for github/codeql-action/upload-sarif. Empty if an upload could close alerts that are not fixed.
    value: ${{ steps.check.outputs.sarif }}
  report:
    description: Full report as an HTML file.
    value: ${{ steps.check.outputs.report }}
  json:
    description: Report of the command `audit` as a JSON file, for the option `--report` of explain, waive and confirm.
    value: ${{ steps.check.outputs.json }}

runs:
  using: composite
  steps:
    - name: Select the extras
      id: plan
      shell: bash
      env:
        AUDITOR_BASE: ${{ inputs.base }}
        CHECKED: ${{ inputs.path }}
        COMMAND: ${{ inputs.command }}
        DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
        EXTRAS: ${{ inputs.extras }}
        QUEUE_BASE: ${{ github.event.merge_group.base_ref }}
      run: python3 -I "$GITHUB_ACTION_PATH/.ci/action/install.py" plan

    - name: Restore the wheels
      id: cache
      if: inputs.cache == 'true' && steps.plan.outputs.key != ''
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      env:
        # A cache is an archive with absolute paths, so it could replace any file. This keeps its files in one folder.
        TAR_OPTIONS: >-
          --to-command='cat >"$RUNNER_TEMP/auditor/wheels/${TAR_FILENAME##*/}"'
      with:
        path: ${{ runner.temp }}/auditor/wheels
        key: ${{ steps.plan.outputs.key }}

    - name: Install from this checkout, with the locked versions
      shell: bash
      env:
        EXTRAS: ${{ steps.plan.outputs.extras }}
      run: python3 -I "$GITHUB_ACTION_PATH/.ci/action/install.py" install

    - name: Save the wheels
      if: inputs.cache == 'true' && steps.plan.outputs.key != '' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ runner.temp }}/auditor/wheels
        key: ${{ steps.plan.outputs.key }}

    - name: Check or audit
      id: check
      shell: bash
      env:
        AUDITOR_BASE: ${{ inputs.base }}
        AUDITOR_FAIL_ON: ${{ inputs.fail-on }}
        CHECKED: ${{ inputs.path }}
        COMMAND: ${{ inputs.command }}
        COMMENT: ${{ inputs.comment }}
        GITHUB_TOKEN: ${{ inputs.token }}
      run: |
        out=$(mktemp -d "$RUNNER_TEMP/auditor.XXXXXX")
        case $COMMAND in
          check) options=(--format github) ;;
          audit) options=(--format text --format "json=$out/report.json") ;;
          *) echo "::error title=auditor::The input command is check or audit."; exit 2 ;;
        esac
        options+=(--format "markdown=$out/summary.md" --format "sarif-github=$out/auditor.sarif" --format "html=$out/report.html")
        if [ "$COMMAND" = check ] && [ "$COMMENT" = true ]; then options+=(--publish comment); fi
        code=0
        "$RUNNER_TEMP/auditor/env/bin/python" -I -m auditor "$COMMAND" "${options[@]}" -- "$CHECKED" || code=$?
        if [ -f "$out/summary.md" ]; then cat "$out/summary.md" >>"$GITHUB_STEP_SUMMARY"; fi
        if [ -f "$out/auditor.sarif" ]; then echo "sarif=$out/auditor.sarif" >>"$GITHUB_OUTPUT"; fi
        if [ -f "$out/report.html" ]; then echo "report=$out/report.html" >>"$GITHUB_OUTPUT"; fi
        if [ -f "$out/report.json" ]; then echo "json=$out/report.json" >>"$GITHUB_OUTPUT"; fi
        if [ $code = 2 ]; then echo "::error title=auditor::The audit could not run, or a control could not be evaluated. See the log of this step."; fi
        exit $code
