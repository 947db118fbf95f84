# Python Package Index
actions:
  pypa/gh-action-pypi-publish: {effect: upload, name: "{repository-url|repository_url}"}
  pyo3/maturin-action:
    - {when: unless command=publish command=upload}  # unlike `effect: none`, this also applies to an unknown command
    - {effect: upload}
action_examples:
  - {uses: pypa/gh-action-pypi-publish@release/v1, effects: {uploads: [{what: package}]}}
  - {uses: PyO3/maturin-action@v1, with: {command: upload}, effects: {uploads: [{what: package}]}}
