"""Adds up the test cases in Meson's testlog.json: those of each Catch2 program, those of each script
that prints a sum of its own, and one for every other test. A test that reports no case has failed.

usage: count_results.py TESTLOG.JSON      prints "N passed, N failed, N skipped", and then the name of
each test that skipped anything
       count_results.py TESTLOG.JSON --failed      prints each failed test, with the lines that say where
"""
import json
import re
import sys

CATCH_ALL = re.compile(r"^All tests passed \(.* in (\d+) test cases?\)$", re.M)
CATCH_SOME = re.compile(r"^test cases: +\d+ \|(?: +(\d+) passed)?(?: \|)?(?: +(\d+) failed)?", re.M)
SUM = re.compile(r"^(\d+) passed, (\d+) failed, (\d+) skipped$", re.M)
UNITTEST = re.compile(r"^Ran (\d+) tests? in .*\n\nOK(?: \(skipped=(\d+)\))?$", re.M)


def short_name(test):
    """The name without the project and the suite."""
    return re.split(" / |:", test["name"])[-1]


def count(test):
    """(passed, failed, skipped) of one test."""
    held = test["result"] in ("OK", "EXPECTEDFAIL", "SKIP")
    output = test.get("stdout", "")
    if found := CATCH_ALL.search(output):
        counts = int(found[1]), 0, 0
    elif found := SUM.search(output) or CATCH_SOME.search(output):
        counts = tuple(int(number or 0) for number in (*found.groups(), 0)[:3])
    elif found := UNITTEST.search(test.get("stderr", "")):
        skipped = int(found[2] or 0)
        counts = int(found[1]) - skipped, 0, skipped
    elif "No tests ran" in output or test["command"][0].endswith("_test"):
        counts = 0, 0, 0  # a Catch2 program that is empty, or that exited before its summary
    else:
        counts = (int(test["result"] != "SKIP"), 0, 0) if held else (0, 1, 0)
    if test["result"] == "SKIP" and counts[2] == 0:
        counts = counts[0], counts[1], 1
    # A program that failed behind its last case (a crash, a leak) has failed.
    if not held and counts[1] == 0:
        counts = counts[0], 1, counts[2]
    if not any(counts):
        print(f"FAIL {short_name(test)} reported no test case", file=sys.stderr)
        counts = 0, 1, 0
    return counts


def main():
    try:
        with open(sys.argv[1]) as log:
            tests = [json.loads(line) for line in log]
    except FileNotFoundError:
        tests = []
    counts = [count(test) for test in tests] or [(0, 1, 0)]  # not even one test was run
    if "--failed" in sys.argv:
        for test, (_, failed, _) in zip(tests, counts):
            if failed:
                output = test.get("stdout", "") + test.get("stderr", "")
                places = re.findall(r"^(?:FAIL|\S+ FAILED|\w*Error).{0,200}", output, re.M)
                print(short_name(test), test["result"], *places[:3], sep="; ")
        return
    print("{} passed, {} failed, {} skipped".format(*map(sum, zip(*counts))))
    for test, (_, _, skipped) in zip(tests, counts):
        if skipped:
            print(short_name(test))


if __name__ == "__main__":
    main()
