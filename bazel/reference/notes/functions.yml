commands:
  FUNCTION LOAD:
    - >-
      Of concurrent loads in a cluster, the first wins, or the last with `REPLACE`. A node refuses a
      client's repetition of a change if the libraries have changed again meanwhile, or if it has
      restarted. A second such request to one node is a new change, and so is every request on the
      single port. That port waits up to 1 s for all nodes.
    - >-
      A member deletes the file of a replaced library after it has run for ten more minutes without
      a restart. All its libraries take at most 128 MiB.
  SCRIPT LOAD:
    - >-
      A cluster shares up to 10,000 scripts of 1 MiB each, and 64 MiB in all. Further scripts stay
      on their node. The reply waits up to 500 ms for the other nodes.
  EVAL:
    - >-
      Lua garbage above 16 MiB is collected right after the script.
    - >-
      `TIME` stands still in a script or function until it has run for `busy-reply-threshold`, and
      for at most 5 s. Keys never expire during a script.
