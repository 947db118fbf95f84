"""An Application of Argo CD."""

APPLICATION = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: %s}\nspec: {%s, destination: {namespace: shop}}\n"
