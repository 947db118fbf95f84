"""The texts of paths, and which paths are merged."""

from auditor.analysis.people import count_people
from auditor.model.facts.services import UNREAD_FILES
from auditor.model.place import At
from tests.analysis.people.building import STRICT, any_branch, branch, bypass, direct, gate, group, job, service, unread

MAIN = branch(**STRICT)


def steps(*parts, **options):
    return [(step.type, step.text) for step in count_people(service(*parts, **options)).paths[0].steps]


def test_an_earlier_approval_is_shown_before_the_last_edit():
    assert steps(job(branch(approvals=1))) == [
        ("earlier", "`ana` opens a pull request with a harmless change."),
        ("earlier", "`ben` approves the harmless change. Later pushes do not dismiss approvals."),
        ("edit", "`ana` pushes a change to the pull request."),
        ("merge", "`ana` merges the pull request into `main`."),
        ("start", "`main/deploy` starts on a push."),
    ]


def test_a_reviewer_pushes_to_the_pull_request_of_another_person():
    assert steps(job(branch(approvals=1, dismisses_stale=True)))[:3] == [
        ("earlier", "`ben` opens a pull request with a harmless change."),
        ("edit", "`ana` pushes a change to the pull request."),
        ("review", "`ana` approves the pull request."),
    ]


def test_a_second_account_is_named():
    texts = steps(job(MAIN), holders={"github:ana": "ana", "github:ben": "ana"})
    assert texts[1] == ("review", "`ana` with the account `ben` approves the pull request.")


def test_people_without_a_name_get_letters():
    assert steps(job(branch("?1 ?2", **STRICT)))[:2] == [
        ("edit", "Person A opens a pull request with a change."),
        ("review", "Person B approves the pull request."),
    ]


def test_an_unread_membership_is_not_stated_as_a_fact():
    count = count_people(service(job(branch(**STRICT, bypasses=(bypass(group("", gap="list")),)))))
    assert "(possibly a member of the team)" in count.paths[1].steps[0].text


def test_a_path_with_two_bypasses_names_both():
    first = bypass(group("ana", name="a maintainer"), "approvals")
    main = branch(**STRICT, bypasses=(first, bypass("ana", "last push approved")))
    [summary] = [path.summary for path in count_people(service(job(main))).paths if "without a review" in path.summary]
    assert summary.startswith("A maintainer who is also an administrator bypasses the rules of `main`")


def test_jobs_behind_the_same_gate_share_their_paths():
    main = branch(**STRICT, bypasses=(bypass("ana"),))
    jobs = [job(main, gate("vic"), name=f"prod/job{number}", definition=main) for number in range(10)]
    paths = count_people(service(*jobs)).paths
    assert [(path.type, path.entry, path.most) for path in paths] == [
        ("job file", "bypass", 1),
        ("job", "bypass", 2),
        ("job file", "review", 2),
        ("job", "review", 3),
    ]
    assert paths[3].summary == (
        "A change reaches `main` with 1 approval, and `prod/job0` (or 9 other jobs) runs after 1 approval in `approve`."
    )
    assert paths[2].closed_by == ["branches.approvals_required", "duties.code_owners_cover_risk"]
    assert "`prod/job0` (or `prod/job1` or `prod/job2`)" in count_people(service(*jobs[:3])).paths[3].summary


def test_jobs_in_other_files_or_behind_other_gates_keep_their_paths():
    jobs = [job(MAIN), job(MAIN, name="b/deploy", at=At(source="b")), job(MAIN, gate("ana"), name="main/migrate")]
    assert [path.name for path in count_people(service(*jobs)).paths] == ["main/deploy", "b/deploy", "main/migrate"]


def test_editing_the_pipeline_is_no_path_of_its_own_if_it_gains_nothing():
    assert [path.type for path in count_people(service(job(MAIN, definition=MAIN))).paths] == ["job"]


def test_a_person_who_is_listed_by_name_is_named_once():
    main = branch(**STRICT, code_owner_review=True)
    texts = steps(job(main, owners=(group("ben cho", name="`ben` or `cho`"),)))
    assert texts[1] == ("review", "`ben` approves the pull request as a code owner.")


def test_nothing_is_claimed_about_a_file_that_was_not_read():
    [path] = count_people(service(job(any_branch(), name=UNREAD_FILES, unread=unread("x.yaml")))).paths
    assert path.summary == "Not proven: a file that was not read may define another deployment."
    assert [step.text for step in path.steps] == ["`ana` may be able to deploy with a file that was not read."]
    assert path.closed_by == []


def test_a_job_that_does_not_deploy_is_shown_with_its_credential():
    [path] = count_people(service(job(MAIN, name="main/test", credential="the secret `PROD_KEY`"))).paths
    assert "`main/test` runs with the secret `PROD_KEY`" in path.summary
    assert path.steps[-1].text == "`main/test` starts on a push. The job receives the secret `PROD_KEY`."
    assert "credentials.scoped" in path.closed_by


def test_a_bypass_is_preferred_to_a_review_with_a_second_account():
    main = branch(**STRICT, bypasses=(bypass("bot"),))
    first, second = count_people(service(job(main), holders={"github:ana": "ana", "github:bot": "ana"})).paths
    assert (first.entry, first.most, second.most) == ("bypass", 1, 1)
    assert second.summary.endswith("(one person uses two accounts).")


def test_a_workflow_approval_is_omitted_if_it_saves_nobody():
    main = branch(**STRICT, code_owner_review=True, workflows_approve=At(source="actions"))
    assert not any("workflow" in text for _, text in steps(job(main, owners=(group("ben"),))))


def test_a_second_account_is_removed_from_a_gate_of_the_server():
    approvers = group("ben ben2 dan", "gocdnext")
    access = direct("CI server", approvers, gate(approvers, 2, kept_by_server=True))
    [fix] = count_people(service(access, holders={"gocdnext:ben": "ben", "gocdnext:ben2": "ben"})).fixes
    assert fix.text.startswith("Remove the permission to approve `approve` from `ben2`")
