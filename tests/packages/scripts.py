#!/usr/bin/env python3
"""Runs tools/test, tools/build, tools/demo and tools/lint on a tiny Meson project.

A stand-in replaces tools/prepare, so nothing is installed.
"""

import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from shell import ROOT, run

sys.path.insert(0, str(ROOT / "tests/interop"))
import cases

COPIED = ["tools/activate", "tools/build", "tools/configure", "tools/demo", "tools/test", ".ci/run"]
COPIED += ["tests/count_results.py", "tests/draw_seed", "tests/suite_targets.py"]
# Like Meson's unity files, the target names its source by an absolute path.
PROJECT = """project('tiny')
add_test_setup('whole', env: {'TEST_EXHAUSTIVE': '1'}, is_default: true)
add_test_setup('samples', env: {'TEST_EXHAUSTIVE': '0'})
custom_target('fencepost', output: 'fencepost', build_by_default: true,
  command: ['cp', meson.project_source_root() / 'program', '@OUTPUT@'])
custom_target('lossy_relay', output: 'lossy_relay', command: ['touch', '@OUTPUT@'])
"""


def write_script(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


def add_test(root: Path, name: str, script: str, options: str = "suite: 'quick'") -> None:
    write_script(root / name, script)
    with open(root / "meson.build", "a") as project:
        project.write(f"test('{name}', find_program('{name}'), is_parallel: false, {options})\n")


def commit_all(root: Path) -> None:
    run("git", "init", cwd=root)
    run("git", "add", ".", cwd=root)
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"]
    run("git", *identity, "commit", "--no-gpg-sign", "--no-verify", "--message=test", cwd=root)


def in_checkout(case: Callable[[Path], None]) -> None:
    with tempfile.TemporaryDirectory() as work:
        root = Path(work, "my checkout")
        for file in COPIED:
            (root / file).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / file, root / file)
        write_script(root / "tools/prepare", "")
        write_script(root / "tools/jobs", "echo 4")
        write_script(root / "program", "exit 41")
        (root / "meson.build").write_text(PROJECT)
        case(root)


def only_the_quick_suite_is_built_and_run_without_options(root: Path) -> None:
    target = "depends: custom_target(output: '{}', command: ['touch', '@OUTPUT@'])"
    quick = "suite: ['other', 'quick'], " + target.format("small")
    add_test(root, "quick", '[ -e small ] && [ "$TEST_EXHAUSTIVE" = 0 ]', quick)
    add_test(root, "slow", "exit 1", target.format("large"))
    output = run(root / "tools/test")
    assert output.endswith("\n1 passed, 0 failed, 0 skipped\n"), output
    assert not (root / "build/large").exists()


def a_result_reaches_a_pipe_before_the_next_test_ends(root: Path) -> None:
    add_test(root, "first", "")
    add_test(root, "second", "until [ -e ../seen ]; do sleep 0.1; done")
    with subprocess.Popen([root / "tools/test"], stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout:
            if "first" in line and "OK" in line:
                (root / "seen").touch()
    assert process.returncode == 0


def a_run_that_meson_did_not_finish_fails(root: Path) -> None:
    add_test(root, "first", "seq 100000")  # more than Python buffers, so Meson flushes its log
    add_test(root, "second", "kill -KILL $PPID")
    output = run(root / "tools/test", code=1)
    assert output.endswith("\n1 passed, 1 failed, 0 skipped\n"), output


def a_program_that_ran_no_case_fails(root: Path) -> None:
    add_test(root, "catch", "echo 'No tests ran'")
    add_test(root, "sum", "echo '0 passed, 0 failed, 0 skipped'")
    add_test(root, "unittest", r"printf 'Ran 0 tests in 0.0s\n\nOK\n' >&2")
    add_test(root, "early_exit_test", "")
    add_test(root, "whole_test", "echo 'All tests passed (9 assertions in 2 test cases)'")
    add_test(root, "silent_script", "")
    add_test(root, "skipped_test", "exit 77")
    output = run(root / "tools/test", code=1)
    assert output.endswith("\n3 passed, 4 failed, 1 skipped\n"), output
    assert "FAIL early_exit_test reported no test case" in output, output


def the_environment_cannot_switch_assertions_off(root: Path) -> None:
    add_test(root, "asserts", "python3 -c 'assert False'")
    output = run(root / "tools/test", env={"PYTHONOPTIMIZE": "1"}, code=1)
    assert output.endswith("\n0 passed, 1 failed, 0 skipped\n"), output


def cdpath_does_not_lead_to_another_checkout(root: Path) -> None:
    other = root.with_name("other")
    shutil.copytree(root, other)
    write_script(other / "tools/prepare", "echo elsewhere; exit 1")
    write_script(root / "tools/prepare", "echo at home; exit 1")
    for script in ["tools/demo", "tools/test", ".ci/run"]:
        output = run(script, cwd=root, env={"CDPATH": str(other)}, code=1)
        assert output.startswith("at home"), output


def the_demo_builds_a_copied_checkout_from_its_own_sources(root: Path) -> None:
    run(root / "tools/demo", code=41)
    copy = root.with_name("copy")
    run("cp", "-a", root, copy)
    write_script(copy / "program", "exit 42")
    run(copy / "tools/demo", code=42)


def the_demo_recovers_from_an_interrupted_setup(root: Path) -> None:
    run("meson", "setup", "build", cwd=root)
    (root / "build/build.ninja").unlink()
    run(root / "tools/demo", code=41)


def a_killed_compiler_runs_again_alone(root: Path) -> None:
    killed = "echo 'c++: fatal error: Killed signal terminated program cc1plus'; exit 1"
    with open(root / "meson.build", "a") as project:
        project.write("run_target('large', command: find_program('compiler'))\n")
    write_script(root / "compiler", f'[ -e "$0.ran" ] && exit; touch "$0.ran"; {killed}')
    output = run(root / "tools/build", root / "build", "large")
    assert "Continuing with one compiler" in output and "Built in" in output, output
    write_script(root / "compiler", killed)
    output = run(root / "tools/build", root / "build", "large", code=1)
    assert "One compiler needs about 2.5 GiB" in output, output


def a_run_that_only_skipped_is_not_a_success(root: Path) -> None:
    write_script(root / "tests/long/needs-root", "exit 77")
    write_script(root / "tests/long/passes", "")
    run(root / "tools/test", "--long", "needs-root", code=77)
    output = run(root / "tools/test", "--long")
    assert output.endswith("\n1 passed, 0 failed, 1 skipped\n"), output


def ci_stops_at_once_without_the_history(root: Path) -> None:
    (root / "tests/released/41b3de8").mkdir(parents=True)
    (root / "tests/released/41b3de8/data.tar.gz").touch()
    output = run(root / ".ci/run", code=1)
    assert "git fetch --unshallow" in output and not (root / "build").exists(), output


def add_passing_ci_steps(root: Path) -> None:
    """Each step appends its name to the file `ran`."""
    note = f'echo "${{0##*/}}" >> "{root}/ran"'
    add_test(root, "whole", '[ "$TEST_EXHAUSTIVE" = 1 ]', "suite: 'other'")
    add_test(root, "library", f'echo "${{PWD##*/}}" >> "{root}/ran"', "suite: 'libraries'")
    steps = ["tools/layout", "tools/lint", "tests/released/check", "tests/fuzz/run"]
    long_tests = ["differential", "single-writer", "mutants", "client-threads"]
    long_tests += ["production-clusters"]
    for step in steps + [f"tests/long/{it}" for it in long_tests]:
        write_script(root / step, note)
    write_script(root / "program", "")
    write_script(root / "tools/build", 'cd "$(dirname "$0")/.."; tools/configure "$1"; ninja -C "$1"')
    write_script(root / "tools/configure", '[ -e "$1" ] || meson setup "$1"')
    write_script(root / "tests/rotation", f"{note}; echo 1 passed, 0 failed, 0 skipped")
    write_script(root / "tests/released/HEAD/data.tar.gz", "")
    commit_all(root)


def steps_of_ci(root: Path, *stages: str, **variables: str) -> list[str]:
    (root / "ran").write_text("")
    run(root / ".ci/run", *stages, env=variables)
    return sorted((root / "ran").read_text().split())


def ci_runs_the_same_steps_on_a_slow_machine(root: Path) -> None:
    add_passing_ci_steps(root)
    steps = steps_of_ci(root)
    assert {"build-sanitized", "client-threads", "mutants", "lint"} < set(steps), steps
    assert steps_of_ci(root, SECONDS=str(70 * 60)) == steps


def the_stages_of_the_workflow_run_alone_and_add_up_to_ci(root: Path) -> None:
    add_passing_ci_steps(root)
    workflow = (ROOT / ".github/workflows/ci.yml").read_text()
    stages = re.findall(r"stage: \[(.*)\]", workflow)[0].split(", ")
    alone = []
    for stage in stages:
        for folder in ["build", "build-sanitized"]:
            shutil.rmtree(root / folder, ignore_errors=True)
        alone += steps_of_ci(root, stage)
    assert sorted(alone) == steps_of_ci(root), alone
    assert steps_of_ci(root, "build") == []
    assert "unknown stage lnit" in run(root / ".ci/run", "lnit", code=2)


def a_failed_stage_fails_ci_and_the_later_ones_still_run(root: Path) -> None:
    add_passing_ci_steps(root)
    write_script(root / "tools/lint", "echo a finding; exit 1")
    output = run(root / ".ci/run", "lint", "threads", code=1)
    assert "a finding" in output and output.endswith("\n2 passed, 1 failed, 0 skipped\n"), output
    assert re.search(r"lint \d+ s, threads \d+ s", output), output
    output = run(root / ".ci/run", "tests", "kafka", "lint", code=1)  # it runs ahead
    assert "a finding" in output and ", 1 failed, 0 skipped" in output.splitlines()[-1], output
    assert run(root / "tools/test", "--sanitized").endswith("\n4 passed, 0 failed, 0 skipped\n")


def ci_gives_the_slices_the_time_left_and_counts_them(root: Path) -> None:
    add_passing_ci_steps(root)
    none_ran = "echo left out: 9 of 9 slices; echo 0 passed, 0 failed, 0 skipped; exit 77"
    for script, code, total in [
        ("echo 3 passed, 0 failed, 0 skipped", 0, "4 passed, 0 failed, 0 skipped"),
        ("echo 1 passed, 2 failed, 0 skipped; exit 1", 1, "2 passed, 2 failed, 0 skipped"),
        ("echo 0 passed, 0 failed, 1 skipped; exit 77", 1, "1 passed, 1 failed, 1 skipped"),
        ("echo 3 passed, 0 failed, 0 skipped; kill -KILL $$", 1, "1 passed, 1 failed, 0 skipped"),
        (none_ran, 0, "1 passed, 0 failed, 9 skipped"),
    ]:
        write_script(root / "tests/rotation", f'echo "$2" > limit; {script}')
        output = run(root / ".ci/run", "build", "slices", code=code)
        assert output.endswith(f"\n{total}\n"), output
        assert 45 * 60 < int((root / "limit").read_text().removeprefix("--seconds=")) <= 50 * 60
    run(root / ".ci/run", "slices", env={"FENCEPOST_SHARD": "2/8"}, code=77)
    assert (root / "limit").read_text() == "--shard=2/8\n"


def lint_reports_a_compiler_warning_whoever_built_the_file(root: Path) -> None:
    for file in ["tools/lint", "tools/changes.py", "tools/compile_commands.py"]:
        shutil.copy(ROOT / file, root / file)
    write_script(root / "bin/clang-tidy-22", "")
    project = "project('tiny', 'cpp', default_options: ['unity=on'])\nexecutable('a', 'a.cc')\n"
    (root / "meson.build").write_text(project)
    variables = {"PATH": f"{root}/bin:{os.environ['PATH']}"}
    for builder in [["true"], ["tools/build", "build"], ["ninja", "-C", "build"]]:
        for body, code in [("int unused;", 1), ("", 0)]:
            (root / "a.cc").write_text(f"int main() {{ {body} }}\n")
            run(*builder, cwd=root)
            for _ in ["cold", "warm"]:
                output = run("tools/lint", "build", "a.cc", cwd=root, env=variables, code=code)
                assert ("unused variable" in output) == bool(code), output
    # A compiler cache serves what the compiler printed in another checkout.
    [saved] = root.glob("build/**/*.warnings")
    for file, code in [("a.cc", 1), ("data.cc", 0)]:
        saved.write_text(f"/another checkout/{file}:1:18: warning: unused variable\n")
        run("tools/lint", "build", "a.cc", cwd=root, env=variables, code=code)


def a_build_from_the_compiler_cache_depends_on_its_own_sources(root: Path) -> None:
    options = "default_options: ['unity=on', 'buildtype=plain']"
    (root / "meson.build").write_text(f"project('tiny', 'cpp', {options})\nexecutable('a', 'a.cc')\n")
    (root / "a.cc").write_text("int main() { return 1; }\n")
    copy = shutil.copytree(root, root.with_name("my copy"))
    cache = {"CCACHE_DIR": str(root.with_name("cache"))}
    for checkout in [root, copy]:
        run("tools/build", "build", cwd=checkout, env=cache)
    (copy / "a.cc").write_text("int main() { return 2; }\n")
    run("tools/build", "build", cwd=copy, env=cache)
    run(copy / "build/a", code=2)


def the_reason_for_a_failed_download_is_shown(root: Path) -> None:
    shutil.copy(ROOT / "tests/interop/download.py", root)
    add_test(root, "fetches", "../download.py jars sh -c 'echo no route; exit 1'")
    output = run(root / "tools/test", code=77)
    assert "could not download jars: sh exited with 1\n    no route\n" in output, output


def a_missing_locale_does_not_stop_the_build(root: Path) -> None:
    (root / "tools/jobs").write_text("#!/bin/bash\necho 4\n")  # bash warns at its start
    run(root / "tools/demo", env={"LC_ALL": "xx_XX.UTF-8"}, code=41)


def binary_output_does_not_hide_a_failure(root: Path) -> None:
    add_test(root, "binary", r"printf 'a\0b\nthe reason\n'; exit 1")
    assert "the reason" in run(root / "tools/test", code=1)


def only_the_long_tests_get_fresh_seeds(root: Path) -> None:
    add_test(root, "fixed", '[ "$FENCEPOST_SEED" = 1 ]')
    commit_all(root)
    run(root / "tools/test", env={"FENCEPOST_SEED": ""})
    write_script(root / "tests/long/search", 'echo "from $(tests/draw_seed)"')
    # This test can itself run in a slice, whose seed it must not pass on.
    outputs = [run(root / "tools/test", "--long", env={"SEED": it, "FENCEPOST_SLICE_SEED": ""}) for it in ["", "", "7"]]
    seeds = [re.findall(r" SEED=(\d+)\n +from \1\n", it)[0] for it in outputs]
    assert seeds[0] != seeds[1] and seeds[2] == "7", outputs


def a_clone_with_autocrlf_works(root: Path) -> None:
    shutil.copy(ROOT / ".gitattributes", root)
    commit_all(root)
    clone = root.with_name("clone")
    run("git", "clone", "--config=core.autocrlf=true", root, clone)
    run(clone / "tools/demo", code=41)


CASES = [
    only_the_quick_suite_is_built_and_run_without_options,
    a_result_reaches_a_pipe_before_the_next_test_ends,
    a_run_that_meson_did_not_finish_fails,
    a_program_that_ran_no_case_fails,
    the_environment_cannot_switch_assertions_off,
    cdpath_does_not_lead_to_another_checkout,
    the_demo_builds_a_copied_checkout_from_its_own_sources,
    the_demo_recovers_from_an_interrupted_setup,
    a_killed_compiler_runs_again_alone,
    a_run_that_only_skipped_is_not_a_success,
    ci_stops_at_once_without_the_history,
    ci_runs_the_same_steps_on_a_slow_machine,
    the_stages_of_the_workflow_run_alone_and_add_up_to_ci,
    a_failed_stage_fails_ci_and_the_later_ones_still_run,
    ci_gives_the_slices_the_time_left_and_counts_them,
    lint_reports_a_compiler_warning_whoever_built_the_file,
    a_build_from_the_compiler_cache_depends_on_its_own_sources,
    the_reason_for_a_failed_download_is_shown,
    a_missing_locale_does_not_stop_the_build,
    binary_output_does_not_hide_a_failure,
    only_the_long_tests_get_fresh_seeds,
    a_clone_with_autocrlf_works,
]

if __name__ == "__main__":
    cases.run([(it.__name__, functools.partial(in_checkout, it)) for it in CASES])
