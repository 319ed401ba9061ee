"""JSON, sketches and time series, which slotmesh has built in and for which Redis needs modules."""
