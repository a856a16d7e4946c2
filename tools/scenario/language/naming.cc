#include "tools/scenario/language/naming.h"

#include <re2/re2.h>

#include "minibroker/base/internal_topics.h"

namespace fencepost::scenario {

namespace {

// Behind the prefix, ^ and \A would never match. The whole name has to match in any case.
std::string with_optional_anchors(const std::string& pattern) {
  const RE2 token(R"((?s)(\\Q.*?\\E|\\[pP]\{.*?\}|\\.|\[\^?\]?(?:\[:.*?:\]|\\.|[^\]])*\]|.))");
  re2::StringPiece rest(pattern);
  std::string text;
  for (std::string it; RE2::Consume(&rest, token, &it);)
    text += it == "^" || it == "\\A" ? "(?:|" + it + ")" : it;
  return text;
}

}  // namespace

std::string Naming::real(const std::string& name) const {
  if (minibroker::is_internal_topic(name)) return name;
  const auto tag = tags_.find(name);
  return tag == tags_.end() ? prefix_ + name : prefix_ + tag->second + name;
}

TopicPartition Naming::real(const TopicPartition& partition) const {
  return {real(partition.topic), partition.partition};
}

std::string Naming::shown(std::string text) const {
  if (prefix_.empty()) return text;
  for (std::size_t at = text.find(prefix_); at != std::string::npos; at = text.find(prefix_, at)) {
    text.erase(at, prefix_.size());
    for (const auto& [name, tag] : tags_)
      if (std::string_view(text).substr(at).starts_with(tag + name)) text.erase(at, tag.size());
  }
  return text;
}

std::string Naming::real_pattern(const std::string& pattern) const {
  if (prefix_.empty()) return pattern;
  // An invalid one stays invalid. Within the parentheses, "a)|(.*" would match every name.
  if (!RE2(pattern, RE2::Quiet).ok()) return "*" + pattern;
  std::string tags;
  for (const auto& [name, tag] : tags_) tags += "(?:" + tag + ")?";
  return "\\Q" + prefix_ + "\\E" + tags + "(?:" + with_optional_anchors(pattern) + ")";
}

std::string Naming::shown_pattern(const std::string& pattern) const {
  const std::string empty = real_pattern("");
  if (prefix_.empty() || !pattern.starts_with(empty.substr(0, empty.size() - 1))) return pattern;
  std::string text = pattern.substr(empty.size() - 1, pattern.size() - empty.size());
  RE2::GlobalReplace(&text, R"(\(\?:\|(\^|\\A)\))", "\\1");
  return text;
}

}  // namespace fencepost::scenario
