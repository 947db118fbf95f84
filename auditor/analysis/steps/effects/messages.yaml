# Services that inform people. Keep the list sorted.

# Parts of addresses of chat and monitoring services. A request to them is a message, not a deployment.
# Add a service to which pipelines send messages.
messengers:
  - /api/annotations
  - api.airbrake.io
  - api.chatwork.com
  - api.honeybadger.io
  - api.linear.app
  - api.mailgun.net
  - api.notion.com
  - api.postmarkapp.com
  - api.resend.com
  - api.rollbar.com
  - api.sendgrid.com
  - api.statuspage.io
  - api.twilio.com
  - atlassian.net
  - build.bugsnag.com
  - chat.googleapis
  - cronitor
  - datadog
  - dingtalk
  - discord
  - feishu
  - gotify
  - hc-ping.com
  - honeycomb
  - indexnow
  - larksuite
  - line.me/
  - mattermost
  - newrelic
  - nodeping
  - ntfy
  - opsgenie
  - pagerduty
  - push.appsignal.com
  - pushover
  - qyapi.weixin
  - sentry
  - slack
  - teams
  - telegram
