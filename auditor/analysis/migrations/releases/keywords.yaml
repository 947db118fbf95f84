# Words of programming languages that are also common names of tables and columns. Keep each list sorted.

# Keywords by the extension of a file, separated by blanks. Add a keyword that a name or a bracket follows.
keywords:
  cs: case class event interface internal namespace override partial private protected public record return static
  go: case func import interface map package range return type
  java: case class default final import interface package private protected public record return static
  js: async case class default export from function import new return static
  kt: class data import interface internal object open override package private public return
  php: case class final function interface namespace new private protected public return static
  py: async case class from global import return
  rb: case class module return
  rs: async match mod return static type
  ts: async case class default export from function import interface namespace new private protected public readonly return static type

# Extensions with the keywords of another one.
same_language:
  cjs: js
  jsx: js
  kts: kt
  mjs: js
  svelte: ts
  tsx: ts
  vue: ts
