# METADATA
# title: Argo CD and Flux apply only merged commits
# description: |
#   - The control evaluates the commit that each production delivery has applied, according to its status in
#     the cluster. This covers moved tags, and syncs to another revision.
#   - For Argo CD, these are the last complete sync and a later operation. A dry run does not count. For Flux,
#     they are the last applied revision and later attempts, also after a failed health check. A failed build
#     does not count.
#   - A production branch is the default branch, a branch in `scope.production.branches`, or a branch that a
#     delivery in the files follows. An older commit of such a branch passes.
#   - A sync from a local folder fails, because its manifests are in no commit.
#   - The result is unknown if the status is stale or malformed, or if neither the clone nor GitHub has
#     the commit.
#   - A chart from a registry has no commit, so it has no result.
#   - Two commits are only claims: the one in the annotations of an artifact, and the one that Flux has last
#     fetched for a chart without `reconcileStrategy: Revision`. They fail if unmerged, and never pass.
#   - Everyone who can edit an Application can also write its status. `credentials.no_direct_access`
#     finds these people.
# related_resources:
#   - ref: https://argo-cd.readthedocs.io/en/stable/user-guide/tracking_strategies/
#     description: Argo CD, tracking and deployment strategies
# custom:
#   risk: Production runs manifests that were not merged
#   summary: >-
#     The commit that Argo CD or Flux has applied to production must be on a production branch.
#   severity: high
#   aspects: [implementation]
#   subjects: [delivery_sync]
#   subjects_description: production deliveries of Argo CD and Flux in running clusters
#   reads: [delivery_sync.state, delivery_sync.commits]
#   per: cluster
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     nist-800-53-r5: [CM-3, CM-5]
#     iso27001-2022: [A.8.32]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     Merge the commit with a pull request, or sync the production branch again with `argocd app sync NAME` or
#     `flux reconcile kustomization NAME`. If the commit was merged recently, run `git fetch origin`. If you
#     release from another protected branch, add it to `scope.production.branches` in auditor.yaml.
#   examples:
#     passes: |
#       history: [{revision: 9c1e2f4...}]    # a commit of main
#     fails: |
#       history: [{revision: 780fb03...}]    # only the branch hotfix has this commit
#   added_in: "1.3.0"
package controls.duties.synced_commit_merged

subjects contains id if {
	some id, sync in input.delivery_sync
	count(sync.commits) > 0
}

subjects contains id if {
	some id, sync in input.delivery_sync
	sync.state in {null, "local"}
}

failures contains {"subject": id, "message": message, "at": synced.at, "fix": fix, "items": items} if {
	some id, sync in input.delivery_sync
	some synced in sync.commits
	synced.branch == ""
	message := sprintf("%v `%v` applied commit %v of %v, which is not on `%v` or another production branch.", [
		sync.kind, sync.name, substring(synced.commit, 0, 7),
		synced.repository, synced.default_branch,
	])
	fix := concat(" ", [
		sprintf("Merge the commit with a pull request, or sync a commit of `%v`.", [synced.default_branch]),
		"If you release from its branch, add the branch to `scope.production.branches`.",
	])
	items := data.lib.items.named("commit", [substring(synced.commit, 0, 12)])
}

failures contains {"subject": id, "message": message, "at": sync.at, "fix": fix, "items": ["local-sync"]} if {
	some id, sync in input.delivery_sync
	sync.state == "local"
	message := sprintf("%v `%v` was synced from a local folder instead of Git.", [sync.kind, sync.name])
	fix := sprintf("Merge the change with a pull request, and run `argocd app sync %v`.", [sync.name])
}
