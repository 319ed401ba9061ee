"""What the files of ./package carry besides the programs: the manual, and records for scanners."""

import email
import filecmp
import re
import urllib.parse
from pathlib import Path

from harness import dist
from harness.process import run
from harness.settings import ROOT
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from kube import image

DOCUMENTS = "share/doc/slotmesh"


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

    def test_the_image_names_its_system(self) -> None:
        for name in ("etc/os-release", "etc/debian_version"):
            self.assertEqual((self.image / name).read_bytes(), Path("/", name).read_bytes())

    def test_each_debian_file_of_the_image_has_a_record_a_licence_and_sources(self) -> None:
        names = {path.name for path in self.image.rglob("*.so*")}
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
