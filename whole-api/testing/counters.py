"""A service of counters with planted races: counters.py ADDRESS BUG. Its answers are XML."""
import os, queue, random, socketserver, sys, threading, time, uuid
from http.server import BaseHTTPRequestHandler

address, bug = sys.argv[1:]
counters, jobs = {}, queue.Queue()
lock, other_lock = threading.Lock(), threading.Lock()


def gap(name):
    """Releases the lock between a check and its action. Two requests on real nodes need time to meet there."""
    if bug == name:
        lock.release()
        os.stat(".")
        time.sleep(0.002)
        lock.acquire()


def work():
    while True:
        name = jobs.get()
        os.stat(".")
        with lock:
            counters.setdefault(name, create())


def create():
    return {"value": 0, "tag": uuid.uuid4().hex, "second": int(time.time())}


def handle(method, name, headers):
    if bug == "slow":
        time.sleep(0.02)
    counter = counters.get(name)
    if method == "PUT" and "if-match" not in headers:
        if counter:
            return 409
        if bug == "queued":
            jobs.put(name)
            return 201
        gap("twice")
        gap("deferred")
        counters[name] = create()
        return 202 if bug == "deferred" else 201
    if not counter:
        return 404
    if method == "DELETE":
        gap("fails")
        gap("crashes")
        if bug == "crashes" and name not in counters:
            os._exit(1)
        return 204 if counters.pop(name, None) else 500
    if method == "PUT":
        if headers["if-match"] not in ("*", counter["tag"]):
            return 412
        gap("condition")
        counter.update(value=0, tag=uuid.uuid4().hex)
    if method == "POST":
        value = counter["value"]
        gap("lost")
        gap("repaired")
        counter["value"] = value + 1
        counter["raised"] = counter.get("raised", 0) + 1
        if bug == "repaired":
            threading.Timer(5, lambda: counter.update(value=counter["raised"])).start()
        if bug == "erratic" and random.random() < 0.03:
            counter["value"] += 1
        if bug == "timed":
            began = time.monotonic()
            os.stat(".")
            counter["slow"] = counter.get("slow") or time.monotonic() - began > 0.01
    return 200


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def respond(self):
        name = self.path.split("/")[2]
        is_inverted = bug == "deadlock" and self.command == "DELETE"
        with other_lock if is_inverted else lock:
            if bug == "deadlock":
                os.stat(".")
            with lock if is_inverted else other_lock if bug == "deadlock" else threading.Lock():
                status = handle(self.command, name, self.headers)
                counter = dict(counters.get(name, {})) if self.command == "GET" else {}
        fields = "".join(f"<{key}>{counter[key]}</{key}>" for key in ("value", "second", "slow") if key in counter)
        data = f"<counter>{fields}</counter>".encode() if counter else b""
        self.send_response_only(status)
        self.send_header("content-type", "application/xml")
        self.send_header("content-length", str(len(data)))
        if counter:
            self.send_header("etag", counter["tag"])
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PUT = do_DELETE = respond


threading.Thread(target=work, daemon=True).start()
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.daemon_threads = True
host, port = address.split(":")
socketserver.ThreadingTCPServer((host, int(port)), Handler).serve_forever()
