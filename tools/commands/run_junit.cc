#include "tools/commands/run_junit.h"

#include "protocol/base/text.h"
#include "tools/cli/junit_xml.h"
#include "tools/scenario/verdict/guarantee_verdict.h"

namespace fencepost::tools {

std::string run_junit_report(std::span<const scenario::VariantResult> results, bool is_strict) {
  JunitSuite suite{"fencepost run"};
  for (const scenario::VariantResult& it : results) {
    JunitCase test{it.file, it.variant.empty() ? it.file : it.variant,
                   std::chrono::duration<double>(it.duration).count()};
    test.message = it.skipped.empty() ? it.unchecked : it.skipped;
    if (it.has_failed()) test.message = it.failure.text;
    if (!test.message.empty())
      test.outcome = it.has_failed() || is_strict ? JunitOutcome::failure : JunitOutcome::skipped;
    test.details = it.replay;
    std::vector<std::string> lines;
    if (!it.known_bug.empty()) lines.push_back("known bug: " + it.known_bug);
    lines.push_back(scenario::coverage_text(it.brokers));
    for (const std::string& part : it.brokers.left_out) lines.push_back("omits " + part);
    std::erase(lines, "");
    test.output = join(lines, "\n");
    suite.seconds += test.seconds;
    suite.cases.push_back(std::move(test));
  }
  return junit_xml(suite);
}

}  // namespace fencepost::tools
