"""A store in which only the first node serves, and two nodes take turns at claiming to lead.

Usage: rotating-store.py INDEX PORT DIRECTORY. It reads its options from options.json.
"""

import json
import os
import socketserver
import sys
import time

index, port, directory = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
with open("options.json") as file:
    options = json.load(file)
values = options.get("values", {})

is_first_start = not os.path.exists(f"{directory}/started")
open(f"{directory}/started", "w").close()
for _ in range(options.get("firstStartCalls" if is_first_start else "restartCalls", 0)):
    os.stat(directory)

if "waitsFor" in options:
    print("waiting for", options["waitsFor"], flush=True)
    while not os.path.exists(options["waitsFor"]):
        time.sleep(0.5)


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            verb, key, value, *_ = line.decode().split() + [None, None]
            if verb == "LEADS":
                reply = int(time.time() / options.get("turnSeconds", 1)) % 2 == index
            elif index > 0:
                reply = "refused"
            elif verb == "PUT":
                values[key] = int(value)
                self.wfile.write(b"OK\n")
                continue
            else:
                reply = values.get(key)
            self.wfile.write(json.dumps(reply).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("127.0.0.1", port), Handler).serve_forever()
