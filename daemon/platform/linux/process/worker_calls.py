#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes the C source of worker_calls (confine.h) from a list of names.

usage: worker_calls.py FILE [NAME...]
"""

import sys


def main(path, *more):
    with open(path, encoding="utf-8") as file:
        names = [name for line in file for name in line.partition("#")[0].split()]
    print(
        '#include <sys/syscall.h>\n\n#include "daemon/platform/linux/process/confine.h"\n\n'
        "const unsigned worker_calls[] = {"
    )
    for name in (*names, *more):
        print(f"#ifdef __NR_{name}\n\t__NR_{name},\n#endif")
    print("};\nconst size_t worker_call_count = sizeof worker_calls / sizeof *worker_calls;")


if __name__ == "__main__":
    main(*sys.argv[1:])
