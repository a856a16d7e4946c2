#include "tools/probe/exporter/state_file.h"

#include <filesystem>
#include <iomanip>
#include <sstream>

#include "tools/cli/read_input.h"

namespace fencepost::tools::txn {

namespace {

constexpr int state_version = 3;

std::string state_title(int version) {
  return "fencepost probe state, version " + std::to_string(version) + "\n";
}

struct MemoryWriter {
  int version = state_version;
  std::ostringstream text;

  template <class... Values>
  void operator()(Values&... values) {
    (put(values), ...);
  }
  void put(const std::string& value) { text << std::quoted(value) << ' '; }
  template <class Number>
  void put(Number value) {
    text << static_cast<std::int64_t>(value) << ' ';
  }
  template <class Key, class Value>
  void put(std::map<Key, Value>& entries) {
    put(entries.size());
    for (auto& entry : entries) {
      text << '\n';
      put(entry.first);
      entry.second.fields(*this);
    }
  }
};

struct MemoryReader {
  int version;
  std::istringstream text;

  template <class... Values>
  void operator()(Values&... values) {
    (get(values), ...);
  }
  void get(std::string& value) { text >> std::quoted(value); }
  template <class Number>
  void get(Number& value) {
    std::int64_t number = 0;
    text >> number;
    value = static_cast<Number>(number);
    if (number < -1 || static_cast<std::int64_t>(value) != number) text.setstate(std::ios::failbit);
  }
  template <class Key, class Value>
  void get(std::map<Key, Value>& entries) {
    std::int64_t count = 0;
    for (get(count); count > 0 && text; --count) {
      Key key{};
      get(key);
      entries[key].fields(*this);
    }
  }
};

}  // namespace

std::string encode_memories(GroupMemories& groups) {
  MemoryWriter writer;
  writer.text << state_title(state_version);
  writer(groups);
  writer.text << "\nend\n";
  return std::move(writer.text).str();
}

std::optional<GroupMemories> decode_memories(const std::string& text) {
  int version = state_version;
  while (version > 0 && !text.starts_with(state_title(version))) --version;
  if (version == 0) return std::nullopt;
  MemoryReader reader{version, std::istringstream(text.substr(state_title(version).size()))};
  GroupMemories groups;
  std::string last;
  reader(groups, last);
  if (last != "end") return std::nullopt;
  return groups;
}

Result<GroupMemories> StateFile::open(const std::string& path) {
  std::error_code error;
  const std::filesystem::file_status status = std::filesystem::status(path, error);
  if (exists(status) && !is_regular_file(status))
    return invalid_argument(path + " is not a regular file");
  const Result<std::string> text = exists(status) ? wire::read_file(path) : std::string();
  if (!text) return text.error();
  std::optional<GroupMemories> groups = text->empty() ? GroupMemories() : decode_memories(*text);
  if (!groups)
    return invalid_argument(path +
                            " is damaged, or is not a state file of this version of probe; "
                            "name another file, or delete it to start without memory");
  // Renaming onto a symbolic link would replace the link.
  path_ = std::filesystem::weakly_canonical(path, error).string();
  if (error) return Error{ErrorKind::io, path + ": " + error.message()};
  const Result<bool> is_locked = files_->lock(path_ + ".lock");
  if (!is_locked) return is_locked.error();
  if (!*is_locked) return invalid_argument("another exporter uses " + path);
  if (const Result<void> saved = save(*groups); !saved) return saved.error();
  return std::move(*groups);
}

Result<void> StateFile::save(GroupMemories& groups) {
  if (path_.empty()) return {};
  const std::string temporary = path_ + ".tmp";
  std::error_code error;
  if (std::filesystem::is_directory(temporary, error))
    return Error{ErrorKind::io, "cannot write " + temporary + ", which is a folder"};
  Result<void> done = files_->remove(temporary);
  if (done) done = files_->append(temporary, {SharedBytes::copy_of(encode_memories(groups))});
  if (done) done = files_->sync(temporary);
  return done ? files_->rename(temporary, path_) : done;
}

}  // namespace fencepost::tools::txn
