"""How e2e/run selects and orders the test classes, and shares the machine among them."""
