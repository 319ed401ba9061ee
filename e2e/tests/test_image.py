"""The container image under podman, in a network and with a storage that only the test sees."""

import json
import shutil
import unittest

from harness import dist, network, roots
from harness.modules import module
from harness.resp import Connection, RespError
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

# podman's state, settings and locks live in memory and vanish with the sandbox.
BOOT = r"""
mount -t proc proc /proc
policy=$(cat /etc/containers/policy.json)
for folder in /var/lib /var/tmp /run /dev/shm /etc/containers; do
  mount -t tmpfs state "$folder"
done
cd /etc/containers
echo "$policy" >policy.json
printf '[storage]\ndriver="vfs"\ngraphroot="/var/lib/pod"\nrunroot="/run/pod"\n' >storage.conf
cat >containers.conf <<END
[containers]
default_ulimits=["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=1000:1000"]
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


@slotmesh_only("slotmesh's image")
class ImageTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        roots.require("podman", "runc", "iptables")
        image = dist.built(cls, dist.IMAGE)
        network.join()
        cls.host = roots.Sandbox("/run", BOOT)
        cls.addClassCleanup(cls.host.close)
        shutil.copy(image, cls.host.path("/run"))
        cls.load, cls.start = dist.readme_commands()["The container image"]
        cls.host.run(cls.load)
        # An empty file system tells a machine that runs no containers from a broken image.
        probe = cls.host.run("mkdir /run/empty; podman run --rm --rootfs /run/empty /absent",
                             check=False)
        if '"/absent"' not in probe:
            raise unittest.SkipTest(f"podman cannot run containers here: {probe}")

    def setUp(self):
        self.addCleanup(self.host.run, "podman rm --all --force --volumes --time 0")

    def podman(self, words, check=True):
        # Without systemd, podman logs that it cannot schedule the health check.
        return self.host.run(f"podman --log-level fatal {words}", check=check)

    def await_healthy(self, name):
        wait_until(lambda: self.podman(f"healthcheck run {name}") == "", 20, "healthy", pause=0.2)

    def address(self, name):
        return json.loads(self.podman(f"inspect {name}"))[0]["NetworkSettings"]["IPAddress"]

    def test_the_readme_starts_a_server_that_saves_when_it_stops(self):
        for count in (1, 2):
            self.host.run(self.start)
            name = self.podman("ps --quiet")
            self.await_healthy(name)
            with Connection(6379) as node:
                self.assertEqual(node.call("INCR", "starts"), count)
            process = self.podman(f"top {name} pid,user,comm").splitlines()[1]
            self.assertEqual(process.split(), ["1", "slotmesh", "slotmesh-node"])
            self.podman(f"stop --time 60 {name}")
            self.assertEqual(self.podman(f"wait {name}"), "0")

    def test_arguments_and_the_health_check(self):
        self.podman("run -d --name one --read-only slotmesh --port 7777 --requirepass secret")
        self.await_healthy("one")
        with Connection(7777, self.address("one")) as node:
            self.assertRaisesRegex(RespError, "NOAUTH", node.call, "PING")
        self.podman("kill --signal STOP one")
        self.assertEqual(self.podman("healthcheck run one", check=False), "unhealthy")

    def test_a_configuration_file_keeps_protected_mode(self):
        self.host.run("echo 'port 7778' >/run/my.conf")
        self.podman("run -d --name one -v /run/my.conf:/etc/my.conf slotmesh /etc/my.conf")
        self.await_healthy("one")
        with Connection(7778, self.address("one")) as node:
            self.assertRaisesRegex(RespError, "DENIED", node.call, "PING")

    def test_a_mounted_module_gets_a_cxx_runtime(self) -> None:
        shutil.copy(module("tally1"), self.host.path("/run"))
        self.podman("run -d --name one -v /run/tally1.so:/t.so slotmesh --loadmodule /t.so")
        self.await_healthy("one")
        with Connection(6379, self.address("one")) as node:
            self.assertEqual(node.call("tally1.make", 10), 10)

    def test_a_member_without_a_secret_or_an_address_refuses_to_start(self):
        for network_name, advice in (("podman", "cluster-secret"), ("none", "ANNOUNCE_IP")):
            words = f"run --network {network_name} -e SLOTMESH_CLUSTER=yes slotmesh"
            self.assertIn(advice, self.podman(words, check=False))

    def test_three_containers_form_a_cluster(self):
        names = ("one", "two", "three")
        for name in names:
            self.podman(f"run -d --name {name} -e SLOTMESH_CLUSTER=yes -e SLOTMESH_PORT=7000 "
                        "-e SLOTMESH_SECRET=of-a-test -e 'SLOTMESH_PASSWORD=two words' "
                        "-e 'SLOTMESH_SEEDS=127.0.0.1:7001 127.0.0.1:7002' slotmesh")
        for name in names:
            self.await_healthy(name)
        addresses = [self.address(name) for name in names]
        self.podman(f"exec one slotmesh create {' '.join(f'{a}:7000' for a in addresses)}")
        with Connection(7000, addresses[0]) as node:
            node.call("AUTH", "two words")
            self.assertIn(b"cluster_state:ok", node.call("CLUSTER", "INFO"))
            owners = {owner[0].decode() for _, _, owner in node.call("CLUSTER", "SLOTS")}
        self.assertEqual(owners, set(addresses))
