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

int FileWrites::Numbering::number_of(const tools::FileWrite& write) {
  int& number = numbers[write.file.string()];
  if (number > 0) return number;
  if (write.is_file_empty && of_new_files == 0) of_new_files = ++count;
  number = write.is_file_empty ? of_new_files : ++count;
  return number;
}

void FileWrites::note(const tools::FileWrite& write) {
  all_.number_of(write);
  if (is_binary_write(write)) {
    has_binary_write_ = true;
    with_records_.number_of(write);
  } else if (input_.has_id(write.data)) {
    for (const std::string& line : split_at(write.data, '\n')) lines_with_ids_.insert(line);
    with_records_.number_of(write);
  }
}

// A sum over one record looks like that record, so nearly all rows must have an id. Text that has
// ids but none of the rows may be a log, beside a file with encoded records.
WrittenFiles FileWrites::learn(const RecordList& rows) const {
  std::size_t with_id = 0;
  bool may_be_encoded = !lines_with_ids_.empty() && !has_binary_write_;
  for (const TopicRecord& it : rows) {
    const std::string row = it.payload.value.value_or("");
    if (!input_.has_id(row)) continue;
    ++with_id;
    may_be_encoded &= !lines_with_ids_.contains(row);
  }
  const bool are_ids_telling = 10 * with_id > 9 * rows.size() && !may_be_encoded;
  return {all_.count, are_ids_telling ? with_records_.count : all_.count, are_ids_telling, ""};
}

bool FileWrites::may_carry_record(const tools::FileWrite& write, const WrittenFiles& known) const {
  return !known.are_ids_telling || is_binary_write(write) || input_.has_id(write.data);
}

bool FileWrites::is_at(const Point& point, const tools::FileWrite& write,
                       const WrittenFiles& known) {
  if (known.with_records > 0 && !may_carry_record(write, known)) return false;
  return all_.number_of(write) == point.file && ++writes_at_point_ == point.occurrence;
}

}  // namespace fencepost::check
