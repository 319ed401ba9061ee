"""A seeded search for faults of a cluster, with real processes in network namespaces."""
