// The floor contestant sends the fewest requests that the protocol allows, so its time is almost
// all the broker's. It needs one broker with transaction.version 2, commits offsets with generation
// -1, and retries CONCURRENT_TRANSACTIONS after 0.2 ms.
#include <isa-l.h>
#include <algorithm>
#include <atomic>
#include <barrier>
#include <chrono>
#include <iostream>
#include <sstream>
#include <thread>
#include <vector>

#include "tests/bench/contestants/floor_wire.h"

using namespace floor_client;

static string bootstrap, name, topic;

static double now_ms() {
  return std::chrono::duration<double, std::milli>(
             std::chrono::steady_clock::now().time_since_epoch())
      .count();
}

// Coordinator loading, unavailable or moved; or the last transaction's markers not yet written.
static bool is_retriable(int e) {
  return e == 14 || e == 15 || e == 16 || e == 51;
}

struct Producer {
  Wire wire{bootstrap};
  string id;
  int64_t producer_id = -1;
  int epoch = -1, sequence = 0;
  long refused = 0;

  explicit Producer(string transactional_id) : id(std::move(transactional_id)) {
    auto find = [&](const string& key, int type) {
      string a;
      do a = wire.call(10, 1, false, Out().str(key).i8(type).b);
      while (is_retriable(In{a}.skip(4).be<int16_t>()) && usleep(10000) == 0);
    };
    if (!id.empty()) find(id, 1), find("group-" + name, 0);
  }

  // Repeats a call that answers with an error code while the error is retriable.
  template <class Call>
  void retried(const char* what, Call call) {
    int e;
    while (is_retriable(e = call())) refused++, usleep(200);
    if (e) fail(what, e);
  }

  int take_identity(const string& answer) {  // InitProducerId v4 and EndTxn v5 answer alike
    In in{answer};
    int e = in.skip(1 + 4).be<int16_t>();
    if (!e) producer_id = in.be<int64_t>(), epoch = in.be<int16_t>(), sequence = 0;
    return e;
  }

  void init() {
    Out o;
    id.empty() ? o.null() : o.cstr(id);
    o.i32(60000).i64(-1).i16(-1).tags();
    retried("InitProducerId", [&] { return take_identity(wire.call(22, 4, true, o.b)); });
  }

  struct Batch {  // a Produce request: head + records + tail
    string head, records;
  };
  inline static const string tail = Out().tags().tags().tags().b;

  Batch batch(int from, int n, const string& value) {
    Out records;
    records.b.reserve(size_t(n) * (value.size() + 32));
    for (int i = 0; i < n; i++) {
      char key[16];
      int k = snprintf(key, sizeof key, "key-%d", from + i);
      Out start;
      start.i8(0).varint(0).varint(i).varint(k);
      start.b.append(key, size_t(k));
      start.varint(std::ssize(value));
      records.varint(std::ssize(start.b) + std::ssize(value) + 1).raw(start.b).raw(value).varint(0);
    }
    int64_t t = 1764460800000;
    Out covered;  // what the checksum covers before the records
    covered.i16(id.empty() ? 0 : 0x10)
        .i32(n - 1)
        .i64(t)
        .i64(t)
        .i64(producer_id)
        .i16(epoch)
        .i32(sequence)
        .i32(n);
    uint32_t crc = crc32_iscsi((uint8_t*)covered.b.data(), int(covered.b.size()), ~0u);
    crc = ~crc32_iscsi((uint8_t*)records.b.data(), int(records.b.size()), crc);
    sequence += n;
    Out head;
    id.empty() ? head.null() : head.cstr(id);
    head.i16(-1)
        .i32(30000)
        .one()
        .cstr(topic)
        .one()
        .i32(0)
        .uvarint(21 + covered.b.size() + records.b.size() + 1)
        .i64(0)
        .i32(int(9 + covered.b.size() + records.b.size()))
        .i32(-1)
        .i8(2)
        .be(crc)
        .raw(covered.b);
    return {head.b, std::move(records.b)};
  }

  void send(const Batch& b) { wire.send(0, 12, true, b.head, b.records, tail); }

  static int produce_error(const string& a) {
    return In{a}.skip(1 + 1).cstr().skip(1 + 4).be<int16_t>();
  }

  // Everything in batches under 1 MB, at most five in flight. The first batch adds the partition to
  // the transaction and can be refused: until it is in, nothing may follow it.
  void produce(int from, int n, const string& value) {
    int per_batch = std::max(1, std::min(n, 1000000 / (int(value.size()) + 30)));
    int k = std::min(n, per_batch);
    Batch first = batch(from, k, value);
    retried("Produce", [&] { return send(first), produce_error(wire.receive()); });
    int flying = 0;
    auto land = [&] {
      if (int e = produce_error(wire.receive())) fail("Produce", e);
      flying--;
    };
    for (from += k, n -= k; n; from += k, n -= k) {
      k = std::min(n, per_batch);
      send(batch(from, k, value));
      if (++flying == 5) land();
    }
    while (flying) land();
  }

  void commit_offset(int64_t offset) {
    string body = Out()
                      .cstr(id)
                      .cstr("group-" + name)
                      .i64(producer_id)
                      .i16(epoch)
                      .i32(-1)
                      .cstr("")
                      .null()
                      .one()
                      .cstr("bench-in")
                      .one()
                      .i32(0)
                      .i64(offset)
                      .i32(-1)
                      .cstr("")
                      .tags()
                      .tags()
                      .tags()
                      .b;
    retried("TxnOffsetCommit", [&] {
      string a = wire.call(28, 5, true, body);
      return In{a}.skip(1 + 4 + 1).cstr().skip(1 + 4).be<int16_t>();
    });
  }

  void end() {
    string body = Out().cstr(id).i64(producer_id).i16(epoch).i8(1).tags().b;
    retried("EndTxn", [&] { return take_identity(wire.call(26, 5, true, body)); });
  }

  void await_markers() {
    string body = Out().one().cstr(id).tags().b;
    retried("DescribeTransactions", [&] {
      string a = wire.call(65, 0, true, body);
      In in{a};
      int e = in.skip(1 + 4 + 1).be<int16_t>();
      in.cstr();
      return e ? e : a.compare(in.at + 1, 7, "Prepare") ? 0 : 51;
    });
  }

  // While the last transaction's markers are unwritten, the broker holds a Produce back for 20 ms
  // (add.partitions.to.txn.retry.backoff.ms), but the coordinator refuses an offset commit at once:
  // so the offset goes first, and without one the coordinator is asked.
  void transaction(int from, int n, const string& value, int64_t offset) {
    offset ? commit_offset(offset) : await_markers();
    produce(from, n, value);
    end();
  }
};

static void rate(int producers, int seconds) {
  std::atomic<bool> stop = false;
  std::atomic<long> committed = 0;
  std::barrier ready(producers + 1);
  std::vector<std::thread> all;
  all.reserve(size_t(producers));
  for (int i = 0; i < producers; i++)
    all.emplace_back([&, i] {
      Producer p("rate-" + name + "-" + std::to_string(i));
      p.init();
      ready.arrive_and_wait();
      for (; !stop; committed++) p.transaction(0, 1, string(100, 0), 0);
    });
  ready.arrive_and_wait();
  double start = now_ms();
  sleep(unsigned(seconds));
  printf("{\"txn_per_s\": %.1f}\n", double(committed) / ((now_ms() - start) / 1e3));
  stop = true;
  for (auto& t : all) t.join();
}

static void latency(Producer& p, size_t records, const string& value) {
  std::vector<double> us(records);
  for (size_t i = 0; i < records; i++) {
    double start = now_ms();
    p.produce(int(i), 1, value);
    us[i] = 1000 * (now_ms() - start);
  }
  std::sort(us.begin(), us.end());
  printf("{\"p50_us\": %.1f, \"p99_us\": %.1f}\n", us[records / 2], us[records * 99 / 100]);
}

static void takeover(bool open) {
  static int n;
  string id = "take-" + name + "-" + std::to_string(n++);
  Producer first(id);
  first.init();
  first.produce(0, 1, string(100, 0));
  if (!open) {
    first.end();
    usleep(200000);  // let the markers be written: otherwise init would wait for them
  }
  Producer second(id);
  double start = now_ms();
  second.init();
  printf("{\"ms\": %.3f, \"refused\": %ld}\n", now_ms() - start, second.refused);
}

int main(int argc, char** argv) {
  if (argc < 3) fail("usage: floor IP:PORT NAME");
  bootstrap = argv[1];
  name = argv[2], topic = "bench-out-" + name;
  setvbuf(stdout, nullptr, _IOLBF, 0);
  Producer plain(""), transactional("txn-" + name);
  plain.init(), transactional.init();
  int64_t offset = 0;
  puts("{\"ready\": true}");
  for (string line; std::getline(std::cin, line);) {
    std::istringstream in(line);
    string mode;
    in >> mode;
    if (mode == "rate") {
      int n, seconds;
      in >> n >> seconds;
      rate(n, seconds);
    } else if (mode == "latency") {
      size_t records, bytes;
      in >> records >> bytes;
      latency(plain, records, string(bytes, 'x'));
    } else if (mode == "takeover") {
      in >> mode;
      takeover(mode == "open");
    } else {
      int cap, records, transactions = 0;
      size_t bytes;
      in >> cap >> records >> bytes;
      string value(bytes, 0);
      for (char& c : value) c = char(rand());
      if (cap == 0) cap = records;
      long refused = transactional.refused;
      double start = now_ms();
      if (mode == "plain")
        plain.produce(0, records, value);
      else
        for (int from = 0; from < records; from += cap, transactions++)
          transactional.transaction(from, std::min(cap, records - from), value, ++offset);
      printf("{\"ms\": %.2f, \"transactions\": %d, \"records\": %d, \"refused\": %ld}\n",
             now_ms() - start, transactions, records, transactional.refused - refused);
    }
  }
}
