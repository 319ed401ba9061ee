"""The sweep's workloads, in one module for each family. See benchmark/sweep/workload.py."""

from benchmark.sweep.tables import (
    arrays,
    bitmaps,
    documents,
    geo,
    hashes,
    hyperloglogs,
    keys,
    lists,
    scripts,
    server,
    sets,
    sketches,
    sorted_sets,
    streams,
    strings,
    vector_sets,
)

WORKLOADS = [
    *strings.WORKLOADS,
    *bitmaps.WORKLOADS,
    *hyperloglogs.WORKLOADS,
    *hashes.WORKLOADS,
    *lists.WORKLOADS,
    *sets.WORKLOADS,
    *sorted_sets.WORKLOADS,
    *geo.WORKLOADS,
    *streams.WORKLOADS,
    *arrays.WORKLOADS,
    *vector_sets.WORKLOADS,
    *documents.WORKLOADS,
    *sketches.WORKLOADS,
    *keys.WORKLOADS,
    *scripts.WORKLOADS,
    *server.WORKLOADS,
]
