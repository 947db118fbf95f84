# METADATA
# title: Cloud trust policies allow only specific pipelines and branches
# description: |
#   - For gocdnext, the trust policy must check the project, the pipeline and the branch. It can check them
#     separately, or check the whole subject (`sub`).
#   - For GitHub Actions, it must check the repository, and the branch or environment. The policy can use any
#     claim that identifies them, such as `repository_id` or a customized `sub`.
#   - The trust policy must require an exact value for each of these claims, or one of a list of exact values.
#     The control fails for prefixes, wildcards, patterns, negations and comparisons that ignore case.
#   - If alternatives are combined with `||`, the control evaluates the broadest alternative.
#   - In gocdnext runs for pull requests, `ref` contains the branch of the pull request. If a pipeline has
#     such runs, the trust policy must check `sub`.
#   - In GitHub Actions, all pull requests have the same subject. The control fails for it even if the role
#     can only read, because a Terraform state or a bucket can contain secrets.
#   - Only production branches may access the production identity. The control fails for a short-lived branch
#     such as `feature/x`. For another branch, such as `develop`, the result is unknown until you list it as a
#     production branch.
#   - On Google Cloud, an IAM binding can accept a whole workload identity pool, or all identities with one
#     attribute. The control then also evaluates the condition of the pool's provider.
#   - If several accounts share a provider, its condition applies to all of them. The fix then binds each
#     account to the subjects of its jobs (`principal://.../subject/SUBJECT`), and keeps the condition.
#   - If a binding accepts a whole pool, all providers of that pool must allow the same runs.
#   - The control fails if every AWS account can assume a role. It also fails if an AWS role accepts the
#     tokens of an issuer without any condition.
#   - A condition matches no pipeline if it expects a claim or value that gocdnext tokens never contain. For
#     example, gocdnext uses `project_slug` instead of `project`, and `main` instead of `refs/heads/main`.
#   - On AWS, conditions can check only the claims `sub` and `aud` of a gocdnext token. Conditions for other
#     claims match no pipeline.
#   - The control evaluates the policy with each variable file (`.tfvars`) in the repository, and reports the
#     worst result.
#   - A condition may require a claim to equal a Terraform variable. Whatever the variable contains, only one
#     value can match.
#   - `auditor` finds the GitHub Actions jobs that use each role, in all audited repositories. If a production
#     job needs an approval, its role must accept only approved jobs. The production environment of the job
#     must not allow every branch.
#   - A condition for a shared workflow (`job_workflow_ref`) must name its branch, tag or commit. The policy
#     must still check the repository and branch that call the workflow.
#   - The control also fails if a production job can never log in to its AWS role, although the role trusts
#     the job's repository. `auditor` assumes that the job's `sub` has GitHub's default format.
#   - Trust policies for token issuers other than GitHub Actions and gocdnext are not evaluated.
# related_resources:
#   - ref: https://klinux.github.io/gocdnext/docs/concepts/id-tokens/
#     description: Identity tokens
# custom:
#   risk: A cloud trust policy is too broad, or matches no pipeline at all
#   summary: >-
#     An OIDC trust policy in AWS, Google Cloud or Azure must name the exact repository, and the exact branch
#     or environment. For gocdnext, it must also name the pipeline. Wildcards let other branches access the
#     cloud account.
#   severity: high
#   step: 1
#   aspects: [design]
#   subjects: [federation_trust.product]
#   subjects_description: trust policies for gocdnext, GitHub Actions, all AWS accounts or any token
#   reads:
#     - federation_trust.pins
#     - federation_trust.any_branch
#     - federation_trust.pull_requests
#     - federation_trust.unprotected
#     - federation_trust.exposures
#   looks_up: [job.environment]
#   per: repository
#   frameworks:
#     soc2-tsc-2017-2022: [CC6.1, CC6.3]
#     nist-800-53-r5: [AC-3]
#     iso27001-2022: [A.5.15, A.8.5]
#     nis2-2024-2690: [11.2.2(a), 11.6.1]
#   remediation: |
#     In the trust policy, require an exact value for the whole subject (`sub`). For AWS, use `StringEquals`,
#     not `StringLike`. For an environment in GitHub Actions, the subject ends in `:environment:production`.
#     Give a job that runs for tags an environment, because its subject otherwise changes with each tag.
#     If your gocdnext server is not recognized as the issuer, add its URL to `sources.terraform.issuers` in
#     auditor.yaml.
#   remediation_examples:
#     gocdnext on Google Cloud: |
#       attribute_condition = "assertion.sub == 'project:shop:pipeline:prod:ref_type:branch:ref:main'"
#     gocdnext on AWS: |
#       Condition = { StringEquals = {
#         "gocdnext.example.com:aud" = "sts.amazonaws.com"
#         "gocdnext.example.com:sub" = "project:shop:pipeline:prod:ref_type:branch:ref:main"
#       } }
#     GitHub Actions on Google Cloud: |
#       attribute_condition = "assertion.sub == 'repo:OWNER/NAME:ref:refs/heads/main'"
#   examples:
#     passes: |
#       attribute_condition = "assertion.sub == 'project:shop:pipeline:prod:ref_type:branch:ref:main'"
#     fails: |
#       # matches every pipeline and branch, and also the project shop-test
#       attribute_condition = "assertion.sub.startsWith('project:shop')"
#   added_in: "0.1.0"
package controls.credentials.trust_condition

import future.keywords.not

# --- Rule ---

# A trust policy must compare each property that identifies a run with exact values: the project or
# repository, the pipeline in gocdnext, and the branch or environment. It also fails if unreviewed or
# unapproved runs can use its role, or if it rejects the jobs that need the role.
subjects contains id if some id, _ in _trusts

# The trust policy must check each property.
failures contains finding if {
	some id, trust in _trusts
	some what in _unrestricted(trust)
	_pins_for(trust, what) == []
	object.get(trust, "any_branch", []) == []
	finding := _unchecked_finding(id, trust, what)
}

# The comparison must be exact. A prefix or a wildcard also matches other runs.
failures contains finding if {
	some id, trust in _trusts
	some what in _unrestricted(trust)
	some pin in _pins_for(trust, what)
	pin.real == true
	finding := _inexact_finding(id, trust, what, pin)
}

# If the policy has alternatives (`||`), each of them must check the property.
failures contains finding if {
	some id, trust in _trusts
	some what in _unrestricted(trust)
	_pins_for(trust, what) == []
	is_array(trust.any_branch)
	some remark in trust.any_branch
	finding := _broad_alternative_finding(id, trust, what, remark)
}

# A role must not accept every AWS account, or every token of an issuer.
failures contains finding if {
	some id, trust in _trusts
	trust.product in {"AWS", "any"}
	is_array(trust.any_branch)
	some remark in trust.any_branch
	finding := _open_role_finding(id, trust, remark)
}

# Runs for pull requests must not match.
failures contains finding if {
	some id, trust in _trusts
	is_array(trust.pull_requests)
	some remark in trust.pull_requests
	is_string(remark.message)
	finding := _pull_request_finding(id, trust, remark)
}

# Branches that can change without a review must not match.
failures contains finding if {
	some id, trust in _trusts
	is_array(trust.unprotected)
	some remark in trust.unprotected
	finding := _unprotected_branch_finding(id, trust, remark)
}

# Other runs must not be able to use the role of a job, for example without the approval that the job needs.
failures contains finding if {
	some id, trust in _trusts
	some exposure in _exposures(trust)
	finding := _exposure_finding(id, trust, exposure)
}

# Tokens must be able to meet each condition. Otherwise, the policy blocks every pipeline.
failures contains finding if {
	some id, trust in _trusts
	some pin in _impossible_pins(trust)
	finding := _impossible_claim_finding(id, trust, pin)
}

# The role of a production job must accept the tokens of this job.
failures contains finding if {
	some id, trust in _trusts
	some user in object.get(trust, "rejected", [])
	finding := _rejected_login_finding(id, trust, user)
}

# --- Conditions ---

# A pin is a condition for one claim of the token. `of` is the property that the claim identifies, `how` is
# the type of comparison, and `real` is false if no token can meet the condition.

# The trust policies in production files for the products below.
_trusts[id] := trust if {
	some id, trust in input.federation_trust
	data.lib.scope.production_file(id)
	_required_properties[trust.product]
}

# The properties of a run that a trust policy must check for each product, with their names in messages.
# `AWS` stands for a policy that trusts every AWS account, and `any` for a policy that checks no claim.
_required_properties := {
	"AWS": {},
	"any": {},
	"gocdnext": {"project": "project", "pipeline": "pipeline", "ref": "branch"},
	"GitHub Actions": {"project": "repository", "ref": "branch or environment"},
}

# The properties that are not compared with exact values.
_unrestricted(trust) := {what |
	_is_fully_read(trust)
	some what, _ in _required_properties[trust.product]
	not _is_exact(trust, what)
}

_is_fully_read(trust) if {
	is_array(trust.pins)
	count([pin | some pin in trust.pins; is_string(pin.of)]) == count(trust.pins)
}

_is_exact(trust, what) if {
	some pin in trust.pins
	pin.of == what
	pin.real == true
	pin.how in {"equals", "one of"}
}

# The conditions for a property, separately or as part of the whole subject.
_pins_for(trust, what) := [pin | some pin in trust.pins; pin.of in {what, "subject"}]

_impossible_pins(trust) := [pin | is_array(trust.pins); some pin in trust.pins; pin.real == false]

# The ways in which other runs can use the role of a job, as the collector found them.
_exposures(trust) := [exposure | is_array(trust.exposures); some exposure in trust.exposures]

# --- Messages ---

# Properties without an exact comparison

_unchecked_finding(id, trust, what) := {
	"subject": id, "message": message, "at": trust.at,
	"risk": _risk(trust), "fix": _exact_subject_fix(trust), "example": _example(trust),
	"items": [sprintf("any-%v", [what])],
} if {
	message := _unchecked_message(trust, what)
}

_unchecked_message(trust, what) := text if {
	_checks_owner(trust, what)
	text := "The trust policy checks the owner of the repository, but not the repository itself."
} else := sprintf("The trust policy does not check the %v.", [_required_properties[trust.product][what]])

# The owner of the repository is compared with an exact value.
_checks_owner(trust, what) if {
	what == "project"
	some pin in trust.pins
	pin.claim in {"repository_owner", "repository_owner_id"}
	pin.real == true
	pin.how in {"equals", "one of"}
}

_inexact_finding(id, trust, what, pin) := {
	"subject": id, "message": message, "at": pin.at, "fix_at": _fix_location(trust, pin.at),
	"risk": _risk(trust), "fix": _exact_subject_fix(trust), "example": _example(trust), "items": items,
} if {
	message := sprintf("%v, because `%v` %v.", [
		_what_matches(pin, trust, what), pin.claim, _why_inexact(pin),
	])
	items := data.lib.items.each(sprintf("any-%v: %v", [what, pin.claim]), _item_values(pin))
}

_what_matches(pin, trust, what) := sprintf("More than one %v can match the trust policy", [
	_required_properties[trust.product][what],
]) if {
	pin.how == "pattern"
} else := "Any repository of the owner can match the trust policy" if {
	_checks_owner(trust, what)
} else := sprintf("Any %v can match the trust policy", [_required_properties[trust.product][what]])

_why_inexact(pin) := "is not compared with an exact value" if pin.how == "pattern"

_why_inexact(pin) := "must only be present" if pin.how == "present"

_why_inexact(pin) := why if {
	pin.how in {"equals", "one of"}
	why := sprintf("is %v, which contains none", [data.lib.words.code(pin.values)])
}

_item_values(pin) := pin.values if {
	is_array(pin.values)
	count(pin.values) > 0
} else := ["*"]

_broad_alternative_finding(id, trust, what, remark) := {
	"subject": id, "message": message, "at": remark.at, "fix_at": _fix_location(trust, remark.at),
	"risk": _risk(trust), "fix": fix, "example": _example(trust), "items": items,
} if {
	message := data.lib.reasons.added(
		sprintf("Any %v can match the trust policy", [_required_properties[trust.product][what]]),
		remark.message,
	)
	fix := _broad_alternative_fix(trust)
	items := data.lib.items.quoted(sprintf("any-%v", [what]), remark.message)
}

# Other accounts and runs that can use the role

_open_role_finding(id, trust, remark) := {
	"subject": id, "message": message, "at": remark.at,
	"risk": _risk(trust), "fix": advice.fix, "example": advice.example, "items": items,
} if {
	advice := _open_role_advice[trust.product]
	message := data.lib.reasons.added("The trust policy is too broad", remark.message)
	items := data.lib.items.quoted("too-broad", remark.message)
}

_pull_request_finding(id, trust, remark) := {
	"subject": id, "message": message, "at": remark.at, "fix_at": _fix_location(trust, remark.at),
	"risk": _risk(trust), "fix": _exact_subject_fix(trust), "example": _example(trust),
	"items": ["pull-requests"],
} if {
	message := data.lib.reasons.added("Pull requests can match the trust policy", remark.message)
}

_unprotected_branch_finding(id, trust, remark) := {
	"subject": id, "message": message, "at": remark.at,
	"risk": _risk(trust), "fix": _unprotected_branch_fix, "items": items,
} if {
	message := data.lib.reasons.added("Unreviewed code can match the trust policy", remark.message)
	items := data.lib.items.quoted("unreviewed-ref", remark.message)
}

# An exposure through an environment is fixed in the settings of this environment, not in the trust policy.
_exposure_finding(id, trust, exposure) := {
	"subject": id, "message": exposure.message, "at": exposure.at,
	"fix_at": object.get({"environment": exposure.at}, exposure.through, trust.at),
	"risk": _risk(trust), "fix": advice[0], "example": advice[1],
	"needs": object.get({"environment": "environments"}, exposure.through, ""), "items": items,
} if {
	advice := _exposure_advice(trust, exposure.through)
	items := data.lib.items.named("usable-through", [exposure.through])
}

# Trust policies that reject jobs

_impossible_claim_finding(id, trust, pin) := {
	"subject": id, "message": message, "at": pin.at,
	"risk": _risk(trust), "fix": advice[0], "example": advice[1], "items": items,
} if {
	advice := _impossible_claim_advice(trust)
	message := _impossible_claim_message(pin, trust)
	items := data.lib.items.named("impossible-claim", [pin.claim])
}

_impossible_claim_message(pin, trust) := message if {
	_is_withheld_by_aws(pin, trust)
	message := sprintf("AWS does not pass the claim `%v` to conditions, so no pipeline can match.", [
		pin.claim,
	])
}

_impossible_claim_message(pin, trust) := message if {
	not _is_withheld_by_aws(pin, trust)
	count(pin.values) > 0
	message := sprintf("No token from %v has `%v` set to %v, so no pipeline can match.", [
		trust.product, pin.claim, data.lib.words.code(pin.values),
	])
}

_impossible_claim_message(pin, trust) := message if {
	not _is_withheld_by_aws(pin, trust)
	count(pin.values) == 0
	message := sprintf("No token from %v has a claim `%v`, so no pipeline can match.", [
		trust.product, pin.claim,
	])
}

_is_withheld_by_aws(pin, trust) if {
	trust.cloud == "aws"
	not pin.claim in {"sub", "aud"}
	not contains(pin.claim, ":")
}

_rejected_login_finding(id, trust, user) := {
	"subject": id, "message": message, "at": user.at,
	"risk": "A production job cannot log in, because its role rejects it", "fix": fix,
	"items": ["rejected-login"],
} if {
	message := sprintf("Job `%v` logs in with the role of `%v`, which accepts none of its tokens.", [
		data.lib.pipelines.name(user.job), trust.resource,
	])
	fix := _rejected_login_fix(trust, user.job)
}

# Risks

# One risk for all findings of a trust policy: the most serious one.
_risk(trust) := "A cloud trust policy matches no pipeline, so it grants no access" if {
	count(_impossible_pins(trust)) > 0
} else := _open_role_risks[trust.product] if {
	_open_role_advice[trust.product]
} else := sprintf("Other %v can access the cloud account", [others]) if {
	"project" in _unrestricted(trust)
	others := {"gocdnext": "projects", "GitHub Actions": "repositories"}[trust.product]
} else := "Unreviewed code can access the cloud account" if {
	count(_unreviewed_matches(trust)) > 0
} else := "Jobs can access the cloud account without an approval" if {
	count([exposure | some exposure in _exposures(trust); exposure.through == "approval"]) > 0
} else := "Unreviewed code can access the cloud account" if {
	count(_exposures(trust)) > 0
} else := "Other pipelines can access the cloud account"

_open_role_risks := {
	"AWS": "Every AWS account can assume a cloud role",
	"any": "Anyone with a token from the issuer can assume a cloud role",
}

# The ways in which code from pull requests or unprotected branches can match.
_unreviewed_matches(trust) := array.concat(
	[what | some what in _unrestricted(trust); what == "ref"],
	[remark |
		some field in ["pull_requests", "unprotected"]
		is_array(trust[field])
		some remark in trust[field]
	],
)

# --- Fixes ---

# The fix for each type of finding. Advice is a fix together with its example.

_broad_alternative_fix(trust) := fix if {
	removal := ["Remove the alternative that matches more tokens than the others." | not trust.shared_provider]
	fix := concat(" ", array.concat(removal, [_exact_subject_fix(trust)]))
}

_open_role_advice := {
	"AWS": {
		"fix": "Allow only certain accounts or roles, or check `aws:PrincipalOrgID` in a condition.",
		"example": `Principal = { AWS = "arn:aws:iam::ACCOUNT:role/NAME" }`,
	},
	"any": {
		"fix": "Compare the whole subject with an exact value from the issuer of the tokens.",
		"example": `Condition = { StringEquals = { "ISSUER:sub" = "SUBJECT" } }`,
	},
}

_unprotected_branch_fix := concat(" ", [
	"Remove this branch from the trust policy. If it has the same protection as production branches, add it to",
	"`scope.production.branches` in auditor.yaml.",
])

_exposure_advice(trust, through) := [_exact_subject_fix(trust), _example(trust)] if {
	through in {"repository", "branch"}
	_knows_runs(trust)
} else := [_exposure_fix(trust, through), ""]

# The general advice names a branch, which would lock out a job that runs only for tags.
_knows_runs(trust) if trust.job_subjects

_knows_runs(trust) if trust.subject_patterns

_exposure_fix(_, "environment") := concat(" ", [
	`In the settings of the environment on GitHub, select "Selected branches and tags", and add the`,
	"production branches or release tags.",
])

_exposure_fix(trust, through) := sprintf("In the trust policy of `%v`, %v", [trust.resource, change]) if {
	change := _policy_changes[through]
}

_policy_changes := {
	"repository": "compare the whole subject (`sub`) with an exact value.",
	"branch": "accept only the environment of the job, or only its branch.",
	"workflow": "compare `job_workflow_ref` with an exact value, including its ref.",
	"approval": concat(" ", [
		"accept only the environment with the reviewers, and set it as `environment` of the job that logs in.",
		"Give other jobs their own role.",
	]),
}

_impossible_claim_advice(trust) := [fix, ""] if {
	trust.shared_provider
	fix := "Correct this comparison. A provider must accept the jobs of all accounts that share it."
} else := [_exact_subject_fix(trust), _example(trust)]

# To trust the branch instead would remove the approval gate of the environment.
_rejected_login_fix(trust, id) := sprintf(
	"Write the subject in `%v` with the claims of the repository's template: %v.",
	[trust.resource, concat(", ", claims)],
) if {
	claims := input.job[id].cloud_logins[0].subject.claims
	claims != ["repo", "context"]
} else := concat(" ", [
	sprintf("Set `environment: %v` in job `%v`,", [name, data.lib.pipelines.name(id)]),
	"because the role trusts this environment. Do not trust the branch instead: jobs could then use the role",
	"without the approval of the environment.",
]) if {
	input.job[id].environment == ""
	names := _trusted_environments(trust, id)
	production := {each | some each in names; data.lib.stages.mentions_production(each)}
	name := array.concat(sort(production), sort(names))[0]
} else := _exact_subject_fix(trust) if {
	trust.job_subjects
	_serves_pull_requests(trust)
} else := sprintf("Accept the subject of the job in the trust policy of `%v`. %v", [
	trust.resource, _needed_subjects(trust),
])

_trusted_environments(trust, id) := {replace(name, "%3A", ":") |
	some conditions in trust.accepts
	some condition in conditions
	condition.claim == "sub"
	not condition.negated
	some pattern in condition.patterns
	[repository, name] := split(pattern, ":environment:")
	regex.replace(repository, `@[0-9]+`, "") == concat("", ["repo:", split(id, "#")[0]])
	regex.match(`^[^*?$]+$`, name)
}

_needed_subjects(trust) := sprintf("Its production jobs need %v.", [
	data.lib.words.code(trust.job_subjects),
]) if {
	trust.job_subjects
} else := "For a job with an environment, it ends in `:environment:NAME` instead of the branch."

# The condition of a shared provider applies to other accounts too, so the fix changes the binding instead.
_fix_location(trust, _) := trust.at if trust.shared_provider

_fix_location(trust, at) := at if not trust.shared_provider

# The usual fix: accept only exact subjects

_exact_subject_fix(trust) := concat("", [
	_binding_fix(trust), _format_note(trust), " ", _pull_request_warning,
]) if {
	_keeps_pull_requests(trust)
	_lacks_exact_subject(trust)
} else := _pull_request_warning if {
	_keeps_pull_requests(trust)
} else := concat("", [_tags_fix(trust), _format_note(trust)]) if {
	count(_tag_subjects(trust)) > 0
} else := concat("", [_move_pull_requests(trust), _require_subjects(trust), _format_note(trust)])

_require_subjects(trust) := concat("", [_binding_fix(trust), _other_jobs_note(trust)]) if {
	trust.shared_provider
	_new_subjects(trust)
} else := concat(" ", [_general_fixes[trust.product], _binding_fix(trust)]) if {
	trust.shared_provider
} else := sprintf("In the trust policy of `%v`, accept only %v. %v%v%v", [
	trust.resource, _describe_subjects(_new_subjects(trust)), _cloud_instructions[trust.cloud],
	_other_jobs_note(trust), _repositories_note(trust),
]) if {
	_new_subjects(trust)
} else := sprintf("%v The variables have the values in `%v`.", [fix, files]) if {
	files := object.get(trust, "variable_files", "")
	files != ""
	fix := _general_fixes[trust.product]
} else := _general_fixes[trust.product]

_describe_subjects(names) := sprintf("the subject `%v`", [names[0]]) if {
	count(names) == 1
} else := sprintf("the %v exact subjects of its jobs", [count(names)])

_cloud_instructions := {
	"aws": "Compare `sub` with `StringEquals`.",
	"gcp": "Replace `attribute_condition` of the provider.",
	"azure": "Each subject needs a federated credential of its own.",
}

_general_fixes := {
	"gocdnext": "Require the subject (`sub`) to match one branch exactly.",
	"GitHub Actions": concat(" ", [
		"Require the subject (`sub`) to match one branch exactly. It can also match one",
		"environment: the subject then ends in `:environment:production`.",
	]),
}

_other_jobs_note(trust) := sprintf(" Job `%v` then needs a role of its own.", [min(others)]) if {
	true in {user.production | some user in trust.used_by}
	others := {data.lib.pipelines.name(user.job) | some user in trust.used_by; user.production == false}
	count(others) > 0
} else := ""

_repositories_note(trust) := " To separate the repositories too, give each one a role of its own." if {
	count({split(subject, ":")[1] | some subject in trust.job_subjects}) > 1
} else := ""

_binding_fix(trust) := data.lib.google_bindings.fix(trust, _binding_subjects(trust))

_binding_subjects(trust) := _new_subjects(trust) if {
	_new_subjects(trust)
} else := [_example_subject(trust)] if {
	trust.product == "gocdnext"
} else := ["FILL_IN_SUBJECT"]

# A repository can customize the format of its subjects, so the fix explains how to look it up.
_format_note(trust) := data.lib.oidc.check_format(_value_or(trust, "repository", "OWNER/NAME")) if {
	trust.product == "GitHub Actions"
	not _has_format(trust)
} else := ""

# The format of the subjects was read, or the policy already contains it.
_has_format(trust) if {
	_new_subjects(trust)
	some user in trust.used_by
	input.job[user.job].environment_subject
}

_has_format(trust) if {
	some conditions in trust.accepts
	some condition in conditions
	some pattern in condition.patterns
	regex.match(`^repo:[^:*]+:`, pattern)
}

# Roles that pull requests use

# A binding first gets the subject that its jobs have today, so that they keep their role.
_keeps_pull_requests(trust) if {
	trust.shared_provider
	_serves_pull_requests(trust)
	not _serves_production(trust)
}

_lacks_exact_subject(trust) if {
	count([pin | some pin in trust.pins; pin.claim == "sub"; pin.how in {"equals", "one of"}]) == 0
}

_pull_request_warning := concat(" ", [
	"With the subject `pull_request`, every pull request can use this role before its review.",
	"If everyone with write access may have the role's permissions, add a waiver. Otherwise, give these jobs",
	"an environment with required reviewers, and replace `pull_request` with `environment:NAME`.",
	data.lib.settings.reviewers_plan,
])

# All pull requests have one subject, so an exact comparison with it would be a finding again.
_move_pull_requests(trust) := "" if {
	not _serves_pull_requests(trust)
} else := "First, deploy on a push to a production branch, because pull requests lose this role. " if {
	_serves_production(trust)
} else := concat(" ", [
	"Every pull request can use this role before its review. If everyone with write access may have the",
	"role's permissions, add a waiver. Otherwise, create the environment `pull-requests` with required",
	"reviewers, and set `environment: pull-requests` in the jobs that use the role for pull requests.",
	data.lib.settings.reviewers_plan, "",
])

_serves_pull_requests(trust) if {
	some subject in _used_subjects(trust)
	endswith(subject, ":pull_request")
}

_serves_production(trust) if {
	some field in ["used_by", "rejected"]
	some user in trust[field]
	user.production
}

# Roles that runs for tags use

# Each release has another tag, so an exact subject with a branch or tag would reject the next release.
_tags_fix(trust) := concat(" ", [
	sprintf("Runs for tags have the subject %v, which changes with each release.", [
		data.lib.words.code(_tag_subjects(trust)),
	]),
	_tag_alternatives[trust.product],
	"Alternatively, accept only this pattern, restrict who can create these tags, and add a waiver.",
])

_tag_alternatives := {
	"gocdnext": "Deploy from a pipeline that runs on one branch, and then accept only its subject.",
	"GitHub Actions": concat(" ", [
		"Give the job an environment that allows only these tags. In the same change, accept only the subject",
		"that ends in `:environment:NAME`. In private repositories, environments need GitHub Team or Pro.",
	]),
}

# The subjects of runs for tags: those of the known jobs, or else those that the policy accepts.
_tag_subjects(trust) := {subject |
	not _new_subjects(trust)
	some subject in _likely_subjects(trust)
	regex.match(`:ref:refs/tags/|:ref_type:tag:`, subject)
}

_likely_subjects(trust) := trust.subject_patterns if {
	trust.subject_patterns
} else := [pattern |
	some conditions in trust.accepts
	some condition in conditions
	condition.claim == "sub"
	not condition.negated
	some pattern in condition.patterns
]

# The subjects to accept

# The subjects that the jobs of a role have after the fix. Undefined if they are unknown.
_new_subjects(trust) := sort(names) if {
	names := {_subject_after_fix(trust, subject) | some subject in _used_subjects(trust)}
	count(names) > 0
}

_subject_after_fix(trust, subject) := subject if {
	not endswith(subject, ":pull_request")
} else := subject if {
	_keeps_pull_requests(trust)
} else := concat("", [trim_suffix(subject, "pull_request"), "environment:pull-requests"]) if {
	not _serves_production(trust)
}

# Without known jobs, a policy that accepts only pull requests shows what the role is for.
_used_subjects(trust) := trust.job_subjects if {
	trust.job_subjects
} else := [subject |
	trust.product == "GitHub Actions"
	some subject in _exact_values(trust, "sub")
	endswith(subject, ":pull_request")
]

# The text to paste

# Empty if no exact subject can resolve the finding.
_example(trust) := "" if {
	_keeps_pull_requests(trust)
	not _lacks_exact_subject(trust)
} else := "" if {
	count(_tag_subjects(trust)) > 0
} else := data.lib.google_bindings.example(trust.shared_provider, _binding_subjects(trust)) if {
	trust.shared_provider
} else := sprintf(`attribute_condition = "assertion.sub in ['%v']"`, [subjects]) if {
	trust.cloud == "gcp"
	subjects := concat("', '", _new_subjects(trust))
} else := sprintf(`["%v"]`, [concat(`", "`, _new_subjects(trust))]) if {
	_new_subjects(trust)
} else := sprintf(`attribute_condition = "assertion.sub == '%v'"`, [_example_subject(trust)]) if {
	trust.cloud == "gcp"
} else := sprintf(`subject = "%v"`, [_example_subject(trust)]) if {
	trust.cloud == "azure"
} else := concat("\n", [
	"Condition = { StringEquals = {",
	sprintf(`  "%v:aud" = "sts.amazonaws.com"`, [_issuer_host(trust)]),
	sprintf(`  "%v:sub" = "%v"`, [_issuer_host(trust), _example_subject(trust)]),
	"} }",
]) if {
	trust.cloud == "aws"
}

_issuer_host(trust) := trim_prefix(trust.issuer, "https://") if is_string(trust.issuer)

_issuer_host(trust) := "ISSUER" if not is_string(trust.issuer)

# A subject with placeholders, for a role whose jobs are unknown.
_example_subject(trust) := sprintf("project:%v:pipeline:%v:ref_type:branch:ref:main", [
	_value_or(trust, "project_slug", "PROJECT"),
	_value_or(trust, "pipeline", "PIPELINE"),
]) if {
	trust.product == "gocdnext"
}

_example_subject(trust) := data.lib.oidc.default_subject(repository, _example_context(trust)) if {
	trust.product == "GitHub Actions"
	repository := _value_or(trust, "repository", "FILL_IN_REPOSITORY")
}

# The end of the subject. An environment replaces the branch.
_example_context(trust) := regex.replace(context, `[^/:]*[*$].*`, "FILL_IN_NAME") if {
	[context] := sort({found[0] |
		some subject in _likely_subjects(trust)
		found := regex.find_n(`environment:.+|ref:refs/heads/.+`, subject, 1)
		_is_likely(trust, found[0])
	})
} else := "FILL_IN_CONTEXT" if {
	trust.subject_patterns
} else := "ref:refs/heads/main"

# A branch in the policy itself may be the cause of the finding.
_is_likely(trust, _) if trust.subject_patterns

_is_likely(_, context) if startswith(context, "environment:")

# The value that the trust policy already contains, or a placeholder.
_value_or(trust, claim, _) := _exact_values(trust, claim)[0] if _exact_values(trust, claim) != []

_value_or(trust, claim, otherwise) := otherwise if _exact_values(trust, claim) == []

_exact_values(trust, claim) := [pin.values[0] |
	is_array(trust.pins)
	some pin in trust.pins
	pin.claim == claim
	pin.real == true
	pin.how == "equals"
]
