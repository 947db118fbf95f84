# Services that inform people. Keep the list sorted.

# Parts of addresses of chat and monitoring services. A request to them is a message, not a deployment.
# Add a service to which pipelines send messages.
messengers:
  - api.airbrake.io
  - api.honeybadger.io
  - api.rollbar.com
  - build.bugsnag.com
  - chat.googleapis
  - cronitor
  - datadog
  - discord
  - hc-ping.com
  - honeycomb
  - mattermost
  - newrelic
  - nodeping
  - opsgenie
  - pagerduty
  - push.appsignal.com
  - sentry
  - slack
  - teams
  - telegram
