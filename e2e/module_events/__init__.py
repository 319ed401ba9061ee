"""Compares the events that a module gets from slotmesh, Valkey and Redis."""
