# Cargo
programs: [cargo]
lists:
  ignoring_options of clippy: --cap-lints=allow --cap-lints=warn
  checking_options of fmt: --check
