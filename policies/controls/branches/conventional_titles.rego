# METADATA
# title: Titles of merged changes state the type of change
# description: |
#   - The first line of the commit message counts. GitHub copies this line from the title of the pull request,
#     but people can edit the line when they merge.
#   - For a merge commit, the title of the pull request counts.
#   - The control accepts `TYPE: TEXT` and `TYPE(SCOPE): TEXT`. A `!` before the colon may mark a breaking
#     change. The titles that GitHub writes for reverts are also accepted.
# related_resources:
#   - ref: https://www.conventionalcommits.org/en/v1.0.0/
#     description: Conventional Commits
# custom:
#   risk: The title of a merged change does not state its type
#   summary: >-
#     The title of each merged change must begin with a type, as in `feat(payments): reject expired cards`.
#     Release tools use the type to write the changelog and to choose the next version.
#   severity: low
#   step: 3
#   aspects: [operation]
#   subjects: [change.entered, hosted_repository.named]
#   subjects_description: >-
#     commits of pull requests that were merged into production branches in the audit period
#   reads: [change.title, change.number]
#   per: repository
#   frameworks:
#     nist-800-53-r5: [CM-3]
#   remediation: |
#     Start each pull request title with a type such as `fix:`, and check the title in the pipeline. Then make
#     GitHub use this title for the squashed commit: under Settings > General > "Allow squash merging", select
#     "Default to pull request title". You cannot rename a merged change, so its finding remains until the
#     merge is older than the audit period.
#   examples:
#     passes: |
#       feat(payments): reject expired cards (#123)
#     fails: |
#       fixes (#124)    # no type
#   added_in: "0.1.0"
package controls.branches.conventional_titles

import future.keywords.not

subjects contains id if some id, _ in _merged

failures contains {"subject": id, "message": message, "at": change.at} if {
	some id, change in _merged
	is_string(change.title)
	not _conventional(change.title)
	message := sprintf("The title of %v does not begin with a type such as `fix:`.", [
		data.lib.hosting.called(change),
	])
}

# Each commit counts, because the commits of a rebased pull request keep their own titles.
_merged[id] := change if {
	some id, change in data.lib.hosting.changes
	change.entered == "pull request"
}

_conventional(title) if regex.match(`^[A-Za-z]+(\([^()]+\))?!?: *[^ ]`, title)

_conventional(title) if startswith(title, `Revert "`)
