"""Runs a command with stdout and stderr on two terminals without a size, and copies their bytes to the real streams."""
import os
import select
import sys
import tty

terminals = {descriptor: os.openpty() for descriptor in (1, 2)}
for _, device in terminals.values():
    tty.setraw(device)

# The command keeps this process's ID, so that it gets the signals of the test.
if os.fork() != 0:
    for descriptor, (_, device) in terminals.items():
        os.dup2(device, descriptor)
    os.execvp("env", ["env", "--default-signal", *sys.argv[1:]])

os.setsid()
os.close(0)
copies = {}
for descriptor, (reader, device) in terminals.items():
    os.close(device)
    copies[reader] = open(descriptor, "wb")
while copies:
    for reader in select.select(list(copies), [], [])[0]:
        try:
            copies[reader].write(os.read(reader, 65536))
            copies[reader].flush()
        except OSError:
            del copies[reader]
