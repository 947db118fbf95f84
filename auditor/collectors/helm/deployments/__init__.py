"""Find the tools that deploy a chart, and the values that they pass to it."""
