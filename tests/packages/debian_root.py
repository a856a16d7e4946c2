"""Makes a minimal Debian system in a folder, from the apt mirror of this machine."""

from download import download
from shell import run


def mirror_of(label: str) -> str:
    return run("apt-get", "indextargets", "--format=$(REPO_URI)", f"Label: {label}").split()[0]


def make_debian_root(release: str, folder: str) -> None:
    download(f"Debian {release}", "debootstrap", "--variant=minbase", release, folder, mirror_of("Debian"))


def add_security_updates(release: str, folder: str) -> None:
    """An installed Debian has this source, and Debian 12 has Clang 22 only there."""
    with open(f"{folder}/etc/apt/sources.list", "a") as sources:
        sources.write(f"deb {mirror_of('Debian-Security')} {release}-security main\n")
