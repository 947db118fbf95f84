# The registries of clouds. Keep each list sorted.

# Options with a value of the commands that tag or copy an image.
options:
  - --image
  - --image-manifest
  - --image-tag
  - --name
  - --project
  - --repository-name
  - --source
  - -n
  - -t
