# gsutil for Google Cloud Storage
programs: [gsutil]
key_platform: gcp
hook: clouds.client.record_command
traits: [general_client, named_actions, verbs]
examples:
  gsutil rsync -r dist gs://shop: {effect: change}
  gsutil cp gs://shop/data.json .: {effect: observe}
