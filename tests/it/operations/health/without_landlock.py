"""Runs a program as on a kernel without Landlock: a seccomp filter answers its first system call with ENOSYS."""
import ctypes
import errno
import os
import struct
import sys

LOAD_CALL, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
LANDLOCK_CREATE_RULESET, FAIL, ALLOW = 444, 0x50000, 0x7FFF0000
SET_SECCOMP, FILTER, NO_NEW_PRIVILEGES = 22, 2, 38

rules = [
    (LOAD_CALL, 0, 0, 0),
    (JUMP_IF_EQUAL, 0, 1, LANDLOCK_CREATE_RULESET),
    (RETURN, 0, 0, FAIL | errno.ENOSYS),
    (RETURN, 0, 0, ALLOW),
]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
prctl = ctypes.CDLL(None).prctl
assert prctl(NO_NEW_PRIVILEGES, 1, 0, 0, 0) == 0
assert prctl(SET_SECCOMP, FILTER, struct.pack("HP", len(rules), ctypes.addressof(code))) == 0
os.execv(sys.argv[1], sys.argv[1:])
