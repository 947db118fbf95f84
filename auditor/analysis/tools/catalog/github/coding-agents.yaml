# Coding agents. They can do anything with the credentials of their job.
actions:
  anomalyco/opencode/github, sst/opencode/github: {traits: [coding_agent], lists: {app: opencode-agent, admitting_input: ""}}
  anthropics/claude-code-action: {traits: [coding_agent], lists: {app: claude, admitting_input: allowed_non_write_users}}
  anthropics/claude-code-base-action, google-github-actions/run-gemini-cli: {traits: [coding_agent]}
  openai/codex-action: {traits: [coding_agent], lists: {admitting_input: allow-users}}
