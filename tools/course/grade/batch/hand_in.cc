#include "tools/course/grade/batch/hand_in.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "protocol/base/text.h"
#include "tools/course/grade/batch/exercise_folder.h"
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
    if (!path.empty() && !is_litter(path))
      members.emplace(path, index);
    else if (path.ends_with("/.git/HEAD") && !path.starts_with("__MACOSX"))
      members.emplace(path.substr(0, path.size() - 4), index);  // only shows the repository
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

struct ListedArchive {
  std::shared_ptr<const std::string> bytes;  // of an archive inside another
  ZipArchive archive;
  std::shared_ptr<std::size_t> unpacked_bytes;  // for listing the archives in one file on disk
};

std::vector<HandIn> list_members(const ListedArchive& zip, const ZipMembers& members);

Result<std::vector<HandIn>> list_inner_archive(const ListedArchive& zip, std::size_t index) {
  if (*zip.unpacked_bytes > hand_in_bytes_max) return invalid_argument("too many zip archives");
  Result<std::string> read = zip.archive.read(index, archive_bytes_max);
  *zip.unpacked_bytes += read ? read->size() : archive_bytes_max;
  if (!read) return read.error();
  const auto bytes = std::make_shared<const std::string>(std::move(*read));
  const Result<ZipArchive> inner = ZipArchive::view(*bytes);
  if (!inner) return inner.error();
  return list_members({bytes, *inner, zip.unpacked_bytes}, members_of(*inner));
}

HandIn member_entry(const ListedArchive& zip, const std::string& name, const ZipMembers& own) {
  HandIn entry{name, !own.contains(name), [zip, own] {
                 HandInReader reader;
                 reader.add_members(zip.archive, own, "");
                 return reader.take();
               }};
  entry.has_legacy_path = std::ranges::any_of(
      own, [&zip](const auto& it) { return zip.archive.has_legacy_path(it.second); });
  if (!entry.is_folder) {
    if (has_zip_extension(name))
      entry.entries = [zip, index = own.begin()->second] { return list_inner_archive(zip, index); };
    return entry;
  }
  ZipMembers inside;
  for (const auto& [path, index] : own) {
    const std::string rest = path.substr(name.size() + 1);
    if (rest == ".git/" || rest.starts_with(".github/")) entry.is_repository = true;
    if (!rest.empty() && rest != ".git/") inside.emplace(rest, index);
  }
  entry.entries = [zip, inside]() -> Result<std::vector<HandIn>> {
    return list_members(zip, inside);
  };
  return entry;
}

std::vector<HandIn> list_members(const ListedArchive& zip, const ZipMembers& members) {
  std::map<std::string, ZipMembers> by_entry;
  for (const auto& member : members)
    by_entry[member.first.substr(0, member.first.find('/'))].insert(member);
  std::vector<HandIn> entries;
  entries.reserve(by_entry.size());
  for (const auto& [name, own] : by_entry) entries.push_back(member_entry(zip, name, own));
  return entries;
}

Result<std::vector<HandIn>> list_archive(const fs::path& file) {
  const Result<ZipArchive> archive = ZipArchive::open(file);
  if (!archive) return archive.error();
  return list_members({nullptr, *archive, std::make_shared<std::size_t>(0)}, members_of(*archive));
}

HandIn disk_entry(const fs::path& path, const std::vector<fs::path>& skipped);

Result<std::vector<HandIn>> list_folder(const fs::path& folder,
                                        const std::vector<fs::path>& skipped) {
  const Result<std::vector<fs::path>> paths = sorted_entries(folder);
  if (!paths) return paths.error();
  std::vector<HandIn> entries;
  std::error_code ignored;
  for (const fs::path& path : *paths) {
    const auto is_it = [&](const fs::path& it) { return fs::equivalent(path, it, ignored); };
    if (std::ranges::none_of(skipped, is_it)) entries.push_back(disk_entry(path, skipped));
  }
  return entries;
}

HandIn disk_entry(const fs::path& path, const std::vector<fs::path>& skipped) {
  std::error_code ignored;
  HandIn entry{path.filename(), fs::is_directory(path, ignored), [path] {
                 HandInReader reader;
                 reader.add_path(path, path.filename());
                 return reader.take();
               }};
  if (fs::is_symlink(path, ignored)) return entry;
  if (entry.is_folder) {
    entry.entries = [path, skipped] { return list_folder(path, skipped); };
    entry.is_repository =
        fs::exists(path / ".git", ignored) || fs::exists(path / ".github", ignored);
  } else if (has_zip_extension(path) && fs::is_regular_file(path, ignored)) {
    entry.entries = [path] { return list_archive(path); };
  }
  return entry;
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

HandIn open_hand_in(const fs::path& path, const std::vector<fs::path>& skipped) {
  std::error_code error;
  const fs::path real = fs::canonical(path, error);
  HandIn entry = disk_entry(error ? path : real, skipped);
  if (error) entry.entries = [path] { return list_folder(path, {}); };  // it reports the cause
  if (!entry.entries && fs::is_regular_file(real, error))
    entry.entries = [real] { return list_archive(real); };
  return entry;
}

}  // namespace fencepost::grade
