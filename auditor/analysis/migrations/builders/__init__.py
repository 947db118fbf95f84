"""Read migrations in JavaScript, TypeScript, C#, PHP and Elixir without running them.

`syntax` converts each language to the same expressions. `calls` follows the forward function and looks up each call in
`frameworks.yaml`. `operations` converts the calls to actions. Code that is not in the table makes a migration unknown.
"""
