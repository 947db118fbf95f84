# pre-commit and prek
programs: [pre-commit, pre_commit, prek]
defaults: {hook: pre_commit.record_hooks}
