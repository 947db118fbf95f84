# Test runners without options that need a description
programs: [ava, behat, cucumber, cypress, ginkgo, gotestsum, jasmine, nose2, parallel_rspec, parallel_test, paratest,
  pest, playwright, py.test, unittest, vstest.console]
traits: [test_runner]
actions:
  cypress-io/github-action: {hook: scanning.run_cypress, script: build, folder: working-directory, disabled_by: runtests=false}
examples:
  ava: {effect: check, check: tests, blocks: true}
action_examples:
  - {uses: cypress-io/github-action@v6, effects: {checks: [{of: tests, blocks: true}]}}
  - uses: cypress-io/github-action@v6
    with: {runTests: false, build: npm run build}
    effects: {checks: [{of: build, blocks: true}]}
  - {uses: cypress-io/github-action@v6, with: {command: npx cypress verify}, effects: {}}
  - {uses: cypress-io/github-action@v6, with: {command: "npm run cy:ci"}, effects: {checks: [{of: tests, blocks: true}]}}
