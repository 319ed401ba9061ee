"""Installs programs from conda-forge in the user's cache, with micromamba."""

import os
import shutil
import subprocess

from harness.settings import conda_folder


def install(package: str) -> str | None:
    """Installs `package` ("name=version") unless it is there. Returns its folder of programs.

    Packages that are joined by "+" share one folder.
    Returns None, after printing the cause, if micromamba is missing or fails.
    """
    folder = conda_folder(package)
    programs = os.path.join(folder, "bin")
    if os.path.exists(programs):
        return programs
    micromamba = shutil.which("micromamba")
    if micromamba is None:
        print(f"{package} is not installed, because micromamba is missing")
        return None
    print(f"Installing {package} in {folder}", flush=True)
    # The folder gets its name last, so that an interrupted installation is never used.
    unfinished = f"{folder}.{os.getpid()}"
    command = [micromamba, "create", "--yes", "--quiet", "--prefix", unfinished]
    command += ["--override-channels", "--channel", "conda-forge", *package.split("+")]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, check=False)
    if done.returncode == 0 and not os.path.exists(folder):
        os.rename(unfinished, folder)
    shutil.rmtree(unfinished, ignore_errors=True)
    if not os.path.exists(programs):
        print(f"micromamba did not install {package}")
        return None
    return programs
