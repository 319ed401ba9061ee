"""A seeded search for a write that a reader of the journal loses, changes or refuses."""
