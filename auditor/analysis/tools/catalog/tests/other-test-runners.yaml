# Test runners without options that need a description
programs: [ava, behat, cucumber, cypress, ginkgo, gotestsum, jasmine, nose2, parallel_rspec, parallel_test, paratest,
  pest, playwright, py.test, unittest, vstest.console]
traits: [test_runner]
examples:
  ava: {effect: check, check: tests, blocks: true}
