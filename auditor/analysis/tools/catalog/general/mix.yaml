# Mix
programs: [mix]
lists:
  checking_options of format: --check-formatted
