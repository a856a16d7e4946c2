#!/usr/bin/env python3
"""Runs a command for which ptrace fails with EPERM, as in some containers. usage: without_ptrace.py PROGRAM [ARGUMENT...]"""

import ctypes
import errno
import os
import platform
import struct
import sys

PTRACE = {"x86_64": 101, "aarch64": 117}[platform.machine()]
LOAD_WORD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, FAIL = 0x7FFF0000, 0x50000
SET_SECCOMP, SET_NO_NEW_PRIVS, MODE_FILTER = 22, 38, 2

steps = [(LOAD_WORD, 0, 0, 0), (JUMP_IF_EQUAL, 1, 0, PTRACE), (RETURN, 0, 0, ALLOW), (RETURN, 0, 0, FAIL | errno.EPERM)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *it) for it in steps))
header = ctypes.create_string_buffer(struct.pack("HP", len(steps), ctypes.addressof(code)))
for option, *arguments in (SET_NO_NEW_PRIVS, 1, 0, 0, 0), (SET_SECCOMP, MODE_FILTER, ctypes.addressof(header)):
    assert ctypes.CDLL(None).prctl(option, *map(ctypes.c_ulong, arguments)) == 0
os.execv(sys.argv[1], sys.argv[1:])
