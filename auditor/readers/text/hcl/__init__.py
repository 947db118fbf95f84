"""Parse HCL, the language of Terraform, into a tree with positions: `parse.parse(bytes) -> Body`. Expressions are not
evaluated.

Available parsers lose line numbers, overflow on nested input, or need quadratic time. This one is linear, with limits
on size and depth. It follows the HCL native syntax specification, version 2.
"""
