# Names of environments. Keep each list sorted.

# Words that name an environment other than production.
other_environments:
  - acceptance
  - candidate
  - ci
  - demo
  - dev
  - devel
  - develop
  - development
  - devnet
  - int
  - integration
  - nonprd
  - nonprod
  - nonproduction
  - noprod
  - playground
  - preprd
  - preprod
  - preproduction
  - preview
  - prodlike
  - pullpreview
  - qa
  - review
  - sandbox
  - sbx
  - stage
  - staging
  - stg
  - test
  - testing
  - testnet
  - tests
  - training
  - tst
  - uat
