"""Searches for combinations of data, load, memory and event in which Valkey does better."""
