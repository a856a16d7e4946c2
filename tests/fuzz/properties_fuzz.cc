// Property files: line ends and byte order marks do not change the properties.
// Variables are not resolved, because they would read files.
#include "client/settings/properties.h"
#include "client/text/text_file.h"
#include "protocol/base/bytes.h"
#include "protocol/base/check.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace fencepost;
  const std::string text = client::plain_lines(as_text({data, size}));
  CHECK(!text.contains('\r'));
  const auto properties = client::parse_properties(as_text({data, size}));
  if (!properties) return 0;
  const auto again = client::parse_properties(text);
  CHECK(again->size() == properties->size());
  for (std::size_t i = 0; i < again->size(); ++i)
    CHECK((*again)[i].name == (*properties)[i].name && (*again)[i].value == (*properties)[i].value);
  return 0;
}
