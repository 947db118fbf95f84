"""SARIF 2.1.0 with the object model of sarif-om. The two profiles are `sarif` and `sarif_github`."""
