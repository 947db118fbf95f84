"""A build or check counts only for the commit that its job checks out."""

import json

import pytest

BUILD = {"run": "docker build --push -t ghcr.io/acme/shop:1 ."}
PUSH = {"push": {"branches": ["main"]}, "workflow_dispatch": {"inputs": {"ref": {"type": "string"}}}}


def checkout(**inputs):
    return {"uses": "actions/checkout@v4", "with": inputs}


@pytest.fixture
def collect_job(collect_jobs):
    def collect_job(events, steps):
        workflow = {"on": events, "jobs": {"j": {"runs-on": "ubuntu-latest", "steps": steps}}}
        [job] = collect_jobs(json.dumps(workflow, indent=1))
        return job

    return collect_job


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([checkout(), BUILD], None),
        ([checkout(ref="${{ github.sha }}"), BUILD], None),
        ([checkout(ref="develop"), checkout(), BUILD], None),
        ([checkout(), checkout(ref="develop", path="old"), BUILD], None),
        ([checkout(), checkout(repository="acme/tools", path="tools"), {"run": f"tools/a\n{BUILD['run']}"}], None),
        ([checkout(), {"run": f"{BUILD['run']} && git checkout old"}], ("old", False)),
        ([checkout(), BUILD, {"run": "git checkout gh-pages"}], None),
        ([checkout(), {"run": "git apply .github/*.patch"}, BUILD], None),
        ([checkout(ref="develop"), {"uses": "docker/build-push-action@v6", "with": {"tags": "acme/shop:1"}}], None),
        ([checkout(ref="develop"), BUILD], ("develop", True)),
        ([checkout(ref="${{ inputs.ref }}"), BUILD], ("inputs.ref", True)),
        ([checkout(), {"run": "git checkout origin/develop"}, BUILD], ("develop", True)),
        ([checkout(ref="main"), BUILD], ("main", False)),
        ([checkout(repository="acme/other"), BUILD], ("acme/other", False)),
        ([checkout(), {"run": "git merge origin/develop"}, BUILD], ("develop", False)),
        ([checkout(), {"run": "gh pr diff 7 | git apply"}, BUILD], ("patch", False)),
    ],
)
def test_a_build_names_the_code_that_is_not_from_its_run(collect_job, steps, expected):
    [build] = collect_job(PUSH, steps).builds
    other = build.other_commit
    assert ((other.name, other.certain) if other else None) == expected


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("--build-context base=docker-image://alpine --build-context git=.git services/shop", None),
        ("https://github.com/acme/shop.git#${{ github.sha }}:api", None),
        ("https://user:secret@git.example/other.git#main", "https://git.example/other.git@main"),
        ("git@git.example:other", "git@git.example:other"),
        ("--build-context code=https://files.example/a.tgz .", "https://files.example/…#4ebf6517ad693b4d"),
        ("- < code.tar", "/dev/stdin"),
    ],
)
def test_a_build_names_a_context_that_is_no_local_folder(collect_job, arguments, expected):
    [build] = collect_job(PUSH, [checkout(), {"run": f"docker build -t acme/shop:1 {arguments}"}]).builds
    assert (build.other_commit.name if build.other_commit else None) == expected


def test_a_later_line_of_the_script_does_not_change_a_build(collect_jobs):
    script = f"      - run: |\n          {BUILD['run']}\n          git checkout gh-pages\n"
    [job] = collect_jobs(f"on: [push]\njobs:\n  j:\n    runs-on: ubuntu-latest\n    steps:\n{script}")
    assert not job.builds[0].other_commit


@pytest.mark.parametrize(
    ("steps", "blocks"),
    [
        ([checkout()], True),
        ([checkout(ref="${{ github.event.pull_request.head.sha }}")], True),
        ([checkout(), checkout(ref="main", path="base")], True),
        ([checkout(ref="main"), {"run": "git merge $GITHUB_SHA"}], True),
        ([checkout(ref="main")], False),
        ([checkout(ref="${{ github.base_ref }}")], False),
        ([checkout(), {"run": "git checkout origin/main"}], False),
    ],
)
def test_a_check_blocks_a_pull_request_only_if_it_gets_its_commit(collect_job, steps, blocks):
    [check] = collect_job(["pull_request"], [*steps, {"run": "go test ./..."}]).checks
    assert check.blocks == blocks


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("COSIGN_YES=true COSIGN_PASSWORD=a cosign sign acme/shop:1", []),
        ("COSIGN_REPOSITORY=acme/other cosign sign --yes acme/shop:1", [("variable", "COSIGN_REPOSITORY")]),
        ("crane delete ghcr.io/acme/shop:1", [("deletion", "shop")]),
        ("aws ecr batch-delete-image --repository-name acme/shop --image-ids x", [("deletion", "shop")]),
        ('skopeo delete "docker://$IMAGE"', [("deletion", "")]),
        ("aws s3 rm s3://acme/shop", []),
    ],
)
def test_unknown_variables_of_cosign_and_deletions_are_recorded(collect_job, script, expected):
    risks = collect_job(PUSH, [{"run": script}]).proof_risks or ()
    assert [(each.of, each.name) for each in risks] == expected


EDIT = "yq -i '.image.tag = \"1\"' prod/values.yaml"


@pytest.mark.parametrize(
    ("script", "repository"),
    [
        (f'cd "${{{{ vars.FOLDER }}}}"\n{EDIT}', "acme/gitops"),
        (f"cd gitops\n{EDIT}\ncd ..\ncd -", "acme/gitops"),
        (EDIT, ""),
    ],
)
def test_a_push_from_an_uncertain_folder_names_the_repository_with_the_edits(collect_job, script, repository):
    other = checkout(repository="acme/gitops", path="gitops", token="${{ secrets.GITOPS }}")
    [touch] = collect_job(PUSH, [checkout(), other, {"run": f"{script}\ngit commit -am a\ngit push"}]).touches
    assert [each.repository for each in touch.commits] == [repository]
