"""What a deployment runs on each platform, and whether its command waits."""

import pytest
from msgspec import UNSET

ECS = 'resource "aws_ecs_service" "web" {\n%s}\nvariable "image_tag" {}\n'


@pytest.mark.parametrize(
    ("script", "platform", "waits", "images"),
    [
        ("aws cloudformation deploy --stack-name a --parameter-overrides Size=2", "other", "deployment", []),
        ("aws cloudformation deploy --parameter-overrides ImageTag=v1 AmiId=x", "other", "deployment", ["tag"]),
        (
            "aws cloudformation update-stack --parameters ParameterKey=ImageUri,ParameterValue=r/a:1",
            "other",
            "",
            ["tag"],
        ),
        ("sam deploy --parameter-overrides 'Size=2 ImageTag=v1'", "other", "deployment", ["tag"]),
        ("cdk deploy -c imageTag=v1", "other", "deployment", ["tag"]),
        ("aws ecs update-service --service a --force-new-deployment", "containers", "", []),
        ("aws ecs update-service --service a --task-definition $ARN", "containers", "", ["unknown"]),
        ("aws lambda update-function-code --zip-file fileb://a.zip", "source", "", []),
        ("flyctl deploy --remote-only", "source", "deployment", []),
        ("flyctl deploy --strategy immediate --image r/a:1", "source", "", ["tag"]),
        ("gcloud run deploy a --source .", "source", "deployment", []),
        ("gcloud beta run deploy a --async --image r/a:1", "source", "", ["tag"]),
        ("gcloud run jobs update a --image r/a:1", "task", "unknown", ["tag"]),
        ("az containerapp update -n a --image r/a:1 --no-wait", "containers", "", ["tag"]),
        ("az webapp deploy --src-path a.zip --async false", "source", "deployment", []),
        ("doctl apps create-deployment 1 --wait", "other", "deployment", []),
        ("waypoint deploy", "other", "unknown", []),
        ("kamal deploy", "containers", "deployment", ["tag"]),
        ("kubectl run once --image r/a:1", "task", "", ["tag"]),
        ("kubectl set image CronJob/a job=r/a:1", "task", "", ["tag"]),
        ("kubectl set image deployment/a web=r/a:1", UNSET, "", ["tag"]),
        ("ssh host 'docker compose up -d --build --wait'", "source", "deployment", []),
        ("ssh host 'cd app && docker compose pull && docker compose up -d'", "containers", "", ["unknown"]),
        ("ssh host 'docker run -d --name a r/a:1'", "containers", "", ["tag"]),
        ("ssh host 'git pull && sudo systemctl restart a'", "source", "", []),
    ],
)
def test_platform_waiting_and_images(actions, script, platform, waits, images):
    (touch,) = actions(script).touches
    assert (touch.verb, touch.platform, touch.waits) == ("deploy", platform, waits)
    assert [image.trace.kind for image in touch.images] == images


@pytest.mark.parametrize(
    ("script", "waits", "fails"),
    [
        ("aws ecs wait services-stable --services a", "deployment", True),
        ("aws deploy wait deployment-successful --deployment-id 1", "deployment", True),
        ("aws lambda wait function-updated-v2 || true", "deployment", False),
        ("aws ecs wait tasks-stopped --tasks a", "", True),
    ],
)
def test_commands_that_wait(actions, script, waits, fails):
    assert [(touch.verb, touch.waits, touch.fails) for touch in actions(script).touches] == [("observe", waits, fails)]


@pytest.mark.parametrize(
    ("module", "waits"),
    [
        (ECS % "", ""),
        (ECS % "  wait_for_steady_state = true\n", "deployment"),
        ('resource "azurerm_container_app" "web" {}\nvariable "image_tag" {}\n', "deployment"),
        ('module "web" {\n  source = "org/web/aws"\n}\nvariable "image_tag" {}\n', "unknown"),
    ],
)
def test_terraform_waits_except_for_ecs(actions, module, waits):
    assert [touch.waits for touch in actions("terraform apply -var image_tag=1", {"main.tf": module}).touches] == [
        waits
    ]


@pytest.mark.parametrize(("kind", "expected"), [("Deployment", True), ("Rollout", UNSET), ("Canary", UNSET)])
def test_rollout_status_is_sufficient_without_rollouts(actions, kind, expected):
    (touch,) = actions("kubectl rollout status deployment/a", {"k8s/a.yaml": f"kind: {kind}\n"}).touches
    assert touch.without_rollouts == expected


def test_a_service_runs_the_registered_task_definition(actions):
    script = (
        "aws ecs register-task-definition --cli-input-json file://a.json\naws ecs update-service --task-definition a"
    )
    touches = actions(script, {"a.json": '{"containerDefinitions": [{"image": "r/a:1"}]}'}).touches
    assert [image.trace.text for image in touches[-1].images] == ["r/a:1"]


@pytest.mark.parametrize(
    ("script", "images"),
    [("kamal deploy", ["my-org/a"]), ("kamal build push", ["my-org/a"]), ("kamal deploy --skip-push", [])],
)
def test_kamal_builds_its_image(actions, script, images):
    assert [build.image for build in actions(script, {"config/deploy.yml": "image: my-org/a\n"}).builds] == images


@pytest.mark.parametrize(
    ("script", "migrates"),
    [
        ("kubectl exec a -- ./manage.py migrate --check", False),
        ("php artisan migrate --pretend", False),
        ("atlas migrate apply --dry-run", False),
        ("kamal app exec --primary 'bin/rails db:migrate'", True),
        ("flyctl ssh console -C 'python manage.py migrate'", True),
        ("heroku run -a shop rake db:migrate", True),
    ],
)
def test_migrations_on_platforms(actions, script, migrates):
    assert any(touch.verb == "migrate" for touch in actions(script).touches) == migrates


@pytest.mark.parametrize("command", ["aws ecs update-service --task-definition $OLD", "flyctl deploy --image $OLD"])
def test_a_deployment_after_a_failed_smoke_test_is_a_rollback(actions, command):
    script = f"{command}\ncurl -f https://shop.example || {{ {command}; exit 1; }}"
    assert [touch.verb for touch in actions(script).touches] == ["deploy", "rollback"]


def test_a_folder_is_applied_with_the_manifests_that_the_job_writes(actions):
    template = "kind: Pod\nspec: {containers: [{image: 'r/a:${TAG}'}]}\n"
    script = "export TAG=1\ncat k8s/templates/a.yml | envsubst > k8s/a.yml\nTAG=2\nkubectl apply -f k8s/"
    (touch,) = actions(script, {"k8s/templates/a.yml": template}).touches
    assert [image.trace.text for image in touch.images] == ["r/a:1"]


@pytest.mark.parametrize("deployment", ["docker run -d --name a r/a:1", "git pull && sudo systemctl restart a"])
def test_request_after_a_deployment_on_a_server_is_a_smoke_test(actions, deployment):
    request = "curl -f https://shop.example.com/health"
    assert actions(f"ssh host '{deployment} && {request}'").probes
    assert not actions(f"ssh host '{request} && {deployment}'").probes


@pytest.mark.parametrize(
    ("first", "has_access"),
    [
        ("cd ops", False),
        ("docker pull shop", False),
        ("aws eks update-kubeconfig --name shop", True),
        ("kubectl config use-context shop", True),
        ('cd ops; echo "$PROD_KUBECONFIG" > ~/.kube/config', True),
    ],
)
def test_waiting_needs_access_to_the_cluster(actions, first, has_access):
    found = actions(f"{first}\nkubectl rollout status deployment/shop", secrets={"PROD_KUBECONFIG"})
    assert found.touches[-1].fails == has_access
