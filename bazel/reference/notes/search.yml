commands:
  FT.CREATE:
    - >-
      Indexing a document blocks the node for about 10 ms per megabyte of text. Under heavy writing,
      each write is indexed at once, which delays other clients more.
    - >-
      Vectors are stored as 32-bit floats. `L2` is the squared distance, and `IP` is 1 minus the dot
      product. An `M` below 4 acts as 4.
    - >-
      In a cluster, a transaction or script cannot change indexes. A member takes no indexes from an
      RDB file that you start it on, and a file from the single port has none.
  FT.SEARCH:
    - >-
      Tags and the distance between words add nothing to a score, and all words of a prefix count as
      one. Keys break ties. KNN without `SORTBY` returns the nearest first.
    - >-
      Shards answer at slightly different moments. A document that stops matching during the query
      is left out, which can shorten a page. Client tracking does not cover queries.
    - >-
      Its time in `SLOWLOG` and the statistics lasts until the reply, and includes waits for other
      shards. Its memory is not checked against `maxmemory`.
    - >-
      A `TIMEOUT` above 10 minutes counts as 10 minutes.
  FT.AGGREGATE:
    - >-
      `FIRST_VALUE` without `BY` takes the lowest key. A missing value in an expression is null.
  FT.INFO:
    - >-
      The figures about RediSearch's own structures are 0, as are `number_of_uses` and
      `dialect_stats`.
  FT.DROPINDEX:
    - >-
      `DD` needs write permission for all prefixes, and begins only if all shards answer. If a shard
      fails later, the index stays with a part of its documents, and you can repeat the command.
    - >-
      `SLOWLOG` omits a `DD` that has to wait.
  FLUSHDB:
    - >-
      In a transaction or script on the single port, it replies before the database's search indexes
      are dropped.
