package lib.credentials_test

test_settings_are_no_production_secrets if {
	names := {"PROD_APP_PATH", "PROD_HOOK_PATH", "PROD_API_URL", "PROD_DEPLOY_API_URL"}
	doc := {"scope": {"production": {"secrets": ["PROD_*"]}}}
	found := {name | some name in names; data.lib.credentials.is_production_secret(name)} with input as doc
	found == {"PROD_HOOK_PATH", "PROD_DEPLOY_API_URL"}
}
