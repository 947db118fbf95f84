# Actions that only send messages: to a chat, by mail, or as an issue or comment. Keep the list sorted.
actions:
  8398a7/action-slack: &notifies {effect: none, traits: [notifies]}
  act10ns/slack: *notifies
  actions-cool/issues-helper: *notifies
  actions-cool/maintain-one-comment: *notifies
  appleboy/discord-action: *notifies
  appleboy/telegram-action: *notifies
  archive/github-actions-slack: *notifies
  dawidd6/action-send-mail: *notifies
  ilshidur/action-discord: *notifies
  imjohnbo/issue-bot: *notifies
  jasonetco/create-an-issue: *notifies
  jayqi/failed-build-issue-action: *notifies
  jdcargile/ms-teams-notification: *notifies
  marocchino/sticky-pull-request-comment: *notifies
  mattermost/action-mattermost-notify: *notifies
  mshick/add-pr-comment: *notifies
  peter-evans/commit-comment: *notifies
  peter-evans/create-issue-from-file: *notifies
  peter-evans/create-or-update-comment: *notifies
  ravsamhq/notify-slack-action: *notifies
  rtcamp/action-slack-notify: *notifies
  sarisia/actions-status-discord: *notifies
  skitionek/notify-microsoft-teams: *notifies
  slackapi/slack-github-action: *notifies
  thollander/actions-comment-pull-request: *notifies
  tsickert/discord-webhook: *notifies
  voxmedia/github-action-slack-notify-build: *notifies
