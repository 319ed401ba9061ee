"""JSON and the sketches, which slotmesh has built in and for which Redis needs modules."""
