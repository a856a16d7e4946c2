"""The HTTP server of the generated services.

POST /rows/RUN appends to the file RUN, once for each idempotency key. That file is also the table of an outbox:
GET /pending/RUN/COUNT lists its first rows, and POST /done/RUN deletes rows. POST /search only reads. Any other GET returns a schema.
"""

import contextlib
import socketserver
import threading


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            while self.exchange():
                pass

    def exchange(self):
        head = []
        while line := self.rfile.readline().split():
            head += line
        if b"Content-Length:" not in head[:-1] or len(body := self.rfile.read(int(head[-1]))) != int(head[-1]):
            return False
        return self.wfile.write(self.server.respond(head[0].decode(), head[1].decode(), body))


class Api(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 256

    def __init__(self, folder):
        super().__init__(("127.0.0.1", 0), Handler)
        self.folder, self.address = folder, f"127.0.0.1:{self.server_address[1]}"
        self.keys, self.lock = set(), threading.Lock()
        self.refused_method, self.status, self.loses_response, self.loses_request = None, 503, False, False
        self.refused_value = None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def pending(self, run):
        return [it for it in (self.folder / run).read_bytes().split() if (f"/done/{run}", it) not in self.keys]

    def respond(self, method, path, body):
        """Returns nothing to close the connection."""
        _, resource, *words = path.split("/")
        if resource == "search":
            return b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
        if method == self.refused_method or self.refused_value in body.split():
            return b"HTTP/1.1 %d Refused\r\nContent-Length: 0\r\n\r\n" % self.status
        if method == "POST" and self.loses_request:
            self.loses_request = False
            return b""
        if resource == "done":
            self.keys.update((path, it) for it in body.split())
        if resource == "rows":
            with self.lock, (self.folder / path.split("/")[-1]).open("ab") as file:
                for key, row in (it.split(b" ", 1) for it in body.splitlines(keepends=True)):
                    file.write(b"" if (path, key) in self.keys else row)
                    self.keys.add((path, key))
                if self.loses_response:
                    self.loses_response = False
                    return b""
        text = b" ".join(self.pending(words[0])[: int(words[1])]) if resource == "pending" else b"v1"
        return b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(text), text)
