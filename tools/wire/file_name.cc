#include "tools/wire/file_name.h"

#include "protocol/base/text.h"

namespace fencepost::tools::wire {

namespace {

// "orders-3", or "orders-3.ID-delete" while the broker deletes, moves or ignores the replica.
std::string_view topic_of_folder(std::string_view folder) {
  if (folder.ends_with("-delete") || folder.ends_with("-future") || folder.ends_with("-stray"))
    folder = folder.substr(0, folder.rfind('.'));
  return folder.substr(0, folder.rfind('-'));
}

}  // namespace

LogFileName parse_file_name(std::string_view path) {
  LogFileName out;
  const std::size_t slash = path.rfind('/');
  out.name = path.substr(slash + 1);
  if (slash != std::string_view::npos) {
    const std::string_view folder = path.substr(0, slash);
    out.topic = topic_of_folder(folder.substr(folder.rfind('/') + 1));
  }
  for (const std::string_view suffix : {".tmp", ".deleted", ".swap", ".cleaned", ".part"})
    if (out.name.ends_with(suffix)) out.name.remove_suffix(suffix.size());
  const std::size_t dot = out.name.rfind('.');
  if (dot == std::string_view::npos) return out;
  out.extension = out.name.substr(dot);
  out.base_offset = parse_number<std::int64_t>(out.name.substr(0, dot));
  // bootstrap.checkpoint lies outside the topic's folder.
  if (out.extension == ".checkpoint") out.topic = "__cluster_metadata";
  return out;
}

}  // namespace fencepost::tools::wire
