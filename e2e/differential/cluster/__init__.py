"""The same requests to clusters of slotmesh, Valkey and Redis, in each state of a node."""
