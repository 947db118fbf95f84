"""Fields that a policy reads and that facts do not have."""

import pytest

from auditor.policy.fields import read_fields


def missing(body):
    source = f"package controls.team.x\n\nimport future.keywords.not\n\nfailures contains id if {{\n\t{body}\n}}\n"
    return [(field.record.__name__, field.field, field.line) for field in read_fields(source) if not field.exists]


@pytest.mark.parametrize(
    ("body", "record", "field"),
    [
        ("some id, job in input.job\n\tjob.stagee == 1", "Job", "stagee"),
        ("some id, job in input.job\n\tsome one in job.publishes\n\tone.imge", "Publish", "imge"),
        ("some id, job in input.job\n\tjob.publishes[_].imge", "Publish", "imge"),
        ("some id, job in input.job\n\tevery one in job.publishes {\n\t\tone.imge\n\t}", "Publish", "imge"),
        ("job := input.job[id]\n\tmine := job.publishes\n\tsome one in mine\n\tone.imge", "Publish", "imge"),
        ("input.change[id].approvals[0].of", "Approval", "of"),
        ("some id, job in input.job\n\tjob.Images", "Job", "Images"),
        ('some id, job in input["job"]\n\tjob["imagse"]', "Job", "imagse"),
        ('some id, job in input.job\n\tobject.get(job, "imagse", [])', "Job", "imagse"),
        ("input.scope.prodution.namespaces", "Scope", "prodution"),
        (
            "some job in input.job\n\t_a(1, job)\n}\n\n_a(_, j) if _b(j.images[0])\n\n_b(i) if {\n\ti.tga",
            "JobImage",
            "tga",
        ),
    ],
)
def test_a_misspelt_field_is_found_however_deep(body, record, field):
    ((found, name, line),) = missing(body)
    assert (found, name) == (record, field)
    assert line >= 6


@pytest.mark.parametrize(
    "body",
    [
        "some id, job in input.job\n\tjob.stage",
        "some job in data.lib.jobs.all\n\tjob.anything",
        "some id, job in input.job\n\tx := object.union(job, {})\n\tx.anything",
        'some id, job in input.job\n\tcontains("job.stagee", job.stage)  # job.stagee',
        "some one in input.job\n\tsome one in input.gate\n\tone.votes",
        "some id, job in input.job\n\tinput.scope.production.namespaces[job.stage]",
        "_a(input.job[id])\n\t_a(input.gate[id])\n}\n\n_a(fact) if {\n\tfact.approvers",
        "_a(input.job[id])\n\t_a(object.union(input.job[id], {}))\n}\n\n_a(fact) if {\n\tfact.anything",
    ],
)
def test_what_is_there_or_not_known_is_no_finding(body):
    assert missing(body) == []


def test_a_name_means_something_in_its_rule_only():
    source = "package p\n\na if {\n\tsome id, x in input.job\n\tx.stage\n}\n\nb(x) if x.anything\n"
    assert all(field.exists for field in read_fields(source))
