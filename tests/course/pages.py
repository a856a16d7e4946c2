#!/usr/bin/env python3
"""Takes a student's journeys through `fencepost course` in Chromium.

usage: pages.py FENCEPOST [TEXT...]
TEXT selects journeys by name.
"""

import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / it) for it in ("interop", "packages")]
import browser
import cases
from accessibility import ACCESSIBILITY
from journeys import JOURNEYS
from kept_work import KEPT_WORK
from lab import LAB
from lab_link import LAB_LINK
from page_state import PAGE_STATE
from server import CourseServer
from student import Student

if not browser.program():
    print("skipped: this test needs Chromium (tools/prepare browser)")
    sys.exit(77)
journeys = [(it.__name__, it) for it in JOURNEYS + KEPT_WORK + PAGE_STATE + LAB + LAB_LINK + ACCESSIBILITY]
journeys = [it for it in journeys if any(text in it[0] for text in sys.argv[2:] or [""])]
with CourseServer(sys.argv[1]) as server, Student(server.address) as student:
    cases.run(journeys, student, sys.argv[1])
