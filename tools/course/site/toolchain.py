"""Installs Emscripten from conda-forge into the user's cache, once."""

import os
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "packaging"))
from conda_forge import install_from_conda_forge

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "fencepost"
VERSION = "4.0.9"


def activate_emscripten() -> Path:
    """Puts em++ and node on the PATH, and returns Emscripten's own folder."""
    prefix = CACHE / f"emscripten-{VERSION}"
    if not (prefix / "installed").exists():
        print(f"Installing Emscripten in {prefix}", flush=True)
        install_from_conda_forge([f"emscripten={VERSION}"], prefix)
        (prefix / "installed").touch()
    os.environ["PATH"] = f"{prefix / 'bin'}:{os.environ['PATH']}"
    return prefix / f"lib/emscripten-{VERSION}"
