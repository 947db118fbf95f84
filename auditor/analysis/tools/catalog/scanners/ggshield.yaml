# GitGuardian
programs: [ggshield]
hook: scanners.scanning.secrets
lists:
  ignoring_variables: GITGUARDIAN_EXIT_ZERO
  ignoring_settings: .gitguardian.yaml:exit-zero .gitguardian.yaml:exit_zero .gitguardian.yml:exit_zero
  idle_arguments: api-status auth config install quota
examples:
  ggshield secret scan ci: [{effect: scan, finds: secrets, blocks: true}, {effect: check}]
