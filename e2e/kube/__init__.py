"""A Kubernetes cluster for tests, and the means to test slotmesh on it."""
