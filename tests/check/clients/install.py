"""Installs one version of a client in ${XDG_CACHE_HOME:-~/.cache}/fencepost, and builds its relay.

usage: install.py CLIENT VERSION     prints the relay's command
"""

import fcntl
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "fencepost/check-clients"
POM = """<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<groupId>fencepost</groupId><artifactId>relay</artifactId><version>1</version><dependencies>
<dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>{}</version></dependency>
</dependencies></project>"""


class Unavailable(Exception):
    """A tool is missing, or a download has failed."""


def download(folder, *command):
    if subprocess.call([HERE / "../../interop/download.py", folder.name, *command], cwd=folder) != 0:
        raise Unavailable("the download has failed")


def release(version):
    return tuple(int(it) for it in version.split("."))


def python(folder, package, version, relay, interpreter=sys.executable):
    if not (folder / "lib").exists():
        download(folder, interpreter, "-m", "pip", "install", "-q", "--target", "lib", f"{package}=={version}")
    return ["env", f"PYTHONPATH={folder}/lib", interpreter, str(HERE / relay)]


def old_python():
    """Old releases of confluent-kafka have no wheels for a current Python."""
    try:
        return subprocess.check_output(["python3.8", "-c", "import sys; print(sys.executable)"], text=True).strip()
    except (OSError, subprocess.CalledProcessError) as error:
        raise Unavailable("it needs python3.8") from error


def go(folder, module, version, sources):
    for it in sources:
        shutil.copy(HERE / it, folder)
    if not (folder / "go.sum").exists():
        (folder / "go.mod").write_text(f"module relay\n\ngo 1.22\n\nrequire {module} v{version}\n")
        download(folder, "go", "get", ".")
    subprocess.run(["go", "build", "-o", "relay"], cwd=folder, check=True)
    return [str(folder / "relay")]


def node(folder, package, version, relay, node_min):
    if not shutil.which("node") or release(subprocess.check_output(["node", "-v"], text=True)[1:]) < node_min:
        raise Unavailable(f"it needs Node.js {node_min[0]}.{node_min[1]}")
    if not (folder / "package-lock.json").exists():
        download(folder, "npm", "install", "--loglevel=error", "--ignore-scripts", "--prefix", ".", f"{package}@{version}")
    return ["node", shutil.copy(HERE / relay, folder)]


def java(folder, version):
    if not (folder / "libs").exists():
        (folder / "pom.xml").write_text(POM.format(version))
        download(folder, "mvn", "-B", "dependency:copy-dependencies", "-DoutputDirectory=libs")
    built = folder / "relay.jar"  # a JVM archives only the classes of jars
    if not built.exists() or built.stat().st_mtime < (HERE / "Relay.java").stat().st_mtime:
        subprocess.run(["javac", "-cp", "libs/*", "-d", "classes", HERE / "Relay.java"], cwd=folder, check=True)
        subprocess.run(["jar", "cf", built, "-C", "classes", "."], cwd=folder, check=True)
    return ["java", "-Xmx256m", "-cp", f"{built}:{folder}/libs/*", "Relay"]


def relay_command(client, version):
    folder = CACHE / f"{client}-{version}"
    folder.mkdir(parents=True, exist_ok=True)
    interpreter = old_python() if client == "librdkafka" and release(version) < (2, 1) else sys.executable
    offsets = "sarama_offsets.go" if release(version) >= (1, 50, 2) else "sarama_old_offsets.go"
    installers = {
        "java": lambda: java(folder, version),
        "librdkafka": lambda: python(folder, "confluent-kafka", version, "librdkafka_relay.py", interpreter),
        "franz-go": lambda: go(folder, "github.com/twmb/franz-go", version, ["franz.go"]),
        "sarama": lambda: go(folder, "github.com/IBM/sarama", version, ["sarama.go", offsets]),
        "aiokafka": lambda: python(folder, "aiokafka", version, "aiokafka_relay.py"),
        "kafka-python": lambda: python(folder, "kafka-python", version, "kafka_python_relay.py"),
        "kafkajs": lambda: node(folder, "kafkajs", version, "kafkajs.cjs", (18, 0)),
        "platformatic": lambda: node(folder, "@platformatic/kafka", version, "platformatic.mjs", (22, 22)),
    }
    with (folder / ".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return installers[client]()


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    print(shlex.join(relay_command(*sys.argv[1:])))
