# RubyGems
actions:
  rubygems/release-gem: upload
action_examples:
  - {uses: rubygems/release-gem@v1, effects: {uploads: [{what: package}]}}
