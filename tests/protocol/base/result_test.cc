// Result manages the lifetime of its value and its error by hand.
#include "protocol/base/result.h"

#include <memory>
#include <utility>

#include "tests/catch.h"

namespace fencepost {
namespace {

static_assert(!std::is_copy_constructible_v<Result<std::unique_ptr<int>>>);
static_assert(std::is_nothrow_move_constructible_v<Result<std::unique_ptr<int>>>);

// Too long for a string's inline buffer, so that the sanitizers see a leak or a double free.
Error long_error() {
  return malformed("an error whose text is on the heap", 7, "a.field.whose.name.is.on.the.heap");
}

TEST_CASE("Assigning a Result releases the value that it held", "[protocol][result]") {
  using Counted = Result<std::shared_ptr<int>>;
  const auto first = std::make_shared<int>(1);
  const auto second = std::make_shared<int>(2);
  const Counted value = second;
  const Counted failure = long_error();
  {
    Counted result = first;
    result = value;
    CHECK(first.use_count() == 1);
    CHECK(*result == second);
    result = failure;
    CHECK(second.use_count() == 2);
    CHECK(result.error() == long_error());
    result = invalid_argument("another");
    CHECK(result.error().text == "another");
    result = first;
    CHECK(first.use_count() == 2);
  }
  CHECK(first.use_count() == 1);
  CHECK(failure.error() == long_error());
}

TEST_CASE("Moving a Result moves its value or its error", "[protocol][result]") {
  Result<std::unique_ptr<int>> value = std::make_unique<int>(3);
  Result<std::unique_ptr<int>> failure = long_error();
  std::swap(value, failure);
  CHECK(**failure == 3);
  CHECK(value.error() == long_error());
}

TEST_CASE("A Result without a value keeps its error when copied", "[protocol][result]") {
  const Result<void> failure = long_error();
  Result<void> result;
  CHECK(result.ok());
  result = failure;
  CHECK(result.error() == long_error());
  result = {};
  CHECK(result.ok());
}

}  // namespace
}  // namespace fencepost
