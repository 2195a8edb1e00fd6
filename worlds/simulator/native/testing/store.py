"""A store with a process for each connection and its registers in a mapped file, and its client.

Usage: store.py PORT FILE sync|no-sync, or without arguments as a program() client.
"""

import json
import mmap
import os
import socket
import sys

PAGES = 65521


def serve(port, path, mode):
    fd = os.open(path, os.O_RDWR | os.O_CREAT)
    os.ftruncate(fd, PAGES * mmap.PAGESIZE)
    os.fsync(fd)
    pages = mmap.mmap(fd, 0)
    listener = socket.create_server(("127.0.0.1", int(port)))
    while True:
        with listener.accept()[0] as connection:
            if os.fork() > 0:
                continue
            for request in map(json.loads, connection.makefile()):
                start = int.from_bytes(request["key"].encode(), "big") % PAGES * mmap.PAGESIZE
                if request["op"] == "write":
                    pages[start : start + 16] = b"%16d" % request["value"]
                value = pages[start : start + 16].strip(b"\0") or b"null"
                if mode == "sync":
                    pages.flush()
                connection.sendall(value + b"\n")
            return


def forward_requests():
    for line in sys.stdin:
        request = json.loads(line)
        try:
            if request["op"] == "open":
                server = socket.create_connection((request["host"], request["port"]))
                response = {"ok": None}
            else:
                server.sendall(line.encode())
                response = {"ok": json.loads(server.makefile().readline())}
        except (OSError, ValueError) as error:
            response = {"unknown": str(error)}
        print(json.dumps({"id": request["id"], **response}), flush=True)


if len(sys.argv) > 1:
    serve(*sys.argv[1:])
else:
    forward_requests()
