"""A service of tickets with planted bugs: tickets.py ADDRESS DIRECTORY BUG [PORT_TO_DIAL]"""
import hashlib, json, os, random, signal, socket, socketserver, sys, threading, time, uuid
from http.server import BaseHTTPRequestHandler

address, directory, bug, *dialed = sys.argv[1:]
path = os.path.join(directory, "state")
state = json.load(open(path)) if os.path.exists(path) else {"tickets": {}, "issued": 0}
tickets, started = state["tickets"], time.time()
lock = threading.Lock()
is_broken = bug == "broken" and len(tickets) > 0
caught_up = started + 60 if bug == "slow" and len(tickets) > 0 else 0
if bug == "renews":
    for each in tickets.values():
        each["at"] = started
if bug in ("flag", "digest"):
    for each in tickets.values():
        each["urgent"] = False


def save():
    with open(path + ".new", "w") as file:
        json.dump(state, file)
        file.flush()
        os.fsync(file.fileno())
    os.rename(path + ".new", path)
    descriptor = os.open(directory, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def save_and_exit(*_):
    save()
    os._exit(0)


def dial():
    """The test counts the connections to its listener."""
    try:
        socket.create_connection(("127.0.0.1", int(dialed[0])), timeout=0.2).close()
    except OSError:
        pass


def handle(method, parts, body):
    if parts == ["status"]:
        return {"uptime": time.time() - started, "process": str(started)}
    if parts == ["openapi.json"]:
        return {"openapi": "3.1.0", "paths": {"/tickets": {"get": {}, "post": {}}}}
    if parts == ["draw"]:
        return {"id": random.choice([*tickets] or [None])}
    if (method, parts) == ("GET", ["tickets"]):
        if time.time() < caught_up:
            return []
        if bug in ("renews", "digest"):
            return len(tickets)
        return random.sample([*tickets.values()], len(tickets))
    if (method, parts) == ("POST", ["tickets"]):
        if dialed:
            dial()
        if bug == "moody" and random.random() < 0.5:
            return None
        if bug == "quits" and len(tickets) > 0:
            os._exit(0)
        state["issued"] += 1
        key = uuid.uuid4().hex
        tickets[key] = {"id": key, "at": time.time(), "urgent": body.get("urgent", False)}
        if bug == "torn":
            save()
        tickets[key]["title"] = body["title"]
        if bug != "lazy":
            save()
        return {"id": key, "number": state["issued"]}
    ticket = tickets.get(parts[1])
    if ticket and method == "DELETE":
        del tickets[parts[1]]
        save()
    if ticket and bug == "token":
        return {**ticket, "token": f"t{started}-{(time.time() - started) // 60}"}
    if ticket and bug == "digest":
        return {"digest": hashlib.sha256(str(ticket["urgent"]).encode()).hexdigest(), **ticket}
    if ticket and bug == "renews":
        return {"minutesLeft": int((ticket["at"] + 3630 - time.time()) / 60)}
    return ticket


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def respond(self):
        text = self.rfile.read(int(self.headers.get("content-length", 0)))
        with lock:
            result = handle(self.command, self.path.split("/")[1:], json.loads(text or "{}"))
            data = json.dumps(result).encode()
        self.send_response_only(503 if is_broken else 404 if result is None else 200)
        self.send_header("content-length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_DELETE = respond


if bug == "lazy":
    signal.signal(signal.SIGTERM, save_and_exit)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.daemon_threads = True
host, port = address.split(":")
socketserver.ThreadingTCPServer((host, int(port)), Handler).serve_forever()
