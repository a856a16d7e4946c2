"""An OAuth token endpoint, and an OAUTHBEARER listener in front of `fencepost serve`."""

import base64
import contextlib
import json
import socketserver
import ssl
import struct
import subprocess
import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, quote

from cluster_process import connect, frame, read_frame

SECRET = "client+s3cret/:"
SCOPE = "kafka a&b"
ENCODED_SCOPE = "kafka%20a%26b"
SASL_HANDSHAKE, SASL_AUTHENTICATE, SASL_AUTHENTICATION_FAILED = 17, 36, 58


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def signed_token(seconds=600, audience="kafka"):
    now = int(time.time())
    claims = {"sub": "op", "iss": "tests", "aud": audience, "iat": now, "exp": now + seconds}
    text = ".".join(base64url(json.dumps(it).encode()) for it in [{"alg": "RS256"}, claims])
    sign = ["openssl", "dgst", "-sha256", "-sign", "tokens.key"]
    return f"{text}.{base64url(subprocess.check_output(sign, input=text.encode()))}"


def key_set():
    line = subprocess.check_output(["openssl", "rsa", "-in", "tokens.key", "-modulus", "-noout"])
    modulus = base64url(bytes.fromhex(line.decode().split("=")[1]))
    return json.dumps({"keys": [{"kty": "RSA", "e": "AQAB", "n": modulus}]})


class TokenHandler(BaseHTTPRequestHandler):
    """The path selects the behaviour."""

    def response(self):
        form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        secret = quote(SECRET, safe="") if self.path == "/encoded" else SECRET
        self.server.requests[self.path] += 1
        if base64.b64decode(self.headers["Authorization"][6:]).decode() != f"op:{secret}":
            return 401, {"error": "invalid_client"}
        if form != {"grant_type": ["client_credentials"], "scope": [SCOPE]}:
            return 400, {"error": "invalid_scope"}
        if self.path == "/down" or (self.path == "/flaky" and self.server.requests[self.path] < 3):
            return 503, {}
        if self.path == "/large":
            return 200, {"access_token": "x" * 2**21}
        while self.path == "/endless":
            self.wfile.write(b"H")
            time.sleep(0.1)
        return 200, {"access_token": signed_token(3 if self.path == "/short" else 600)}

    def do_POST(self):
        with contextlib.suppress(OSError):
            status, response = self.response()
            body = json.dumps(response).encode()
            self.send_response_only(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)


def in_background(server):
    server.daemon_threads = True
    server.address = f"127.0.0.1:{server.server_address[1]}"
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def start_endpoint(certificate=None):
    server = ThreadingHTTPServer(("127.0.0.1", 0), TokenHandler)
    server.requests = Counter()
    if certificate:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        server.socket = context.wrap_socket(server.socket, server_side=True)
    return in_background(server)


class BearerHandler(socketserver.BaseRequestHandler):
    """Checks a token's subject, audience and expiry, and forwards all other requests."""

    def authenticate(self, request):
        payload = request.split(b"n,,\1auth=Bearer ")[1].split(b".")[1]
        claims = json.loads(base64.urlsafe_b64decode(payload + b"=="))
        is_valid = (
            claims["sub"] == "op"
            and claims.get("aud", "kafka") == "kafka"
            and claims["exp"] > time.time()
        )
        # Version 2: header tags, error code, no message, no bytes, session lifetime, tags.
        return struct.pack(">bhbbqb", 0, 0 if is_valid else SASL_AUTHENTICATION_FAILED, 0, 1, 0, 0)

    def handle(self):
        with contextlib.suppress(OSError), connect(self.server.broker) as broker:
            while request := read_frame(self.request):
                api_key, correlation_id = int.from_bytes(request[:2], "big"), request[4:8]
                if api_key == SASL_HANDSHAKE:
                    response = correlation_id + struct.pack(">hi", 0, 0)
                elif api_key == SASL_AUTHENTICATE:
                    response = correlation_id + self.authenticate(request)
                else:
                    broker.sendall(frame(request))
                    response = read_frame(broker)
                self.request.sendall(frame(response))


def start_bearer_listener():
    """Set its `broker` to the address to forward to."""
    return in_background(socketserver.ThreadingTCPServer(("127.0.0.1", 0), BearerHandler))
