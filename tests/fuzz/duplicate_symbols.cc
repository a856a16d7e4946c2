// For targets that link a parser twice: once with coverage, and once in its library.

// Both copies register the same globals and vtables. At level 1, AddressSanitizer reports that as
// an ODR violation only if their sizes differ.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" const char* __asan_default_options() {
  return "detect_odr_violation=1";
}
