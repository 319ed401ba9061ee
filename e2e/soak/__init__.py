"""The parts of tests/test_soak.py, which runs all features at once under constant changes."""
