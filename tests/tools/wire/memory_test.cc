// How much memory `decode --file` needs.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "tests/memory_use.h"
#include "tools/wire/decode_bytes.h"

#include "tests/catch.h"

namespace fencepost::tools::wire {

TEST_CASE("Decoding a segment needs memory for a batch, not for the file", "[tools][wire]") {
  const SharedBytes batch =
      protocol::build_batch({}, {{0, std::nullopt, SharedBytes(ByteVector(10000))}});
  const auto path =
      std::filesystem::temp_directory_path() / ("fencepost-" + std::to_string(::getpid()) + ".log");
  std::ofstream file(path, std::ios::binary);
  for (int i = 0; i < 400; ++i) file << batch.text();
  file.close();
  std::FILE* out = std::tmpfile();
  Printer printer(out, {.is_json = true, .is_annotated = GENERATE(false, true)});

  const std::size_t before = memory_use().most = memory_use().now;
  const Failure failure = decode_path(printer, path);
  CHECK(memory_use().most - before < 30 * batch.size());
  CHECK_FALSE(failure);
  CHECK(std::ftell(out) > 4'000'000);
  std::fclose(out);
  std::filesystem::remove(path);
}

}  // namespace fencepost::tools::wire
