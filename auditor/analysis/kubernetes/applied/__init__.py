"""What Argo CD and Flux apply.

`sources` and `expansion` read the objects, `repositories` compares addresses, and `environments` evaluates names.
There is no single walk from the roots, because discovery runs before kustomizations are built and the scope is known.
Each user in `collectors` follows the sources itself, and adds what its folders show about the environment:

- Charts (`helm/deployments`): adds helmfiles, Terraform and commands. The address of a GitRepository is not compared.
- Manifests (`kubernetes/manifests/delivery`): adds the scope, the revision and the environment of the applying object.
- Namespaces (`kubernetes/production_folders.py`): compares no addresses.
- Branches (`kubernetes/gitops`): shares the sources and parameters of Argo CD, and `repositories`. It reads the objects
  of Flux and determines the environment itself.
"""
