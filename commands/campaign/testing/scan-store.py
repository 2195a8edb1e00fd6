"""An HTTP store of bytes, whose scans escape nothing. With the quirk `cuts`, they also cut long values."""
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qs, urlsplit

host, port, quirk = sys.argv[1], int(sys.argv[2]), sys.argv[3]
limit = 200 if quirk == 'cuts' else None
values = {}


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        values[self.path[1:]] = self.rfile.read(int(self.headers['content-length'])).decode()
        self.reply(200, '')

    def do_GET(self):
        query = parse_qs(urlsplit(self.path).query)
        if not query:
            return self.reply(200 if self.path[1:] in values else 404, values.get(self.path[1:], ''))
        keys = sorted(key for key in values if query['from'][0] <= key < query['to'][0])
        self.reply(200, '[%s]' % ','.join('["%s","%s"]' % (key, values[key][:limit]) for key in keys))

    def reply(self, status, body):
        self.send_response_only(status)
        self.send_header('content-length', str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


HTTPServer.request_queue_size = 64
HTTPServer((host, port), Handler).serve_forever()
