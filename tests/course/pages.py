#!/usr/bin/env python3
"""Takes a student's journeys through `fencepost course` in Chromium.

usage: pages.py FENCEPOST
"""

import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / it) for it in ("interop", "packages")]
import browser
import cases
from journeys import JOURNEYS
from lab import LAB
from server import CourseServer
from student import Student

if not browser.program():
    print("skipped: this test needs Chromium (tools/prepare browser)")
    sys.exit(77)
with CourseServer(sys.argv[1]) as server, Student(server.address) as student:
    cases.run([(it.__name__, it) for it in JOURNEYS + LAB], student, sys.argv[1])
