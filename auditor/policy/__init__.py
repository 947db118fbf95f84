from auditor.deferred import defer

defer(__name__, "change_text", "deployment_text", "drift", "image_text")
