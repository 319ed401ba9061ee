"""Random writes and queries of search, checked against a plain scan."""
