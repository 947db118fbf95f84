# METADATA
# title: Failed production pipelines send a notification
# description: |
#   - In gocdnext, the control fails for an empty list of notifications, because such a list disables the
#     notifications of the project.
#   - A gocdnext pipeline without `notifications` has an unknown result. It uses the notifications of the
#     project, which are stored on the gocdnext server.
#   - In GitHub Actions, a step or job with `if: failure()` or `if: always()` must send the notification. The
#     emails of GitHub do not count, because only the person who started the run receives them.
#   - The result is unknown if code that was not read runs after a failure, and receives a secret for a chat.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/trunk-based-release/
#     description: Trunk-based release flow
# custom:
#   risk: A failed production pipeline can go unnoticed
#   summary: >-
#     A pipeline that changes production must send a notification when it fails. Notifications that are sent
#     only on success or cancellation do not count.
#   severity: low
#   step: 3
#   aspects: [design]
#   subjects: [job.touches, job.pipeline, pipeline.name]
#   subjects_description: pipelines that change production
#   reads: [pipeline.notifications]
#   production_jobs: true
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC7.2, CC7.4]
#   remediation: |
#     Add a notification for failures to the pipeline.
#   remediation_examples:
#     gocdnext: |
#       notifications:
#         - on: failure
#           uses: ghcr.io/klinux/gocdnext-plugin-slack@v1
#           secrets: [SLACK_WEBHOOK]
#           with:
#             webhook: ${{ SLACK_WEBHOOK }}
#             channel: "#oncall"
#     GitHub Actions: |
#       # the last step of the deployment
#       - if: failure()
#         env:
#           WEBHOOK: ${{ secrets.SLACK_WEBHOOK }}
#         run: |
#           curl -fsS --json '{"text": "The deployment failed."}' "$WEBHOOK"
#   examples:
#     passes: |
#       notifications: [{on: failure, uses: ghcr.io/klinux/gocdnext-plugin-slack@v1}]
#     fails: |
#       notifications: []    # disables the notifications of the project
#   added_in: "0.1.0"
package controls.pipelines.failure_notified

import future.keywords.not

subjects contains id if some id, _ in data.lib.pipelines.prod

failures contains {
	"subject": id, "message": message, "at": pipeline.at,
	"fix": advice.fix, "example": advice.example, "missing": true,
} if {
	some id, pipeline in data.lib.pipelines.prod
	is_array(pipeline.notifications)
	sent := [notification.on | some notification in pipeline.notifications; is_string(notification.on)]
	count(sent) == count(pipeline.notifications)
	count({"failure", "always"} & {on | some on in sent}) == 0
	message := sprintf("Pipeline `%v` %v.", [data.lib.pipelines.name(id), _does(pipeline, sent)])
	jobs := sort(object.keys(data.lib.pipelines.production_jobs(id)))
	advice := data.lib.ci.notification(input.job[jobs[0]])
}

_does(pipeline, sent) := "disables notifications" if {
	count(sent) == 0
	data.lib.ci.is_gocdnext(pipeline)
} else := "notifies only the person who started it if it fails" if {
	count(sent) == 0
	data.lib.ci.is_github(pipeline)
} else := "sends no notification" if {
	count(sent) == 0
}

_does(_, sent) := text if {
	text := sprintf("sends notifications only on %v, not on `failure`", [data.lib.words.code(sent)])
	count(sent) > 0
}
