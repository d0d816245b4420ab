# SPDX-License-Identifier: Apache-2.0
"""Ends the processes that failed tests have left behind.

A test that notices a mutant stops before it cleans up. The resources that it has started are in
sessions of their own and have a new environment, so only their ancestry identifies them. Some of
them poll, and would slow down every later test.
"""

import ctypes
import os
import pathlib
import signal

#: From prctl(2): an orphaned descendant becomes a child of the caller, and not of init.
PR_SET_CHILD_SUBREAPER = 36


def kill_children() -> None:
    """Repeats until no child is left, because the children of a killed child are adopted too."""
    children = pathlib.Path(f"/proc/self/task/{os.getpid()}/children")
    while pids := [int(word) for word in children.read_text(encoding="ascii").split()]:
        for pid in pids:
            os.kill(pid, signal.SIGKILL)
        os.wait()


def kill_at_exit() -> None:
    """Forks, and returns only in the child. The parent reaps orphans as init would, kills the
    remaining ones when the child has ended, and exits with the child's code. Call this before the
    program starts a thread or prints anything."""
    if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        raise OSError(ctypes.get_errno(), "cannot adopt orphaned processes")
    if (child := os.fork()) == 0:
        return
    # A terminal sends SIGINT to the child as well.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, lambda number, _: os.kill(child, number))
    while (ended := os.wait())[0] != child:
        pass
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    kill_children()
    code = os.waitstatus_to_exitcode(ended[1])
    raise SystemExit(code if code >= 0 else 128 - code)
