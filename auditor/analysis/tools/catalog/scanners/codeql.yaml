# CodeQL, which uploads its alerts
actions:
  github/codeql-action/analyze:
    {effect: check, check: vulnerabilities, blocks: never, why: CodeQL does not fail the job if it finds a vulnerability}
  github/codeql-action/*: none
action_examples:
  - {uses: github/codeql-action/analyze@v4, effects: {checks: [{of: vulnerabilities, blocks: false}]}}
