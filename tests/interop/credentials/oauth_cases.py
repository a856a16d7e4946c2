"""OAUTHBEARER with a token from a file, a command or a token endpoint."""

import subprocess
import time
from pathlib import Path

from .case import Case, jaas
from .token_servers import ENCODED_SCOPE, SCOPE, SECRET, signed_token, start_endpoint

MODULE = "oauthbearer.OAuthBearerLoginModule"
URL = "sasl.oauthbearer.token.endpoint.url="
COMMAND = "sasl.oauthbearer.token.command="
CLIENT = {"clientId": "op", "clientSecret": SECRET, "scope": ENCODED_SCOPE}
SHORT_TIMEOUT = "request.timeout.ms=2000"


def cases_for(address):
    base = [
        f"bootstrap.servers={address}",
        "security.protocol=SASL_PLAINTEXT",
        "sasl.mechanism=OAUTHBEARER",
    ]
    return lambda name, *lines, **expected: Case(f"OAuth: {name}", [*base, *lines], **expected)


def local_token_cases(address):
    case = cases_for(address)
    Path("a token").write_text(signed_token() + "\r\n")
    Path("expired").write_text(signed_token(-600))
    Path("foreign").write_text(signed_token(audience="other"))
    file = URL + Path("a token").absolute().as_uri()
    yield case("file", file)
    yield case("extensions", file, "sasl.oauthbearer.extensions=logicalCluster=lkc-1, pool=p")
    yield case("reserved extension", file, jaas(MODULE, extension_auth="x"), code=2, message="auth")
    yield case("expired", URL + "file:expired", code=1, message="the token has expired")
    yield case("wrong audience", URL + "file:foreign", code=1, message="the token is refused")
    yield case("missing file", URL + "file:none", code=1, message="cannot read the file 'none'")
    yield case("command", COMMAND + "cat 'a token'")
    yield case("failing command", COMMAND + "echo s3cret; exit 7", code=3, message="status 7")
    yield case("silent command", COMMAND + "true", code=1, message="is not a token")
    yield case("endless output", COMMAND + "yes", code=1, message="more than 1 MiB")
    yield case(
        "hanging command", COMMAND + "sleep 99 | cat", SHORT_TIMEOUT, code=3, message="timed out"
    )
    yield case("Java class", "sasl.login.callback.handler.class=a.B", code=2, message="'a.B'")
    yield case("assertion", "sasl.oauthbearer.assertion.file=a", code=2, message="not supported")


def endpoint_cases(address):
    case = cases_for(address)
    url = f"http://{start_endpoint().address}"
    http = URL + url
    client = jaas(MODULE, **CLIENT)
    yield case("JAAS options", http, client)
    for prefix in ["sasl.oauthbearer.client.", "sasl.oauthbearer.client.credentials.client."]:
        lines = [f"{prefix}id=op", f"{prefix}secret={SECRET}", f"sasl.oauthbearer.scope={ENCODED_SCOPE}"]
        yield case(prefix + "id", http + "/token?a=b", "sasl.oauthbearer.method=oidc", *lines)
    strimzi = {
        "client.id": "op",
        "client.secret": SECRET,
        "scope": SCOPE,
        "token.endpoint.uri": url,
    }
    yield case("Strimzi", jaas(MODULE, **{f"oauth.{key}": it for key, it in strimzi.items()}))
    unencoded = jaas(MODULE, **CLIENT | {"scope": SCOPE})
    yield case("URL encoding", http + "/encoded", unencoded, "sasl.oauthbearer.header.urlencode=true")
    yield case("backslash", http, client, r"sasl.oauthbearer.client.secret=a\b", code=1, message="has a backslash")
    yield case("wrong secret", http + "/encoded", client, code=1, message="401 'invalid_client'")
    yield case("retry", http + "/flaky", client)
    yield case("endpoint down", http + "/down", client, code=3, message="HTTP 503")
    yield case("large response", http + "/large", client, code=1, message="1 MiB")
    yield case(
        "endless response", http + "/endless", client, SHORT_TIMEOUT, code=3, message="no response"
    )
    yield case("wrong URL", http.replace("http", "ftp"), client, code=2, message="http[s]://")

    https = f"{URL}https://{start_endpoint('broker-store.pem').address}/token"
    system = {"SSL_CERT_FILE": "root.pem"}
    yield case("system CAs", https, client, environment=system)
    yield case("own CA", https, client, "https.ca.location=root.pem")
    yield case("JKS", https, jaas(MODULE, **CLIENT, **{"ssl.truststore.location": "trust.jks"}))


def unverified_endpoints(fencepost: Path, address: str) -> None:
    endpoint = start_endpoint("broker-store.pem")
    https, client = f"{URL}https://{endpoint.address}/token", jaas(MODULE, **CLIENT)
    case, system = cases_for(address), {"SSL_CERT_FILE": "root.pem"}
    untrusted = {"code": 3, "message": "TLS handshake"}
    for it in [
        case("unknown issuer", https, client, **untrusted),
        case("own CA replaces system CAs", https, client, "https.ca.location=other.pem", environment=system, **untrusted),
        case("wrong name", https.replace("127.0.0.1", "localhost"), client, environment=system, **untrusted),
    ]:
        it(fencepost)
        assert not endpoint.requests, it.name
    case("trusted", https, client, environment=system)(fencepost)
    assert endpoint.requests


def unsecured_cases(address):
    case = cases_for(address)
    yield case("unsecured, Java", jaas(MODULE, unsecuredLoginStringClaim_sub="op"))
    yield case(
        "unsecured, librdkafka",
        "enable.sasl.oauthbearer.unsecure.jwt=true",
        "sasl.oauthbearer.config=principal=op scope=a,b lifeSeconds=60",
    )


def outlives_its_tokens(fencepost, address):
    """The broker ends each session when its token expires, after three seconds."""
    endpoint = start_endpoint()
    case = cases_for(address)("", f"{URL}http://{endpoint.address}/short", jaas(MODULE, **CLIENT))
    command = [fencepost, "txn", "list", "--watch", "100ms", *case.write()]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as watch:
        deadline = time.monotonic() + 60
        while endpoint.requests["/short"] < 5 and time.monotonic() < deadline:
            time.sleep(0.1)
        watch.terminate()
        errors = watch.stderr.read()
    assert endpoint.requests["/short"] >= 5 and not errors, (endpoint.requests, errors)
