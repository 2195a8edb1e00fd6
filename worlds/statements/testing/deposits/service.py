# As service.ts, with psycopg, PyMySQL or mysqlclient.
import os
import uuid
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlparse

url = urlparse(os.environ["DATABASE_URL"])
isolation, mode = os.environ["ISOLATION"], os.environ["MODE"]
lock = " FOR UPDATE" if (mode, isolation) == ("correct", "READ COMMITTED") else ""
hides_conflicts = (mode, isolation) == ("broken", "SERIALIZABLE")

if url.scheme == "mysql":
    try:
        import pymysql as driver
    except ImportError:
        import MySQLdb as driver

    def connect():
        command = f"SET SESSION TRANSACTION ISOLATION LEVEL {isolation}"
        login = {"user": url.username, "password": url.password or ""}
        return driver.connect(host=url.hostname, port=url.port, **login, database="app", init_command=command)

    def is_conflict(error):
        return error.args[0] == 1213

else:
    import psycopg as driver

    def connect():
        db = driver.connect(url.geturl(), prepare_threshold=0)
        db.isolation_level = driver.IsolationLevel[isolation.replace(" ", "_")]
        return db

    def is_conflict(error):
        return error.sqlstate == "40001"


def serve(db, path, token):
    cursor = db.cursor()
    if path == "/login":
        cursor.execute("INSERT INTO sessions (token) VALUES (%s)", [token])
    else:
        account, number = map(int, path.split("/")[2:])
        cursor.execute("SELECT 1 FROM sessions WHERE token = %s", [token])
        if cursor.fetchone() is None:
            return 401
        cursor.execute("SELECT balance FROM accounts WHERE id = %s" + lock, [account])
        cursor.execute("UPDATE accounts SET balance = %s WHERE id = %s", [cursor.fetchone()[0] + 1, account])
        cursor.execute("INSERT INTO deposits VALUES (%s, %s)", [account, number])
    db.commit()
    return 200


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        token = self.headers.get("Cookie", f"={uuid.uuid4()}").split("=")[1]
        try:
            with closing(connect()) as db:
                status = serve(db, self.path, token)
        except driver.IntegrityError:
            status = 200
        except driver.Error as error:
            status = 200 if hides_conflicts and is_conflict(error) else 500
        self.send_response(status)
        self.send_header("Set-Cookie", f"session={token}")
        self.send_header("Content-Length", "0")
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
