# actions/github-script, which calls GitHub's API
actions:
  actions/github-script: {hook: delegating.run_github_script}
action_examples:
  - uses: actions/github-script@v9
    with:
      script: "await github.rest.actions.createWorkflowDispatch({owner: 'my-org', repo: 'deployments', workflow_id: 'deploy.yml', ref: 'main'})"
    effects: {dispatches: [{repository: my-org/deployments, event: workflow_dispatch, name: deploy.yml}]}
