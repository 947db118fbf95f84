package lib.examples.github_actions

# Steps and jobs of GitHub Actions.  `lib.examples.slots` describes the format.

_cosign := `      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2`

_login := `      - uses: docker/login-action@4907a6ddec9925e35a0a9e82d7399ccc52663121 # v4.1.0
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}`

digest_output := `jobs:
  <build>:
    outputs:
      digest: ${{ steps.push.outputs.digest }}
    steps:
      - id: push # a script can write digest=$(crane digest IMAGE:TAG) to $GITHUB_OUTPUT instead
        uses: docker/build-push-action@53b7df96c91f9c12dcc8a07bcb9ccacbed38856a # v7.3.0
        with:
          push: true
          tags: <image>:candidate-${{ github.run_id }}`

by_digest := `jobs:
  <deploy>:
    needs: [<build>] # and any others
    steps:
      - env:
          IMAGE: <image>@${{ needs.<build>.outputs.digest }}
        run: FILL_IN_COMMAND # deploy "$IMAGE"; for a chart, pass only the digest with --set image.digest=`

_sign := concat("\n", [
	_cosign,
	`      - run: cosign sign --yes<options> "<image>@${{ steps.push.outputs.digest }}"<env>`,
])

_sbom := concat("\n", [
	_cosign,
	`      - uses: anchore/sbom-action@e22c389904149dbc22b58101806040fa8d37a610 # v0.24.0
        with:
          image: <image>@${{ steps.push.outputs.digest }}
          format: cyclonedx-json
          output-file: sbom.cdx.json
          upload-release-assets: false
      - run: |
          cosign attest --yes<options> --type cyclonedx --predicate sbom.cdx.json \
            "<image>@${{ steps.push.outputs.digest }}"<env>`,
])

_provenance := concat("\n", [
	_cosign,
	`      - run: |
          jq -n --arg source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --arg commit "$(git rev-parse HEAD)" '{
            "buildDefinition": {
              "buildType": $source,
              "externalParameters": {"source": $source},
              "resolvedDependencies": [{"uri": $source, "digest": {"gitCommit": $commit}}]
            },
            "runDetails": {"builder": {"id": "<builder>"}}
          }' > provenance.json
          cosign attest --yes<options> --type slsaprovenance1 --predicate provenance.json \
            "<image>@${{ steps.push.outputs.digest }}"<env>`,
])

_build := `jobs:
  <build>:
    permissions: # and any others; a job that calls this workflow needs them too
      contents: read<id_token>
      packages: write`

_after_push := `    steps: # after the login, the step with the ID "push", and the scan`

sign_in_build := concat("\n", [_build, _after_push, _sign])

sbom_in_build := concat("\n", [_build, _after_push, _sbom])

provenance_in_build := concat("\n", [_build, _after_push, _provenance])

preflight := concat("\n", [
	`jobs:
  deploy:
    permissions: {contents: read, packages: read} # and any others
    steps: # before the deployment, which then uses steps.released.outputs.digest`,
	_login,
	`      - id: released
        env: # for each release, change both in a reviewed pull request
          TAG: FILL_IN_TAG
          RELEASED_DIGEST: FILL_IN_DIGEST # the output of the job that built the release
        run: |
          now=$(docker buildx imagetools inspect "<image>:$TAG" \
            --format '{{json .Manifest}}' | jq -er .digest)
          test "$now" = "$RELEASED_DIGEST"
          echo "digest=$now" >> "$GITHUB_OUTPUT"`,
])

_rollouts_plugin := `      - working-directory: ${{ runner.temp }}
        run: |
          curl -fsSL -o kubectl-argo-rollouts \
          https://github.com/argoproj/argo-rollouts/releases/download/v1.8.2/kubectl-argo-rollouts-linux-amd64
          echo "b77e4d3d8e0b5d42aaac987a6f3d035c24efcf4f3cfd07f18285b76dbf5b9a53  kubectl-argo-rollouts" |
            sha256sum --check
          sudo install kubectl-argo-rollouts /usr/local/bin/`

watch := concat("\n", [
	`jobs:
  <deploy>:
    steps: # after the deployment`,
	_rollouts_plugin,
	`      - run: kubectl argo rollouts status <name> -n <namespace> --timeout <timeout><on_failure>`,
])

smoke := `jobs:
  <deploy>:
    steps: # after the deployment, with its condition if it has one
      - id: smoke-test
        run: curl -fsS --retry 5 --retry-all-errors https://FILL_IN_HOST/
      - if: failure() && steps.smoke-test.outcome == 'failure'
        <rollback><env>`

staging := concat("\n", [
	`jobs:
  deploy-stage:
    needs: [<build>, promote]
    runs-on: ubuntu-latest
    environment: stage
    env:
      DIGEST: ${{ needs.<build>.outputs.digest }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1`,
	_rollouts_plugin,
	`      - run: FILL_IN_COMMAND # log in to the cluster
      - run: |
          # without requests, an analysis fails: set the value with which your chart omits the canary steps
          helm upgrade --install <name> charts/<name> -n stage \
            --set "image.digest=$DIGEST" --set skipCanary=true
          # for a chart without a Rollout, pass --wait to Helm instead
          kubectl argo rollouts status <name> -n stage --timeout <timeout>
          curl -fsS --retry 5 --retry-all-errors https://FILL_IN_HOST/`,
])
