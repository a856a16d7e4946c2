// One row for each setting: names, type, defaults, roles and meaning. client/SETTINGS.md is
// generated from it.
#include "client/settings/keys.h"

namespace fencepost::client {

namespace {
namespace key_table {

using Kind = SettingType::Kind;

constexpr SettingType number(std::int64_t least, std::int64_t most = INT32_MAX) {
  return {Kind::number, "", "", least, most};
}
constexpr SettingType choice(std::string_view words, std::string_view description = {}) {
  return {Kind::choice, words, description};
}
// An empty value, as from a variable, must not flip it.
constexpr SettingType switch_of(std::string_view words, std::string_view description) {
  return {.kind = Kind::choice, .words = words, .description = description, .may_be_empty = false};
}
// Its reader checks the range, because configurations with invalid levels are in use.
constexpr SettingType level(std::int64_t least, std::int64_t most, std::string_view description) {
  return {Kind::text, "", description, least, most};
}
constexpr SettingType only(std::string_view words) {
  return {Kind::unsupported, words};
}
constexpr SettingType text;
constexpr SettingType ignored{Kind::ignored};
constexpr SettingType never = only("");
constexpr SettingType boolean = switch_of("true t 1 false f 0", "true or false");
constexpr SettingType positive = number(1);
constexpr SettingType bytes{Kind::number, "", "a number of bytes", 0, INT64_MAX};
constexpr SettingType duration{Kind::number, "", "a number of milliseconds"};
constexpr SettingType timeout{Kind::number, "", "a positive number of milliseconds", 1};
constexpr SettingType timeout_or_off{Kind::number, "", duration.description, INT64_MIN, INT64_MAX};

constexpr unsigned processor = role_bit(ClientRole::processor);
constexpr unsigned command = role_bit(ClientRole::command);
constexpr unsigned senders = role_bit(ClientRole::producer) | role_bit(ClientRole::session);
constexpr unsigned receivers = role_bit(ClientRole::consumer) | role_bit(ClientRole::session);
constexpr unsigned writers = senders | processor;
constexpr unsigned readers = receivers | processor;
constexpr unsigned blocking = senders | receivers | role_bit(ClientRole::admin);
constexpr unsigned libraries = blocking | processor;
constexpr unsigned all = libraries | command;

constexpr auto exclusive = SettingKey::Spelling::exclusive;
constexpr auto librdkafka = SettingKey::Spelling::librdkafka;
constexpr auto java = SettingKey::Spelling::java;

constexpr std::string_view kerberos = "Selects `GSSAPI` if there is no mechanism and no password";
constexpr std::string_view token_source = "A [token source](REFERENCE.md#oauth)";
constexpr std::string_view safety_policy =
    "Overrides that [safety policy](../fencing/REFERENCE.md#safety-policies)";
constexpr std::string_view other_grant =
    "Logins other than client credentials need a token command";
// kcat's files may put it before a setting of librdkafka's topics.
constexpr std::string_view without_prefix = "write the setting without the prefix 'topic.'";

constexpr SettingKey rows[] = {
    // Connections.
    {"bootstrap.servers metadata.broker.list", {Kind::addresses}, "", all, "As `--bootstrap`"},
    {"client.id", text, "fencepost", all},
    {"request.timeout.ms socket.timeout.ms", timeout, "30000", all,
     "Also how long a Processor waits for a broker at the start"},
    {"socket.connection.setup.timeout.ms", timeout, "10000", blocking,
     "Can only shorten the default"},
    {"connections.max.idle.ms", timeout_or_off, "540000", all,
     "An unused connection is closed after this time, and reopened on demand. 0 or -1 keeps it "
     "open"},
    {"socket.keepalive.enable", boolean, "false", all,
     "TCP keepalive, with the system's intervals"},
    {"metadata.cluster.check.enable", boolean, "true", all,
     "See [the cluster id](REFERENCE.md#addresses-and-the-cluster-id)"},
    {"metadata.max.age.ms topic.metadata.refresh.interval.ms",
     {Kind::number, "", duration.description, -1},
     "300000 processor=30000",
     libraries,
     "How soon new partitions, new topics of a pattern and a replaced leader that still responds "
     "are noticed. At least 100 is used, and -1 selects the default"},
    {"allow.auto.create.topics", boolean, "false processor=false", senders | receivers,
     "Lets brokers with `auto.create.topics.enable` create the topics that the client uses"},
    {"socks5.proxy", text, "", libraries, "`HOST:PORT`, as `--proxy` of a command", exclusive},
    {"debug", text, "", blocking,
     "The subjects of the [debug log](OPERATIONS.md#the-debug-log), such as `broker,cgrp,eos`"},
    {"config.providers", text, "", all, "See [config providers](REFERENCE.md#config-providers)"},
    {"security.protocol",
     switch_of("plaintext ssl sasl_plaintext sasl_ssl",
               "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"),
     "PLAINTEXT", all,
     "Required with any setting for TLS or SASL, and with an [unknown "
     "line](REFERENCE.md#settings-files) in a file"},
    // Producing.
    {"transactional.id", text, "", senders | command,
     "A session makes up a unique one; a fixed one for each instance lets a restart end the open "
     "transaction at once"},
    {"transaction.timeout.ms", timeout, "60000", writers | command},
    {"transaction.two.phase.commit.enable", boolean, "false", senders | command,
     "Needs a `transactional.id`, whose transactions then never time out (KIP-939). The brokers "
     "need this setting and `unstable.api.versions.enable`"},
    {"compression.type compression.codec",
     choice("none gzip snappy lz4 zstd inherit", "none, gzip, snappy, lz4 or zstd"), "none",
     writers | command},
    {"compression.level", level(-1, 22, "a number from -1 to 22"), "-1", writers | command,
     "-1 selects the codec's default. gzip takes a level above 9 as 9, and lz4 one above 12 as 12. "
     "This key and the codec's own replace each other. A value outside a key's range is ignored, "
     "with a warning"},
    {"compression.gzip.level", level(-1, 9, "a number from -1 to 9"), "-1", writers | command},
    {"compression.lz4.level", level(1, 17, "a number from 1 to 17"), "9", writers | command,
     "As in Java, 9 selects the fast compressor, and any other level the slower LZ4 HC"},
    {"compression.zstd.level", level(-131072, 22, "a number from -131072 to 22"), "3",
     writers | command},
    {"delivery.timeout.ms message.timeout.ms", duration, "120000", writers | command,
     "From `send()` to the record's result; for the Processor and commands, from the first attempt "
     "of a batch. 0 selects the maximum, about 24 days"},
    {"linger.ms queue.buffering.max.ms",
     {Kind::decimal, "", duration.description},
     "5",
     senders,
     "`flush()` and `commit()` do not wait for it"},
    {"batch.size", bytes, "1000000", writers | command,
     "A producer or session moves records without a key to another partition after this many bytes "
     "if it is set, or else after 16384"},
    {"buffer.memory", bytes, "33554432 processor=67108864", writers | command,
     "In a Processor, the [uncommitted work](../fencing/REFERENCE.md#memory) of all partitions"},
    {"queue.buffering.max.kbytes", positive, "", senders, "Replaces `buffer.memory`, in KiB",
     librdkafka},
    {"max.request.size message.max.bytes", positive, "", senders,
     "Limits a record and a request; by default `buffer.memory` does, up to 50 MiB"},
    {"max.block.ms", duration, "60000", senders,
     "A topic that does not exist is reported after 5 s"},
    {"max.in.flight.requests.per.connection max.in.flight", positive, "5", senders,
     "At most 5 are used"},
    {"queue.buffering.max.messages", number(0), "0", senders,
     "Limits the buffer in records too; 0 does not", librdkafka},
    {"acks request.required.acks", choice("all -1 1 0"), "all processor=all", senders,
     "`1` and `0` turn idempotence off, and can lose acknowledged records. Transactions need "
     "`all`"},
    {"enable.idempotence", boolean, "true processor=true", senders,
     "With `false`, a retry can write a duplicate, and each partition has one batch in flight"},
    {"retries message.send.max.retries", number(0), "2147483647 processor=2147483647", senders,
     "Applies only without idempotence. Otherwise `delivery.timeout.ms` alone limits the retries"},
    {"partitioner",
     choice("murmur2_random murmur2 consistent_random consistent fnv1a_random fnv1a random"),
     "murmur2_random", writers,
     "The default is Java's, and the only one that a Processor takes. With a name in italics, a "
     "producer has no default: librdkafka's is `consistent_random`",
     librdkafka},
    {"sticky.partitioning.linger.ms", duration, "", senders,
     "How long records without a key stay on one partition, instead of for `batch.size`. If only "
     "`partitioner` is set, they move after 10 ms at the latest",
     librdkafka},
    // Groups and fetching.
    {"group.id", text, "", readers, "`subscribe()`, commits, a session and a Processor need it"},
    {"group.instance.id", text, "", readers, "Makes the member static"},
    {"group.protocol", choice("classic consumer"), "classic", readers,
     "`consumer` (KIP-848) needs Kafka 4.0"},
    {"partition.assignment.strategy", text, "range", readers,
     "`range`, `roundrobin`, `cooperative-sticky` or a list. With several, the group selects one, "
     "and every rebalance revokes all partitions. Java's class names work too. Unsupported with "
     "`group.protocol=consumer`. A Processor has [its own "
     "default](../fencing/REFERENCE.md#rebalances)"},
    {"session.timeout.ms", timeout, "45000", readers,
     "A member without a confirmed heartbeat for this long gets no records. With the consumer "
     "protocol, set it to the brokers' `group.consumer.session.timeout.ms`"},
    {"heartbeat.interval.ms", timeout, "3000", readers,
     "At most a third of the session timeout is used. With the consumer protocol, the brokers set "
     "it"},
    {"max.poll.interval.ms", timeout, "300000", readers,
     "The rebalance timeout. A consumer or session leaves its group when `poll()` is this late, "
     "and a Processor when one call takes this long"},
    {"max.poll.records", positive, "500 session=100000", receivers,
     "A session starts with 500, and grows to this while its handler needs less than 100 ms. "
     "Its batch also ends at half of `queued.max.messages.kbytes`, or at 16 MiB if that is more"},
    {"isolation.level", choice("read_committed read_uncommitted"),
     "read_committed processor=read_committed", receivers,
     "The default is librdkafka's; Java's is `read_uncommitted`, which a session refuses"},
    {"auto.offset.reset",
     choice("earliest smallest beginning latest largest end none error",
            "earliest, latest, none or an age such as by_duration:PT1H"),
     "earliest", readers,
     "See [offset resets](REFERENCE.md#offset-resets). librdkafka's words work too, such as "
     "`smallest` and `error`. A Processor takes only `earliest` and `latest`"},
    {"enable.auto.commit auto.commit.enable", boolean, "true session=false processor=false",
     receivers,
     "Commits a batch once you have polled again or called `close()`. A session refuses `true`"},
    {"auto.commit.interval.ms", duration, "5000", receivers},
    {"enable.auto.offset.store", boolean, "true processor=true", receivers,
     "With `false`, commits take the offsets of `store_offset()` instead of the positions. A "
     "session refuses `false`"},
    {"enable.partition.eof", boolean, "false processor=false", receivers,
     "`poll()` reports in `Batch::ends()` that a partition is read to its end"},
    {"client.rack", text, "", receivers,
     "See [fetching from followers](REFERENCE.md#fetching-from-followers)"},
    {"default.api.timeout.ms", timeout, "60000", receivers},
    {"fetch.max.wait.ms fetch.wait.max.ms", duration, "100", readers,
     "A Processor uses at least 1"},
    {"fetch.min.bytes", positive, "1", receivers},
    {"fetch.max.bytes", positive, "52428800", readers,
     "One Fetch goes to each leader, for all its partitions"},
    {"max.partition.fetch.bytes fetch.message.max.bytes", positive, "4194304 processor=1048576",
     readers},
    {"queued.max.messages.kbytes", positive, "65536 consumer=20480", readers,
     "Limits the fetched and decompressed bytes of all partitions together. A larger batch is "
     "still read, if it decompresses to at most 256 MiB"},
    // The Processor. The times of time.confirm.records must fit into 4,096 bytes of offset
    // metadata.
    {"transactional.id.prefix", text, "fencepost", processor,
     "Ids are `PREFIX-SNAPSHOTS-PARTITION`. All instances need the same prefix", exclusive},
    {"time.mode", choice("wall-clock event"), "wall-clock", processor,
     "A Processor with a timer callback has to set it. The other time settings need `event`, "
     "except `time.confirm.records`; see [Time](../fencing/TIME.md)",
     exclusive},
    {"time.grace.ms", number(0), "0", processor,
     "How far the watermark stays behind the partition's time", exclusive},
    {"time.confirm.records", number(1, 100), "5", processor,
     "How many records in a row must reach a time before it counts", exclusive},
    {"time.idle.ms", number(0), "", processor,
     "After this long without a record, the wall clock fires timers", exclusive},
    {"time.downstream.topics", text, "", processor,
     "The output topics that a [further stage](../fencing/STAGES.md) reads, with commas between "
     "them",
     exclusive},
    {"time.downstream.groups", text, "", processor,
     "Every stage that reads those topics, so that [idle partitions write less]"
     "(../fencing/STAGES.md#the-cost-of-idleness)",
     exclusive},
    {"time.upstream.groups", text, "", processor,
     "The `group.id` of each stage that writes the input, with commas between them", exclusive},
    {"time.order", choice("arrival event"), "arrival", processor,
     "With `event`, a later stage folds its records [in time "
     "order](../fencing/STAGES.md#the-order)",
     exclusive},
    {"input.partitioner", choice("murmur2_random consistent_random fnv1a_random any"), "",
     processor,
     "How the input's producers [place keys](../fencing/REFERENCE.md#the-inputs-partitioner). "
     "Without it, any one of the first three passes. `any` turns the check off",
     exclusive},
    {"deployment.accept", text, "", processor,
     "The [changes of a topology](../fencing/STAGES.md#changing-a-topology) whose loss you accept",
     exclusive},
    {"state.adopt", text, "", processor,
     "Any new label: each partition [adopts its state](../fencing/RUNBOOK.md#adopting-state) once",
     exclusive},
    {"on.bad.record", choice("stop pause skip dead_letter"), "", processor,
     "Overrides `options.on_bad_record`; see [bad records](../fencing/README.md#when-a-fold-fails)",
     exclusive},
    {"dead.letters", text, "", processor, "Overrides `options.dead_letters`", exclusive},
    {"on.missing.offset", choice("refuse earliest latest"), "", processor, safety_policy,
     exclusive},
    {"on.data.loss", choice("refuse earliest latest"), "", processor, safety_policy, exclusive},
    {"on.added.partitions", choice("refuse warn"), "", processor, safety_policy, exclusive},
    {"requires.compaction", boolean, "true", processor, safety_policy, exclusive},
    {"threads", number(1, 256), "1", processor,
     "How many partitions are [folded at once](../fencing/REFERENCE.md#threads)", exclusive},
    // TLS.
    {"ssl.truststore.location ssl.ca.location", text, "", all,
     "A store or a folder. Without one, or with `ssl.ca.location=probe`: the system's CAs"},
    {"ssl.truststore.certificates ssl.ca.pem", text, "", all, "Inline PEM"},
    {"ssl.truststore.type", text, "", all, "The content decides the format"},
    {"ssl.truststore.password", text, "", all},
    {"ssl.keystore.location", text, "", all, "The client's certificate and key"},
    {"ssl.keystore.type", text, "", all, "The content decides the format; `PKCS11` is refused"},
    {"ssl.keystore.password", text, "", all},
    {"ssl.certificate.location", text, "", all, "The client's certificate", librdkafka},
    {"ssl.key.location", text, "", all, "The client's key"},
    {"ssl.keystore.certificate.chain ssl.certificate.pem", text, "", all, "Inline PEM"},
    {"ssl.keystore.key ssl.key.pem", text, "", all, "Inline PEM"},
    {"ssl.key.password", text, "", all, "Defaults to the key store's password"},
    {"ssl.endpoint.identification.algorithm", choice("https none", "https, or empty for none"),
     "https", all, "Empty or `none` skips the host name check"},
    {"enable.ssl.certificate.verification", boolean, "true", all,
     "`false` accepts any broker certificate"},
    {"ssl.crl.location", text, "", all, "PEM revocation lists for the broker's certificate"},
    {"ssl.enabled.protocols", text, "TLSv1.2,TLSv1.3", all, "Older versions are never used"},
    {"ssl.cipher.suites", text, "", all, "IANA names or an OpenSSL cipher string"},
    {"ssl.curves.list", text, "", all, "OpenSSL names"},
    {"ssl.sigalgs.list", text, "", all, "OpenSSL names"},
    // SASL.
    {"sasl.mechanism sasl.mechanisms",
     choice("plain scram-sha-256 scram-sha-512 oauthbearer gssapi aws_msk_iam",
            "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER"),
     "", all,
     "`PLAIN`, unless the JAAS module is that of OAUTHBEARER. Without TLS, this key or the module "
     "has to ask for `PLAIN`. `GSSAPI` (Kerberos) and `AWS_MSK_IAM` are refused when SASL is "
     "selected"},
    {"sasl.username", text, "", all, "", librdkafka},
    {"sasl.password", text, "", all},
    {"sasl.jaas.config", text, "", all, "The option `tokenauth=true` selects a delegation token"},
    {"java.security.auth.login.config -Djava.security.auth.login.config", text, "", all,
     "A JAAS file with a `KafkaClient` section, used if no other credentials are set. Commands "
     "find the second name in `KAFKA_OPTS`, and ignore it without SASL",
     java},
    {"sasl.kerberos.service.name", text, "", all, kerberos},
    {"sasl.kerberos.keytab", text, "", all, kerberos},
    {"sasl.kerberos.principal", text, "", all, kerberos},
    {"sasl.oauthbearer.token.endpoint.url", text, "", all, token_source},
    {"sasl.oauthbearer.token.command", text, "", all, token_source},
    {"enable.sasl.oauthbearer.unsecure.jwt", boolean, "false", all, token_source},
    {"sasl.oauthbearer.config", text, "", all, "The claims of an unsigned JWT"},
    {"sasl.oauthbearer.client.id sasl.oauthbearer.client.credentials.client.id", text, "", all,
     "Sent with HTTP Basic authentication. In JAAS: `clientId`", java},
    {"sasl.oauthbearer.client.secret sasl.oauthbearer.client.credentials.client.secret", text, "",
     all, "In JAAS: `clientSecret`", java},
    {"sasl.oauthbearer.header.urlencode", boolean, "false", all,
     "URL-encodes the id, secret and scope"},
    {"sasl.oauthbearer.scope", text, "", all,
     "The scope to request, which is sent as it is. In JAAS: `scope`"},
    {"sasl.oauthbearer.extensions", text, "", all, "Such as `a=1,b=2`. In JAAS: `extension_NAME`"},
    {"https.ca.location", text, "", all,
     "CAs of the token endpoint, instead of the system's. In JAAS: `ssl.*`"},
    {"https.ca.pem", text, "", all, "The same as inline PEM"},
    {"sasl.login.connect.timeout.ms", timeout, "10000", all, "For the token endpoint"},
    {"sasl.login.read.timeout.ms", timeout, "10000", all, "For the token endpoint"},
    {"sasl.login.refresh.window.factor",
     {Kind::fraction, "", "between 0.5 and 1.0"},
     "0.8",
     all,
     "The part of its lifetime for which a token is reused"},
    {"sasl.login.callback.handler.class", text, "", all, "Never loaded; set a token source"},
    {"sasl.oauthbearer.grant.type", text, "", all, other_grant},
    {"sasl.oauthbearer.assertion.file", text, "", all, other_grant},
    {"sasl.oauthbearer.assertion.private.key.file sasl.oauthbearer.assertion.private.key.pem", text,
     "", all, other_grant},
    {"sasl.oauthbearer.metadata.authentication.type", text, "", all, other_grant},
    // Unsupported. A class is accepted by its name without the package.
    {"interceptor.classes plugin.library.paths ssl.engine.factory.class ssl.engine.id "
     "ssl.engine.location security.providers ssl.provider ssl.secure.random.implementation",
     never, "", libraries, "the client loads no plug-ins"},
    {"ssl.providers", only("default"), "", libraries,
     "choose providers in OpenSSL's configuration"},
    {"ssl.keymanager.algorithm ssl.trustmanager.algorithm", only("pkix sunx509"), "", libraries,
     "OpenSSL checks the certificates"},
    {"ssl.protocol", only("tls tlsv1.2 tlsv1.3"), "", libraries,
     "choose TLSv1.2 or TLSv1.3 with ssl.enabled.protocols"},
    {"sasl.client.callback.handler.class",
     only("saslclientcallbackhandler oauthbearersaslclientcallbackhandler"), "", libraries,
     "the client loads no plug-ins"},
    {"sasl.login.class", only("defaultlogin oauthbearerrefreshinglogin"), "", libraries,
     "the client loads no plug-ins"},
    {"sasl.oauthbearer.jwt.retriever.class",
     only("defaultjwtretriever clientcredentialsjwtretriever filejwtretriever"), "", libraries,
     "get the token with sasl.oauthbearer.token.command"},
    {"sasl.oauthbearer.jwt.validator.class", only("defaultjwtvalidator clientjwtvalidator"), "",
     libraries, "only the brokers check a token"},
    {"bootstrap.controllers", never, "", libraries, "use bootstrap.servers"},
    {"client.dns.lookup", only("use_all_dns_ips"), "", libraries,
     "the client tries every address of a name"},
    {"metadata.recovery.strategy", only("rebootstrap"), "", libraries,
     "the client always falls back to its bootstrap servers"},
    {"topic.blacklist", never, "", libraries, "the client uses every topic that it is given"},
    {"partitioner.class", only("murmur2_random defaultpartitioner"), "", writers,
     "set partitioner, or the record's partition"},
    {"partitioner.ignore.keys partitioner.rack.aware", only("false"), "", writers,
     "set the record's partition to choose otherwise than Java"},
    {"partitioner.availability.timeout.ms", only("0"), "", writers,
     "the producer does not avoid slow brokers"},
    {"key.serializer value.serializer",
     only("bytearrayserializer bytebufferserializer bytesserializer stringserializer"), "", writers,
     "keys and values are sent as the bytes given"},
    {"enable.gapless.guarantee", only("false"), "", writers, "use a transaction"},
    {"queuing.strategy", only("fifo"), "", writers, "records are sent in order"},
    {"topic.acks topic.request.required.acks topic.partitioner topic.compression.codec "
     "topic.compression.type topic.compression.level topic.message.timeout.ms "
     "topic.delivery.timeout.ms",
     never, "", writers, without_prefix, exclusive},
    {"group.remote.assignor", never, "", readers, "the brokers use their default assignor"},
    {"group.protocol.type", only("consumer"), "", readers, "there are only consumer groups"},
    {"offset.store.method", only("broker"), "", readers, "offsets are stored in Kafka"},
    {"topic.auto.offset.reset topic.auto.commit.enable topic.enable.auto.commit "
     "topic.auto.commit.interval.ms topic.offset.store.method",
     never, "", readers, without_prefix, exclusive},
    {"key.deserializer value.deserializer",
     only("bytearraydeserializer bytebufferdeserializer bytesdeserializer stringdeserializer"), "",
     readers, "keys and values are returned as bytes"},
    // The other settings of Java's clients (4.4) and librdkafka (2.15).
    {"auto.include.jmx.reporter bootstrap.resolve.timeout.ms buffer.memory.allocation.strategy "
     "check.crcs enable.metrics.push exclude.internal.topics "
     "internal.throw.on.fetch.stable.offset.unsupported metadata.max.idle.ms "
     "metadata.recovery.rebootstrap.trigger.ms metric.reporters metrics.num.samples "
     "metrics.recording.level metrics.sample.window.ms partitioner.adaptive.partitioning.enable "
     "receive.buffer.bytes reconnect.backoff.max.ms reconnect.backoff.ms retry.backoff.max.ms "
     "retry.backoff.ms sasl.kerberos.kinit.cmd sasl.kerberos.min.time.before.relogin "
     "sasl.kerberos.ticket.renew.jitter sasl.kerberos.ticket.renew.window.factor "
     "sasl.login.refresh.buffer.seconds sasl.login.refresh.min.period.seconds "
     "sasl.login.refresh.window.jitter sasl.login.retry.backoff.max.ms sasl.login.retry.backoff.ms "
     "sasl.oauthbearer.allow.unverified.audience sasl.oauthbearer.allow.unverified.issuer "
     "sasl.oauthbearer.assertion.algorithm sasl.oauthbearer.assertion.claim.aud "
     "sasl.oauthbearer.assertion.claim.exp.seconds sasl.oauthbearer.assertion.claim.iss "
     "sasl.oauthbearer.assertion.claim.jti.include sasl.oauthbearer.assertion.claim.nbf.seconds "
     "sasl.oauthbearer.assertion.claim.sub sasl.oauthbearer.assertion.private.key.passphrase "
     "sasl.oauthbearer.assertion.template.file sasl.oauthbearer.clock.skew.seconds "
     "sasl.oauthbearer.expected.audience sasl.oauthbearer.expected.issuer "
     "sasl.oauthbearer.jwks.endpoint.refresh.ms "
     "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms "
     "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms sasl.oauthbearer.jwks.endpoint.url "
     "sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name send.buffer.bytes "
     "share.acknowledgement.mode share.acquire.mode socket.connection.setup.timeout.max.ms "
     "ssl.client.auth",
     ignored, ""},
    {"api.version.fallback.ms api.version.request api.version.request.timeout.ms "
     "batch.num.messages broker.address.family broker.address.ttl broker.version.fallback "
     "builtin.features client.software.name client.software.version consume.callback.max.messages "
     "coordinator.query.interval.ms delivery.report.only.error enable.random.seed "
     "enable.sparse.connections enabled_events fetch.error.backoff.ms fetch.queue.backoff.ms "
     "internal.termination.signal log.connection.close log.queue log.thread.name log_level "
     "message.copy.max.bytes offset.store.path offset.store.sync.interval.ms produce.offset.report "
     "queue.buffering.backpressure.threshold queued.min.messages receive.message.max.bytes "
     "reconnect.backoff.jitter.ms sasl.oauthbearer.assertion.jwt.template.file "
     "sasl.oauthbearer.method socket.blocking.max.ms socket.max.fails socket.nagle.disable "
     "socket.receive.buffer.bytes socket.send.buffer.bytes ssl.ca.certificate.stores "
     "statistics.interval.ms topic.metadata.propagation.max.ms topic.metadata.refresh.fast.cnt "
     "topic.metadata.refresh.fast.interval.ms topic.metadata.refresh.sparse",
     ignored, "", 0, "", librdkafka},
};

}  // namespace key_table
}  // namespace

std::span<const SettingKey> setting_keys() {
  return key_table::rows;
}

}  // namespace fencepost::client
