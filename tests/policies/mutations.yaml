# Over the demo's sound service: what turns when the value of a field is broken, or why nothing does (`survives`), and why its loss goes unnoticed (`silent`).
admission_coverage.cluster: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
admission_coverage.covered_by:
  fails: [signatures.release_signs_digest]
admission_coverage.digest_escapes:
  fails: [signatures.admission_policy]
admission_coverage.keyless_signers:
  survives: It only selects the example of the fix.
admission_coverage.namespace:
  fails: [signatures.release_signs_digest]
admission_coverage.near_misses: {survives: 'it is told beside a finding, and decides nothing'}
admission_coverage.pattern: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
admission_coverage.release_proofs:
  survives: It only selects the example of the fix.
admission_coverage.released_images:
  survives: It only selects the fix.
admission_coverage.tag_escapes:
  fails: [signatures.admission_policy]
admission_coverage.unverified_digests: {survives: It only names the items of a finding.}
admission_coverage.unverified_tags: {survives: It only names the items of a finding.}
admission_policy.engine: {survives: 'it counts only if a release signs in a format that the policy does not read'}
admission_policy.failure_policy:
  fails: [signatures.fail_closed]
admission_policy.kind: {survives: 'it counts only if the policy does not trust the signer of a release'}
admission_policy.not_in_force:
  fails: [signatures.admission_live]
admission_policy.reaches_production: {survives: 'it decides who is asked: without it nobody is, with it the same'}
admission_policy.verifies: {survives: 'it decides who is asked: without it nobody is, with it the same'}
analysis.defects:
  fails: [rollouts.analysis_can_fail]
analysis.dry_run: {survives: it counts only beside another form or field than the service has; traps show it}
analysis.harmless:
  fails: [rollouts.analysis_can_fail]
analysis.metrics:
  fails: [rollouts.analysis_can_fail]
analysis.missing:
  fails: [rollouts.analysis_can_fail]
analysis.part: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
analysis.rollout: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
analysis.undecided:
  fails: [rollouts.analysis_can_fail]
analysis.waits: {survives: it counts only beside another form or field than the service has; traps show it}
analysis_template.kind: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
analysis_template.metrics: {survives: it counts only beside another form or field than the service has; traps show it}
analysis_template.missing: {survives: it counts only beside another form or field than the service has; traps show it}
analysis_template.name: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
analysis_template.namespace: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
applied.differences:
  fails: [audit.cluster_matches_files]
applied.kind: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
applied.name: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
applied.there:
  fails: [audit.cluster_matches_files]
attestation_coverage.cluster: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
attestation_coverage.covered_by:
  fails: [attestations.provenance_attested, attestations.sbom_attested]
attestation_coverage.escapes:
  fails: [attestations.admission_requires]
attestation_coverage.keyless_signers:
  survives: It only selects the example of the fix.
attestation_coverage.namespace:
  fails: [attestations.provenance_attested, attestations.sbom_attested]
attestation_coverage.near_misses: {survives: 'it is told beside a finding, and decides nothing'}
attestation_coverage.pattern: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
attestation_coverage.release_proofs:
  survives: It only selects the example of the fix.
attestation_coverage.released_images:
  survives: It only selects the fix.
attestor.alternatives: {survives: 'what the collector computes from it counts, not itself'}
attestor.fingerprint:
  fails: [signatures.trust_anchor]
attestor.form:
  fails: [attestations.provenance_attested, attestations.sbom_attested, signatures.release_signs_digest, signatures.trust_anchor]
attestor.identities:
  fails: [signatures.trust_anchor]
attestor.ignores_certificate_transparency:
  fails: [signatures.trust_anchor]
attestor.ignores_transparency_log:
  fails: [signatures.trust_anchor]
attestor.key_state: {survives: it counts only beside another form or field than the service has; traps show it}
attestor.known_sample:
  fails: [signatures.trust_anchor]
attestor.pinned_leaf: {survives: 'the service has none of that kind, or it is unread there in version 0.93; traps show it'}
attestor.policy: {survives: 'it counts only if the policy does not trust the signer of a release'}
attestor.public_key: {survives: the collector verifies the signatures of running images with it}
attestor.purpose: {survives: 'it counts only if the policy does not trust the signer of a release'}
attestor.reference: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
attestor.rule: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
attestor.trust_roots: {survives: it counts only for keyless signatures}
attestor.verifies: {survives: 'it counts only if the policy does not trust the signer of a release'}
branch.created: {survives: 'it counts only beside another form or field than the service has; traps show it'}
branch.name: {survives: 'it is told beside a finding, and decides nothing'}
branch.production:
  fails: [branches.no_long_lived]
branch.reports:
  fails: [branches.required_checks]
branch.last_push_approvals: {survives: 'it counts only beside another form or field than the service has; traps show it'}
branch.team_approvals: {survives: 'it counts only beside another form or field than the service has; traps show it'}
branch_rule.blocks_deletion: {survives: 'the branch has two rules, and the other one asks for it too; traps show it'}
branch_rule.blocks_force_push: {survives: 'the branch has two rules, and the other one asks for it too; traps show it'}
branch_rule.branch: {survives: 'the branch has two rules, and the other one asks for it too; traps show it'}
branch_rule.checks:
  fails: [branches.required_checks]
branch_rule.force_pushers: {survives: 'the branch has two rules, and the other one asks for it too; traps show it'}
branch_rule.inherited_from: {survives: 'no policy reads it; it only selects the endpoint for the commands of a plan'}
branch_rule.linear_history: {survives: 'the branch has two rules, and the other one asks for it too; traps show it'}
branch_rule.merge_queue: {survives: 'the branch has two rules, and the other one asks for it too; traps show it'}
branch_rule.name: {survives: 'it is told beside a finding, and decides nothing'}
branch_rule.pushers: {survives: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it', silent: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it'}
branch_rule.required_teams: {survives: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it'}
branch_rule.restricts_pushes: {survives: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it'}
branch_rule.reviews: {survives: 'the branch has two rules, and the other one asks for it too; traps show it'}
branch_rule.saved: {survives: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it'}
branch_rule.workflows: {survives: 'it counts only beside another form or field than the service has; traps show it'}
change.approvals:
  fails: [duties.changes_reviewed]
change.commit: {survives: 'it is told beside a finding, and decides nothing'}
change.entered:
  fails: [duties.no_direct_pushes]
change.keys: {survives: 'it is told beside a finding, and decides nothing'}
change.merged_by: {survives: 'it is told beside a finding, and decides nothing'}
change.number: {survives: 'it is told beside a finding, and decides nothing'}
change.size: {survives: 'a larger one is still within the limit; traps show it'}
change.title:
  fails: [branches.conventional_titles]
change.when: {survives: 'it is told beside a finding, and decides nothing'}
chart.containers:
  fails: [digests.chart_renders_digest]
chart.digest_value: {survives: 'it is told beside a finding, and decides nothing'}
chart.given_digest:
  fails: [digests.chart_renders_digest]
chart.installed_by: {survives: 'It connects a chart with its job during collection. No control reads it.'}
chart.name: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
chart.namespace: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
chart.objects:
  fails: [rollouts.production_uses_rollouts, rollouts.watched]
chart.production: {survives: 'it decides who is asked: without it nobody is, with it the same'}
chart.rollout_engine: {survives: It only selects the example of the fix.}
chart.synced_by: {survives: It only selects the example of the fix.}
chart.rollout_needs:
  fails: [rollouts.deploy_uses_rollout]
chart.rollout_switches:
  fails: [rollouts.deploy_uses_rollout]
chart.values: {survives: 'it is told beside a finding, and decides nothing'}
chart.version: {survives: 'a control names the whole kind, and does not read it'}
cluster.admission: {survives: 'what the collector computes from it counts, not itself'}
cluster.assumed: {survives: 'it is told beside a finding, and decides nothing'}
cluster.engine: {survives: 'it is told beside a finding, and decides nothing'}
cluster.installations: {survives: 'only the table of services and the check read it; tests/compare/check/test_clusters.py shows it'}
cluster.version: {silent: 'it is told beside a finding, and decides nothing', survives: 'it is told beside a finding, and decides nothing'}
cluster.whole: {survives: 'what the collector computes from it counts, not itself'}
cluster_access.running: {survives: 'it is for the number of people, and this control evaluates both sources'}
code_owners.content: {survives: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it', silent: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it'}
code_owners.foreign_teams: {survives: 'the service has no such team; tests/policies/test_missing_results.py shows it'}
code_owners.garbled:
  fails: [duties.code_owners_valid]
code_owners.idle:
  fails: [duties.code_owners_valid]
code_owners.invalid:
  fails: [duties.code_owners_valid]
code_owners.loaded:
  fails: [duties.code_owners_valid]
code_owners.pipelines: {survives: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it', silent: 'only the count of people reads it, before the policies run; tests/collect/resolve/services shows it'}
code_owners.size: {survives: 'it is told beside a finding, and decides nothing'}
code_owners.standing:
  fails: [duties.code_owners_valid]
code_owners.unspecified: {survives: 'the service has none of that kind, or it is unread there in version 0.93; traps show it'}
deployer.account: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
deployer.too_wide:
  fails: [credentials.least_privilege]
environment.administrators_bypass:
  fails: [duties.environments_guarded]
environment.name: {survives: 'it is told beside a finding, and decides nothing'}
environment.production: {survives: 'it decides who is asked: without it nobody is, with it the same'}
environment.reviews:
  fails: [duties.environments_guarded]
environment.unrestricted:
  fails: [duties.environments_guarded]
exemption.dormant_reason: {survives: 'it is told beside a finding, and decides nothing'}
exemption.how: {survives: 'it is told beside a finding, and decides nothing'}
exemption.in_force: {survives: 'the service has none of that kind, or it is unread there in version 0.93; traps show it'}
exemption.lets_past:
  fails: [signatures.no_exceptions]
exemption.moot: {survives: 'it decides who is asked, and fails nobody'}
exemption.selects: {survives: 'it only names the items of a finding'}
exemption.what: {survives: 'it is told beside a finding, and decides nothing'}
federation_trust.any_branch: {survives: 'it is told beside a finding, and decides nothing'}
federation_trust.exposures:
  fails: [credentials.trust_condition]
federation_trust.installations: {survives: it counts only beside another form or field than the service has; traps show it}
federation_trust.pins:
  fails: [credentials.trust_condition]
federation_trust.product: {survives: 'it decides who is asked: without it nobody is, with it the same'}
federation_trust.pull_requests:
  fails: [credentials.trust_condition]
federation_trust.unprotected:
  fails: [credentials.trust_condition]
gate.approvers:
  fails: [duties.gate_approvers]
gate.approving_authors: {survives: 'it is told beside a finding, and decides nothing'}
gate.author_exclusion: {survives: 'it is told beside a finding, and decides nothing'}
gate.code_owners: {silent: 'it only applies to the review of a pull request, and the service opens none', survives: 'it only applies to the review of a pull request, and the service opens none'}
gate.groups:
  fails: [duties.gate_approvers]
gate.required:
  fails: [duties.gate_quorum, migrations.destructive_gate]
hosted_code_owners.errors:
  fails: [duties.code_owners_valid]
hosted_repository.code_owners_enforced:
  fails: [duties.code_owner_review_required]
hosted_repository.merge_methods:
  fails: [branches.squash_only]
hosted_repository.named: {survives: 'it decides who is asked: without it nobody is, with it the same'}
hosted_repository.plan: {survives: it counts only for `actions/attest`}
hosted_repository.release_tags:
  fails: [branches.tags_restricted]
hosted_repository.server: {survives: it counts only for `actions/attest`}
hosted_repository.visibility: {survives: it counts only for `actions/attest`}
image.digest:
  fails: [attestations.running_images_attested, digests.released_digest_runs, signatures.running_images_signed]
image.own: {survives: 'it decides who is asked: without it nobody is, with it the same'}
image.platforms: {survives: 'it counts only where attestations are about platforms; traps show it'}
image.recorded: {survives: 'it decides who is asked: without it nobody is, with it the same'}
image.tag: {survives: 'it decides who is asked: without it nobody is, with it the same'}
image.tagged:
  fails: [digests.released_digest_runs]
image_attestation.also_by: {survives: 'it counts only where scope.builders says who signs for a builder; a trap shows it', silent: 'only finding none fails, and the demo finds one'}
image_attestation.build_type: {survives: 'it counts only where scope.builders names build types; a trap shows it'}
image_attestation.builder:
  fails: [attestations.provenance_true]
image_attestation.commits: {survives: 'they count only where the git tag of the release is known; a trap shows it'}
image_attestation.image:
  fails: [attestations.running_images_attested]
image_attestation.on:
  fails: [attestations.running_images_attested]
image_attestation.predicate:
  fails: [attestations.running_images_attested]
image_attestation.predicate_type: {survives: 'it counts only if a policy requires another format of SBOM'}
image_attestation.problems:
  fails: [attestations.provenance_true, attestations.sbom_complete]
image_attestation.released:
  fails: [attestations.provenance_true]
image_attestation.signer:
  fails: [attestations.running_images_attested]
image_attestation.source: {survives: 'it counts only beside the parameter `sources`; a trap shows it'}
image_attestation.verified:
  fails: [attestations.running_images_attested]
image_signature.image:
  fails: [signatures.running_images_signed]
image_signature.on:
  fails: [signatures.running_images_signed]
image_signature.signer:
  fails: [signatures.running_images_signed]
image_signature.verified:
  fails: [signatures.running_images_signed]
job.after:
  fails: [attestations.promotion_waits, digests.preflight_match, migrations.before_deploy, pipelines.main_green_before_tag, pipelines.scan_before_publish, rollouts.smoke_and_rollback,
    rollouts.stage_first, rollouts.watched, signatures.release_signs_digest]
job.approved: {silent: 'it counts only beside another form or field than the service has; traps show it', survives: 'it counts only beside another form or field than the service has; traps show it'}
job.attests:
  fails: [attestations.isolated_builder, attestations.promotion_waits, attestations.provenance_attested, attestations.sbom_attested, credentials.scoped, signatures.key_custody]
job.authentication:
  fails: [credentials.workload_identity]
job.builds:
  fails: [attestations.isolated_builder, attestations.provenance_attested, attestations.sbom_attested, digests.build_exports_digest, pipelines.pr_never_publishes, signatures.release_signs_digest]
job.check: {survives: 'it counts only beside another form or field than the service has; traps show it'}
job.checks:
  fails: [pipelines.main_green_before_tag, pipelines.pr_validates]
job.digest_checks:
  fails: [digests.preflight_match]
job.disclosures:
  fails: [credentials.not_on_argv]
job.docker:
  fails: [signatures.key_custody]
job.environment:
  fails: [migrations.environment_declared]
job.gates:
  fails: [duties.production_gated, migrations.before_deploy]
job.ignored_failures: {survives: 'it counts only beside another form or field than the service has; traps show it'}
job.images:
  fails: [digests.plugins_pinned]
job.inputs: {survives: 'it counts only for events that the service does not have; traps show it'}
job.isolated:
  fails: [attestations.isolated_builder]
job.pipeline:
  fails: [attestations.promotion_waits, attestations.provenance_attested, attestations.sbom_attested, migrations.before_deploy, pipelines.main_green_before_tag, pipelines.pr_validates, pipelines.scan_before_publish, rollouts.stage_first, signatures.release_signs_digest]
job.production_credentials:
  fails: [credentials.scoped, pipelines.pr_never_publishes]
job.production_images:
  fails: [attestations.provenance_attested, attestations.sbom_attested, signatures.release_signs_digest]
job.publishes:
  fails: [attestations.promotion_waits, attestations.provenance_attested, attestations.sbom_attested, digests.build_exports_digest, digests.no_moving_tags, duties.only_production_pipeline_deploys,
    pipelines.main_green_before_tag, pipelines.main_never_releases, pipelines.pr_never_publishes, pipelines.scan_before_publish, rollouts.stage_first, signatures.release_signs_digest]
job.releases:
  fails: [rollouts.deploy_uses_rollout]
job.run_checks:
  fails: [pipelines.main_green_before_tag]
job.runs_request_code: {silent: 'it counts only beside another form or field than the service has; traps show it', survives: 'it counts only beside another form or field than the service has; traps show it'}
job.scans:
  fails: [attestations.promotion_waits, pipelines.scan_before_publish, pipelines.scan_blocks]
job.secrets:
  fails: [credentials.scoped, pipelines.pr_never_publishes, signatures.key_custody]
job.signs:
  fails: [attestations.promotion_waits, credentials.scoped, pipelines.scan_before_publish, signatures.key_custody, signatures.release_signs_digest]
job.smokes:
  fails: [rollouts.smoke_and_rollback, rollouts.stage_first]
job.tag_creations:
  fails: [attestations.provenance_attested, attestations.sbom_attested, digests.build_exports_digest, duties.only_production_pipeline_deploys, pipelines.main_green_before_tag,
    pipelines.main_never_releases, pipelines.pr_never_publishes, signatures.release_signs_digest]
job.token_writes: {survives: it counts only for GitHub Actions}
job.touches:
  fails: [attestations.provenance_attested, attestations.sbom_attested,
    credentials.scoped, credentials.workload_identity, digests.deploy_by_digest, digests.preflight_match, duties.only_production_pipeline_deploys, duties.production_gated, migrations.before_deploy,
    migrations.environment_declared, migrations.lock_timeouts, pipelines.main_never_releases, pipelines.pr_never_publishes, pipelines.production_manual_only, rollouts.deploy_uses_rollout,
    rollouts.smoke_and_rollback, rollouts.stage_first, rollouts.watched, signatures.release_signs_digest]
job.unread:
  fails: [attestations.isolated_builder]
job.uploads:
  fails: [pipelines.pr_never_publishes]
migration.disabled_timeouts:
  fails: [migrations.lock_timeouts]
migration.folder: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
migration.order: {silent: 'what the collector computes from it counts, not itself', survives: 'what the collector computes from it counts, not itself'}
migration.version: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
migration_contract.says:
  fails: [migrations.contract_documented]
migration_folder.tool: {survives: 'it is told beside a finding, and decides nothing'}
pipeline.file: {survives: 'a control names the whole kind, and does not read it'}
pipeline.name:
  fails: [branches.required_checks, pipelines.main_green_before_tag]
pipeline.notifications:
  fails: [pipelines.failure_notified]
pipeline.product:
  fails: [branches.required_checks, migrations.destructive_gate]
pipeline.title: {survives: 'a control names the whole kind, and does not read it'}
pipeline.stages: {survives: 'a control names the whole kind, and does not read it'}
pipeline.starts:
  fails: [credentials.scoped, duties.only_production_pipeline_deploys, migrations.before_deploy, pipelines.main_green_before_tag, pipelines.main_never_releases, pipelines.pr_never_publishes,
    pipelines.pr_validates, pipelines.production_manual_only, pipelines.roles]
pipeline_file.generated_from: {survives: 'it is shown in the fix of a finding, and decides nothing'}
pipeline_file.ignored:
  fails: [pipelines.honoured_keys]
pipeline_file.product: {survives: 'it is told beside a finding, and decides nothing'}
pipeline_file.pipeline: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
pipeline_file.refused:
  fails: [pipelines.honoured_keys]
pipeline_file.version: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
repository.default_branch:
  fails: [pipelines.roles]
repository.has_pipelines: {survives: 'it decides who is asked: without it nobody is, with it the same'}
repository.named: {survives: 'it decides who is asked: without it nobody is, with it the same'}
repository.other_pipelines: {silent: 'what else there is matters only where a role is not played', survives: 'what else there is matters only where a role is not played'}
repository.path: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
repository.remote: {silent: 'it names the fact or one that it belongs to, and decides nothing', survives: 'it names the fact or one that it belongs to, and decides nothing'}
repository.renovate_merges:
  survives: it counts only if a bot can merge without a person; traps show it
  silent: no bot of the example organization can merge without a person
required_attestation.builders:
  fails: [attestations.builder_pinned, attestations.provenance_attested]
required_attestation.defects:
  fails: [attestations.builder_pinned]
required_attestation.pins: {survives: it counts only beside another form or field than the service has; traps show it}
required_attestation.policy: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
required_attestation.predicate:
  fails: [attestations.builder_pinned, attestations.provenance_attested]
required_attestation.predicate_type:
  fails: [attestations.provenance_attested]
required_attestation.reaches_production: {survives: 'it decides who is asked: without it nobody is, with it the same'}
required_attestation.references: {survives: 'it is told beside a finding, and decides nothing'}
required_attestation.rule:
  fails: [attestations.provenance_attested]
risk_path.ownerships:
  fails: [duties.code_owners_cover_risk]
risk_path.patterns: {survives: 'it is told beside a finding, and decides nothing'}
rollout.analyses:
  fails: [rollouts.analysis_can_fail]
rollout.chart: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
rollout.defects:
  fails: [rollouts.canary_steps]
rollout.engine: {survives: it counts only beside another form or field than the service has; traps show it}
rollout.exposure:
  fails: [rollouts.first_exposure]
rollout.first_weight:
  fails: [rollouts.canary_steps]
rollout.name: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
rollout.namespace: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
rollout.replicas: {survives: 'what the collector computes from it counts, not itself'}
rollout.routed: {survives: 'what the collector computes from it counts, not itself'}
rollout.steps:
  fails: [rollouts.canary_steps]
rollout.strategy:
  fails: [rollouts.canary_steps]
rollout.target: {survives: 'the service has none of that kind, or it is unread there in version 0.93; traps show it'}
running_commit.branch:
  fails: [duties.running_code_merged]
running_commit.commit: {survives: 'it is told beside a finding, and decides nothing'}
running_commit.default_branch: {survives: 'it is told beside a finding, and decides nothing'}
running_commit.reference: {survives: 'it is told beside a finding, and decides nothing'}
running_commit.repository: {survives: 'it is told beside a finding, and decides nothing'}
running_containers.containers:
  fails: [audit.containers_accounted]
running_containers.kind: {survives: 'it is told beside a finding, and decides nothing'}
running_containers.name: {survives: 'it is told beside a finding, and decides nothing'}
running_containers.namespace: {survives: 'it is told beside a finding, and decides nothing'}
schema_change.before: {survives: 'it is told beside a finding, and decides nothing'}
schema_change.change: {survives: 'it is told beside a finding, and decides nothing'}
schema_change.declared:
  fails: [migrations.expand_contract]
schema_change.doubts:
  fails: [migrations.expand_contract]
schema_change.expand: {survives: it counts only beside another form or field than the service has; traps show it}
schema_change.former_object: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
schema_change.holds: {survives: it counts only beside another form or field than the service has; traps show it}
schema_change.migration: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
schema_change.object: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
schema_change.recent: {survives: it counts only beside another form or field than the service has; traps show it}
schema_change.release: {survives: 'it is told beside a finding, and decides nothing'}
schema_change.released: {survives: it counts only beside another form or field than the service has; traps show it}
schema_change.releases_apart:
  fails: [migrations.expand_contract]
schema_change.unsure: {survives: 'it is told beside a finding, and decides nothing'}
schema_change.unused: {survives: it counts only beside another form or field than the service has; traps show it}
schema_change.used_by: {survives: 'it is told beside a finding, and decides nothing'}
service.exact: {survives: it only explains an interval, silent: a service that needs enough people passes with any interval}
service.fixes: {survives: 'it is told beside a finding, and decides nothing'}
service.least: {survives: 'a lower bound gives unknown, and never a finding'}
service.most: {survives: 'only 1 is too few, and 0 means that no path is proven; traps show it'}
service.paths: {survives: 'it is told beside a finding, and decides nothing'}
signer.fingerprint:
  fails: [signatures.trust_anchor]
signer.identities: {survives: 'the service has none of that kind, or it is unread there in version 0.93; traps show it'}
signer.identity:
  fails: [signatures.trust_anchor]
signer.issuer:
  fails: [signatures.trust_anchor]
signer.name: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
tag_bypass.actor: {survives: 'it is told beside a finding, and decides nothing'}
tag_bypass.lets_off: {survives: 'it is told beside a finding, and decides nothing'}
tag_bypass.name:
  fails: [branches.tags_restricted]
tag_bypass.target: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
tag_bypass.way: {survives: 'it is told beside a finding, and decides nothing'}
tag_rule.blocks_creation:
  fails: [branches.tags_restricted]
tag_rule.blocks_deletion:
  fails: [branches.tags_restricted]
tag_rule.blocks_update:
  fails: [branches.tags_restricted]
tag_rule.name: {survives: 'it is told beside a finding, and decides nothing'}
tag_rule.repository:
  fails: [branches.tags_restricted]
tag_rule.tags:
  fails: [branches.tags_restricted]
two_factor_coverage.complete: {survives: it only explains an unknown result, silent: a finding stays with an incomplete list}
two_factor_coverage.organization: {survives: 'it is told beside a finding, and decides nothing'}
two_factor_coverage.without: {survives: the demo already has an account without a second factor; traps show it}
verify_rule.action:
  survives: 'it counts only if a release signs in a format that the policy does not read'
  silent: the formats of the service and the policy agree
verify_rule.entries:
  fails: [signatures.required_and_pinned]
verify_rule.overrides:
  survives: 'it counts only if a release signs in a format that the policy does not read'
  silent: the formats of the service and the policy agree
verify_rule.policy: {survives: 'it counts only if a release signs in a format that the policy does not read'}
verify_rule.reaches_production: {survives: 'it decides who is asked: without it nobody is, with it the same'}
verify_rule.rule: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
workload.containers:
  fails: [digests.running_by_digest]
workload.ended: {survives: 'it decides who is asked, and fails nobody'}
workload.namespace: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
workload.rolled_out:
  fails: [rollouts.production_uses_rollouts]
workload_refusal.bans: {survives: 'the collection derives `escapes` and `blocked` from it'}
workload_refusal.blocked:
  fails: [rollouts.deployments_forbidden]
workload_refusal.cluster: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
workload_refusal.driven: {survives: 'the service has none of that kind, or it is unread there in version 0.93; traps show it'}
workload_refusal.escapes:
  fails: [rollouts.deployments_forbidden]
workload_refusal.kind: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
workload_refusal.namespace: {survives: 'it names the fact or one that it belongs to, and decides nothing'}
workload_refusal.near_misses: {survives: 'it is told beside a finding, and decides nothing'}
workload_refusal.own_images: {survives: 'it is told beside a finding, and decides nothing'}
workload_refusal.refused_by: {survives: 'it is told beside a finding, and decides nothing'}
workload_refusal.spared: {survives: 'it is told beside a finding, and decides nothing'}
