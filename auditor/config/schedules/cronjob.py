"""Generate a Kubernetes CronJob."""

from auditor.config.schedules import REGION, ROLE, TODO, Setup, cron_expression

PATH = "audit-cronjob.yaml"
PLACES = ("s3", "gs", "az", "folder")
_ACCESS = "that can read and write the bucket"
_ANNOTATIONS = {
    "s3": f"eks.amazonaws.com/role-arn: {ROLE}  {TODO} a role {_ACCESS}",
    "gs": f"iam.gke.io/gcp-service-account: auditor@my-project.iam.gserviceaccount.com  {TODO} a service account {_ACCESS}",
    "az": f"azure.workload.identity/client-id: 00000000-0000-0000-0000-000000000000  {TODO} an identity {_ACCESS}",
}
"""Cloud -> annotation that gives the ServiceAccount access to the bucket."""
_VARIABLES = {
    "s3": f"AWS_REGION, value: {REGION}}}  {TODO} the region of the bucket",
    "az": f"AZURE_STORAGE_ACCOUNT, value: auditor}}  {TODO} the storage account of the container",
    "folder": "AUDITOR_STORE, value: /runs/store}",
}
_VOLUME_CLAIM = """\
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: auditor, namespace: auditor}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 10Gi}}
"""
_CREDENTIAL_HELPER = '!f() { echo username=x-access-token; echo "password=$GITHUB_TOKEN"; }; f'
"""Git credential helper, so that no command and no URL contains the token."""


def text(setup: Setup) -> str:
    """Return the CronJob and the objects that it requires. The job clones the repository of `auditor.yaml`, so that it
    evaluates reviewed files. It accesses the cluster only if the cluster is a source."""
    cloud = setup.cloud
    uses_volume = cloud == "folder"
    annotations = f"  annotations:\n    {_ANNOTATIONS[cloud]}\n" if cloud in _ANNOTATIONS else ""
    label = '{labels: {azure.workload.identity/use: "true"}}' if cloud == "az" else "{}"
    variable = f"\n                - {{name: {_VARIABLES[cloud]}" if cloud in _VARIABLES else ""
    variable += "".join(
        f"\n                - {{name: {name}, value: {url}}}" for name, url in setup.list_server_variables().items()
    )
    repository = setup.repository or f"https://github.com/{setup.owner}/my-app  {TODO} the repository with auditor.yaml"
    folder = "/".join(filter(None, ["repository", setup.folder]))
    page = " --format html=/runs/report.html" if uses_volume else ""
    mount = "\n                - {name: runs, mountPath: /runs}" if uses_volume else ""
    volume = "\n            - {name: runs, persistentVolumeClaim: {claimName: auditor}}" if uses_volume else ""
    reads_cluster = setup.in_cluster
    token_comment = "only the Pod of the job uses it" if reads_cluster else "the job does not access the cluster"
    permissions_hint = "# To let it read this cluster, run: auditor init --kubernetes | kubectl apply -f -\n"
    tokens = "".join(
        f"{TODO} add the key {name} to the secret `auditor`, to read gocdnext\n" for name in setup.gocdnext_tokens
    )
    return f"""\
# Audits a repository on a schedule, and saves each run in {"a volume" if uses_volume else setup.place}.
# Optional keys of the secret `auditor`: GITHUB_TOKEN, to clone the repository and to read GitHub, and AUDITOR_NOTIFY_URL.
{tokens}{permissions_hint if reads_cluster else ""}apiVersion: v1
kind: Namespace
metadata:
  name: auditor
  labels: {{pod-security.kubernetes.io/enforce: restricted}}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: auditor
  namespace: auditor
{annotations}automountServiceAccountToken: false  # {token_comment}
{_VOLUME_CLAIM if uses_volume else ""}---
apiVersion: batch/v1
kind: CronJob
metadata: {{name: auditor, namespace: auditor}}
spec:
  schedule: "{cron_expression(setup.every)}"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  jobTemplate:
    spec:
      backoffLimit: 0  # a failed control fails again
      activeDeadlineSeconds: {3600 + setup.wait}
      template:
        metadata: {label}
        spec:
          serviceAccountName: auditor
          automountServiceAccountToken: {str(reads_cluster).lower()}
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile: {{type: RuntimeDefault}}
          containers:
            - name: auditor
              {setup.image_line()}
              command: [sh, -ec]
              args:
                - |
                  git clone --quiet "$REPOSITORY" repository
                  cd {folder}
                  exec auditor audit --format text{page}
              workingDir: /work
              env:
                - name: REPOSITORY
                  value: {repository}{variable}
                - {{name: HOME, value: /work}}
                - {{name: GIT_CONFIG_COUNT, value: "1"}}
                - {{name: GIT_CONFIG_KEY_0, value: credential.helper}}
                - {{name: GIT_CONFIG_VALUE_0, value: '{_CREDENTIAL_HELPER}'}}
              envFrom:
                - secretRef: {{name: auditor, optional: true}}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {{drop: [ALL]}}
              resources:
                requests: {{cpu: 500m, memory: 512Mi}}
                limits: {{memory: 2Gi}}
              volumeMounts:
                - {{name: work, mountPath: /work}}
                - {{name: tmp, mountPath: /tmp}}{mount}
          volumes:
            - {{name: work, emptyDir: {{}}}}
            - {{name: tmp, emptyDir: {{}}}}{volume}
"""
