"""Real builds beyond this machine's system: on Debian 13, in the build container, and for arm64.

Each class downloads Debian's packages, and GCC from conda-forge. A build without a cache takes up
to 22 CPU minutes, and much longer if the compiler for arm64 runs under emulation.
"""

import platform
import shutil
import struct
import unittest
import urllib.request

from harness import dist, ends, network, podman, roots
from harness.installed import write_file
from harness.process import run
from harness.resp import Connection
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

BUILD_SECONDS = 3 * 3600
# A machine may need CAs of its own to reach conda-forge.
LOCAL_CAS = "/usr/local/share/ca-certificates"


def copy_sources(sandbox, folder):
    """Gives the user 1000 a checkout in which nothing is built."""
    outputs = shutil.ignore_patterns(".git", "bazel-*", "dist", "node_modules", "__pycache__")
    shutil.copytree(ROOT, sandbox.path(folder), symlinks=True, ignore=outputs)
    sandbox.run(f"chown -R 1000:1000 {folder}")


def micromamba() -> str:
    """The path of this machine's program. Skips the test if it is missing."""
    path = shutil.which("micromamba")
    if not path:
        raise unittest.SkipTest("GCC comes from conda-forge, and micromamba is missing")
    return path


def call(*words):
    """Sends a command as a cluster client, and returns the reply as text."""
    return run(["redis-cli", "-c", "-p", 7000, *words]).strip()


def path_setting(output):
    """The command with which the output of ./up or of bazel/install_toolchain ends."""
    return output.rpartition(": ")[2]


class _Platform(E2eTest):
    def check_cluster(self, shell):
        """Uses the cluster on port 7000. `shell` runs a script with slotmesh in its PATH."""
        for number, key in enumerate("abc"):  # Each key is on another shard.
            document = f'{{"text": "running {key}{key}", "v": [{number}, 0, 0, 0]}}'
            self.assertEqual(call("JSON.SET", key, "$", document), "OK")
        schema = "$.text AS text TEXT $.v AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2"
        self.assertEqual(call(*f"FT.CREATE index ON JSON SCHEMA {schema}".split()), "OK")
        wait_until(lambda: call("FT.SEARCH", "index", "run", "LIMIT", 0, 0) == "3", 30, "an index")

        shell("slotmesh reshard --from 7001 --to 7000 --slots 5000 --yes")
        with Connection(7000) as node:
            self.assertEqual(node.call("JSON.GET", "c", "$.v[0]"), b"[2]")
            nearest = node.call("FT.SEARCH", "index", "*=>[KNN 1 @v $q]", "NOCONTENT", "PARAMS", 2,
                                "q", struct.pack("<4f", 1.9, 0, 0, 0), "DIALECT", 2)
            self.assertEqual(nearest, [1, b"c"])

        script = "return cjson.decode(redis.call('JSON.GET', KEYS[1])).text"
        self.assertEqual(call("EVAL", script, 1, "a"), "running aa")
        # An error unwinds through both LuaJIT and C++, in a way that depends on the platform.
        self.assertIn("WRONGTYPE", call("EVAL", "return redis.call('INCR', KEYS[1])", 1, "a"))
        self.assertEqual(run(["redis-cli", "-p", 27000, "mset", "a", 1, "b", 2]), "OK\n")
        with urllib.request.urlopen("http://127.0.0.1:37000/metrics", timeout=30) as page:
            self.assertIn(b"slotmesh_", page.read())

    def check_stopped(self, output):
        self.assertIn("Stopped 6 nodes", output)
        self.assertRaises(ConnectionRefusedError, Connection, 7000)


@slotmesh_only("slotmesh's build")
class Debian13BuildTest(_Platform):
    def test_up_builds_and_starts_a_cluster(self):
        root = roots.start(roots.image(13), self.path("root"), keep_builds=True)
        self.addCleanup(root.close)
        self.addCleanup(ends.scan_folder, root.path(f"{roots.HOME}/.local"))
        copy_sources(root, f"{roots.HOME}/slotmesh")
        self.assertIn("Run as root: apt-get", root.run("slotmesh/up", "user", check=False))
        shutil.copy(micromamba(), root.path("/usr/local/bin"))
        shutil.copytree(LOCAL_CAS, root.path(LOCAL_CAS))
        root.run("cd slotmesh; bazel/install_packages bazel/packages.txt <(echo ca-certificates)",
                 timeout=BUILD_SECONDS)
        self.assertIn("slotmesh needs GCC", root.run("slotmesh/up", "user", check=False))
        tools = root.run("slotmesh/bazel/install_toolchain tools gcc", "user", timeout=600)

        network.join()
        # Bazel remembers the compiler that the refused build has found.
        script = f"{path_setting(tools)}; cd slotmesh; bazel clean --expunge; ./up"
        output = root.run(script, "user", timeout=BUILD_SECONDS)
        self.check_cluster(lambda script: root.run(f"{path_setting(output)}; {script}", "user"))
        self.check_stopped(root.run("slotmesh/up --down", "user"))


@slotmesh_only("slotmesh's build")
class Arm64Test(_Platform):
    def test_the_archive_installs_and_runs_under_qemu(self):
        if platform.machine() != "x86_64":
            raise unittest.SkipTest("bazel/arm64 needs an x86-64 machine")
        micromamba()
        root = roots.start_arm64(self.path("root"))
        self.addCleanup(root.close)
        self.addCleanup(ends.scan_folder, root.path(f"{roots.HOME}/.local"))
        self.assertEqual(root.run("uname -m"), "aarch64")
        run([f"{ROOT}/bazel/arm64", "package", "archive"], timeout=BUILD_SECONDS)
        shutil.copy(dist.find(f"{ROOT}/dist/arm64", "*-aarch64.tar.gz"), root.path(roots.HOME))

        network.join()
        root.run("tar xf slotmesh-*.tar.gz; slotmesh-*/install.sh; rm -r slotmesh-*")
        root.run("slotmesh dev up --replicas 1")
        self.check_cluster(root.run)
        self.check_stopped(root.run("slotmesh dev down"))


# The host claims to be Fedora. Local images replace those that a registry would supply.
# Bazel's cache outlasts the test.
FOREIGN_HOST = """
echo ID=fedora >os-release
mount --bind os-release /etc/os-release
podman import --change ENV=PATH=/usr/local/bin:/usr/sbin:/usr/bin "$debian" debian:12
install -D "$micromamba" mamba/bin/micromamba
tar -c -C mamba bin | podman import - mambaorg/micromamba:2

home=$(podman volume inspect --format '{{.Mountpoint}}' "$(podman volume create slotmesh-home-0)")
mkdir -p "$debian.builds" "$home/.cache/slotmesh-bazel"
mount --bind "$debian.builds" "$home/.cache/slotmesh-bazel"
"""
# Only the build of an image reaches Debian's mirror and conda-forge.
PODMAN = f"""#!/bin/sh
[ "$1" = build ] || exec /usr/bin/podman "$@"
exec nsenter --net=/proc/1/ns/net /usr/bin/podman "$@" --network=host --pull=never \\
  --volume {LOCAL_CAS}:{LOCAL_CAS}:ro
"""


@slotmesh_only("slotmesh's build")
class BuildContainerTest(_Platform):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        debian = roots.image(12)
        cls.host = podman.start(cls, "overlay")
        copy_sources(cls.host, "/run/slotmesh")
        cls.host.run(f"debian={debian} micromamba={micromamba()}; {FOREIGN_HOST}")
        cls.host.run("mkdir bin; install /dev/null bin/podman")
        write_file(cls.host.path("/run/bin/podman"), PODMAN)

    def shell(self, script):
        return self.host.run(f"PATH=/run/bin:/usr/sbin:/usr/bin; cd slotmesh; {script}",
                             timeout=BUILD_SECONDS)

    def test_the_account_has_the_lasting_home_and_may_install_packages(self):
        account = self.shell("bazel/container/run build sudo getent passwd 1000")
        self.assertIn(":/var/lib/builder:", account.splitlines()[-1])

    def test_the_account_compiles_and_runs_a_program_of_cxx_23(self) -> None:
        source = '#include <print>\nint main() { std::println("GCC {}", __GNUC__); }\n'
        write_file(self.host.path("/run/slotmesh/a.cc"), source)
        output = self.shell("bazel/container/run build sh -c 'g++ -std=c++23 a.cc && ./a.out'")
        self.assertEqual(output.splitlines()[-1], "GCC 16")

    def test_linux_runs_the_programs_itself(self):
        self.addCleanup(ends.scan_folder, self.host.path("/run/.local"))
        self.addCleanup(self.shell, "./up --down")
        output = self.shell("./up")
        self.assertEqual(self.shell("podman ps --all --quiet"), "")
        self.assertEqual(self.shell("stat -c %u bazel-bin dist/container/*.gz"), "1000\n1000")
        self.check_cluster(lambda script: self.shell(f"{path_setting(output)}; {script}"))
        self.check_stopped(self.shell("./up --down"))

    def test_another_system_gets_a_cluster_in_a_container(self):
        # An empty library keeps the server from starting on the host.
        self.host.run("touch bin/libluajit-5.1.so.2")
        up = "LD_LIBRARY_PATH=/run/bin ./up"
        self.addCleanup(self.shell, f"{up} --down")
        output = self.shell(up)
        self.assertIn("the cluster runs in a container", output)
        self.check_cluster(lambda script: self.shell(f"{path_setting(output)}; {script}"))
        library = "#!lua name=a\nredis.register_function('seven', function() return 7 end)"
        write_file(self.host.path("/run/slotmesh/docs/a.lua"), library)
        self.shell(f"{path_setting(output)}; cd docs; slotmesh functions load a.lua")
        self.assertEqual(call("FCALL", "seven", 0), "7")
        self.assertRaises(ConnectionRefusedError, Connection, 7000, network.SWITCH)
        self.check_stopped(self.shell(f"{up} --down"))
        self.assertEqual(self.shell("podman ps --quiet"), "")

        self.assertNotRegex(self.shell(up), "Building the image|first build")
        self.assertEqual(call("JSON.GET", "c", "$.v[0]"), "[2]")
