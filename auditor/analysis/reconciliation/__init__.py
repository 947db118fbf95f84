"""List what a ✓ must account for: images, fields, objects and migrations that production gets.

This is a deliberately simple second pass, which checks the readers. It therefore uses none of their lists of kinds or
fields, and everything counts unless `exemptions.yaml` lists it. Collectors call `objects` and `fields`, because
only they have the built and rendered objects. `containers` and `image_sources` list the commands and settings that
`shapes/migrations.yaml` lacks. `collect/resolve/reconciliation` then removes the items that a control
evaluates.
"""
