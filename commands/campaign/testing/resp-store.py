"""A store that speaks the Redis protocol, and syncs a log. Its third argument selects a quirk."""
import json, os, select, socket, sys

port, quirk = int(sys.argv[1]), sys.argv[3]
os.chdir(sys.argv[2])
log = open('log', 'a+')
log.seek(0)
values = dict(json.loads(line) for line in log)


def put(key, value):
    values[key] = value
    log.write(json.dumps([key, value[:200] if quirk == 'cuts' else value]) + '\n')
    log.flush()
    os.fsync(log.fileno())


def bulk(text):
    return '$-1' if text is None else '$%d\r\n%s' % (len(text), text)


def handle(command, key, value=''):
    if command == 'GET':
        return bulk(values.get(key))
    if command == 'SET':
        if quirk == 'numbers':
            int(value)
        if quirk == 'limit' and len(value) > 1000:
            return '-ERR too long'
        put(key, value)
        return '+OK'
    if command == 'INCR':
        put(key, str(int(values.get(key, 0)) + 1))
        return ':' + values[key]
    return '-ERR unknown command'


server = socket.create_server(('', port))
buffers = {}
while True:
    for client in select.select([server, *buffers], [], [])[0]:
        if client is server:
            buffers[server.accept()[0]] = ''
            continue
        try:
            data = client.recv(65536).decode()
            buffers[client] += data
            lines = buffers[client].split('\r\n')
            if len(lines) > 1 and len(lines) == 2 * int(lines[0][1:]) + 2:
                buffers[client] = ''
                client.sendall((handle(*lines[2::2]) + '\r\n').encode())
        except OSError:
            data = ''
        if not data:
            del buffers[client]
            client.close()
