import pytest
from msgspec.structs import replace

from auditor.collectors.kubernetes.admission.extent import ALWAYS, NEVER, SOMETIMES
from auditor.collectors.kubernetes.admission.match_conditions import evaluate_condition
from auditor.collectors.kubernetes.admission.requests import Deployments
from auditor.collectors.kubernetes.kyverno.preconditions import preconditions
from tests.collectors.kubernetes.build import PROD, node, place

OPERATION = "key: '{{ request.operation }}'"


@pytest.mark.parametrize(
    ("conditions", "expected"),
    [
        (f"{{all: [{{{OPERATION}, operator: Equals, value: CREATE}}]}}", ALWAYS),
        (f"{{all: [{{{OPERATION}, operator: Equals, value: [CREATE]}}]}}", NEVER),
        (f"{{all: [{{{OPERATION}, operator: NotEquals, value: [CREATE]}}]}}", ALWAYS),
        (f"{{all: [{{{OPERATION}, operator: AnyIn, value: [CREATE, UPDATE]}}]}}", ALWAYS),
        (f"{{all: [{{{OPERATION}, operator: AnyNotIn, value: [CREATE, UPDATE]}}]}}", NEVER),
        (f"{{all: [{{{OPERATION}, operator: AnyIn, value: DELETE}}]}}", NEVER),
        (f'{{all: [{{{OPERATION}, operator: AnyIn, value: \'["CREATE", "UPDATE"]\'}}]}}', ALWAYS),
        (f"{{all: [{{{OPERATION}, operator: GreaterThan, value: 1}}]}}", SOMETIMES),
        ("{any: []}", NEVER),
        ("{all: []}", ALWAYS),
        ("{any: null}", ALWAYS),
        ("{all: [{key: '{{ request.object.metadata.labels.a }}', operator: Equals, value: b}]}", SOMETIMES),
    ],
)
def test_when_preconditions_hold(conditions, expected):
    """A text equals no list, an empty `any` is never met, and what differs between Pods holds for some."""
    extent = preconditions(node(conditions), PROD, "CREATE", place)
    assert (extent.low, extent.high) == (expected, expected)


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("true", ALWAYS),
        ("false || !true", NEVER),
        ("request.operation in ['CREATE', \"UPDATE\"]", ALWAYS),
        ("request.operation == 'CREATE' && request.namespace != 'prod'", NEVER),
        ("object.spec.replicas > 3 || request.namespace == 'prod'", ALWAYS),
        ("object.spec.replicas > 3 && request.namespace == 'prod'", SOMETIMES),
        ("request.namespace.startsWith('pr')", ALWAYS),
        ("object.metadata.name.startsWith('a') ? true : has(object.spec.b) && request.namespace != 'prod'", SOMETIMES),
        ("object.metadata.name.startsWith('a') ? false : request.namespace != 'prod'", NEVER),
        ("!('system:nodes' in request.userInfo.groups)", ALWAYS),
        ("!(object.metadata.name in ['web', 'web-primary'])", ALWAYS),
        ("object.metadata.name != 'api'", SOMETIMES),
        ("has(object.metadata) // what every object has", ALWAYS),
        ("no expression (", SOMETIMES),
        ("!" * 5000 + "true", ALWAYS),
        ("(" * 5000, SOMETIMES),
        (" && ".join(["true"] * 2000), ALWAYS),
    ],
)
def test_what_is_known_of_an_expression(expression, expected):
    """What is the same for all Deployments in question is computed; what differs between them decides only where it can."""
    view = replace(PROD, deployments=Deployments(name="api"))
    assert evaluate_condition(expression, view, "CREATE", "Deployment") == expected
