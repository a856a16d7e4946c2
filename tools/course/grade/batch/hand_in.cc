#include "tools/course/grade/batch/hand_in.h"

#include <algorithm>
#include <map>
#include <set>

#include "protocol/base/text.h"
#include "tools/course/grade/batch/exercise_folder.h"
#include "tools/course/grade/batch/student_name.h"
#include "tools/course/grade/batch/zip_archive.h"

namespace fencepost::grade {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t hand_in_files_max = 1000;
constexpr std::size_t hand_in_bytes_max = 128 << 20;
constexpr std::size_t archive_bytes_max = 32 << 20;
constexpr std::size_t answer_bytes_max = 4 << 20;
constexpr int archive_depth_max = 4;

bool has_zip_extension(const std::string& path) {
  return lower_case(path).ends_with(".zip");
}

// Office documents are zip archives too.
bool is_zip_archive(const std::string& path, std::string_view bytes) {
  static const std::set<std::string> documents{".docx", ".xlsx", ".pptx",  ".odt",
                                               ".ods",  ".odp",  ".pages", ".jar"};
  return has_zip_extension(path) ||
         (bytes.starts_with("PK\3\4") &&
          !documents.contains(lower_case(fs::path(path).extension().string())));
}

Result<std::vector<fs::path>> sorted_entries(const fs::path& folder) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error))
    if (!is_litter(it->path().filename())) entries.push_back(it->path());
  if (error) return invalid_argument(error.message());
  std::ranges::sort(entries);
  return entries;
}

// An archive's members by path.
using ZipMembers = std::multimap<std::string, std::size_t>;

ZipMembers members_of(const ZipArchive& archive) {
  ZipMembers members;
  std::size_t index = 0;
  for (const std::string& path : archive.paths()) {
    if (!path.empty() && !is_litter(path)) members.emplace(path, index);
    ++index;
  }
  return members;
}

class HandInReader {
 public:
  std::vector<HandedInFile> take() { return std::move(files_); }

  void add_path(const fs::path& file, const std::string& shown) {
    std::error_code ignored;
    if (!has_room(shown)) return;
    // A link in a student's archive or repository could point at the solution.
    if (fs::is_symlink(file, ignored))
      return reject(shown, "a symbolic link is not accepted as a submission");
    if (!fs::is_directory(file, ignored))
      return add_file(shown, read_regular_file(file, bytes_max_of(shown)));
    const Result<std::vector<fs::path>> entries = sorted_entries(file);
    if (!entries) return reject(shown, entries.error().text);
    for (const fs::path& it : *entries) add_path(it, fs::path(shown) / it.filename());
  }

  void add_members(const ZipArchive& archive, const ZipMembers& members,
                   const std::string& prefix) {
    for (const auto& [path, index] : members) {
      if (path.ends_with('/') || !has_room(prefix + path)) continue;
      Result<std::string> bytes = archive.read(index, bytes_max_of(path));
      // A member can fail after it has been unpacked up to its limit.
      if (!bytes) bytes_ += bytes_max_of(path);
      add_file(prefix + path, std::move(bytes));
    }
  }

 private:
  static std::size_t bytes_max_of(const std::string& path) {
    return has_zip_extension(path) ? archive_bytes_max : answer_bytes_max;
  }

  void reject(const std::string& path, const std::string& reason) {
    files_.push_back({path, invalid_argument(reason)});
  }

  bool has_room(const std::string& path) {
    if (is_full_) return false;
    is_full_ = ++count_ > hand_in_files_max || bytes_ > hand_in_bytes_max;
    if (is_full_)
      reject(path,
             "not read, nor any file after it: one hand-in is limited to 1000 files and 128 MiB");
    return !is_full_;
  }

  void add_file(const std::string& path, Result<std::string> bytes) {
    if (!bytes) return reject(path, bytes.error().text);
    bytes_ += bytes->size();
    if (bytes->size() > bytes_max_of(path))
      return reject(path,
                    "the file is larger than " + std::to_string(bytes_max_of(path) >> 20) + " MiB");
    if (!is_zip_archive(path, *bytes)) return files_.push_back({path, std::move(bytes)});
    if (depth_ == archive_depth_max) return reject(path, "zip archives are nested too deeply");
    const Result<ZipArchive> archive = ZipArchive::view(*bytes);
    if (!archive) return reject(path, archive.error().text);
    const std::size_t before = files_.size();
    ++depth_;
    add_members(*archive, members_of(*archive), path + "/");
    --depth_;
    if (files_.size() == before) reject(path, "the zip archive has no files");
  }

  std::vector<HandedInFile> files_;
  std::size_t count_ = 0;
  std::size_t bytes_ = 0;
  int depth_ = 0;
  bool is_full_ = false;
};

std::vector<HandIn> list_members(const ZipArchive& archive, const ZipMembers& members) {
  std::map<std::string, ZipMembers> by_entry;
  for (const auto& member : members)
    by_entry[member.first.substr(0, member.first.find('/'))].insert(member);
  std::vector<HandIn> entries;
  entries.reserve(by_entry.size());
  for (const auto& [name, own] : by_entry)
    entries.push_back({name, !own.contains(name), [archive, inside = own] {
                         HandInReader reader;
                         reader.add_members(archive, inside, "");
                         return reader.take();
                       }});
  return entries;
}

Result<std::vector<HandIn>> list_archive(const fs::path& file) {
  const Result<ZipArchive> archive = ZipArchive::open(file);
  if (!archive) return archive.error();
  const ZipMembers members = members_of(*archive);
  std::vector<HandIn> entries = list_members(*archive, members);
  if (entries.size() != 1 || !entries[0].is_folder || platform_name(entries[0].name))
    return entries;
  // Somebody has compressed the class's folder, and not its content.
  ZipMembers inside;
  const std::size_t prefix = entries[0].name.size() + 1;
  for (const auto& [path, index] : members)
    if (path.size() > prefix) inside.emplace(path.substr(prefix), index);
  return list_members(*archive, inside);
}

}  // namespace

bool is_litter(const std::string& path) {
  static const std::set<std::string> names{"__macosx", ".ds_store", "thumbs.db", "desktop.ini",
                                           ".git"};
  return std::ranges::any_of(split_at(lower_case(path), '/'), [](const std::string& part) {
    return names.contains(part) || part.starts_with("._");
  });
}

std::vector<HandedInFile> read_hand_in(const fs::path& path) {
  HandInReader reader;
  reader.add_path(path, path);
  return reader.take();
}

Result<std::vector<HandIn>> list_hand_ins(const fs::path& path, const fs::path& skipped) {
  std::error_code ignored;
  if (fs::is_regular_file(path, ignored)) return list_archive(path);
  Result<std::vector<fs::path>> paths = sorted_entries(path);
  if (!paths) return paths.error();
  std::erase_if(*paths, [&](const fs::path& it) { return fs::equivalent(it, skipped, ignored); });
  if (paths->size() == 1 && !platform_name(paths->front().filename()) &&
      !fs::is_symlink(paths->front(), ignored)) {
    Result<std::vector<HandIn>> inside = list_hand_ins(paths->front(), skipped);
    const auto is_student = [](const HandIn& it) { return platform_name(it.name).has_value(); };
    if (inside && std::ranges::any_of(*inside, is_student)) return inside;
  }
  std::vector<HandIn> entries;
  for (const fs::path& it : *paths)
    entries.push_back({it.filename(), fs::is_directory(it, ignored), [it] {
                         HandInReader reader;
                         reader.add_path(it, it.filename());
                         return reader.take();
                       }});
  return entries;
}

}  // namespace fencepost::grade
