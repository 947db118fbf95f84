# Editions of frameworks: the clauses that controls can name, summarized in our own words, and how each control family
# relates to them.  A family is not related to a clause as a whole: the relationship applies only to its controls that
# name the clause under `frameworks` in their METADATA.
#
#   supports             the family tests a requirement of the clause
#   partially_supports   the clause is related to what the family tests
#   evidence_for         the results of the family are evidence for an assessor of the clause
#
# The IDs are those of the publisher in this edition.  For slsa-1.2, they are names of requirements and threats, because
# the meaning of level numbers differs between drafts.  Other editions get their own entry.  For cra-2024-2847, they
# begin with the part of Annex I.  AICPA, PCI SSC, CIS and ISO own the original texts: read them at `url`.

soc2-tsc-2017-2022:
  title: SOC 2, Trust Services Criteria
  short: SOC 2
  edition: "2017, points of focus revised 2022"
  url: https://www.aicpa-cima.com/resources/download/2017-trust-services-criteria-with-revised-points-of-focus-2022
  clauses:
    CC2.1:
      text: internal control is based on information that is timely, complete, accurate, protected and retained
      evidence_for: [audit]
    CC4.2:
      text: deficiencies are reported to the people who must correct them, and are corrected
      evidence_for: [audit]
    CC5.2:
      text: general controls over technology are selected and developed
      evidence_for: [audit]
    CC6.1:
      text: only authorized people and systems have access to protected assets
      supports: [signatures, branches, credentials, access]
      evidence_for: [duties]
    CC6.2:
      text: users are authorized before they get credentials, which are removed when access is no longer authorized
      partially_supports: [access]
    CC6.3:
      text: access is granted, changed and removed by least privilege and segregation of duties
      supports: [duties, credentials, access]
      evidence_for: [branches, pipelines, audit]
    CC6.8:
      text: unauthorized or malicious software is prevented, or detected and handled
      supports: [signatures, digests]
      evidence_for: [attestations, pipelines, credentials]
    CC7.1:
      text: configuration changes that cause vulnerabilities, and newly discovered vulnerabilities, are detected
      supports: [attestations]
      evidence_for: [signatures, pipelines, audit]
    CC7.2:
      text: systems are monitored for anomalies
      supports: [rollouts]
      evidence_for: [pipelines]
    CC7.4:
      text: there is a defined process for the response to security incidents
      supports: [rollouts]
      evidence_for: [pipelines]
    CC7.5:
      text: recovery from incidents is planned and carried out
      supports: [rollouts]
      partially_supports: [migrations]
    CC8.1:
      text: changes are authorized, designed, documented, tested, approved and implemented
      supports: [digests, migrations, rollouts, attestations, duties, branches, pipelines]
      evidence_for: [signatures, readiness, audit]
    A1.2:
      text: if availability is in scope, protection and recovery of the service are implemented, operated and monitored
      partially_supports: [migrations, rollouts]
    PI1.5:
      text: if processing integrity is in scope, stored data stays complete and accurate
      partially_supports: [migrations]

slsa-1.2:
  title: SLSA, Supply-chain Levels for Software Artifacts
  short: SLSA
  edition: "1.2"
  url: https://slsa.dev/spec/v1.2/
  clauses:
    provenance-exists:
      text: the artifact has provenance, which is available to its consumers
      supports: [attestations]
    provenance-authentic:
      text: the build platform generates the provenance, and consumers of the artifact can verify this
      supports: [attestations]
      partially_supports: [signatures]
    provenance-unforgeable:
      text: users of the build platform cannot forge or change the provenance
      supports: [attestations]
    hosted:
      text: builds run on a hosted platform, not on a person's machine
      partially_supports: [attestations]
    isolated:
      text: builds cannot influence each other or access the keys that sign the provenance
      supports: [attestations]
    verifying-artifacts:
      text: before an artifact is used, the signature, subject and builder of its provenance are verified
      supports: [signatures, attestations]
      partially_supports: [digests]
    threat-F:
      text: an artifact is published that the official build did not create
      supports: [signatures, attestations]
      partially_supports: [pipelines]
    threat-G:
      text: the distributed artifact differs from the published one
      supports: [signatures, digests]
      partially_supports: [attestations]
    threat-H:
      text: a different artifact is used than the intended one
      supports: [digests]
    access-and-history:
      text: access to branches and tags is controlled, and tags are immutable
      supports: [branches, duties]
    history:
      text: the history of each branch is retained and cannot be rewritten
      supports: [branches, duties]
    continuity:
      text: a control was enforced without interruption, or counts only from the end of the last interruption
      supports: [audit, duties]
    identity-management:
      text: each change to the source is attributed to an identity
      partially_supports: [branches, duties]
    source-provenance:
      text: an attestation is created when a branch changes
      partially_supports: [branches, attestations]
    technical-controls:
      text: technical controls continuously enforce each claim about a branch
      supports: [branches, duties]
    protected-refs:
      text: each named branch and tag has protection rules
      supports: [branches, duties]
    two-party-review:
      text: two trusted people agree to the final revision of each change
      supports: [branches, duties]

ssdf-1.1:
  title: NIST SP 800-218, Secure Software Development Framework
  short: SSDF
  edition: "1.1"
  url: https://csrc.nist.gov/pubs/sp/800/218/final
  clauses:
    PO.2.1:
      text: roles and responsibilities are defined
      evidence_for: [duties]
    PO.3.3:
      text: tools are configured to create records of secure development practices
      supports: [attestations]
      evidence_for: [audit, pipelines]
    PO.4.2:
      text: the information that supports security checks is collected and protected
      evidence_for: [audit, pipelines]
    PO.5.1:
      text: development environments are separated and protected
      supports: [credentials]
      partially_supports: [duties, pipelines]
    PS.1.1:
      text: all forms of code are stored with least-privilege access
      supports: [duties, branches, credentials]
    PS.2.1:
      text: the information to verify the integrity of a release is available to users
      supports: [signatures, attestations]
    PS.3.1:
      text: the files and data of each release are archived
      partially_supports: [digests]
    PS.3.2:
      text: provenance of every component is collected, protected, kept up to date and shared
      supports: [attestations]
    PW.7.1:
      text: it is defined when code is reviewed and when it is analyzed
      supports: [duties, branches]
      partially_supports: [pipelines]
    PW.7.2:
      text: code is reviewed or analyzed, and the issues found are recorded
      supports: [duties, branches, pipelines]

cis-sscs-1.0:
  title: CIS Software Supply Chain Security Guide
  short: CIS SSCS
  edition: "1.0"
  url: https://www.cisecurity.org/insights/white-papers/cis-software-supply-chain-security-guide
  clauses:
    1.1.3: {text: "two strongly authenticated users approve each change", supports: [duties, branches]}
    1.1.4: {text: "new commits dismiss earlier approvals", supports: [duties, branches]}
    1.1.5: {text: "only a few people can dismiss reviews", supports: [duties]}
    1.1.6: {text: "sensitive code has owners", supports: [duties, audit]}
    1.1.7: {text: "changes to code with owners require a review by an owner", supports: [duties]}
    1.1.9: {text: "every check passes before a merge", supports: [branches, pipelines], partially_supports: [migrations]}
    1.1.14: {text: "branch protection also applies to administrators", supports: [branches, duties]}
    1.1.15: {text: "only a few people can push to or merge into protected branches", supports: [branches, duties]}
    1.1.16: {text: "force pushes are blocked", supports: [branches, duties]}
    1.1.17: {text: "protected branches cannot be deleted", supports: [branches, duties]}
    1.1.19: {text: "changes to the protection rules are audited", evidence_for: [audit]}
    1.3.8: {text: "base permissions are strict", supports: [duties]}
    2.2.3: {text: "the duties of build workers are separated", partially_supports: [duties, credentials]}
    2.3.4: {text: "pipeline definitions are reviewed", supports: [duties]}
    2.3.5: {text: "only a few people can trigger builds", supports: [duties], partially_supports: [pipelines]}
    2.3.6: {text: "pipelines are scanned for misconfiguration", supports: [pipelines], evidence_for: [audit]}
    2.4.1: {text: "release artifacts are signed", supports: [signatures, attestations]}
    2.4.2: {text: "dependencies of the build are locked", partially_supports: [digests]}
    2.4.5: {text: "the pipeline produces an SBOM", supports: [attestations]}
    2.4.6: {text: "the pipeline signs the SBOM", supports: [attestations]}
    3.1.3: {text: "signed build metadata of components is required and verified", partially_supports: [signatures, attestations]}
    3.1.6: {text: "a signed SBOM is supplied", supports: [attestations]}
    3.1.7: {text: "dependencies are pinned to a verified version", partially_supports: [digests]}
    4.1.1: {text: "the pipeline signs its artifacts", supports: [signatures]}
    4.3.1: {text: "signatures are validated on upload to the registry", partially_supports: [signatures]}
    4.3.2: {text: "the signatures of all versions in the registry are validated", partially_supports: [signatures]}
    4.3.3: {text: "changes to the configuration of the registry are audited", evidence_for: [audit]}
    4.4.1: {text: "artifacts contain information about their origin", supports: [attestations]}
    5.1.2: {text: "changes to deployment configuration are tracked", partially_supports: [migrations]}
    5.1.4: {text: "only a few people can change deployment configuration", supports: [duties]}
    5.1.6: {text: "deployment manifests are verified", partially_supports: [signatures]}
    5.1.7: {text: "deployment manifests are pinned to a verified version", partially_supports: [digests]}
    5.2.1: {text: "deployments are automated", partially_supports: [rollouts, pipelines]}
    5.2.3: {text: "only a few people can access production", supports: [duties, credentials]}

cis-github-1.2.0:
  title: CIS GitHub Benchmark
  short: CIS GitHub
  edition: 1.2.0
  url: https://www.cisecurity.org/benchmark/github
  clauses:
    1.1.3: {text: "two strongly authenticated users approve each change", supports: [duties, branches]}
    1.1.4: {text: "new commits dismiss earlier approvals", supports: [duties, branches]}
    1.1.5: {text: "only a few people can dismiss reviews", supports: [duties]}
    1.1.6: {text: "sensitive code has owners", supports: [duties, audit]}
    1.1.7: {text: "changes to code with owners require a review by an owner", supports: [duties]}
    1.1.9: {text: "every check passes before a merge", supports: [branches, pipelines], partially_supports: [migrations]}
    1.1.14: {text: "branch protection also applies to administrators", supports: [branches, duties]}
    1.1.15: {text: "only a few people can push to or merge into protected branches", supports: [branches, duties]}
    1.1.16: {text: "force pushes are blocked", supports: [branches, duties]}
    1.1.17: {text: "protected branches cannot be deleted", supports: [branches, duties]}
    1.1.19: {text: "changes to the protection rules are audited", evidence_for: [audit]}
    1.1.20: {text: "the default branch is protected", supports: [branches, duties]}
    1.3.8: {text: "base permissions are strict", supports: [duties]}
    2.3.4: {text: "pipeline definitions are reviewed", supports: [duties]}
    2.4.5: {text: "the pipeline produces an SBOM", supports: [attestations]}
    2.4.6: {text: "the pipeline signs the SBOM", supports: [attestations]}
    3.1.7: {text: "dependencies are pinned to a verified version", partially_supports: [digests]}
    4.3.1: {text: "signatures are validated on upload to the registry", partially_supports: [signatures]}
    4.3.2: {text: "the signatures of all versions in the registry are validated", partially_supports: [signatures]}
    4.4.1: {text: "artifacts contain information about their origin", supports: [attestations]}
    5.1.2: {text: "changes to deployment configuration are tracked", partially_supports: [migrations]}
    5.1.7: {text: "deployment manifests are pinned to a verified version", partially_supports: [digests]}
    5.2.1: {text: "deployments are automated", partially_supports: [rollouts, pipelines]}

pci-4.0.1:
  title: PCI DSS, Payment Card Industry Data Security Standard
  short: PCI DSS
  edition: 4.0.1
  url: https://www.pcisecuritystandards.org/document_library/
  clauses:
    6.2.3.1:
      text: manual code reviews are done by a qualified person other than the author, and management approves the code before release
      supports: [duties, branches]
    6.3.2:
      text: there is an inventory of custom software and of its third-party components
      supports: [attestations]
      partially_supports: [signatures]
    6.5.1:
      text: each change has a documented reason and impact, an approval, tests, and a way back to a secure state
      supports: [digests, migrations, rollouts, duties, branches, pipelines]
      evidence_for: [audit]
    6.5.2:
      text: after a significant change, all applicable requirements are still met
      partially_supports: [migrations]
    6.5.3:
      text: production and pre-production environments are separated
      supports: [duties, credentials]
      partially_supports: [pipelines]
    6.5.4:
      text: roles in production and pre-production are separated, so that only reviewed and approved changes are deployed
      supports: [duties, pipelines, credentials]
    7.2.4:
      text: user accounts and their privileges are reviewed at least every six months, and inappropriate access is addressed
      partially_supports: [access]
    8.2.5:
      text: the access of people who have left is revoked immediately
      partially_supports: [access]

osps-baseline:
  title: Open Source Project Security Baseline
  short: OSPS
  edition: "2026-02-19"
  url: https://baseline.openssf.org/versions/2026-02-19
  clauses:
    OSPS-AC-03.01:
      text: nothing is committed directly to the primary branch
      supports: [duties, branches]
    OSPS-AC-03.02:
      text: the primary branch is not deleted by accident
      supports: [branches]
    OSPS-AC-04.02:
      text: a pipeline job has only the permissions that it needs
      partially_supports: [credentials]
    OSPS-BR-01.03:
      text: a pipeline that runs untrusted code cannot access privileged credentials
      supports: [pipelines, credentials]
    OSPS-BR-02.01:
      text: each release has a unique version identifier
      partially_supports: [digests]
    OSPS-BR-06.01:
      text: a release is signed, or listed with its hashes in a signed manifest
      supports: [signatures, attestations]
    OSPS-BR-07.01:
      text: unencrypted secrets are kept out of version control
      partially_supports: [signatures]
    OSPS-QA-02.02:
      text: a released binary comes with an SBOM
      supports: [attestations]
    OSPS-QA-03.01:
      text: status checks pass, or are deliberately bypassed, before a commit reaches the primary branch
      supports: [branches]
    OSPS-QA-06.01:
      text: a pipeline runs automated tests before a commit is accepted
      supports: [pipelines]
    OSPS-QA-07.01:
      text: a person other than the author approves each change before it is merged
      supports: [duties, branches]
    OSPS-VM-05.03:
      text: changes with vulnerable or malicious dependencies are blocked automatically
      partially_supports: [pipelines]

nist-800-53-r5:
  title: NIST SP 800-53, Security and Privacy Controls
  short: NIST 800-53
  edition: revision 5
  url: https://csrc.nist.gov/pubs/sp/800/53/r5/upd1/final
  clauses:
    AC-3: {text: "the system enforces the approved permissions", supports: [branches, credentials], partially_supports: [duties]}
    AC-5: {text: "duties are separated between people", supports: [duties, audit], partially_supports: [branches]}
    AU-6: {text: "audit records are reviewed, analyzed and reported", evidence_for: [audit]}
    AU-10: {text: "people cannot deny actions that they performed", evidence_for: [audit]}
    CA-7: {text: "controls are monitored continuously", evidence_for: [audit]}
    CM-3: {text: "configuration changes are controlled", supports: [duties, branches, migrations, pipelines]}
    CM-3(2): {text: "changes are tested, validated and documented before they take effect", supports: [migrations, rollouts, pipelines, branches]}
    CM-5: {text: "only authorized people can change the system", supports: [duties, branches, credentials]}
    CM-8: {text: "there is an inventory of the system components", supports: [attestations]}
    SR-4: {text: "the provenance of components is documented and kept", supports: [attestations]}
    SR-11: {text: "components are authentic", partially_supports: [attestations, signatures]}

iso27001-2022:
  title: ISO/IEC 27001, Annex A
  short: ISO 27001
  edition: "2022"
  url: https://www.iso.org/standard/27001
  clauses:
    A.5.3:
      text: duties that conflict are assigned to different people
      supports: [duties, branches, audit]
    A.5.15:
      text: rules define who can access which information and systems, and are enforced
      partially_supports: [credentials]
    A.5.17:
      text: passwords, keys and tokens are issued and handled in a controlled way
      partially_supports: [credentials]
    A.5.18:
      text: access rights are granted, reviewed, changed and removed according to the rules for access
      partially_supports: [access]
    A.5.21:
      text: security risks from the supply chain of IT products and services are managed
      partially_supports: [digests]
    A.5.36:
      text: the organization regularly checks that its own security rules are followed
      evidence_for: [duties, audit]
    A.5.37:
      text: operating procedures are written down and available to the people who need them
      partially_supports: [migrations]
    A.8.2:
      text: privileged access is limited and managed
      partially_supports: [credentials]
    A.8.4:
      text: access to source code and development tools is controlled
      supports: [duties, branches]
    A.8.5:
      text: authentication is strong enough for the systems that it protects
      partially_supports: [credentials, access]
    A.8.8:
      text: vulnerabilities of the systems in use are identified, evaluated and handled
      partially_supports: [pipelines]
      evidence_for: [attestations]
    A.8.9:
      text: configurations are defined, applied and monitored
      supports: [pipelines, audit]
      partially_supports: [digests]
    A.8.19:
      text: the installation of software on production systems is controlled
      supports: [signatures, digests, attestations, duties]
    A.8.24:
      text: rules govern the use of cryptography and the management of keys
      partially_supports: [signatures]
    A.8.28:
      text: developers follow secure coding practices
      partially_supports: [pipelines]
    A.8.29:
      text: security is tested during development and before acceptance
      partially_supports: [attestations, branches, pipelines]
    A.8.31:
      text: development, test and production environments are separated and protected
      partially_supports: [rollouts, duties, pipelines]
    A.8.32:
      text: changes to systems follow a controlled procedure
      supports: [digests, migrations, rollouts, attestations, duties, branches, pipelines]

dora-2024-1774:
  title: DORA, technical standards for ICT risk management
  short: DORA
  edition: Delegated Regulation (EU) 2024/1774, Article 17
  url: https://eur-lex.europa.eu/eli/reg_del/2024/1774/oj
  clauses:
    17(1)(a):
      text: each change is checked against the security requirements
      partially_supports: [pipelines, attestations]
    17(1)(b):
      text: the role that approves a change is independent of the roles that request and implement it
      supports: [duties, branches]
    17(1)(c)(ii):
      text: responsibilities are assigned so that each change has a suitable transition
      evidence_for: [rollouts, migrations]
    17(1)(c)(iii):
      text: responsibilities are assigned so that the testing and completion of each change are controlled
      evidence_for: [rollouts, branches, pipelines, duties, digests]
    17(1)(e):
      text: it is defined how, and by whom, a failed change is aborted or recovered from
      partially_supports: [rollouts, migrations]
    17(1)(f):
      text: emergency changes follow a procedure with safeguards
      partially_supports: [duties, branches]
    17(1)(g):
      text: emergency changes are recorded, evaluated and approved afterwards
      partially_supports: [duties]

nis2-2024-2690:
  title: NIS2, technical and methodological requirements
  short: NIS2
  edition: Implementing Regulation (EU) 2024/2690, Annex
  url: https://eur-lex.europa.eu/eli/reg_impl/2024/2690/oj
  clauses:
    2.2.1:
      text: the organization regularly checks that its security rules are followed, and reports to management
      evidence_for: [audit]
    2.2.3:
      text: these checks of the security rules run on a schedule, and after significant incidents and changes
      partially_supports: [audit]
    6.2.2(c):
      text: development environments have security requirements
      evidence_for: [pipelines, digests, attestations]
    6.2.2(d):
      text: security tests are part of development
      supports: [pipelines, attestations]
    6.3.1:
      text: configurations are defined, documented, applied and monitored
      supports: [audit, pipelines]
      partially_supports: [digests]
    6.4.1:
      text: changes to systems follow a change management procedure
      supports: [duties, branches, pipelines, migrations]
    6.4.2:
      text: releases and other changes are documented, tested and assessed for their impact before they take effect
      partially_supports: [rollouts, branches, pipelines, duties, digests]
    6.4.3:
      text: if an emergency change skips the procedure, its result and the reason are documented
      partially_supports: [duties]
    6.9.2:
      text: malicious or unauthorized software is detected or prevented from running
      supports: [signatures, attestations]
    6.10.1:
      text: vulnerabilities of the systems in use are identified, evaluated and handled
      partially_supports: [pipelines]
      evidence_for: [attestations]
    9.2(c):
      text: rules for key management cover, among other things, where keys are stored and who can access them
      partially_supports: [signatures]
    11.2.2(a):
      text: access rights follow need-to-know, least privilege and segregation of duties
      supports: [credentials, duties, branches, audit]
    11.3.2(c):
      text: administrative privileges are individual and as narrow as possible
      partially_supports: [credentials]
    11.6.1:
      text: systems require secure authentication
      partially_supports: [credentials]
    11.6.2(b):
      text: passwords, keys and tokens are issued and handled so that they stay confidential
      partially_supports: [credentials]
    11.6.2(c):
      text: credentials are changed at first use, at set intervals, and if they may be compromised
      partially_supports: [credentials]

cra-2024-2847:
  title: CRA, Cyber Resilience Act
  short: CRA
  edition: Regulation (EU) 2024/2847, Annex I
  url: https://eur-lex.europa.eu/eli/reg/2024/2847/oj
  clauses:
    I(2)(a):
      text: a product has no known exploitable vulnerabilities when it is supplied
      partially_supports: [pipelines, attestations]
    II(1):
      text: the components and vulnerabilities of a product are documented, with a machine-readable SBOM
      supports: [attestations]
      partially_supports: [pipelines]
    II(3):
      text: the security of a product is tested and reviewed regularly
      partially_supports: [pipelines]
    II(7):
      text: updates of a product are distributed securely
      partially_supports: [signatures, attestations]
