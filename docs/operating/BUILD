# Pages that unit tests read.
exports_files(["outages.md"])
