"""Makes a minimal Debian system in a folder, from the apt mirror of this machine."""

from download import download
from shell import run


def make_debian_root(release: str, folder: str) -> None:
    mirror = run("apt-get", "indextargets", "--format=$(REPO_URI)", "Label: Debian").split()[0]
    download(f"Debian {release}", "debootstrap", "--variant=minbase", release, folder, mirror)
