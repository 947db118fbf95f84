"""Checks whether Argo CD and Flux run what was reviewed.

Argo CD often runs in another cluster than its workloads, so `collecting` starts after all clusters were read.

1. `running` joins each delivery with its workloads. `unread` reports the deliveries that may be missing.
2. `written` reads the deliveries in the files, `comparison` finds the one for each running object, and `fields` compares both.
3. `production` selects the objects that production depends on.
4. `argo_status` and `flux_status` read what a delivery has applied, and `commits` finds these commits in Git. `releases`
   decides whether a pending release explains a difference.
5. `differences` yields how deliveries differ from Git, `contents` how their workloads do, and `editors` who can change them.
6. `pod_sources` finds where each running container comes from, `git_images` compares it with Git, `image_history` finds
   it in merged commits, and `containers` yields both results. `collect/clusters/container_states.py` decides the state.
"""
