"""The parts of e2e/bench --search."""
