# Actions that run the shell script in an input
actions:
  bcgov/action-test-and-analyse: {script: commands, shell_options: +e, folder: dir}
  bcgov/action-test-and-analyse-java: {script: commands, folder: dir}
  mathiasvr/command-output: {script: run, shell_options: -eo pipefail}
  nick-fields/retry, nick-invision/retry:
    {script: command on_retry_command new_command_on_retry, shell_options: +e, ignores_failures: continue_on_error=true}
action_examples:
  - uses: nick-fields/retry@v3
    with: {timeout_minutes: 5, max_attempts: 3, command: npm test}
    effects: {checks: [{of: tests, blocks: true}]}
  - uses: nick-invision/retry@v2
    with: {timeout_minutes: 5, max_attempts: 3, command: npm test}
    effects: {checks: [{of: tests, blocks: true}]}
  - {uses: mathiasvr/command-output@v2, with: {run: npm test}, effects: {checks: [{of: tests, blocks: true}]}}
  - uses: bcgov/action-test-and-analyse@v1
    with: {dir: api, commands: npm test}
    effects: {checks: [{of: tests, blocks: true}]}
  - uses: bcgov/action-test-and-analyse-java@v1
    with: {dir: api, java-version: "21", commands: mvn test}
    effects: {checks: [{of: tests, blocks: true}]}
  - uses: nick-fields/retry@v3
    with: {command: npm test, continue_on_error: true}
    effects: {checks: [{of: tests, blocks: false}]}
  # The shell has no `-e`.
  - {uses: nick-fields/retry@v3, with: {command: "npm test\necho done"}, effects: {checks: [{of: tests, blocks: false}]}}
  - uses: nick-fields/retry@v3
    with: {command: "true", new_command_on_retry: "kubectl set image deploy/shop shop=shop:v1 -n prod"}
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag]}]}
  - {uses: mathiasvr/command-output@v2, with: {run: "npm test | tee log"}, effects: {checks: [{of: tests, blocks: true}]}}
  - uses: mathiasvr/command-output@v2
    with: {run: "print(1)", shell: python}
    effects: {unread: [{message: "the effect of the python script `…` is unknown"}]}
  - uses: bcgov/action-test-and-analyse@v1
    with: {dir: api, commands: npm test}
    files: {package.json: '{"scripts": {"test": "true"}}'}
    effects: {checks: [{of: tests, blocks: true}]}
