"""Texts that scripts write to the outputs of their steps."""

HEAD = "on: workflow_dispatch\njobs:\n  release:\n    runs-on: ubuntu-24.04\n    steps:\n"


def workflow(script, step):
    return f"{HEAD}      - id: values\n        run: |\n          {script}\n      - {step}\n"


def test_each_possible_tag_is_published(collect_jobs):
    script = (
        'if [ -n "$STABLE" ]; then echo "tags=ghcr.io/o/web:latest" >> $GITHUB_OUTPUT; '
        'else echo "tags=ghcr.io/o/web:${{ github.sha }}" >> $GITHUB_OUTPUT; fi'
    )
    step = "{uses: docker/build-push-action@v7, with: {push: true, tags: '${{ steps.values.outputs.tags }}'}}"
    (job,) = collect_jobs(workflow(script, step))
    assert sorted(publish.tag_kind for publish in job.publishes) == ["commit", "moving"]


def test_a_single_text_replaces_the_expression(collect_jobs):
    step = "run: helm upgrade web ./chart -n ${{ steps.values.outputs.namespace }}"
    (job,) = collect_jobs(workflow('echo "namespace=prod" >> $GITHUB_OUTPUT', step))
    assert [touch.namespace for touch in job.touches] == ["prod"]


def test_one_of_several_namespaces_is_unknown(collect_jobs):
    """The last line must not hide that the first one selects production."""
    script = 'if [ -n "$X" ]; then echo "ns=prod" >> $GITHUB_OUTPUT; else echo "ns=dev" >> $GITHUB_OUTPUT; fi'
    (job,) = collect_jobs(workflow(script, "run: helm upgrade web ./chart -n ${{ steps.values.outputs.ns }}"))
    assert [touch.namespace for touch in job.touches] == [None]


def test_conditions_ignore_the_text(collect_jobs):
    """The output is empty if the script does not write it, and then the deployment runs."""
    script = 'if [ -n "$X" ]; then echo "skip=true" >> $GITHUB_OUTPUT; fi'
    step = "{if: steps.values.outputs.skip != 'true', run: helm upgrade web ./chart -n prod}"
    (job,) = collect_jobs(workflow(script, step))
    assert [touch.namespace for touch in job.touches] == ["prod"]


def test_a_file_can_replace_the_variable_of_an_earlier_step(collect_jobs):
    steps = "run: cat prod.env >> $GITHUB_ENV\n      - run: helm upgrade web ./chart -n $NAMESPACE"
    (job,) = collect_jobs(workflow('echo "NAMESPACE=staging" >> $GITHUB_ENV', steps))
    assert None in [touch.namespace for touch in job.touches]
