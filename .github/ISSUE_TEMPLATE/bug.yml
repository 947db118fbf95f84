name: Bug report
description: Report a wrong result, an unclear message or an error. For a vulnerability, follow SECURITY.md instead.
body:
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the command and the ID of the control. Remove private names from any output that you quote.
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: Output of `auditor doctor --report`
      description: >-
        Run it in the same folder and with the same token. It prints the version, each kind of request to GitHub,
        its status, and whether the response had the expected fields. It contains no names, content or tokens.
      render: text
    validations:
      required: true
  - type: dropdown
    id: plan
    attributes:
      label: Your plan on GitHub
      options: [Free, Pro, Team, Enterprise Cloud, Enterprise Server]
