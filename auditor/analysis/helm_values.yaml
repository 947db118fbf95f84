# Values of Helm charts. Keep each list sorted.

# Values of a chart that auditor stores in the evidence, because they cannot be secret. Add a word that selects a
# rollout strategy.
public_values:
  - argo
  - argo-rollouts
  - blue-green
  - bluegreen
  - canary
  - deployment
  - false
  - flagger
  - none
  - rollout
  - rollouts
  - true
