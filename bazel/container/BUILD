# The container in which other systems than Debian build slotmesh. Bazel builds nothing here.

exports_files(["engine.sh"])
