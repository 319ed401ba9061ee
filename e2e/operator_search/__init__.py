"""A seeded search over what operators do to a cluster that has faults. See sequence.py."""
