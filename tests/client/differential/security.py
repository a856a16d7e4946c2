"""Probes of the TLS and SASL settings. In a setting, {NAME} stands for a value of Credentials.values."""

import base64
import http.server
import json
import ssl
import subprocess

from world import in_background

SCRIPT = """
for it in good other; do
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $it.key -out $it.pem -subj /CN=$it \
    -addext subjectAltName=$([ $it = good ] && echo IP:127.0.0.1 || echo DNS:other)
done
openssl pkey -in good.key -aes128 -passout pass:secret -out locked.key
openssl pkcs12 -export -in good.pem -inkey good.key -passout pass:secret -out store.p12
printf '[ca]\ndefault_ca=c\n[c]\ndatabase=index\ndefault_md=sha256\n' > ca.conf; touch index
openssl ca -config ca.conf -cert good.pem -keyfile good.key -revoke good.pem
openssl ca -config ca.conf -cert good.pem -keyfile good.key -gencrl -crldays 1 -out revoked.crl
"""


class TokenEndpoint(http.server.BaseHTTPRequestHandler):
    """Its token's subject repeats the credentials and the form."""

    def do_POST(self):
        user = base64.b64decode(self.headers["Authorization"].split()[1]).decode()
        claims = {"sub": user + " " + self.rfile.read(int(self.headers["Content-Length"])).decode(), "exp": 4_000_000_000}
        body = json.dumps({"access_token": f"e30.{base64.urlsafe_b64encode(json.dumps(claims).encode()).decode().rstrip('=')}.x"})
        self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


class Credentials:
    def __init__(self, folder):
        self.folder = folder
        subprocess.run(["sh", "-ec", SCRIPT], cwd=folder, check=True, capture_output=True)
        endpoint = http.server.ThreadingHTTPServer(("127.0.0.1", 0), TokenEndpoint)
        endpoint.socket = self.context("good").wrap_socket(endpoint.socket, server_side=True)
        in_background(endpoint.serve_forever)
        self.values = {"files": folder, "url": f"https://127.0.0.1:{endpoint.server_port}/", "blank": " "}
        self.values |= {it: (folder / f"good.{it}").read_text() for it in ("pem", "key")}

    def context(self, name):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / f"{name}.pem", self.folder / f"{name}.key")
        context.load_verify_locations(self.folder / "good.pem")
        context.verify_mode, context.maximum_version = ssl.CERT_OPTIONAL, ssl.TLSVersion.TLSv1_2
        return context

    def connects(self, world, settings, name="good"):
        world.tls = self.context(name)
        return world.start("producer", {"security.protocol": "ssl"} | settings) and bool(world.client("cluster"))

    def connects_to_other_name(self, world, settings):
        return self.connects(world, settings, "other")

    def cipher(self, world, settings):
        return self.connects(world, settings) and world.handshakes[0][0]

    def shows_certificate(self, world, settings):
        return self.connects(world, settings) and world.handshakes[0][1]

    def probes(self):
        trust, other = "ssl.ca.location={files}/good.pem ", "ssl.ca.location={files}/other.pem "
        own, user = trust + "ssl.certificate.location={files}/good.pem ", "sasl.username=a,b sasl.password=p "
        oauth = "sasl.oauthbearer."
        oidc = f"sasl.mechanism=OAUTHBEARER {oauth}method=oidc {oauth}token.endpoint.url={{url}} "
        return [
            (self.connects, "ssl.ca.pem={pem}", True),
            (self.connects, other, False),
            (self.connects, other + "enable.ssl.certificate.verification=false", True),
            (self.connects, trust + "ssl.crl.location={files}/revoked.crl", False),
            (self.connects, trust + "ssl.curves.list=P-256 ssl.sigalgs.list=ECDSA+SHA256", True),
            (self.connects, trust + "ssl.curves.list=P-521", False),
            (self.connects, trust + "ssl.sigalgs.list=RSA+SHA256", False),
            (self.connects_to_other_name, other, False),
            (self.connects_to_other_name, other + "ssl.endpoint.identification.algorithm=none", True),
            (self.cipher, trust + "ssl.cipher.suites=ECDHE-ECDSA-CHACHA20-POLY1305", "ECDHE-ECDSA-CHACHA20-POLY1305"),
            (self.shows_certificate, trust, False),
            (self.shows_certificate, own + "ssl.key.location={files}/locked.key ssl.key.password=secret", True),
            (self.shows_certificate, trust + "ssl.certificate.pem={pem} ssl.key.pem={key}", True),
            (self.shows_certificate, trust + "ssl.keystore.location={files}/store.p12 ssl.keystore.password=secret", True),
            (login, user + "sasl.mechanism=PLAIN", ["PLAIN", "\0a,b\0p"]),
            (login, user + "sasl.mechanisms=SCRAM-SHA-512", ["SCRAM-SHA-512", "n,,n=a=2Cb"]),
            (login, f"sasl.mechanism=OAUTHBEARER enable.{oauth}unsecure.jwt=true {oauth}config=principal=a{{blank}}extension_x=1", ["a", "x=1"]),
            (login, oidc + f"{oauth}client.id=a {oauth}client.secret=b {oauth}scope=s%20t {oauth}extensions=x=1 https.ca.pem={{pem}}",
             ["a:b grant_type=client_credentials&scope=s%20t", "x=1"]),
            (login, oidc + f"{oauth}client.credentials.client.id=a {oauth}client.credentials.client.secret=b "
             f"{oauth}grant.type=client_credentials https.ca.location={{files}}/good.pem", ["a:b grant_type=client_credentials"]),
        ]


def login(world, settings):
    """The first SASL message, without its nonce and times."""
    world.start("producer", {"security.protocol": "sasl_plaintext"} | settings)
    world.send()
    assert world.until("serve", lambda: world.requests("SaslAuthenticate"))
    message = base64.b64decode(world.requests("SaslAuthenticate")[0]["authBytes"]).decode()
    if "Bearer" not in message:
        return [world.requests("SaslHandshake")[0]["mechanism"], message.split(",r=")[0]]
    return [json.loads(base64.urlsafe_b64decode(message.split(".")[1] + "==="))["sub"], *message.split("\1")[2:-2]]
