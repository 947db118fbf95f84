"""Commands that publish packages, or change a cluster or a cloud."""

import pytest

SECRET = "kubectl create secret generic db -n prod --from-literal=a=b"
PRINT = " --dry-run=client -o yaml"


@pytest.mark.parametrize(
    ("script", "effect"),
    [
        ("wrangler deploy --env production", ("deploy", "production")),
        ("npx wrangler@4 -e staging deploy", ("deploy", "staging")),
        ("CLOUDFLARE_ENV=production pnpm wrangler deploy", ("deploy", "production")),
        ("wrangler deploy --env $TARGET", ("deploy", "")),
        ("wrangler deploy --dry-run --env production", None),
        ("wrangler versions deploy -y -e production", ("deploy", "production")),
        ("wrangler versions upload -e production", ("change", "preview")),
        ("echo a | wrangler secret put KEY --env production", ("change", "production")),
        ("wrangler secret bulk values.json --env=production", ("change", "production")),
        ("wrangler rollback -e production", ("rollback", "production")),
        ("wrangler deployments list -e production", ("observe", "production")),
        ("wrangler d1 migrations apply db --local", None),
        ("wrangler d1 migrations apply db -e production", None),
        ("wrangler d1 migrations create db add_users -e production", None),
        ("wrangler d1 time-travel restore db --bookmark 1 -e production", ("change", "production")),
        ("wrangler d1 migrations apply db --remote -e production", ("migrate", "production")),
        ("wrangler pages deploy dist --branch=main", ("deploy", "production")),
        ("wrangler pages deploy dist --branch docs", ("deploy", "preview")),
        ("wrangler pages deploy dist --branch pr-$NUMBER", ("deploy", "preview")),
        ("wrangler pages deploy dist --branch $GITHUB_HEAD_REF", ("deploy", "preview")),
        ("wrangler pages deploy dist --branch $GITHUB_REF_NAME", ("deploy", "")),
        ("wrangler pages deploy dist", ("deploy", "")),
    ],
)
def test_effect_and_environment_of_wrangler(actions, script, effect):
    assert [(touch.verb, touch.environment) for touch in actions(script).touches] == ([effect] if effect else [])


@pytest.mark.parametrize(
    ("script", "publishes"),
    [
        ("npx changeset publish", True),
        ("npx -y @changesets/cli@2 publish", True),
        ("npx -p @changesets/cli changeset publish", True),
        ("pnpm changeset publish", True),
        ("pnpm -w exec changeset publish", True),
        ("yarn changeset publish", True),
        ("yarn run changeset publish", True),
        ("npm run changeset -- publish", True),
        ("npm exec -- changeset publish", True),
        ("bun changeset publish", True),
        ("corepack pnpm changeset publish", True),
        ("pnpm --filter web publish", True),
        ("npm -w web publish", True),
        ("yarn workspace web npm publish", True),
        ("yarn lerna publish from-package", True),
        ("pnpm changeset version", False),
        ("pnpm --dry-run --filter web publish", False),
        ("pnpm --filter publish build", False),
    ],
)
def test_packages_are_published_through_package_managers(actions, script, publishes):
    assert bool(actions(script).uploads) == publishes


@pytest.mark.parametrize(
    ("script", "effect"),
    [
        (SECRET, ("change", "prod", 0)),
        (f"{SECRET}{PRINT} | kubectl apply -f -", ("change", "prod", 0)),
        (f"{SECRET}{PRINT} | kubectl label --local -f - a=b -o yaml | kubectl replace -f -", ("change", "prod", 0)),
        (f"{SECRET}{PRINT} > s.yaml\nkubectl apply -f s.yaml", ("change", "prod", 0)),
        (f"kubectl -n prod create configmap c --from-file=.{PRINT} | kubectl apply -f -", ("change", "prod", 0)),
        (f"kubectl create secret tls t{PRINT} | kubectl apply -n prod -f -", ("change", "prod", 0)),
        ("kubectl get secret s -n dev -o yaml | sed s/dev/prod/ | kubectl apply -f -", ("change", "", 0)),
        (f"kubectl create deploy a -n prod --image=r.io/a:1{PRINT} | kubectl apply -f -", ("deploy", "prod", 1)),
        (SECRET + PRINT, ("observe", "prod", 0)),
    ],
)
def test_manifests_that_kubectl_prints(actions, script, effect):
    touch = actions(script).touches[-1]
    assert (touch.verb, touch.namespace, len(touch.images)) == effect


@pytest.mark.parametrize(
    ("script", "verb", "images"),
    [
        ("az containerapp update -n a -g b --image r.io/a:1", "deploy", 1),
        ("az containerapp revision copy -n a -g b -i r.io/a:1", "deploy", 1),
        ("az webapp config container set -n a -g b --container-image-name r.io/a:1", "deploy", 1),
        ("gcloud run services update a --image r.io/a:1", "deploy", 1),
        ("gcloud beta run jobs update a --image=r.io/a:1", "deploy", 1),
        ("az containerapp update -n a -g b --min-replicas 1", "change", 0),
        ("az webapp config appsettings set -n a -g b --settings A=1", "change", 0),
        ("az webapp config show -n a -g b", "observe", 0),
        ("az acr import -n a --source r.io/a:1 --image a:1", "change", 0),
        ("az deployment group what-if -g b", "observe", 0),
        ("az deployment group create -g b", "deploy", 0),
        ("aws s3 sync . s3://site --dryrun", "observe", 0),
    ],
)
def test_a_cloud_command_that_sets_an_image_deploys(actions, script, verb, images):
    assert [(touch.verb, len(touch.images)) for touch in actions(script).touches] == [(verb, images)]


@pytest.mark.parametrize("replacement", ["r.io/a:$TAG", "r.io/a:${TAG}", "r.io/a:$(date +%s)"])
def test_sed_inserts_a_variable_into_a_manifest_in_flow_style(actions, replacement):
    manifest = "kind: Pod\nspec: {containers: [{name: a, image: IMAGE, args: [b]}]}\n"
    script = f'sed -i "s|IMAGE|{replacement}|" pod.yaml\nkubectl apply -n prod -f pod.yaml'
    [image] = actions(script, {"pod.yaml": manifest}).touches[-1].images
    assert image.trace.kind == "tag"
    assert image.trace.text.startswith("r.io/a:$")


@pytest.mark.parametrize("substitution", ["s|r.io/a@.*|r.io/a:1|", "s|image: .*|image: r.io/a@sha256:$D|"])
def test_the_pattern_of_sed_is_not_the_name_of_an_image(actions, substitution):
    script = f'kubectl get deploy a -o yaml | sed "{substitution}" | kubectl apply -n prod -f -'
    [image] = actions(script).touches[-1].images
    assert image.key == "image"
    assert "image" not in image.trace.text


@pytest.mark.parametrize(
    ("script", "effect"),
    [
        ("vercel --prod", ("deploy", "production")),
        ("vercel deploy --prebuilt --target=production", ("deploy", "production")),
        ("vercel --target staging", ("deploy", "staging")),
        ("vercel build --prod", None),
        ("vercel pull --yes --environment=production", None),
        ("vercel --token $TOKEN env pull .env", None),
    ],
)
def test_effect_and_environment_of_vercel(actions, script, effect):
    assert [(touch.verb, touch.environment) for touch in actions(script).touches] == ([effect] if effect else [])
