#include "tools/check/judge/file_writes.h"

#include <algorithm>

#include "protocol/base/text.h"

namespace fencepost::check {

namespace {

// A compressed file or the page of a database can have a record that nothing recognises. Both have
// bytes below the tab, which a log has not, even with colours.
bool is_binary_write(const tools::FileWrite& write) {
  return write.data.empty() ||
         std::ranges::any_of(write.data, [](unsigned char it) { return it < '\t'; });
}

}  // namespace

int FileWrites::Numbering::number_of(const tools::FileWrite& write, const WrittenFiles& known) {
  int& number = numbers[write.file.string()];
  if (number > 0) return number;
  const bool is_new = write.is_file_empty && !known.rewritten.contains(write.file.filename());
  if (is_new && of_new_files == 0) of_new_files = ++count;
  number = is_new ? of_new_files : ++count;
  return number;
}

void FileWrites::note(const tools::FileWrite& write) {
  all_.push_back({write.file, write.is_file_empty, ""});
  if (is_binary_write(write)) {
    has_binary_id_ = has_binary_id_ || input_.has_id(write.data);
    with_records_.push_back(all_.back());
  } else if (input_.has_id(write.data)) {
    for (const std::string& line : split_at(write.data, '\n')) lines_with_ids_.insert(line);
    with_records_.push_back(all_.back());
  }
}

// A sum over one record looks like that record, so nearly all rows must have an id. Text that has
// ids but none of the rows may be a log, and binary data without ids may be an index. Another file
// can then have the records in an encoded form.
WrittenFiles FileWrites::learn(const RecordList& rows) const {
  std::size_t with_id = 0;
  bool may_be_encoded = !with_records_.empty() && !has_binary_id_;
  for (const TopicRecord& it : rows) {
    const std::string row = it.payload.value.value_or("");
    if (!input_.has_id(row)) continue;
    ++with_id;
    may_be_encoded &= !lines_with_ids_.contains(row);
  }
  WrittenFiles found;
  found.are_ids_telling = 10 * with_id > 9 * rows.size() && !may_be_encoded;
  std::set<std::string> started;
  for (const tools::FileWrite& it : all_)
    if (it.is_file_empty && !started.insert(it.file).second)
      found.rewritten.insert(it.file.filename());
  const auto files_in = [&found](const std::vector<tools::FileWrite>& writes) {
    Numbering numbering;
    for (const tools::FileWrite& it : writes) numbering.number_of(it, found);
    return numbering.count;
  };
  found.count = files_in(all_);
  found.with_records = files_in(found.are_ids_telling ? with_records_ : all_);
  return found;
}

bool FileWrites::may_carry_record(const tools::FileWrite& write, const WrittenFiles& known) const {
  return !known.are_ids_telling || is_binary_write(write) || input_.has_id(write.data);
}

bool FileWrites::is_at(const Point& point, const tools::FileWrite& write,
                       const WrittenFiles& known) {
  if (known.with_records > 0 && !may_carry_record(write, known)) return false;
  return (point.file == 0 || numbering_.number_of(write, known) == point.file) &&
         ++writes_at_point_ == point.occurrence;
}

}  // namespace fencepost::check
