"""Report formats. Each format is a module with `suffix` and `render(report) -> str`. `sarif_github` is the format
`sarif-github`."""

HELPERS = frozenset(
    {
        "fallback_locations",
        "annotations",
        "causes",
        "changes",
        "baseline",
        "first_steps",
        "imported",
        "json_sharing",
        "locations",
        "markdown_changes",
        "markdown_page",
        "markdown_services",
        "markdown_text",
        "no_production",
        "register",
        "repeated",
        "sarif_model",
        "services",
        "view",
        "shared",
        "shared_causes",
        "words",
        "xlsx_rows",
    }
)
"""Modules that are not formats."""
