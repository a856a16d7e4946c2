"""One property file, and what `fencepost txn list` has to do with it."""

import os
import subprocess
from dataclasses import dataclass, field
from pathlib import Path


@dataclass
class Case:
    name: str
    lines: list
    code: int = 0
    message: str = ""
    encoding: str = "utf-8"
    newline: str = "\n"
    environment: dict = field(default_factory=dict)

    def write(self):
        """Of two items with one key, only the later one is written."""
        text = "\n".join({it.partition("=")[0]: it for it in self.lines}.values()) + "\n"
        Path("client.properties").write_text(text, self.encoding, newline=self.newline)
        return ["--command-config", "client.properties"]

    def __call__(self, fencepost):
        result = subprocess.run(
            [fencepost, "txn", "list", *self.write()],
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
            env=os.environ | {"KAFKA_OPTS": ""} | self.environment,
        )
        assert result.returncode == self.code and self.message in result.stderr, result
        # Every password contains the first text, and every JWT begins with the second.
        assert "s3cret" not in result.stderr and "eyJ" not in result.stderr, result


def jaas(module, **options):
    listed = "".join(f' \\\n  {name}="{value}"' for name, value in options.items())
    return f"sasl.jaas.config=org.apache.kafka.common.security.{module} required{listed};"
