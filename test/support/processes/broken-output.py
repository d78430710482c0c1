"""Usage: broken-output.py DESCRIPTOR KIND TRIGGER COMMAND...

Runs a command with a broken stdout or stderr. Whatever the command gets through is copied to the real stream.

    pipe, socket, terminal   full from the start, and read once the file TRIGGER exists
    hangup                   a terminal that goes away without a SIGHUP once the file TRIGGER exists
    shared                   a pipe like the first, in which a second writer puts a line whenever there is room
    full                     a full disk
    closed                   a pipe without a reader
"""
import contextlib
import os
import select
import signal
import socket
import sys
import termios
import time
import tty

descriptor, kind, trigger = int(sys.argv[1]), sys.argv[2], sys.argv[3]
if kind in ("terminal", "hangup"):
    reader, writer = os.openpty()
    tty.setraw(writer)
elif kind == "socket":
    reader, writer = (end.detach() for end in socket.socketpair())
elif kind == "full":
    writer = os.open("/dev/full", os.O_WRONLY)
else:
    reader, writer = os.pipe()

if kind == "terminal":
    termios.tcflow(writer, termios.TCOOFF)
if kind in ("pipe", "shared", "socket"):
    os.set_blocking(writer, False)
    try:
        while True:
            os.write(writer, bytes(4096))
    except BlockingIOError:
        os.set_blocking(writer, True)

command = os.getpid()
# The command keeps this process's ID, so that it gets the signals of the test.
if kind in ("full", "closed") or os.fork() != 0:
    os.dup2(writer, descriptor)
    for name in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(name, signal.SIG_DFL)
    os.execvp(sys.argv[4], sys.argv[4:])

copy = open(descriptor, "wb", buffering=0)
while not os.path.exists(trigger) and os.path.exists(os.path.dirname(trigger)):
    if kind == "hangup" and select.select([reader], [], [], 0)[0]:
        copy.write(os.read(reader, 65536))
    time.sleep(0.05)
if kind == "terminal":
    termios.tcflow(writer, termios.TCOON)
try:
    # The second writer is as good as any other process: it takes the first room that a read has made.
    if kind == "shared":
        second = os.open(f"/proc/self/fd/{writer}", os.O_WRONLY | os.O_NONBLOCK)
        while select.select([reader], [], [], 0.5)[0] or os.getppid() == command:
            data = os.read(reader, 4096) if select.select([reader], [], [], 0)[0] else b""
            copy.write(data.replace(b"\0", b""))
            if data.strip(b"\0").replace(b"second writer\n", b"") and select.select([], [second], [], 0)[1]:
                with contextlib.suppress(BlockingIOError):
                    os.write(second, b"second writer\n")
            time.sleep(0.002)
        os.close(second)
    os.close(writer)
    while kind != "hangup" and (data := os.read(reader, 65536)):
        copy.write(data.replace(b"\0", b""))
except OSError:
    pass
