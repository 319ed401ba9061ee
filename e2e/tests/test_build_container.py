"""What ./up, ./test and ./package ask of a container engine. test_platforms.py uses a real one."""

import glob
import shutil
import tempfile
import unittest
from pathlib import Path

from harness.process import attempt
from harness.settings import ROOT

FILES = ("up", "test", "package", "bazel/binaries.sh", "bazel/install_*",
         "bazel/*packages.txt", "bazel/*/packages.txt", "e2e/*packages.txt")
# PATH has only these, so that no test reaches an engine of this machine.
TOOLS = "cat cksum cut dirname grep mkdir readlink rm sed tar uname".split()
ENGINE = """#!/bin/bash
echo "${0##*/} $*" >>"$STATE/calls"
case $1 in
  ps) [[ ${0##*/} != "$STOPPED" ]] || { echo "no daemon" >&2; exit 1; } ;;
  image) if [[ $* == *debian:12 ]]; then echo hub/library/debian:12; else cat "$STATE/label"; fi ;;
  build) label=${*: -2:1}; echo "${label#*=}" >"$STATE/label" ;;
  container) echo "$RUNNING" ;;
  run) exit 7 ;;
esac
"""


class EngineTest(unittest.TestCase):
    def setUp(self):
        self.state = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.root = self.state / "a checkout"
        shutil.copytree(f"{ROOT}/bazel/container", self.root / "bazel/container")
        for pattern in FILES:
            for name in glob.glob(pattern, root_dir=ROOT):
                (self.root / name).parent.mkdir(exist_ok=True)
                shutil.copy(Path(ROOT, name), self.root / name)
        for tool in TOOLS:
            (self.state / tool).symlink_to(shutil.which(tool))
        script = self.root / "bazel/container/is_needed"
        script.write_text(script.read_text().replace("/etc", str(self.state)))

    def install(self, *engines):
        for engine in engines:
            (self.state / engine).write_text(ENGINE)
            (self.state / engine).chmod(0o755)

    def shell(self, script, **variables):
        (self.state / "calls").write_text("")
        environment = {"PATH": str(self.state), "STATE": str(self.state), **variables}
        return attempt("/bin/sh", "-c", f'cd "$0"; {script}', self.root, environment=environment)

    def calls(self, start):
        lines = (self.state / "calls").read_text().splitlines()
        return [line for line in lines if line.startswith(start)]

    def assert_refuses(self, script, reason, **variables):
        code, output = self.shell(script, **variables)
        self.assertIn(reason, output)
        self.assertEqual((code, self.calls(("docker run", "docker build"))), (1, []))

    def test_podman_gets_the_registry_of_the_images(self):
        self.install("podman", "docker")
        for engine, registry in (("podman", "hub/"), ("docker", "")):
            (self.state / "label").unlink(missing_ok=True)
            self.shell("bazel/container/run build true", SLOTMESH_CONTAINER=engine)
            self.assertIn(f" REGISTRY={registry} ", self.calls(f"{engine} build")[0])

    def test_only_debian_12_and_13_build_without_a_container(self):
        for system, version, setting, needed in (
            ("debian", 12, "", False), ("debian", 13, "", False), ("debian", 11, "", True),
            ("ubuntu", 24.04, "", True), ("freebsd", 13, "", True),
            ("debian", 12, "docker", True), ("ubuntu", 24.04, "no", False),
        ):
            (self.state / "os-release").write_text(f'ID={system}\nVERSION_ID="{version}"\n')
            code, _ = self.shell("bazel/container/is_needed", SLOTMESH_CONTAINER=setting)
            self.assertEqual(code == 0, needed, (system, version, setting))

    def test_without_an_engine_the_scripts_say_what_is_needed_and_still_give_help(self):
        for script in ("./up", "./test", "./package"):
            self.assert_refuses(script, "need Podman or Docker.\n  podman is not installed")
            self.assertEqual(self.shell(f"{script} --help")[0], 0)
        self.assertEqual(self.shell("./up --down")[0], 0)
        self.assertEqual(self.shell("./test --stage absent")[0], 2)

    def test_a_client_without_a_daemon_shows_its_error(self):
        self.install("docker")
        self.assert_refuses("./up", "`docker ps` fails: no daemon", STOPPED="docker")

    def test_the_first_engine_that_works_is_used_unless_one_is_named(self):
        self.install("podman", "docker")
        for variables, engine in (({}, "podman"), ({"STOPPED": "podman"}, "docker"),
                                  ({"SLOTMESH_CONTAINER": "docker"}, "docker")):
            self.assertEqual(self.shell("./up", **variables)[0], 7)
            (call,) = self.calls(f"{engine} run")
            self.assertNotIn("SLOTMESH_CONTAINER", call)
        self.assert_refuses("./up", "must be podman, docker or no", SLOTMESH_CONTAINER="yes")

    def test_the_command_keeps_its_arguments_folder_settings_and_exit_code(self):
        self.install("docker")
        for words, image in (("test --summary a.json", "test"), ("package deb", "build")):
            self.assertEqual(self.shell(f"cd e2e; ../{words}", SLOTMESH_SIM_SEEDS="1")[0], 7)
            (call,) = self.calls("docker run")
            self.assertIn(f"{self.root}/e2e localhost/slotmesh-{image} {self.root}/{words}", call)
            self.assertIn("--env SLOTMESH_SIM_SEEDS ", call)

    def test_only_a_change_of_its_inputs_builds_the_image_again(self):
        self.install("docker")
        for change, builds in ((":", 1), (":", 0), ("echo jq >>bazel/packages.txt", 1),
                               ("echo >>bazel/install_toolchain", 1)):
            self.shell(f"{change}; ./up")
            self.assertEqual(len(self.calls("docker build")), builds)

    def test_a_result_that_would_vanish_with_the_container_is_refused(self):
        self.install("docker")
        for script in ("./test --summary /tmp/a", "./package --output=../a", "cd ..; a*/test"):
            self.assert_refuses(script, "The container sees only")

    def test_a_checkout_runs_one_build_at_a_time(self):
        self.install("docker")
        self.assert_refuses("./test", "docker stop slotmesh-build-", RUNNING="true")
