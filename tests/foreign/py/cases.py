"""A list of named cases that prints `ok|FAIL|skip name seconds [# why]`, for plain and async functions."""

import asyncio
import inspect
import os
import re
import sys
import threading
import time
import traceback

RUN = f"{int(time.time()) % 10**7:x}"
CASES = []
_next = iter(range(10**6))


class Skip(Exception):
    pass


def fresh(what):
    return f"{what}-{RUN}-{next(_next)}"


def case(quick=False, limit=40):
    def add(fn):
        CASES.append((fn.__name__.replace("_", "-"), quick, limit, fn))
        return fn

    return add


def same(got, want, what):
    assert got == want, f"{what}: want {str(want)[:80]}, got {str(got)[:80]}"


def eventually(seconds, what, holds):
    end = time.monotonic() + seconds
    while not holds():
        assert time.monotonic() < end, f"not within {seconds} s: {what}"
        time.sleep(0.05)


def fails(what, body, pattern):
    """Runs the body, whose error must match."""
    try:
        body()
    except Exception as e:  # noqa: BLE001 (the pattern selects the error)
        assert re.search(pattern, f"{type(e).__name__} {e}"), (
            f"{what}: want {pattern}, got {type(e).__name__} {e}"
        )
        return e
    raise AssertionError(f"{what} succeeded, want {pattern}")


async def afails(what, coroutine, pattern):
    try:
        await coroutine
    except Exception as e:  # noqa: BLE001 (the pattern selects the error)
        assert re.search(pattern, f"{type(e).__name__} {e}"), (
            f"{what}: want {pattern}, got {type(e).__name__} {e}"
        )
        return e
    raise AssertionError(f"{what} succeeded, want {pattern}")


def main(prefix):
    quick, only = (
        "--quick" in sys.argv,
        sys.argv[sys.argv.index("--only") + 1] if "--only" in sys.argv else "",
    )
    wanted = [
        (f"{prefix}-{n}", limit, fn)
        for n, q, limit, fn in CASES
        if (q or not quick) and re.search(only, f"{prefix}-{n}")
    ]
    if "--list" in sys.argv:
        return print("\n".join(n for n, *_ in wanted))
    failed = 0
    for name, limit, fn in wanted:
        out = {}

        def body(fn=fn, limit=limit, out=out):
            try:
                if inspect.iscoroutinefunction(fn):
                    asyncio.run(asyncio.wait_for(fn(), limit - 1))
                else:
                    fn()
            except BaseException as error:  # noqa: BLE001 (any error fails the case)
                out["e"] = error
                traceback.print_exc()

        t = time.monotonic()
        thread = threading.Thread(target=body, daemon=True)
        thread.start()
        thread.join(limit)
        e = out.get("e")
        if thread.is_alive() or isinstance(e, asyncio.TimeoutError):
            e = AssertionError(f"no end after {limit} s")
        verdict = "ok  " if e is None else "skip" if isinstance(e, Skip) else "FAIL"
        failed += verdict == "FAIL"
        why = (
            ""
            if e is None
            else "  # "
            + " ".join(
                (
                    (f"{type(e).__name__} " if not isinstance(e, (AssertionError, Skip)) else "")
                    + str(e)
                ).split()
            )[:200]
        )
        print(f"{verdict} {name} {time.monotonic() - t:.1f}{why}", flush=True)
    sys.stdout.flush()
    os._exit(1 if failed else 0)
