"""`e2e/bench --sweep`: CPU time a request of every command, beside Valkey and Redis."""
