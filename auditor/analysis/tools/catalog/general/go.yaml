# Go
programs: [go]
lists:
  ignoring_options of test: -count=0
  ignoring_options of vet: -json
  checking_options of fmt: ""
  option_variables: GOFLAGS
