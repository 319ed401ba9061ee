"""What the files of ./package carry besides the programs: the manual, and records for scanners."""

import email
import filecmp
import os
import re
import shutil
import urllib.parse
from pathlib import Path

from harness import EMPTY_ENV, dist, roots
from harness.fake_aws import FakeAws
from harness.process import run
from harness.s3 import ACCESS_KEY, SECRET_KEY
from harness.settings import ROOT
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.tls import DAY, issue_certificate
from kube import image

DOCUMENTS = "share/doc/slotmesh"
GCC_RUNTIME = {"libstdc++.so.6", "libgcc_s.so.1", "libatomic.so.1"}
# The archive is tested with Red Hat's path.
CA_BUNDLES = {"image": "etc/ssl/certs/ca-certificates.crt",
              "archive": "etc/pki/tls/certs/ca-bundle.crt"}


@slotmesh_only("slotmesh's packages")
@expand_cases
class PackageContentsTest(E2eTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.image = image.unpack(dist.built(cls, dist.IMAGE), Path(cls.folder, "image")).root

    def prefix(self, kind: str) -> Path:
        if kind == "image":
            return self.image / "usr"
        if kind == "deb":
            run(["dpkg-deb", "--extract", dist.built(self, dist.DEB), self.folder])
            return Path(self.folder, "usr")
        run(["tar", "xf", dist.built(self, dist.ARCHIVE), "-C", self.folder])
        return Path(dist.find(self.folder, "slotmesh-*"))

    @cases("archive", "deb", "image")
    def test_the_manual_the_alerts_and_the_dashboard_are_in_the(self, kind: str) -> None:
        documents = self.prefix(kind) / DOCUMENTS
        for name in ("README.md", "docs/operating/outages.md", "admin/monitoring/alerts.yml",
                     "admin/monitoring/dashboard.json", "admin/kubernetes/chart/Chart.yaml"):
            self.assertTrue(filecmp.cmp(documents / name, Path(ROOT, name), shallow=False), name)
        for page in documents.rglob("*.md"):
            for link in re.findall(r"\]\((?!https?:)([^)#\s]+)[#)]", page.read_text("utf-8")):
                target = (page.parent / link).resolve()
                self.assertTrue(target.exists() and documents.resolve() in target.parents,
                                f"{page} links to {link}")

    @cases("archive", "deb", "image")
    def test_the_compilers_runtime_and_its_notice_are_in_the(self, kind: str) -> None:
        def versions(library: str | Path) -> set[str]:
            listing = run(["readelf", "--version-info", library])
            return set(re.findall(r"Name: ((?:GLIBCXX|CXXABI|GCC)_\S+)", listing))

        prefix = self.prefix(kind)
        for name in ("libstdc++.so.6", "libgcc_s.so.1"):
            ours = prefix / "lib/slotmesh" / name
            # A module may use any version that the compiler's library has.
            compilers = run(["gcc", f"-print-file-name={name}"]).strip()
            self.assertEqual(versions(ours), versions(compilers))
            self.assertNotRegex(run(["readelf", "--sections", ours]), r"\.debug_|\.symtab")
        licenses = prefix / DOCUMENTS / "licenses"
        self.assertIn("GCC RUNTIME LIBRARY EXCEPTION",
                      (licenses / "gcc-runtime.copyright").read_text("utf-8"))
        self.assertTrue((licenses / "common-licenses/GPL-3").is_file())
        index = (licenses / "INDEX").read_text("utf-8")
        self.assertIn(f"/gnu/gcc/gcc-{run(['gcc', '-dumpfullversion']).strip()}/", index)
        self.assertNotIn("libstdc++6", index)

    def test_the_image_has_the_public_cas_and_no_others(self) -> None:
        public = Path("/usr/share/ca-certificates/mozilla").iterdir()
        self.assertEqual(set((self.image / CA_BUNDLES["image"]).read_text().split()),
                         {word for path in public for word in path.read_text().split()})
        self.assertTrue((self.image / "var/lib/dpkg/status.d/ca-certificates").exists())

    def test_the_debian_package_names_libcurl_and_the_cas(self) -> None:
        for field, name in (("Depends", "libcurl4"), ("Recommends", "ca-certificates")):
            self.assertIn(name, run(["dpkg-deb", "--field", dist.built(self, dist.DEB), field]))

    @cases("archive", "image")
    def test_glibc_and_a_ca_bundle_suffice_for_s3_with_the(self, kind: str) -> None:
        roots.require("chroot")
        root = Path(self.path(f"root-{kind}"))
        shutil.copytree(self.image, root, ignore=shutil.ignore_patterns("usr", "ssl"))
        shutil.copytree(self.prefix(kind), root / "usr", copy_function=os.link, symlinks=True)
        certificate = issue_certificate(self.path("s3"), DAY)
        server = FakeAws(certificate, "https")
        self.addCleanup(server.close)
        # Without /proc, the loader needs to be told the program's folder.
        words = [*EMPTY_ENV, "LD_ORIGIN_PATH=/usr/bin", f"AWS_ACCESS_KEY_ID={ACCESS_KEY}",
                 f"AWS_SECRET_ACCESS_KEY={SECRET_KEY}", shutil.which("chroot"), root,
                 "/usr/bin/slotmesh", "backup", "list", "s3://bucket/shop",
                 "--s3-endpoint", server.endpoint]
        self.assertIn("install the system's CA certificates", run(words, check=False))
        (root / CA_BUNDLES[kind]).parent.mkdir(parents=True)
        shutil.copy(certificate["tls-cert-file"], root / CA_BUNDLES[kind])
        self.assertIn("has no backup", run(words, check=False))

    def test_the_image_names_its_system(self) -> None:
        for name in ("etc/os-release", "etc/debian_version"):
            self.assertEqual((self.image / name).read_bytes(), Path("/", name).read_bytes())

    def test_each_debian_file_of_the_image_has_a_record_a_licence_and_sources(self) -> None:
        names = {path.name for path in self.image.rglob("*.so*")} - GCC_RUNTIME
        names |= {"dash", "tini", "debian_version"}
        # dpkg needs half a second for each pattern with a wildcard.
        found = run(["dpkg-query", "--search", "*/lib/x86_64-linux-gnu/*.so*", "*/bin/dash",
                     "/usr/bin/tini", "/etc/debian_version"])
        rows = re.findall(r"^([^:\s]+)(?::amd64)?: /.*(?:gnu|bin|etc)/([^/\n]+)$", found, re.M)
        packages = {package for package, name in rows if name in names}
        self.assertLess({"libc6", "dash", "tini", "base-files"}, packages)
        index = (self.image / "usr" / DOCUMENTS / "licenses/INDEX").read_text("utf-8")
        fields = "-f${Package} ${Version} ${source:Package} ${source:Version}\n"
        for row in run(["dpkg-query", "--show", fields, *packages]).splitlines():
            package, version, source, source_version = row.split()
            text = (self.image / "var/lib/dpkg/status.d" / package).read_text("utf-8")
            record = email.message_from_string(text)
            self.assertEqual([record[name] for name in ("Package", "Status", "Version", "Source")],
                             [package, "install ok installed", version,
                              f"{source} ({source_version})"])
            self.assertTrue((self.image / "usr/share/doc" / package / "copyright").is_file())
            self.assertIn(f"snapshot.debian.org/package/{source}/{source_version}/",
                          urllib.parse.unquote(index))
