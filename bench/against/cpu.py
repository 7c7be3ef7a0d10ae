"""Usage: cpu.py COMMAND...

Runs the command on Linux, and prints JSON with its exit code and the CPU seconds of all its
processes: at its end, and when it printed the story of its first failure.
It is Python because Node cannot adopt the workers that outlive a command.
"""

import ctypes
import json
import os
import subprocess
import sys
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36


def cpu_of_children(pid: int) -> float:
    """The CPU of the descendants of a process, including those that have ended."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        lists = [one.read_text() for one in Path(f"/proc/{pid}/task").glob("*/children")]
    except OSError:
        return 0
    ticks = fields[13:15] if pid == os.getpid() else fields[11:15]
    children = " ".join(lists).split()
    own = sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
    return own + sum(cpu_of_children(int(child)) for child in children)


ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
command = subprocess.Popen(
    sys.argv[1:], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
)
story: float | None = None
for line in command.stdout:
    if story is None and line.lstrip().startswith(b"reproduce:"):
        story = cpu_of_children(os.getpid())
code = command.wait()
try:
    while True:
        os.wait()
except ChildProcessError:
    print(json.dumps({"code": code, "storyS": story, "cpuS": cpu_of_children(os.getpid())}))
