// YAML in, nodes with places out. yaml-cpp's exceptions end here.
#include "tools/scenario/parse/document.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <optional>
#include <set>
#include <sstream>

#include "protocol/base/utf8.h"

namespace fencepost::scenario {

namespace {

// An alias that names an alias that names an alias grows without bound; no real file comes near.
constexpr int nodes_max = 100000;
constexpr int depth_max = 64;
constexpr std::size_t file_bytes_max = 4 << 20;
constexpr std::size_t expanded_bytes_max = 64 << 20;
constexpr const char* too_large = "the file is too large or too deep";

// A first pass that builds nothing. yaml-cpp has no limit on nodes, and LoadAll() finds empty
// documents without end at a stray comma.
class NodeCounter final : public YAML::EventHandler {
 public:
  int count = 0;
  std::optional<YAML::Mark> first;

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t) override { add(mark); }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override { add(mark); }
  void OnScalar(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                const std::string&) override {
    add(mark);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {
    add(mark);
  }
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                  YAML::EmitterStyle::value) override {
    add(mark);
  }
  void OnMapEnd() override {}

 private:
  // Keys count here, unlike in the converter. Only an exception stops the parser.
  void add(const YAML::Mark& mark) {
    if (!first) first = mark;
    if (++count > 2 * nodes_max) throw YAML::ParserException(mark, too_large);
  }
};

std::optional<Mistake> check_single_document(const std::string& text) {
  std::istringstream stream(text);
  YAML::Parser parser(stream);
  NodeCounter document, next;
  if (!parser.HandleNextDocument(document)) return Mistake{{1, 1}, "the file is empty"};
  if (!parser.HandleNextDocument(next)) return std::nullopt;
  return Mistake{{next.first.value_or(YAML::Mark()).line + 1, 1},
                 "a file holds one scenario; a second document begins here"};
}

class Converter {
 public:
  explicit Converter(std::vector<Mistake>& mistakes) : mistakes_(mistakes) {}

  Node convert(const YAML::Node& from, int depth) {
    Node node;
    node.place = place_of(from.Mark());
    if (from.IsScalar()) bytes_ += from.Scalar().size();
    if (++count_ > nodes_max || depth > depth_max || bytes_ > expanded_bytes_max) {
      if (!is_too_large_) mistakes_.push_back({node.place, too_large});
      is_too_large_ = true;
      return node;
    }
    switch (from.Type()) {
      case YAML::NodeType::Undefined:
      case YAML::NodeType::Null:
        break;
      case YAML::NodeType::Scalar:
        node.kind = NodeKind::scalar;
        node.text = from.Scalar();
        break;
      case YAML::NodeType::Sequence:
        node.kind = NodeKind::list;
        for (const YAML::Node& item : from)
          if (!is_too_large_) node.items.push_back(convert(item, depth + 1));
        break;
      case YAML::NodeType::Map:
        convert_map(from, depth, node);
        break;
    }
    return node;
  }

 private:
  static Place place_of(const YAML::Mark& mark) { return {mark.line + 1, mark.column + 1}; }

  void convert_map(const YAML::Node& from, int depth, Node& node) {
    node.kind = NodeKind::map;
    std::set<std::string> seen;
    for (const auto& pair : from) {
      if (is_too_large_) return;
      const Place place = place_of(pair.first.Mark());
      if (!pair.first.IsScalar()) {
        mistakes_.push_back({place, "a key has to be a word"});
        ++count_;
        continue;
      }
      const std::string& key = pair.first.Scalar();
      bytes_ += key.size();
      if (!seen.insert(key).second) mistakes_.push_back({place, "'" + key + "' is given twice"});
      node.entries.push_back({key, place, convert(pair.second, depth + 1)});
    }
  }

  std::vector<Mistake>& mistakes_;
  int count_ = 0;
  std::size_t bytes_ = 0;
  bool is_too_large_ = false;
};

std::string joined(const std::vector<std::string>& parts) {
  std::string text;
  for (const std::string& part : parts) text += (text.empty() ? "" : ", ") + part;
  return text;
}

// Where the text stops being UTF-8. What has zero bytes is UTF-16 or UTF-32, which YAML knows.
std::optional<Place> end_of_utf8(const std::string& text) {
  const std::size_t end = utf8_size(text);
  if (end == text.size() || text.find('\0') != std::string::npos) return std::nullopt;
  const std::size_t line_begin = text.rfind('\n', end) + 1;
  const auto lines =
      std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(end), '\n');
  return Place{static_cast<int>(lines) + 1, static_cast<int>(end - line_begin) + 1};
}

// Names an invisible cause of a syntax error, which yaml-cpp's message does not.
std::string whitespace_hint(const std::string& text) {
  const auto has = [&text](const char* part) { return text.find(part) != std::string::npos; };
  if (has("\r") && !has("\n")) return "; save the file with LF or CRLF line ends";
  if (has("\n\t")) return "; indent with spaces, not tabs";
  return has("\xc2\xa0") ? "; the file has non-breaking spaces" : "";
}

}  // namespace

const Node* Node::find(std::string_view key) const {
  for (const Entry& entry : entries)
    if (entry.key == key) return &entry.value;
  return nullptr;
}

Node parse_document(const std::string& text, std::vector<Mistake>& mistakes) {
  if (text.size() > file_bytes_max) {
    mistakes.push_back({{1, 1}, "the file is larger than 4 MiB"});
    return {};
  }
  if (const std::optional<Place> place = end_of_utf8(text)) {
    mistakes.push_back({*place, "this letter is not UTF-8; save the file as UTF-8"});
    return {};
  }
  try {
    if (std::optional<Mistake> mistake = check_single_document(text)) {
      mistakes.push_back(std::move(*mistake));
      return {};
    }
    return Converter(mistakes).convert(YAML::Load(text), 0);
  } catch (const YAML::Exception& exception) {
    const Place place{exception.mark.line + 1, exception.mark.column + 1};
    // yaml-cpp reports its own depth limit as a bad file.
    const bool is_limit = exception.msg == too_large || exception.msg == YAML::ErrorMsg::BAD_FILE;
    mistakes.push_back(
        {exception.mark.is_null() ? Place{} : place,
         is_limit ? too_large : "not valid YAML: " + exception.msg + whitespace_hint(text)});
    return {};
  }
}

std::string to_string(const Node& node) {
  std::vector<std::string> parts;
  switch (node.kind) {
    case NodeKind::null:
      return "null";
    case NodeKind::scalar:
      return node.text;
    case NodeKind::list:
      for (const Node& item : node.items) parts.push_back(to_string(item));
      return "[" + joined(parts) + "]";
    case NodeKind::map:
      for (const Node::Entry& entry : node.entries)
        parts.push_back(entry.key + ": " + to_string(entry.value));
      return "{" + joined(parts) + "}";
  }
  return {};
}

}  // namespace fencepost::scenario
