# METADATA
# title: Running images were built from commits of a production branch
# description: |
#   - Trusted provenance names the commit of an image. It needs a signer in `scope.signers` and a builder in
#     `scope.builders`. Labels do not count, because everyone who can push to the registry can write them.
#   - An image without trusted provenance has no result. `attestations.running_images_attested` and
#     `attestations.provenance_true` evaluate it.
#   - Each digest that a Pod runs has its own result, such as both versions of a canary.
#   - The commit must be on a production branch, as of the last `git fetch`. A commit that a squash merge
#     replaced is not. `duties.changes_reviewed` evaluates how a commit reached the branch.
#   - A tag proves nothing, because everyone who can push can tag any commit. A branch that exists only in
#     your clone does not count either.
#   - If several builds gave the same digest, one merged commit is enough.
#   - The result is unknown if the clone lacks the commit, or if it is shallow. Without a clone, it is
#     unknown too, but does not affect the exit code.
#   - If GitHub is a source for the repository, it compares the commits that the clone lacks. You then need
#     no clone.
# related_resources:
#   - ref: https://slsa.dev/spec/v1.2/verifying-artifacts
#     description: SLSA, verifying artifacts
# custom:
#   risk: Production runs code that is on no production branch
#   summary: >-
#     Each first-party image that runs in production must be built from a commit of a production branch.
#     Branch rules and reviews do not apply to other commits.
#   severity: high
#   aspects: [implementation]
#   subjects: [running_commit]
#   subjects_description: first-party images with trusted provenance that run in production
#   reads: [running_commit.branch]
#   per: organization
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     pci-4.0.1: [6.5.1, 6.5.4]
#     nist-800-53-r5: [CM-3, CM-5]
#     iso27001-2022: [A.8.32]
#     dora-2024-1774: [17(1)(b)]
#     nis2-2024-2690: [6.4.1]
#   remediation: |
#     Merge the commit with a pull request, and release it again. If it is already merged, run
#     `git fetch origin` before the audit. After a squash merge, release the squashed commit. If your release
#     tool commits the version, let it push this commit to the branch, or merge the tag with a merge commit.
#     If you release from another protected branch, add it to `scope.production.branches` in auditor.yaml.
#   examples:
#     passes: |
#       $ git branch --remotes --contains 9c1e2f4
#         origin/main
#     fails: |
#       $ git branch --remotes --contains 780fb03
#         origin/feature    # the running image was built before the merge
#   added_in: "1.3.0"
package controls.duties.running_code_merged

subjects contains id if some id, _ in input.running_commit

failures contains {
	"subject": id,
	"risk": sprintf("%v runs code that is not on %v", [regex.replace(name, `^.*/`, ""), _branch(built)]),
	"message": sprintf("`%v@%v...` was built from commit %v.", [name, digest, substring(built.commit, 0, 7)]),
	"at": built.at,
	"edit": concat(":", ["image", name]),
	"items": data.lib.items.named("commit", [built.commit]),
} if {
	some id, built in input.running_commit
	built.branch == ""
	name := data.lib.items.image(built.reference)
	digest := substring(built.reference, count(name) + 1, 15)
}

_branch(built) := sprintf("`%v`", [built.default_branch]) if {
	built.default_branch != ""
} else := "a production branch"
