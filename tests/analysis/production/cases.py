"""Workflows with the row of the production table that decides about one of their jobs."""

from pathlib import Path
from typing import NamedTuple

from auditor.model.configuration import Production, Scope
from auditor.model.place import At
from tests.analysis.production.commits import COMMIT, commit
from tests.analysis.tools.actions import action
from tests.helpers.workflows import DECLARED, MAIN, job, step, write

MANUAL, TAGS, REQUEST = "workflow_dispatch", {"push": {"tags": ["v*"]}}, "pull_request"


class Case(NamedTuple):
    rule: str
    status: str
    """The result of the whole job, as in `statuses`. `rule` is that of its last step."""
    job: dict
    word: str = ""
    """The deciding word and the part that contains it, such as `prod in arguments`."""
    name: str = "go"
    on: object = MAIN
    file: str = "main"
    siblings: dict | None = None
    """Other jobs of the same workflow."""
    others: tuple[tuple[dict, object], ...] = ()
    """The only job and the triggers of each other workflow."""
    scope: Scope = Scope()

    def write(self, root: Path) -> None:
        write(root, {**(self.siblings or {}), self.name: self.job}, self.on, self.file)
        for number, (content, on) in enumerate(self.others):
            write(root, {f"job{number}": content}, on, f"w{number}")


def fly(options: str = "", secret: str = "FLY_API_TOKEN", **keys) -> dict:
    return step(f"flyctl deploy {options}".strip(), secret, **keys)


def kubectl(arguments: str, secret: str = "KUBECONFIG") -> dict:
    return step(f"kubectl {arguments}", secret)


def branch(*names: str) -> dict:
    return {"push": {"branches": list(names)}}


def choice(*options: str) -> dict:
    return {MANUAL: {"inputs": {"environment": {"type": "choice", "options": list(options)}}}}


def pages(project: str) -> dict:
    inputs = {"apiToken": TOKEN, "projectName": project, "branch": "main", "directory": "dist"}
    return step("cloudflare/pages-action@v1", "") | {"with": inputs}


TOKEN, SELECTED, AWS = "${{ secrets.HOST_TOKEN }}", "${{ inputs.environment }}", "AWS_SECRET_ACCESS_KEY"
ON_BRANCH, ON_TAG = ({"if": f"startsWith(github.ref, 'refs/{kind}/')"} for kind in ("heads", "tags"))
PRODUCTION = job(fly(), environment="production")
SHIP, RELEASE = ((PRODUCTION, MAIN),), ((PRODUCTION, TAGS),)
ECS = (
    action("aws-actions/configure-aws-credentials@v4", aws_secret_access_key=TOKEN),
    action("aws-actions/amazon-ecs-deploy-task-definition@v2", cluster="shop", service="web"),
)
IMAGE = "123456789012.dkr.ecr.eu-west-1.amazonaws.com/shop:latest"
NAMESPACES = Scope(production=Production(namespaces=["shop"]), places={"production.namespaces": At(source="s")})
LISTED, EXCLUDED = (Scope(production=Production(**{key: ["main.yml/go"]})) for key in ("jobs", "excluded_jobs"))

# fmt: off
CASES = [
    Case("reads-unknown-namespace", "unknown", job(kubectl("rollout status deployment/web -n ${{ vars.NS }}")), scope=NAMESPACES),
    Case("no-change", "no", job(kubectl("rollout status deployment/web -n prod"))),
    Case("no-change", "no", job(step("aws s3 sync coverage s3://reports-prod", AWS))),
    Case("listed-job", "declared", job(fly("--app shop-staging")), scope=LISTED),
    Case("listed-target", "scope", job(fly(), environment="live"), "live in environment", scope=DECLARED),
    Case("listed-target", "scope", job(kubectl("apply -f k8s -n shop"), environment="eu"), "shop in namespace", scope=NAMESPACES),
    Case("excluded-job", "no", job(fly("--app shop-prod")), scope=EXCLUDED),
    Case("pulled-image", "assumed", job(step(f"docker build -t {IMAGE} .\ndocker push {IMAGE}", AWS))),
    Case("moved-tag", "assumed", job(step("crane copy acme/shop:rc acme/shop:stable", "DOCKER_TOKEN")), on=MANUAL,
         others=((job(kubectl("set image deployment/shop shop=acme/shop:stable -n prod")), MANUAL),)),
    Case("side-name-conflict", "unknown", job(step("vercel deploy --prod", "VERCEL_DEMO_TOKEN")), "staging in job name", name="staging",
         others=((job(step("vercel deploy --prod", "VERCEL_TOKEN")), MAIN),)),
    Case("side-name-conflict", "unknown", job(step("az cdn endpoint purge --resource-group shop-prod", "AZURE_KEY")), "dev in job name", name="dev"),
    Case("other-option", "assumed", job(step(f"helm upgrade shop . -n {SELECTED}", "KUBECONFIG")), "mars in namespace", on=choice("shop", "mars"),
         others=((job(kubectl("apply -f k8s -n shop")), TAGS),)),
    Case("unclear-choices", "unknown", job(step(f"zork deploy {SELECTED}")), on=choice("alpha", "beta"), others=((job(step(f"zork deploy {SELECTED}")), choice("alpha", "beta", "production")),)),
    Case("unclear-choices", "unknown", job(step(f"zork deploy {SELECTED}", "ZORK_TOKEN")), on=choice("mars", "venus"), others=SHIP),
    Case("job-name-and-key", "named", job(fly("--app shop-staging", "PROD_FLY_TOKEN")), "prod in job name", name="deploy-prod"),
    Case("job-name-conflict", "unknown", job(fly("--app shop-staging")), "prod in job name", name="deploy-prod"),
    Case("unexplained-change", "unknown", job(step("aws ssm put-parameter --name limit --value 3", AWS))),
    Case("pipeline-name", "named", job(fly("--app shop-staging", "PROD_FLY_TOKEN")), "production in pipeline name", file="production"),
    Case("pipeline-name-conflict", "unknown", job(fly("--app shop-staging")), "staging in arguments", file="production"),
    Case("argument-conflict", "unknown", job(fly("--app shop-prod"), environment="staging"), "staging in environment"),
    Case("before-production", "unknown", job(step("git push origin HEAD:production", "")), "production in arguments", name="deploy-production", on=MANUAL,
         others=((PRODUCTION, branch("production")),)),
    Case("before-production", "unknown", job(fly(), environment="mars"), "production in pipeline name", file="production",
         siblings={"ship": PRODUCTION | {"needs": "go"}}),
    Case("production-word", "scope", PRODUCTION, "production in environment"),
    Case("production-word", "named", job(fly("--app shop-prod")), "prod in arguments", name="staging"),
    Case("production-word", "named", job(fly(name="Deploy to live")), "live in step name", name="staging"),
    Case("production-word", "named", job(fly()), "prd in job name", name="deployPrd", file="staging"),
    Case("production-word", "named", job(fly()), "prod in pipeline name", file="deploy-prod"),
    Case("production-word", "named", job(fly()), "production in branches", on=branch("production")),
    Case("production-word", "named", job(fly("", "PROD_FLY_TOKEN")), "prod in secrets"),
    Case("copy-of-production", "unknown", job(*ECS), "staging in job name", name="staging", others=((job(*ECS, name="Production"), MAIN),)),
    Case("main-site", "named", job(pages("shop")), name="staging"),
    Case("unclear-purpose", "unknown", job(pages("shop")), name="staging", others=SHIP),
    Case("unclear-purpose", "unknown", job(fly(), **ON_BRANCH), siblings={"release": job(fly(), **ON_TAG)},
         on={"push": {"branches": ["beta"], "tags": ["v*"]}}),
    Case("unclear-purpose", "unknown", job(fly()), name="storybook", others=SHIP),
    Case("unclear-purpose", "unknown", job(fly("", "OTHER_FLY_TOKEN")), on=branch("orion"), others=SHIP),
    Case("unclear-purpose", "unknown", job(fly("", "OTHER_FLY_TOKEN"), environment="mars"), on=branch("orion"), others=((job(fly("--app shop-prod")), MAIN),)),
    Case("image-cleanup", "no", job(step("doctl registry repository delete-tag shop prod-1", "DIGITALOCEAN_TOKEN")), name="clean-registry"),
    Case("temporary-cluster", "no", job(step("kind create cluster", ""), step("pulumi up --yes", ""))),
    Case("preview", "no", job(kubectl("apply -f k8s -n pr-1")), on=REQUEST),
    Case("other-stage-word", "no", job(fly("--app shop-prod"), environment="qa"), "qa in environment", scope=DECLARED),
    Case("other-stage-word", "no", job(fly("--app shop-pre-prod")), "pre-prod in arguments"),
    Case("unlisted-target", "no", job(fly(), environment="eu"), "eu in environment", scope=DECLARED),
    Case("no-access", "no", job(step("alembic upgrade head", "")), on=REQUEST),
    Case("no-deployment", "no", job(step("curl -X POST https://id.example/prod/login -d $API_TOKEN"))),
    Case("each-push", "no", job(fly(), environment="mars"), others=RELEASE),
    Case("last-commit", "assumed", job(*COMMIT), siblings={"deploy-staging": job(*COMMIT)}),
    Case("selectable-environment", "assumed", job(fly(), environment=SELECTED), others=SHIP,
         on={MANUAL: {"inputs": {"environment": {"type": "environment"}}}}),
    Case("approval-gate", "assumed", job(fly(), environment="tools"), "tools in environment",
         siblings={"first": job(fly(), environment="tools-staging")}),
    Case("approval-gate", "assumed", job(fly(), environment="web"), "web in environment"),
    Case("shared-credential", "assumed", job(fly()), "FLY_API_TOKEN in credentials", on=MANUAL, others=SHIP),
    Case("only-deployment", "assumed", job(step("aws eks update-kubeconfig --name shop-demo", AWS), step("helm upgrade shop chart -n shop -f values.prod.yaml", AWS))),
    Case("only-deployment", "assumed", job(fly())),
    Case("only-deployment", "assumed", job(fly(), name="Deploy stage")),
    Case("inferred-target", "scope", job(kubectl("apply -f k8s -n prod")), "prod in namespace", scope=EXCLUDED),
    Case("unlikely-commit", "unknown", job(*commit("tool-mirror", "cp -r ../src ."))),
    Case("unknown-namespace", "unknown", job(kubectl("apply -f k8s -n ${{ vars.NS }}")), scope=NAMESPACES),
    Case("similar-target", "unknown", job(fly(), environment="prod-eu"), "prod-eu in environment", scope=DECLARED),
    Case("unclear-change", "unknown", job(step("kubectl apply -f overlays/prod", "")), "prod in arguments"),
    Case("unknown-target", "unknown", job(kubectl("apply -f k8s")), on=MANUAL, others=SHIP),
    Case("unknown-target", "unknown", job(*COMMIT, needs="approve"), siblings={"approve": job(step("true", ""), environment="production")}),
    Case("unknown-target", "assumed", job(fly(), fly("--config worker.toml", "WORKER_FLY_TOKEN")), on=MANUAL, others=SHIP),
    Case("unknown-target", "scope", job(kubectl("apply -f k8s -n prod"), kubectl("label namespace jobs a=b -n jobs")), on="issue_comment"),
    Case("unknown-target", "unknown", job(kubectl("apply -f k8s -n cert-manager")), on="issue_comment"),
    Case("unknown-target", "unknown", job(fly()), on=REQUEST),
]
# fmt: on
