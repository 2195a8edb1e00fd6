"""Two tables whose sequences skip 32 numbers after a restart, with planted bugs: rows.py ADDRESS DIRECTORY BUG"""
import json, os, socketserver, sys
from http.server import BaseHTTPRequestHandler

address, directory, bug = sys.argv[1:]
path = os.path.join(directory, "state")
state = {"users": {}, "notes": {}, "last": {"users": 0, "notes": 0}, "credit": 1000, "charged": 0}
if os.path.exists(path):
    state = json.load(open(path))
    state["last"] = {name: last and last + 32 for name, last in state["last"].items()}
    if bug == "refills":
        state["credit"] = 1000
    if bug == "doubles":
        state["charged"] *= 2
    if bug == "reuses" and state["last"]["users"] > 64:
        state["last"]["users"] = 32
first_of_process = state["last"]["users"] + 1


def create(table, body):
    state["last"][table] += 1
    key = state["last"][table]
    row = {"id": key, "link": f"/{table}/{key}", "text": body.get("text")}
    if "owner" in body:
        row["isOwned"] = str(body["owner"]) in state["users"]
    state[table][str(key)] = row
    if table == "users":
        return row
    state["credit"] -= 1
    state["charged"] += 1
    return {**row, "credit": state["credit"], "charged": state["charged"]}


def handle(method, body, table, key=None):
    # The name of its placeholder misleads dtest, which sends the numbers of notes for users.
    if table == "authors":
        table = "users"
    if key is None:
        return create(table, body) if method == "POST" else [*state[table].values()]
    row = state[table].get(key)
    if row and method == "PUT":
        if bug == "freezes" and table == "users" and row["id"] >= first_of_process > 1:
            return None
        row["text"] = body.get("text")
    return row


class Handler(BaseHTTPRequestHandler):
    wbufsize = -1

    def respond(self):
        text = self.rfile.read(int(self.headers.get("content-length", 0)))
        result = handle(self.command, json.loads(text or "{}"), *self.path.split("/")[1:])
        if self.command != "GET":
            with open(path, "w") as file:
                json.dump(state, file)
        data = json.dumps(result).encode()
        self.send_response_only(404 if result is None else 200)
        self.send_header("content-length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PUT = respond


socketserver.TCPServer.allow_reuse_address = True
host, port = address.split(":")
socketserver.TCPServer((host, int(port)), Handler).serve_forever()
