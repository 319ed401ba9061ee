"""The conda-forge packages of the test cluster. e2e/install_kubernetes installs them."""

import os
import unittest

from harness.settings import conda_folder

SERVER = "kubernetes-server=1.34.3"
CLIENT = "kubernetes-client=1.34.3"
ETCD = "etcd=3.4.16"
HELM = "kubernetes-helm=4.2.0"
PACKAGES = (SERVER, CLIENT, ETCD, HELM)


def folder(package: str) -> str:
    """The folder of a package's programs. Skips the test if the package is missing."""
    path = os.path.join(conda_folder(package), "bin")
    if not os.path.exists(path):
        raise unittest.SkipTest(f"{package} is not installed: run e2e/install_kubernetes")
    return path
