#include "tools/course/grade/batch/zip_archive.h"

#include <zip.h>

#include <algorithm>
#include <array>

#include "client/text/text_file.h"
#include "protocol/base/utf8.h"

namespace fencepost::grade {

namespace {

Error zip_failure(zip_error_t* error) {
  if (zip_error_code_zip(error) == ZIP_ER_NOPASSWD)
    return invalid_argument("the zip archive needs a password");
  return invalid_argument(std::string("the zip archive cannot be read: ") +
                          zip_error_strerror(error));
}

// Takes over the source, which is null after an error, and finishes `error`.
Result<zip_t*> open_zip_source(zip_source_t* source, zip_error_t& error) {
  zip_t* archive = source == nullptr ? nullptr : zip_open_from_source(source, ZIP_RDONLY, &error);
  if (archive == nullptr) zip_source_free(source);
  Result<zip_t*> result = archive != nullptr ? Result<zip_t*>(archive) : zip_failure(&error);
  zip_error_fini(&error);
  return result;
}

std::string_view raw_zip_path(zip_t* archive, std::size_t index) {
  const char* name = zip_get_name(archive, index, ZIP_FL_ENC_RAW);
  return name == nullptr ? "?" : name;
}

// Windows writes names in its OEM code page without saying which. 850 is that of western Europe,
// and has all the Latin letters of the American 437 in the same places.
std::string from_code_page_850(std::string_view bytes) {
  constexpr std::u16string_view upper_half =
      u"ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐"
      u"└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0";
  static_assert(upper_half.size() == 0x80);
  std::string text;
  for (const char it : bytes) {
    const auto byte = static_cast<unsigned char>(it);
    client::append_utf8(text, byte < 0x80 ? byte : upper_half[byte - 0x80U]);
  }
  return text;
}

}  // namespace

ZipArchive::ZipArchive(zip* archive) : archive_(archive, zip_discard) {}

Result<ZipArchive> ZipArchive::open(const std::filesystem::path& file) {
  zip_error_t error;
  zip_error_init(&error);
  const auto archive = open_zip_source(zip_source_file_create(file.c_str(), 0, -1, &error), error);
  if (!archive) return archive.error();
  return ZipArchive(*archive);
}

Result<ZipArchive> ZipArchive::view(std::string_view bytes) {
  zip_error_t error;
  zip_error_init(&error);
  const auto archive =
      open_zip_source(zip_source_buffer_create(bytes.data(), bytes.size(), 0, &error), error);
  if (!archive) return archive.error();
  return ZipArchive(*archive);
}

std::vector<std::string> ZipArchive::paths() const {
  std::vector<std::string> paths(static_cast<std::size_t>(zip_get_num_entries(archive_.get(), 0)));
  for (std::size_t i = 0; i < paths.size(); ++i) {
    paths[i] = raw_zip_path(archive_.get(), i);
    if (has_legacy_path(i)) paths[i] = from_code_page_850(paths[i]);
    std::ranges::replace(paths[i], '\\', '/');  // PowerShell 5 writes these
    while (paths[i].starts_with('/') || paths[i].starts_with("./")) paths[i].erase(0, 1);
  }
  return paths;
}

bool ZipArchive::has_legacy_path(std::size_t index) const {
  const std::string_view path = raw_zip_path(archive_.get(), index);
  return utf8_size(path) != path.size();
}

Result<std::string> ZipArchive::read(std::size_t index, std::size_t bytes_max) const {
  const std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file(
      zip_fopen_index(archive_.get(), index, 0), zip_fclose);
  if (file == nullptr) return zip_failure(zip_get_error(archive_.get()));
  std::string bytes;
  std::array<char, 16384> chunk{};
  while (bytes.size() <= bytes_max) {
    const zip_int64_t count =
        zip_fread(file.get(), chunk.data(), std::min(chunk.size(), bytes_max + 1 - bytes.size()));
    if (count < 0) return zip_failure(zip_file_get_error(file.get()));
    if (count == 0) break;
    bytes.append(chunk.data(), static_cast<std::size_t>(count));
  }
  return bytes;
}

}  // namespace fencepost::grade
