// Compression levels, and the order of batches that workers compress.
#include "tests/client/scene.h"
#include "tools/simulation/search/dice.h"

namespace fencepost::client {

namespace {

class CodecScene : public Scene {
 protected:
  std::string some_words(int count) {
    std::string text;
    for (int i = 0; i < count; ++i)
      text += "item " + std::to_string(dice.of_any_magnitude(1, 500)) + ", ";
    return text;
  }
  // The size of the Produce request for the value.
  std::size_t sent_bytes(const std::string& value, const Strings& settings) {
    Producer producer(options(settings));
    must(producer.send("one", {}, value).wait());
    return answered[ApiKey::produce].back().request.size();
  }

  simulation::Dice dice{1, "words"};
};

}  // namespace

TEST_CASE_METHOD(CodecScene, "A higher compression level gives a smaller batch", "[compression]") {
  const std::string codec = GENERATE("gzip", "lz4", "zstd");
  CAPTURE(codec);
  play([&] {
    const std::string value = some_words(5'000);
    const std::string type = "compression.type=" + codec;
    const std::string java = "compression." + codec + ".level=";
    const std::size_t high = sent_bytes(value, {type, "compression.level=8"});
    const std::size_t usual = sent_bytes(value, {type});
    CHECK(high < usual);
    CHECK(high < sent_bytes(value, {type, java + "1"}));
    CHECK(high == sent_bytes(value, {type, "compression.level=1", java + "8"}));
    CHECK(usual == sent_bytes(value, {type, "compression.level=-1"}));
    CHECK(usual == sent_bytes(value, {type, "compression.lz4.level=9"}));
    CHECK(warnings.empty());
    CHECK(usual == sent_bytes(value, {type, java + "99"}));
    CHECK(warnings.find("level has to be") != std::string::npos);
    CHECK(read_one() == Strings(7, value));
  });
}

TEST_CASE_METHOD(CodecScene, "Batches leave in order, whichever worker finishes first",
                 "[compression]") {
  const std::string idempotence = GENERATE("true", "false");
  play([&] {
    Producer producer(options({"compression.type=zstd", "batch.size=600", "linger.ms=0",
                               "enable.idempotence=" + idempotence}));
    Strings values;
    for (int i = 0; i < 120; ++i) {
      producer.send("one", {}, values.emplace_back(some_words(dice.of_any_magnitude(1, 50))));
      if (dice.one_in(2)) self->sleep(2ms);
    }
    must(producer.flush());
    CHECK(producer.statistics().produce_retries == 0);
    CHECK(read_one() == values);
  });
}

}  // namespace fencepost::client
