"""podman in a network and with a storage that only one test class sees."""

import unittest

from harness import network, roots

# podman's state, settings and locks live in memory and vanish with the sandbox.
_BOOT = r"""
mount -t proc proc /proc
policy=$(cat /etc/containers/policy.json)
for folder in /var/lib /var/tmp /run /dev/shm /etc/containers; do
  mount -t tmpfs state "$folder"
done
cd /etc/containers
echo "$policy" >policy.json
printf '[storage]\ndriver="%s"\ngraphroot="/var/lib/pod"\nrunroot="/run/pod"\n' "$2" >storage.conf
cat >containers.conf <<END
[containers]
default_ulimits=["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=1000:1000"]
env=["AWS_EC2_METADATA_DISABLED=true"]
log_driver="k8s-file"
[network]
network_config_dir="/run/networks"
[engine]
runtime="runc"
cgroup_manager="cgroupfs"
events_logger="none"
END
exec sh -c "$1"
"""


def start(test: type[unittest.TestCase], storage_driver: str = "vfs") -> roots.Sandbox:
    """Moves this process into a new network, and returns a sandbox in which podman works.

    Only the sandbox's process 1 stays in the machine's network.
    """
    roots.require("podman", "runc", "iptables")
    host = roots.Sandbox("/run", _BOOT, storage_driver)
    test.addClassCleanup(host.close)
    network.join()
    # An empty file system tells a machine that runs no containers from a broken image.
    probe = host.run("mkdir /run/empty; podman run --rm --rootfs /run/empty /absent", check=False)
    if '"/absent"' not in probe:
        raise unittest.SkipTest(f"podman cannot run containers here: {probe}")
    return host
