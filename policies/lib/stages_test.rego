package lib.stages_test

import future.keywords.not

test_production_is_a_whole_word_without_negation if {
	every name in ["shop-prod", "shopPrd", "LIVE_KEY", "production"] {
		data.lib.stages.mentions_production(name)
	}

	every name in ["product", "pre-prod", "nonprod", "delivery"] {
		not data.lib.stages.mentions_production(name)
	}
}

test_another_environment_excludes_production if {
	every name in ["shop-qa", "non-prod", "deployStaging"] { data.lib.stages.is_other(name) }
	every name in ["staging-to-prod", "unit-testing", "shop"] { not data.lib.stages.is_other(name) }
}

test_a_clear_word_has_no_second_meaning if {
	data.lib.stages.is_clearly_mentioned("shop-stg")
	not data.lib.stages.is_clearly_mentioned("dev-portal")
}

test_only_long_words_count_inside_others if {
	data.lib.stages.other_words("acmestaging/dev/equator") == {"acmestaging", "dev"}
}
