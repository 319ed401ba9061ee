"""How e2e/run orders the test classes and shares the machine among them."""
