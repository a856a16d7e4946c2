// What is kept of one exchange between the program and a dependency.
#pragma once

#include <cstdint>
#include <string>

namespace fencepost::check {

enum class Protocol { other, http, postgres, mysql, redis, mongodb };

constexpr bool is_sql(Protocol protocol) {
  return protocol == Protocol::postgres || protocol == Protocol::mysql;
}

// Relative to the moment at which a request takes effect in the broker or dependency.
enum class Phase { before, after };

// What a response says about the work that was asked for.
enum class Effect { done, uncommitted, rolled_back, refused };

// The content of an exchange. `head` and `data` may hold secrets, so they are never printed.
struct Call {
  Protocol protocol = Protocol::other;
  std::uint64_t connection = 0;
  std::string route = {};    // for HTTP, the name and the last word of the path
  bool shows_route = false;  // only a word that tells requests apart is known to be no token
  std::string head = {};     // HTTP headers, or prepared statements
  std::string data = {};     // the rest of the request, in which a record may be recognised
  std::string status = {};   // an HTTP status, an error code, or a command tag
  Effect effect = Effect::done;
  bool is_abandoned = false;  // the client has closed its connection while the request was held
  bool is_partial = false;    // the client is still sending `data`
};

}  // namespace fencepost::check
