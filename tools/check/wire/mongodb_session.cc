#include "tools/check/wire/mongodb_session.h"

#include <fmt/format.h>

#include "tools/check/wire/bson.h"

namespace fencepost::check {

namespace {

// The header has four numbers of four bytes. In an OP_MSG, flags follow it.
enum class MongodbField { length, request_id, response_to, operation, flags };
constexpr std::size_t mongodb_header_bytes = 16;
constexpr std::uint64_t op_reply = 1;
constexpr std::uint64_t op_query = 2004;  // only the handshake still uses these two
constexpr std::uint64_t op_msg = 2013;
constexpr std::uint64_t checksum_present = 1;
constexpr std::uint64_t more_to_come = 2;  // a request with this flag gets no reply

std::uint64_t field_of(std::string_view message, MongodbField field) {
  take_leading(message, 4 * static_cast<std::size_t>(field));
  return little_endian_value(message.substr(0, 4));
}

struct MongodbSections {
  std::vector<bson::Element> body;
  std::vector<std::string_view> documents;  // of its sequences

  [[nodiscard]] const bson::Element* find(std::string_view name) const {
    const auto found = std::ranges::find(body, name, &bson::Element::name);
    return found == body.end() ? nullptr : &*found;
  }
  [[nodiscard]] bool is_in_transaction() const { return find("autocommit") != nullptr; }
};

MongodbSections sections_of(std::string_view message) {
  MongodbSections sections;
  if (field_of(message, MongodbField::operation) != op_msg) return sections;
  if ((field_of(message, MongodbField::flags) & checksum_present) != 0) message.remove_suffix(4);
  const auto take_sized = [](std::string_view& bytes) {
    return take_leading(bytes, std::max<std::size_t>(little_endian_value(bytes.substr(0, 4)), 4));
  };
  for (take_leading(message, mongodb_header_bytes + 4); !message.empty();) {
    const bool is_body = take_leading(message, 1).front() == 0;
    std::string_view section = take_sized(message);
    if (is_body) {
      sections.body = bson::elements_of(section);
      continue;
    }
    take_leading(section, 4);
    take_c_string(section);
    while (!section.empty()) sections.documents.push_back(take_sized(section));
  }
  return sections;
}

// An OP_MSG with the ids of that message.
std::string in_place_of(std::string_view message, const std::string& document) {
  const std::string rest = std::string(message.substr(4, 8)) + little_endian_bytes(op_msg, 4) +
                           std::string(5, '\0') + document;
  return little_endian_bytes(4 + rest.size(), 4) + rest;
}

bool is_mongodb_session_command(std::string_view command) {
  constexpr std::array names{"hello",        "ismaster",    "ping",
                             "buildinfo",    "saslstart",   "saslcontinue",
                             "authenticate", "endsessions", "killcursors"};
  return std::ranges::count(names, lower_case(command)) > 0;
}

// A driver retries by these labels. A commit's outcome is unknown, so only the commit is retried.
std::string error_document(const DependencyError& error, const std::string& name,
                           const MongodbSections& request) {
  std::string elements = bson::encode({bson::real, "ok", std::string(8, '\0')}) +
                         bson::encode_text("errmsg", error.text) +
                         bson::encode_number("code", &error == &not_primary ? 10107 : 91) +
                         bson::encode_text("codeName", error.code);
  const bool is_statement = request.is_in_transaction() && name != "commitTransaction";
  if (request.find("txnNumber") != nullptr)
    elements += bson::encode(
        {bson::array, "errorLabels",
         bson::document(bson::encode_text(
             "0", is_statement ? "TransientTransactionError" : "RetryableWriteError"))});
  return bson::document(elements);
}

// "E11000", as MongoDB names a duplicate key.
std::string first_write_error(const MongodbSections& reply) {
  if (const bson::Element* errors = reply.find("writeErrors"))
    for (const bson::Element& error : bson::elements_of(errors->value))
      for (const bson::Element& it : bson::elements_of(error.value))
        if (it.name == "code") return fmt::format("E{}", it.number());
  return "writeErrors";
}

}  // namespace

bool starts_mongodb_request(std::string_view bytes) {
  const std::uint64_t operation = field_of(bytes, MongodbField::operation);
  return bytes.size() >= mongodb_header_bytes && field_of(bytes, MongodbField::response_to) == 0 &&
         (operation == op_query || operation == op_msg);
}

bool MongodbSession::read(bool is_request, std::string& unread, Pieces& pieces) {
  std::string_view rest = unread;
  bool is_readable = true;
  while (rest.size() >= mongodb_header_bytes) {
    const std::size_t size = field_of(rest, MongodbField::length);
    const std::uint64_t operation = field_of(rest, MongodbField::operation);
    is_readable = size > mongodb_header_bytes + 4 && size <= message_bytes_max &&
                  (operation == op_msg || operation == (is_request ? op_query : op_reply));
    if (!is_readable || rest.size() < size) break;
    const std::string_view message = take_leading(rest, size);
    pieces.push_back(is_request ? read_request(message) : read_reply(message));
  }
  unread.erase(0, unread.size() - rest.size());
  return is_readable;
}

Piece MongodbSession::read_request(std::string_view message) {
  Piece piece{Piece::Role::turn, std::string(message), session_exchange, {Protocol::mongodb}};
  const MongodbSections sections = sections_of(message);
  if (sections.body.empty() || is_mongodb_session_command(sections.body.front().name)) return piece;
  const bson::Element& command = sections.body.front();
  piece.name = command_name(command.name, command.text());
  for (const bson::Element& it : sections.body)
    if (!it.name.starts_with('$') && it.name != "lsid" && it.name != "txnNumber" &&
        it.name != "startTransaction" && it.name != "readConcern")
      bson::add_words(it, piece.call.data);
  for (const std::string_view it : sections.documents)
    bson::add_words({bson::object, "\n", it}, piece.call.data);
  if ((field_of(message, MongodbField::flags) & more_to_come) != 0) return piece;
  const bool is_statement = sections.is_in_transaction() && command.name != "commitTransaction";
  awaited_[field_of(message, MongodbField::request_id)] = {command.name == "abortTransaction"
                                                               ? Effect::rolled_back
                                                           : is_statement ? Effect::uncommitted
                                                                          : Effect::done};
  return piece;
}

Piece MongodbSession::read_reply(std::string_view message) {
  Piece piece{Piece::Role::turn, std::string(message)};
  const auto awaited = awaited_.extract(field_of(message, MongodbField::response_to));
  if (!awaited) return piece;
  if (!awaited.mapped().error.empty()) piece.bytes = in_place_of(message, awaited.mapped().error);
  const MongodbSections reply = sections_of(piece.bytes);
  const bson::Element* ok = reply.find("ok");
  const bool is_refused =
      ok == nullptr || ok->number() == 0 || reply.find("writeErrors") != nullptr;
  const bson::Element* code = reply.find("codeName");
  piece.call.effect = is_refused ? Effect::refused : awaited.mapped().effect;
  if (code != nullptr)
    piece.call.status = code->text();
  else if (is_refused)
    piece.call.status = first_write_error(reply);
  return piece;
}

bool MongodbSession::fail(Piece& request, const DependencyError& error) {
  const auto awaited = awaited_.find(field_of(request.bytes, MongodbField::request_id));
  if (awaited == awaited_.end()) return false;
  const MongodbSections sections = sections_of(request.bytes);
  awaited->second.error = error_document(error, request.name, sections);
  const bool aborts = sections.is_in_transaction();
  std::string elements = bson::encode_number(aborts ? "abortTransaction" : "ping", 1);
  for (const char* name : {"lsid", "txnNumber", "autocommit", "apiVersion"})
    if (const bson::Element* it = sections.find(name); aborts && it != nullptr)
      elements += bson::encode(*it);
  request.bytes =
      in_place_of(request.bytes, bson::document(elements + bson::encode_text("$db", "admin")));
  return true;
}

}  // namespace fencepost::check
