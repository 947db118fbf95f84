"""Report formats. Each module or package except `common` is a format, with `suffix` and `render(report) -> str`.
`sarif_github` is the format `sarif-github`."""
