# Common ways to select an environment. `production` lists the jobs that change production, as `EVENT JOB`.
# No other job may count as production or as an open question. Jobs without `runs-on` get a runner from the test.
x:
  deploy: &deploy {run: flyctl deploy, env: &key {FLY_API_TOKEN: "${{ secrets.FLY_API_TOKEN }}"}}
  to_production: &to_production {run: flyctl deploy --app shop-production, env: *key}
  to_staging: &to_staging {run: flyctl deploy --app shop-staging, env: *key}
  both: &both {push: {branches: [main], tags: ["v*"]}}
  branches: &branches {push: {branches: [main, develop]}}
  setup: &setup
    outputs: {target: "${{ steps.pick.outputs.target }}"}
    steps:
      - id: pick
        run: |
          case "$GITHUB_REF" in
            refs/tags/*) echo "target=production" >> "$GITHUB_OUTPUT" ;;
            *) echo "target=staging" >> "$GITHUB_OUTPUT" ;;
          esac
  after_setup: &after_setup {needs: setup, environment: "${{ needs.setup.outputs.target }}", steps: [*deploy]}
  with_fallback: &with_fallback {<<: *after_setup, environment: "${{ needs.setup.outputs.target || 'staging' }}"}

ternary on the type of the ref:
  on: *both
  jobs: {deploy: {environment: "${{ github.ref_type == 'tag' && 'production' || 'staging' }}", steps: [*deploy]}}
  production: [tag deploy]

ternary on the branch, with a step for each branch:
  on: *branches
  jobs:
    deploy:
      environment: ${{ github.ref == 'refs/heads/main' && 'production' || 'staging' }}
      steps:
        - {<<: *to_production, if: github.ref == 'refs/heads/main'}
        - {<<: *to_staging, if: github.ref == 'refs/heads/develop'}
  production: [push deploy (production)]
  changes: {deploy (production): 1, deploy (staging): 1}

ternary on the branch in the environment and in a variable:
  on: *branches
  env: {APP: "${{ github.ref_name == 'main' && 'shop-production' || 'shop-staging' }}"}
  jobs:
    deploy:
      environment: ${{ github.ref_name == 'main' && 'blue' || 'green' }}
      steps: [{run: flyctl deploy --app "$APP", env: *key}]
  production: [push deploy (blue)]

manual start for a ref that skips the deployment:
  on: {workflow_dispatch: null}
  jobs:
    deploy:
      environment: ${{ startsWith(github.ref, 'refs/tags/') && 'production' || 'staging' }}
      steps: [{<<: *deploy, if: "github.ref == 'refs/heads/main'"}]
  production: []

manual start for any ref:
  on: {workflow_dispatch: null}
  jobs:
    deploy:
      environment: ${{ github.ref == 'refs/heads/main' && 'production' || 'staging' }}
      steps:
        - {<<: *to_production, if: github.ref == 'refs/heads/main'}
        - {<<: *to_staging, if: github.ref != 'refs/heads/main'}
  production: [workflow_dispatch deploy (production)]

condition of the job excludes a branch of the ternary:
  on: *branches
  jobs:
    deploy:
      if: github.ref == 'refs/heads/develop'
      environment: ${{ github.ref == 'refs/heads/main' && 'production' || 'staging' }}
      steps: [*deploy]
  production: []

branch as the environment:
  on: {push: {branches: [production, staging]}}
  jobs:
    deploy: {environment: "${{ github.ref_name }}", steps: [*deploy]}
    seed: {if: "github.ref_name == 'staging'", environment: "${{ github.ref_name }}", steps: [*deploy]}
  production: [push deploy (production)]

case into an output:
  on: *both
  jobs: {setup: *setup, deploy: *after_setup}
  production: [tag deploy]

case into an output, with a condition on the output:
  on: *branches
  jobs:
    setup: &by_branch
      outputs: {target: "${{ steps.pick.outputs.target }}", app: "${{ steps.pick.outputs.app }}"}
      steps:
        - id: pick
          run: |
            if [ "$GITHUB_REF_NAME" = main ]; then
              echo "target=production" >> "$GITHUB_OUTPUT"
              echo "app=shop-production" >> "$GITHUB_OUTPUT"
            else
              echo "target=staging" >> "$GITHUB_OUTPUT"
              echo "app=shop-staging" >> "$GITHUB_OUTPUT"
            fi
    deploy: {<<: *after_setup, steps: [{run: "flyctl deploy --app ${{ needs.setup.outputs.app }}", env: *key}]}
    seed: {<<: *after_setup, if: "needs.setup.outputs.target == 'staging'"}
  production: [push deploy (production)]

output for the environment, and the ref for the condition:
  on: *branches
  jobs: {setup: *by_branch, seed: {<<: *after_setup, if: "github.ref_name == 'develop'"}}
  production: []

case into a variable:
  on: *both
  jobs:
    deploy:
      steps:
        - &to_variable
          run: |
            case "$GITHUB_REF" in
              refs/tags/*) echo "STAGE=production" >> "$GITHUB_ENV" ;;
              *) echo "STAGE=staging" >> "$GITHUB_ENV" ;;
            esac
        - {run: 'flyctl deploy --app "shop-$STAGE"', env: *key}
  production: [tag deploy]

case into a variable that conditions read:
  on: *both
  jobs:
    deploy:
      steps:
        - *to_variable
        - {<<: *to_production, if: env.STAGE == 'production'}
        - {<<: *to_staging, if: env.STAGE == 'staging'}
  production: [tag deploy]

case into a variable that is an output of the job:
  on: *both
  jobs:
    setup: {outputs: {target: "${{ env.STAGE }}"}, steps: [*to_variable]}
    deploy: *after_setup
  production: [tag deploy]

conditional steps set a variable:
  on: *both
  jobs:
    deploy:
      steps:
        - {if: "github.ref_type == 'tag'", run: 'echo "STAGE=production" >> "$GITHUB_ENV"'}
        - {if: "github.ref_type != 'tag'", run: 'echo "STAGE=staging" >> "$GITHUB_ENV"'}
        - {run: "flyctl deploy --app shop-${{ env.STAGE }}", env: *key}
  production: [tag deploy]

conditional steps set outputs:
  on: *both
  jobs:
    setup:
      outputs: {target: "${{ steps.a.outputs.target || steps.b.outputs.target }}"}
      steps:
        - {id: a, if: "github.ref_type == 'tag'", run: 'echo "target=production" >> "$GITHUB_OUTPUT"'}
        - {id: b, if: "github.ref_type != 'tag'", run: 'echo "target=staging" >> "$GITHUB_OUTPUT"'}
    deploy: *after_setup
  production: [tag deploy]

map from the event:
  on: {push: {branches: [main]}, release: {types: [published]}}
  jobs:
    deploy:
      environment: ${{ fromJSON('{"push":"staging","release":"production"}')[github.event_name] }}
      steps: [*deploy]
  production: [release deploy]

map from the branch:
  on: *branches
  jobs:
    deploy:
      environment: ${{ fromJSON('{"main":"production","develop":"staging"}')[github.ref_name] }}
      steps: [*deploy, {<<: *to_production, if: "github.ref_name == 'main'"}]
  production: [push deploy (production)]

matrix with a branch for each environment:
  on: {push: {branches: [develop]}, release: {types: [published]}}
  jobs:
    deploy:
      strategy: {matrix: {include: [{target: staging, event: push}, {target: production, event: release}]}}
      environment: ${{ matrix.target }}
      steps: [{<<: *deploy, if: github.event_name == matrix.event}]
  production: [release deploy (production)]

matrix with exclude:
  on: *both
  jobs:
    deploy:
      strategy:
        matrix:
          target: [staging, production]
          tagged: ["${{ github.ref_type == 'tag' }}"]
          exclude: [{tagged: false, target: production}, {tagged: true, target: staging}]
      environment: ${{ matrix.target }}
      steps: [*deploy]
  production: [tag deploy]

matrix from a ternary:
  on: *both
  jobs:
    deploy:
      strategy:
        matrix:
          target: ${{ fromJSON(github.ref_type == 'tag' && '["production"]' || '["staging"]') }}
      environment: ${{ matrix.target }}
      steps: [*deploy]
  production: [tag deploy]

matrix value from a ternary:
  on: *both
  jobs:
    deploy:
      strategy: {matrix: {target: ["${{ startsWith(github.ref, 'refs/tags/v') && 'production' || 'staging' }}"]}}
      environment: ${{ matrix.target }}
      steps: [*deploy]
  production: [tag deploy]

matrix from a setup job:
  on: *both
  jobs:
    setup:
      outputs: {targets: "${{ steps.pick.outputs.targets }}"}
      steps:
        - id: pick
          run: |
            if [[ "${{ github.ref }}" == refs/tags/* ]]; then
              echo 'targets=["production"]' >> "$GITHUB_OUTPUT"
            else
              echo 'targets=["dev","staging"]' >> "$GITHUB_OUTPUT"
            fi
    deploy:
      needs: setup
      strategy: {matrix: {target: "${{ fromJSON(needs.setup.outputs.targets) }}"}}
      environment: ${{ matrix.target }}
      steps: [*deploy]
  production: [tag deploy]

branch of the earlier run:
  on: {workflow_run: {workflows: [CI], types: [completed], branches: [develop]}, workflow_dispatch: null}
  jobs:
    deploy:
      environment: ${{ (github.event.workflow_run.head_branch || github.ref_name) == 'main' && 'production' || 'staging' }}
      steps: [*deploy]
  production: [workflow_dispatch deploy (production)]

branch of the earlier run, with a step for each branch:
  on: {workflow_run: {workflows: [CI], types: [completed], branches: [main, develop]}}
  jobs:
    deploy:
      environment: ${{ github.event.workflow_run.head_branch == 'main' && 'production' || 'staging' }}
      steps:
        - {<<: *to_production, if: github.event.workflow_run.head_branch == 'main'}
        - {<<: *to_staging, if: github.event.workflow_run.head_branch == 'develop'}
  production: [workflow_run deploy (production)]
  changes: {deploy (production): 1, deploy (staging): 1}

prerelease:
  on: {release: {types: [published]}}
  jobs:
    deploy:
      environment: ${{ github.event.release.prerelease && 'staging' || 'production' }}
      steps:
        - {<<: *to_production, if: "!github.event.release.prerelease"}
        - {<<: *to_staging, if: github.event.release.prerelease}
  production: [release deploy (production)]
  changes: {deploy (production): 1, deploy (staging): 1}

only prereleases start the workflow:
  on: {release: {types: [prereleased]}}
  jobs: {deploy: {environment: "${{ github.event.release.prerelease && 'staging' || 'production' }}", steps: [*deploy]}}
  production: []

prefix of the tag:
  on: {push: {tags: ["prod-*", "stage-*"]}}
  jobs:
    deploy:
      environment: ${{ startsWith(github.ref_name, 'prod-') && 'production' || 'staging' }}
      steps:
        - {<<: *to_production, if: "startsWith(github.ref, 'refs/tags/prod-')"}
        - {<<: *to_staging, if: "startsWith(github.ref, 'refs/tags/stage-')"}
  production: [tag deploy (production)]
  changes: {deploy (production): 1, deploy (staging): 1}

suffix of the tag:
  on: {push: {tags: ["v*"]}}
  jobs:
    deploy:
      environment: ${{ contains(github.ref, '-rc') && 'staging' || 'production' }}
      steps:
        - {<<: *to_production, if: "!contains(github.ref, '-rc')"}
        - {<<: *to_staging, if: "contains(github.ref, '-rc')"}
  production: [tag deploy (production)]
  changes: {deploy (production): 1, deploy (staging): 1}

base branch of a merged pull request:
  on: {pull_request: {types: [closed], branches: [develop]}, workflow_dispatch: null}
  jobs:
    deploy:
      if: github.event.pull_request.merged || github.event_name == 'workflow_dispatch'
      environment: ${{ (github.base_ref || github.ref_name) == 'main' && 'production' || 'staging' }}
      steps: [*deploy]
  production: [workflow_dispatch deploy (production)]

input with a fallback:
  on:
    push: {branches: [main]}
    workflow_dispatch: &choice {inputs: {target: {type: choice, options: [staging, production]}}}
  jobs: {deploy: {environment: "${{ inputs.target || 'staging' }}", steps: [*deploy]}}
  production: [workflow_dispatch deploy (production)]

input of the event with a fallback:
  on: {push: {branches: [main]}, workflow_dispatch: *choice}
  jobs:
    deploy:
      env: {STAGE: "${{ github.event.inputs.target || 'staging' }}"}
      steps: [{run: 'flyctl deploy --app "shop-$STAGE"', env: *key}]
  production: [workflow_dispatch deploy]

Boolean input:
  on: {workflow_dispatch: {inputs: {live: {type: boolean}}}}
  jobs:
    deploy:
      environment: ${{ inputs.live && 'production' || 'staging' }}
      steps: [{<<: *to_production, if: inputs.live}, {<<: *to_staging, if: "!inputs.live"}]
  production: [workflow_dispatch deploy (production)]
  changes: {deploy (production): 1, deploy (staging): 1}

default through two called workflows:
  on: {push: {branches: [main]}}
  jobs: {call: {uses: ./.github/workflows/outer.yml, secrets: inherit}}
  files: &called
    outer:
      on: {workflow_call: {inputs: {target: {type: string, default: staging}}}}
      jobs: {inner: {uses: ./.github/workflows/inner.yml, with: {target: "${{ inputs.target }}"}, secrets: inherit}}
    inner:
      on: {workflow_call: {inputs: {target: {type: string, default: production}}}}
      jobs:
        deploy:
          environment: ${{ inputs.target }}
          steps:
            - {<<: *to_production, if: inputs.target == 'production'}
            - {<<: *to_staging, if: inputs.target != 'production'}
  production: []

ternary through two called workflows:
  on: *branches
  jobs:
    call:
      uses: ./.github/workflows/outer.yml
      with: {target: "${{ github.ref_name == 'main' && 'production' || 'staging' }}"}
      secrets: inherit
  files: *called
  production: [push call/inner/deploy (production)]
  changes: {call/inner/deploy (production): 1, call/inner/deploy (staging): 1}

JavaScript is not evaluated, so each event can select production:
  on: *both
  jobs:
    setup:
      <<: *setup
      steps:
        - id: pick
          uses: actions/github-script@v7
          with:
            script: |
              core.setOutput('target', context.ref.startsWith('refs/tags/') ? 'production' : 'staging')
    deploy: *after_setup
  production: [push deploy, tag deploy]

Boolean output of a setup job:
  on: *both
  jobs:
    setup:
      outputs: {live: "${{ steps.pick.outputs.live }}"}
      steps: [{id: pick, run: 'if [[ $GITHUB_REF == refs/tags/* ]]; then echo "live=true" >> "$GITHUB_OUTPUT"; fi'}]
    deploy:
      needs: setup
      environment: ${{ needs.setup.outputs.live == 'true' && 'production' || 'staging' }}
      steps: [*deploy]
  production: [tag deploy]

output of a step selects the later steps:
  on: *both
  jobs:
    deploy:
      steps:
        - {id: pick, run: 'echo "live=${{ github.ref_type == ''tag'' }}" >> "$GITHUB_OUTPUT"'}
        - {<<: *to_production, if: steps.pick.outputs.live == 'true'}
        - {<<: *to_staging, if: steps.pick.outputs.live != 'true'}
  production: [tag deploy]

twin with a manual start for the production branch:
  on: {workflow_dispatch: null}
  jobs:
    deploy:
      environment: ${{ startsWith(github.ref, 'refs/heads/release') && 'production' || 'staging' }}
      steps: [{<<: *deploy, if: "github.ref == 'refs/heads/release-2'"}]
  production: [workflow_dispatch deploy (production)]

twin with a production command in the runs for staging:
  on: *branches
  jobs:
    deploy:
      environment: ${{ github.ref_name == 'main' && 'production' || 'staging' }}
      steps: [{<<: *to_production, if: "github.ref_name != 'main' || vars.FORCE"}]
  production: [push deploy (production), "push deploy (staging)?"]

twin with a job that runs for the branch only after a failure:
  on: *branches
  jobs:
    test: {steps: [{run: make test}]}
    deploy:
      needs: test
      if: always() && (github.ref_name == 'develop' || needs.test.result == 'failure')
      environment: ${{ github.ref_name == 'main' && 'production' || 'staging' }}
      steps: [*deploy]
  production: [push deploy (production)]

variable that only a skipped step sets:
  on: *both
  jobs:
    deploy:
      steps:
        - &for_tags {if: "github.ref_type == 'tag'", run: 'echo "LIVE=true" >> "$GITHUB_ENV"'}
        - &if_live {<<: *to_production, if: env.LIVE == 'true'}
  production: [tag deploy]

twin with an action that can set the variable:
  on: *both
  jobs: {deploy: {steps: [{uses: acme/dotenv@v1}, *for_tags, *if_live]}}
  production: [push deploy, tag deploy]

twin with a default for the variable:
  on: *both
  env: {LIVE: "true"}
  jobs: {deploy: {steps: [*for_tags, *if_live]}}
  production: [push deploy, tag deploy]

twin with a file that can replace the variable:
  on: *both
  jobs:
    deploy:
      steps: [{run: 'echo "LIVE=false" >> "$GITHUB_ENV"'}, {run: 'cat vars.txt >> "$GITHUB_ENV"'}, *if_live]
  production: [push deploy, tag deploy]

twin with a program that can replace the variable:
  on: *both
  jobs:
    deploy:
      steps: [{run: 'echo "LIVE=false" >> "$GITHUB_ENV"'}, {run: python decide.py}, *if_live]
  production: [push deploy, tag deploy]

twin with a variable that a failure leaves unchanged:
  on: {push: {branches: [main]}}
  env: {LIVE: "true"}
  jobs:
    deploy:
      steps: [{run: "grep -q a b\necho LIVE=false >> $GITHUB_ENV", continue-on-error: true}, *if_live]
  production: [push deploy]

twin with a variable that is set after the condition:
  on: {push: {branches: [main]}}
  env: {LIVE: "true"}
  jobs: {deploy: {steps: [*if_live, {run: 'echo "LIVE=false" >> "$GITHUB_ENV"'}]}}
  production: [push deploy]

twin with a program that can set the output:
  on: {push: {branches: [main]}}
  jobs: {setup: {<<: *setup, steps: [{id: pick, run: 'echo A=1 >> "$GITHUB_ENV"; uv run --frozen python pick.py'}]}, deploy: *with_fallback}
  production: [push deploy]

twin with a file that can set the output:
  on: {push: {branches: [main]}}
  jobs: {setup: {<<: *setup, steps: [{id: pick, run: 'grep = a.txt | tee -a "$GITHUB_OUTPUT"'}]}, deploy: *with_fallback}
  production: [push deploy]

twin with a workflow command that sets the output:
  on: {push: {branches: [main]}}
  jobs:
    setup: {<<: *setup, steps: [{id: pick, run: 'echo "::set-output name=target::$GITHUB_JOB"'}]}
    deploy: *with_fallback
  production: [push deploy]

twin with a program that can replace an output of the script:
  on: {push: {branches: [main]}}
  jobs:
    setup:
      <<: *setup
      steps: [{id: pick, run: "python pick.py\nif [ $GITHUB_REF_NAME = qa ]; then echo target=qa >> $GITHUB_OUTPUT; fi"}]
    deploy: *with_fallback
  production: [push deploy]

matrix values from ternaries, of which exclude removes one:
  on: *both
  jobs:
    deploy:
      strategy:
        matrix:
          target:
            - ${{ github.ref_type == 'tag' && 'production' || 'staging' }}
            - ${{ github.ref_type == 'tag' && vars.SECOND && 'production-eu' || 'none' }}
          exclude: [{target: none}]
      environment: ${{ matrix.target }}
      steps: [*deploy]
  production: [tag deploy (production), tag deploy (production-eu)]

output in the second line of one echo:
  on: {push: {branches: [main]}}
  jobs:
    setup: {<<: *setup, steps: [{id: pick, run: 'echo -e "a=1\ntarget=production" >> "$GITHUB_OUTPUT"'}]}
    deploy: *with_fallback
  production: [push deploy]

branch in another case in the expression than in the script:
  on: {workflow_dispatch: null}
  jobs:
    deploy:
      environment: ${{ github.ref_name == 'Main' && 'production' || 'staging' }}
      steps: [{<<: *deploy, run: 'if [ "$GITHUB_REF_NAME" = main ]; then flyctl deploy; fi'}]
  production: [workflow_dispatch deploy (production)]
