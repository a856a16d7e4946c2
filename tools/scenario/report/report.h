// What a run shows: the text that a person follows, or JSON, one object a line, which is also what
// the page of a run is made of. The text is made in every case, because the digest of a run is
// taken over it.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/digest.h"
#include "tools/scenario/properties/property.h"
#include "tools/scenario/run/answer.h"
#include "tools/scenario/run/cluster_state.h"
#include "tools/scenario/run/observed_transport.h"

namespace fencepost::scenario {

enum class ReportMode { text, quiet, json };

struct StepReport {
  const Step* step = nullptr;
  int number = 0;  // in the file, from 1
  Duration started{};
  Duration ended{};
  std::vector<Exchange> exchanges;
  std::optional<Answer> answer;  // nothing yet while it is held or in the background
  std::string remark;            // "held as late", "goes on in the background as recovery"
  const Outcome* expected = nullptr;
  std::optional<Mismatch> mismatch;
  std::vector<WriteFact> writes;        // acknowledged in this step
  std::optional<ClusterState> cluster;  // after it; nothing of a real one
  std::vector<std::string> state;       // what of that has changed, as lines
};

struct PropertyReport {
  std::string name;
  std::optional<std::string> broken;  // why
  bool was_expected_broken = false;
  bool is_checked = true;
  bool ok() const { return !is_checked || broken.has_value() == was_expected_broken; }
};

class Report {
 public:
  using Write = std::function<void(std::string_view)>;
  // `record` takes the whole run as JSON objects, whatever the mode: all that JSON mode writes, and
  // in front of each variant one with its scenario's title, question and `look`.
  Report(ReportMode mode, bool has_colours, Write write, Write record = {});

  // `replay` is the command that runs this again.
  void begin(const Scenario& scenario, const Variant& variant, const std::string& where,
             std::string replay);
  void step(const StepReport& step);
  void property(const PropertyReport& property);
  // Something that ended the variant early.
  void failure(const std::string& text);
  // The variant that has begun cannot go on in this world. It is neither green nor red.
  void skip(const std::string& reason);
  // Reports a variant that does not run at all, in place of begin() and end().
  void skipped(const Scenario& scenario, const Variant& variant, const std::string& reason);
  void note(const std::string& text);
  void end(std::uint64_t cluster_digest, Duration virtual_time);
  // Once per scenario file.
  void end_scenario(const Scenario& scenario);
  // The last lines; true when everything held.
  bool summary();

  std::uint64_t digest() const { return digest_.value(); }
  int confirmed_variants() const { return variants_ - failed_variants_ - skipped_variants_; }

 private:
  enum class Style { plain, title, dim, good, bad };

  void line(Style style, const std::string& text);
  // A line that the digest leaves out: where the file is must not count.
  void show(Style style, const std::string& text);
  void show_replay();
  void fail_variant(const std::string& cause);
  bool has_objects() const { return mode_ == ReportMode::json || record_; }
  void object(const nlohmann::ordered_json& json);
  void exchange_lines(const std::vector<Exchange>& exchanges);
  void outcome_lines(const StepReport& step);
  nlohmann::ordered_json json_of(const StepReport& step) const;

  ReportMode mode_;
  bool has_colours_;
  Write write_, record_;
  Digest digest_;
  ClusterState cluster_;  // before the step
  std::string file_, variant_, replay_;
  std::string first_failure_;  // of this scenario, for its line in quiet mode
  bool variant_ok_ = true;
  bool scenario_ok_ = true;
  int scenarios_ = 0;
  int variants_ = 0;
  int failed_variants_ = 0;
  int scenario_variants_ = 0;
  int skipped_variants_ = 0;
  std::optional<std::string> skip_reason_;
  std::vector<std::string> skips_;  // of this scenario
};

}  // namespace fencepost::scenario
