"""Stores, TLS settings, providers and encodings. The files are those of make_stores."""

from pathlib import Path

from .case import Case, jaas

TRUST = "ssl.truststore.location="
TRUST_PASSWORD = "ssl.truststore.password=store-s3cret"
KEYS = "ssl.keystore.location="
KEYS_PASSWORD = "ssl.keystore.password=store-s3cret"
KEY_PASSWORD = "ssl.key.password=key-s3cret"
CHAIN = "ssl.certificate.location=user-chain.pem"


def login(password="op-s3cret", username="op"):
    return jaas("plain.PlainLoginModule", username=username, password=password)


def provider(name, kind):
    package = "org.apache.kafka.common.config.provider"
    return f"config.providers={name}\nconfig.providers.{name}.class={package}.{kind}ConfigProvider"


def trust_cases(base):
    def case(*lines, **expected):
        return Case(" ".join(lines), [*base, *lines], **expected)

    root = Path("root.pem").read_text()
    Path("windows.pem").write_text("# Zürich\n" + root, "cp1252", newline="\r\n")
    for file in ["root.pem", "issuing.pem", "broker.pem", "windows.pem", "root.der", "trust.jks"]:
        yield case(TRUST + file)
    Path("wide.pem").write_text(root, "utf-16")
    yield case(TRUST + "wide.pem", code=2, message="as UTF-8")
    yield case(TRUST + "trusted.pem")
    yield case(TRUST + "rejected.pem", code=1, message="rejected")
    for file in ["trust.jks", "trust.pkcs12", "trust.jceks", "root.p12"]:
        yield case(TRUST + file, "ssl.truststore.type=JKS", TRUST_PASSWORD)
        yield case(TRUST + file, TRUST_PASSWORD + "x", code=2, message="ssl.truststore.password")
    yield case(TRUST + "trust.pkcs12", code=2, message="ssl.truststore.password")
    # The chain of a key entry holds the broker's issuer, but is not trusted.
    for file in ["other.pem", "user.pem", "user.jks", "user.p12"]:
        yield case(TRUST + file, TRUST_PASSWORD, code=1, message="trusted authority")
    yield case(TRUST + "other.pem", "enable.ssl.certificate.verification=false")
    yield case(TRUST + "/dev/zero", code=2, message="larger than 16 MiB")
    yield case(TRUST + "user.key", code=2, message="holds no certificate")
    yield case("ssl.ca.location=hashed")
    yield case("ssl.ca.location=plain")
    yield case("ssl.ca.location=empty", code=2, message="no readable certificate")
    yield case("ssl.ca.location=probe", environment={"SSL_CERT_FILE": "root.pem"})
    yield case("ssl.crl.location=clean.crl")
    yield case("ssl.crl.location=revoked.crl", code=1, message="revoked")
    yield case("ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1")
    yield case("ssl.cipher.suites=TLS_AES_128_GCM_SHA256, TLS_RSA_WITH_AES_128_CBC_SHA")
    yield case("ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")
    yield case("ssl.cipher.suites=TLS_RSA_WITH_AES_128_CBC_SHA", code=1, message="TLS")
    yield case("ssl.cipher.suites=HIGH", "ssl.curves.list=P-256", "ssl.sigalgs.list=ECDSA+SHA256")
    for key in ["enabled.protocols", "cipher.suites", "curves.list", "sigalgs.list"]:
        yield case(f"ssl.{key}=unknown", code=2, message=key)


def key_cases(address):
    """The listener requires a client certificate and trusts only the root."""

    def case(*lines, **expected):
        base = [f"bootstrap.servers={address}", "security.protocol=SSL", TRUST + "trust.jks"]
        return Case(" ".join(lines), [*base, *lines], **expected)

    for file in ["user.p12", "rc2.p12", "two.p12"]:
        yield case(KEYS + file, KEYS_PASSWORD)
    yield case(KEYS + "open.p12")
    yield case(KEYS + "user.jks", KEYS_PASSWORD, KEY_PASSWORD)
    yield case(KEYS + "user-store.pem", "ssl.keystore.type=PEM", KEY_PASSWORD)
    for file in ["aes.key", "des.key", "traditional.key", "user.der"]:
        yield case(CHAIN, f"ssl.key.location={file}", KEY_PASSWORD)
    yield case(CHAIN, "ssl.key.location=aes.key", code=2, message="ssl.key.password")
    yield case(CHAIN, code=2, message="no private key")
    yield case(KEYS + "user.jks", KEYS_PASSWORD, code=2, message="ssl.key.password")
    yield case(KEYS + "user.p12", code=2, message="ssl.keystore.password")
    yield case(KEYS + "user.p12", KEYS_PASSWORD + "\\b", code=2, message="has a backslash")
    for file in ["cut.jks", "cut.p12"]:
        yield case(KEYS + file, KEYS_PASSWORD, code=2, message="truncated")
    yield case(KEYS + "NONE", "ssl.keystore.type=PKCS11", code=2, message="PKCS11")


def provider_cases(base):
    def case(name, *lines, **expected):
        return Case(f"provider: {name}", [*base, *lines], **expected)

    here = Path.cwd()
    Path("secrets").write_text("password=op-s3cret\n")
    Path("password").write_text("op-s3cret\n")
    file = [provider("file", "File"), login(f"${{file:{here}/secrets:password}}")]
    allowed = f"config.providers.file.param.allowed.paths={here}"
    yield case("file", *file)
    yield case("allowed path", *file, allowed)
    yield case("other path", *file, allowed + "/empty", code=2, message="allowed.paths")
    yield case("missing key", *file, login("${file:secrets:x}"), code=2, message="no key 'x'")
    Path("two").write_text("password=other-s3cret\npassword=op-s3cret\n")
    yield case("two values", *file, login("${file:two:password}"), code=2, message="lines 1 and 2")
    variable = login("${env:THE_PASSWORD}")
    env = [provider("env", "EnvVar"), variable]
    yield case("env", *env, environment={"THE_PASSWORD": "op-s3cret"})
    yield case("missing variable", *env, code=2, message="'THE_PASSWORD' is not set")
    yield case("undeclared", variable, code=2, message="config.providers")
    yield case("unknown class", provider("env", "Vault"), variable, code=2, message="Vault")
    yield case("unused class", provider("v", "Vault"), "transactional.id=${v:a:b}")
    certificates = f"ssl.truststore.certificates=${{d:{here}:root.pem}}"
    yield case("directory", provider("d", "Directory"), login("${d:.:password}"), certificates)


def password_cases(address):
    """The listener is SASL_SSL, with the users op, de and windows."""
    anonymous = [
        "security.protocol=SASL_SSL",
        f"bootstrap.servers=SASL_SSL://{address}",
        TRUST + "trust.jks",
    ]
    base = [*anonymous, "sasl.mechanism=PLAIN", login()]
    yield from trust_cases(base)
    yield from provider_cases(base)
    german = [*base, login("grün-s3cret", "de")]
    for newline in ["\n", "\r\n", "\r"]:
        for encoding in ["utf-8", "utf-8-sig"]:
            yield Case(f"{encoding} {newline!r}", german, encoding=encoding, newline=newline)
        for encoding in ["latin-1", "utf-16"]:
            yield Case(f"{encoding} {newline!r}", german, 2, "as UTF-8", encoding, newline)
    yield Case("a comment in Latin-1", ["# Zürich", *base], encoding="latin-1")
    yield Case("an unknown key", [*base, "cache.size=s3cret"], message="unused")
    kcat = [*anonymous, "sasl.mechanisms=PLAIN", "sasl.username=windows"]
    yield Case("a doubled backslash", [*kcat, r"sasl.password=a\\b-s3cret"])
    yield Case("kcat's backslash", [*kcat, r"sasl.password=a\b-s3cret"], 1, "has a backslash")
    for line in [
        "batch.size=0",
        "buffer.memory=4294967296",
        "message.timeout.ms=0",
        "ssl.keystore.type=JKS",
        "sasl.kerberos.service.name=kafka",
        f"{KEYS}trust.jks\n{KEYS_PASSWORD}",
    ]:
        yield Case(repr(line), [*base, line])
    yield Case("an empty alias", [*base, f"metadata.broker.list={address}", "bootstrap.servers="])
    Path("jaas.conf").write_text('KafkaClient {\n M required username=op password="op-s3cret";\n};')
    options = {"KAFKA_OPTS": "-Xmx1g -Djava.security.auth.login.config=jaas.conf"}
    yield Case("JAAS file", anonymous, environment=options)
    for line in ["sasl.mechanism=GSSAPI", "sasl.kerberos.service.name=kafka"]:
        yield Case(f"only {line}", [*anonymous, line], 2, "GSSAPI (Kerberos) is not supported")
