// Encoding and a blocking socket for the floor contestant. It shares no code with the client that
// it is compared with.
#pragma once

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>

namespace floor_client {

using std::string;

[[noreturn]] inline void fail(const string& what, int code = 0) {
  fprintf(stderr, "%s (%d)\n", what.c_str(), code);
  exit(1);
}

struct Out {
  string b;
  template <class T>
  Out& be(T v) {
    for (int i = sizeof(T) - 1; i >= 0; i--) b += char(uint64_t(v) >> (8 * i));
    return *this;
  }
  Out& i8(int v) { return be(int8_t(v)); }
  Out& i16(int v) { return be(int16_t(v)); }
  Out& i32(int v) { return be<int32_t>(v); }
  Out& i64(int64_t v) { return be<int64_t>(v); }
  Out& uvarint(uint64_t v) {
    for (; v > 127; v >>= 7) b += char(v | 128);
    b += char(v);
    return *this;
  }
  Out& varint(int64_t v) { return uvarint((uint64_t(v) << 1) ^ uint64_t(v >> 63)); }
  Out& str(const string& s) {
    i16(int(s.size()));
    return raw(s);
  }  // classic
  Out& cstr(const string& s) {
    uvarint(s.size() + 1);
    return raw(s);
  }  // compact
  Out& null() { return uvarint(0); }
  Out& one() { return uvarint(2); }  // compact array of one
  Out& tags() { return uvarint(0); }
  Out& raw(const string& s) {
    b += s;
    return *this;
  }
};

struct In {
  const string& b;
  size_t at = 0;
  template <class T>
  T be() {
    uint64_t v = 0;
    for (size_t i = 0; i < sizeof(T); i++) v = v << 8 | uint8_t(b.at(at++));
    return T(v);
  }
  uint64_t uvarint() {
    uint64_t v = 0;
    for (int shift = 0;; shift += 7) {
      auto c = uint8_t(b.at(at++));
      v |= uint64_t(c & 127) << shift;
      if (c < 128) return v;
    }
  }
  In& skip(size_t n) {
    at += n;
    return *this;
  }
  In& cstr() { return skip(uvarint() - 1); }
};

struct Wire {
  int fd, id = 0;
  explicit Wire(const string& address) {
    const size_t colon = address.find(':');
    const string host = address.substr(0, colon);
    const auto port = uint16_t(std::stoi(address.substr(colon + 1)));
    fd = socket(AF_INET, SOCK_STREAM, 0);
    int on = 1;
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    sockaddr_in a{AF_INET, htons(port), {inet_addr(host.c_str())}, {}};
    if (connect(fd, (sockaddr*)&a, sizeof a)) fail("connect", errno);
  }
  ~Wire() { close(fd); }
  // The body is head + bulk + tail, so that a large bulk is never copied.
  void send(int key, int version, bool flexible, const string& head, const string& bulk = "",
            const string& tail = "") {
    Out o;
    o.i32(0).i16(key).i16(version).i32(++id).str("floor");
    if (flexible) o.tags();
    o.raw(head);
    uint32_t n = htonl(uint32_t(o.b.size() - 4 + bulk.size() + tail.size()));
    memcpy(o.b.data(), &n, 4);
    iovec parts[3] = {{o.b.data(), o.b.size()},
                      {(void*)bulk.data(), bulk.size()},
                      {(void*)tail.data(), tail.size()}};
    for (iovec *p = parts, *end = parts + 3; p < end;) {
      ssize_t w = writev(fd, p, int(end - p));
      if (w <= 0) fail("write", errno);
      for (; p < end && size_t(w) >= p->iov_len; p++) w -= ssize_t(p->iov_len);
      if (p < end) p->iov_base = (char*)p->iov_base + w, p->iov_len -= size_t(w);
    }
  }
  string receive() {  // without correlation id
    uint32_t n;
    exactly((char*)&n, 4);
    string s(ntohl(n), 0);
    exactly(s.data(), s.size());
    return s.substr(4);
  }
  void exactly(char* p, size_t n) {
    while (n) {
      ssize_t r = read(fd, p, n);
      if (r <= 0) fail("closed by the broker");
      p += r, n -= size_t(r);
    }
  }
  string call(int key, int version, bool flexible, const string& body) {
    send(key, version, flexible, body);
    return receive();
  }
};

}  // namespace floor_client
