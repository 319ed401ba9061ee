commands:
  JSON.GET:
    - >-
      Paths have the functions `length`, `count`, `value`, `match` and `search`. `=~` takes RE2's
      syntax, in which `\w` and `\d` match only ASCII.
    - >-
      Unlike in Redis, an invalid path is always an error, and an index before an array's start
      selects nothing. Syntax errors have other texts.
    - >-
      Where Redis contradicts RFC 9535, filters follow Redis. Two absent values are not equal,
      `false` is less than `true`, and `<=` never holds between arrays or objects.
  JSON.SET:
    - >-
      In all JSON commands, an error at one match changes no other match, and a value that is
      selected twice changes once. Deleting a member keeps the order of the others.
    - >-
      Floats keep all 64 bits, unless `FPHA` rounds them. `FORMAT BSON` is refused.
    - >-
      A change copies at most 1 KiB around its place. Inserting into an array also shifts the later
      elements, and `JSON.STRAPPEND` copies its string.
