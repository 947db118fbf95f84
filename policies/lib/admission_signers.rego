package lib.admission_signers

import future.keywords.not

# The signers, predicate types and builders of an advised admission policy.  They are those of the releases
# whose images the policy selects, or else those in auditor.yaml.

# The values for the slots of `lib.examples.admission`.
values(coverage) := object.union_n([
	_slots(all, all[0]),
	{
		"more_attestors": _more(all, _attestors),
		"more_authorities": _more(all, _authorities),
		"signature_attestors": _references(coverage, "signature"),
		"sbom_attestors": _references(coverage, "sbom"),
		"provenance_attestors": _references(coverage, "provenance"),
		"sbom_type": _type(coverage, "sbom"),
		"provenance_type": _type(coverage, "provenance"),
	},
	_builder_condition(coverage),
]) if {
	all := _all_signers(coverage)
}

# Whether a signer is keyless -> its example.
_attestors := {
	true: data.lib.examples.admission.keyless_attestor,
	false: data.lib.examples.admission.key_attestor,
}

_authorities := {
	true: data.lib.examples.admission.keyless_authority,
	false: data.lib.examples.admission.key_authority,
}

has_keyless(coverage) := _all_signers(coverage)[0].keyless

# Whether one policy would let the signer of one repository sign the images of another.
has_several(coverage) if {
	count({image.repository | some image in coverage.released_images}) > 1
	count({[each.keyless, each.subject] | some each in _image_signers(coverage)}) > 1
} else if {
	count({image.repository | some image in coverage.released_images}) > 1
	[] in {image.proofs | some image in coverage.released_images}
	coverage.release_proofs
} else if {
	not coverage.released_images # stored evidence can lack it
	count({_repository(each.subject) | some each in _image_signers(coverage)}) > 1
}

_repository(subject) := regex.replace(subject, `/\\?\.github/workflows/.*`, "")

# What the reader must fill in or declare.
notes(coverage) := [text |
	all := _all_signers(coverage)
	keys := [each | some each in all; not each.keyless]
	unknown := [each | some each in all; each.keyless; startswith(_identity(each), "FILL_IN")]
	private := [each | some each in all; each.sigstore == "github"]
	custom := [each | some each in all; each.sigstore == "other"]
	undeclared := [each | input.scope.signers == []; some each in all; each.keyless]
	some [signers, text] in [
		[keys, "Fill in the public key of your release pipeline."],
		[unknown, _fill_in_subject],
		[private, _fill_in_root],
		[custom, "Give the policy the trust root and the log of your own Sigstore."],
		[undeclared, _declaration(coverage)],
	]
	count(signers) > 0
]

_fill_in_subject := concat(" ", [
	"For GitHub Actions, `subject` is the workflow that signs:",
	"`https://github.com/OWNER/REPO/.github/workflows/FILE@REF`.",
])

_fill_in_root := concat(" ", [
	"In a private repository, `actions/attest` uses GitHub's own Sigstore. Fill in its trust root:",
	"`gh attestation trusted-root | grep fulcio.githubapp.com`.",
])

_declaration(coverage) := sprintf(
	"Under `scope` in auditor.yaml, set `signers: [%v]`. For provenance, also set `builders: [\"%v\"]`.",
	[concat(", ", signers), concat(`", "`, _builders(coverage))],
) if {
	identities := sort({[each.issuer, _identity(each)] | some each in _all_signers(coverage); each.keyless})
	signers := [sprintf(`{name: %v, issuer: "%v", identity: '%v'}`, [name, pair[0], pair[1]]) |
		some index, pair in identities
		name := _numbered("release", index)
	]
}

_proofs(coverage, purpose) := [proof |
	is_array(coverage.release_proofs)
	some proof in coverage.release_proofs
	proof.purpose == purpose
]

# Attestations that do not exist yet will be signed like the images.
_signers(coverage, purpose) := signers if {
	signers := {_signer(coverage, proof) | some proof in _proofs(coverage, purpose)}
	count(signers) > 0
} else := _image_signers(coverage)

_image_signers(coverage) := signers if {
	signers := {_signer(coverage, proof) | some proof in _proofs(coverage, "signature")}
	count(signers) > 0
} else := {_keyless(_github, subject, "public") | some subject in coverage.keyless_signers} if {
	is_array(coverage.keyless_signers) # only stored evidence has it
} else := {_keyless(each.issuer, each.identity, "public") | some each in input.scope.signers} if {
	_declares_identities
	count({_repository(each.identity) | some each in input.scope.signers}) == 1
} else := {_keyless(input.scope.signers[0].issuer, "", "public")} if {
	_declares_identities # auditor.yaml does not show which of them signs these images
} else := {_key("public")}

_declares_identities if {
	count(input.scope.signers) > 0
	every signer in input.scope.signers { not object.get(signer, "identity", "") in {"", null} }
}

_signer(_, proof) := _keyless(_github, proof.subject, proof.sigstore) if proof.keyless

# All keys share one attestor, which requires a log entry only if each proof has one.
_signer(coverage, proof) := _key(min(instances)) if {
	not proof.keyless
	instances := {each.sigstore | some each in coverage.release_proofs; not each.keyless}
}

_keyless(issuer, subject, sigstore) := {
	"keyless": true, "issuer": issuer, "subject": subject, "sigstore": sigstore,
}

_key(sigstore) := {"keyless": false, "issuer": "", "subject": "", "sigstore": sigstore}

_github := data.lib.examples.slots.defaults.issuer

# A policy for signatures needs only their signers.  Keys come last, after GitHub's Sigstore.
_all_signers(coverage) := [entry[2] | some entry in sort(entries)] if {
	attestations := {purpose | "escapes" in object.keys(coverage); some purpose in ["sbom", "provenance"]}
	entries := {[each.keyless == false, each.sigstore == "github", each] |
		some purpose in ({"signature"} | attestations)
		some each in _signers(coverage, purpose)
	}
}

_references(coverage, purpose) := concat(", ", [sprintf("attestors.%v", [_name(all, each)]) |
	all := _all_signers(coverage)
	signers := _signers(coverage, purpose)
	some each in all
	each in signers
])

_name(all, signer) := [_numbered(_prefix(signer), index) |
	some index, each in [other | some other in all; _prefix(other) == _prefix(signer)]
	each == signer
][0]

_prefix(signer) := object.get({"github": "github"}, signer.sigstore, "release")

_numbered(name, index) := name if {
	index == 0
} else := sprintf("%v%v", [name, index + 1])

_more(all, examples) := concat("", [concat("", ["\n", text]) |
	some each in array.slice(all, 1, count(all))
	text := data.lib.examples.slots.fill(examples[each.keyless], _slots(all, each))
])

_slots(all, signer) := object.union_n([
	{"attestor": _name(all, signer), "issuer": signer.issuer},
	_subject(_identity(signer)),
	object.get(_logs, signer.sigstore, {}),
])

_root := "\n        trustedRoot: {value: 'FILL_IN_TRUSTED_ROOT'}"

_logs := {
	"github": {"root": _root, "log": "{insecureIgnoreTlog: true, insecureIgnoreSCT: true}"},
	"other": {"root": _root, "log": "{url: FILL_IN_URL}"},
	"none": {"key_log": "\n        ctlog: {insecureIgnoreTlog: true}"},
}

_subject(identity) := {"subject_key": "subjectRegExp", "subject": sprintf("'%v'", [identity])} if {
	startswith(identity, "^")
} else := {"subject": identity}

# A subject as text, or as an anchored regular expression if it is a pattern.
_identity(signer) := signer.subject if {
	regex.match(`^([A-Za-z0-9_./:@-]+|\^[!-&(-~]+\$)$`, signer.subject)
} else := sprintf("^%v$", [regex.replace(replace(signer.subject, ".", `\.`), `\*+`, ".+")]) if {
	regex.match(`^[A-Za-z0-9_./:@*-]+$`, signer.subject)
} else := data.lib.examples.slots.defaults.subject

_type(coverage, purpose) := min(types) if {
	types := {proof.predicate_type | some proof in _proofs(coverage, purpose)}
	count(types) > 0
	not data.lib.examples.slots.defaults[concat("_", [purpose, "type"])] in types
} else := data.lib.examples.slots.defaults[concat("_", [purpose, "type"])]

# Unless the provenance or auditor.yaml names another builder, it is the workflow that signs.
_builders(coverage) := sort(builders) if {
	builders := {proof.builder | some proof in _proofs(coverage, "provenance")}
	count(builders) > 0
	not "" in builders
} else := sort(input.scope.builders) if {
	count(input.scope.builders) > 0
} else := sort(subjects) if {
	subjects := {each.subject | some each in _signers(coverage, "provenance")}
	every subject in subjects { regex.match(`^[A-Za-z0-9_./:@*-]+$`, subject) }
} else := [data.lib.examples.slots.defaults.builder]

_builder_condition(coverage) := {
	"builder_id": concat("", [brackets[0], id]),
	"comparison": concat("", [concat(sprintf(" ||\n        %v", [id]), comparisons), brackets[1]]),
} if {
	id := _builder_id(_type(coverage, "provenance"))
	comparisons := {_comparison(builder) | some builder in _builders(coverage)}
	brackets := {true: ["(", ")"], false: ["", ""]}[count(comparisons) > 1]
}

_builder_id(type) := replace(data.lib.examples.slots.defaults.builder_id, "runDetails.", "") if {
	type == "https://slsa.dev/provenance/v0.2"
} else := data.lib.examples.slots.defaults.builder_id

_comparison(builder) := sprintf(".startsWith(\n        '%v')", [split(builder, "*")[0]]) if {
	contains(builder, "*")
} else := sprintf(" ==\n        '%v'", [builder])
