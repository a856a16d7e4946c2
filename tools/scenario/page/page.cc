#include "tools/scenario/page/page.h"

#include "protocol/base/check.h"
#include "tools/scenario/page/page_text.h"

namespace fencepost::page {

namespace {

std::string filled(std::string html, std::string_view tag, std::string_view content) {
  const std::size_t at = html.find(tag);
  CHECK(at != std::string::npos);
  html.insert(at + tag.size(), content);
  return html;
}

}  // namespace

// In a script element, '<' could end it or begin a comment. In JSON it stands in strings alone.
void RunPage::add(std::string_view object) {
  if (!objects_.empty()) objects_ += ",\n";
  for (const char c : object) {
    if (c == '<')
      objects_ += "\\u003c";
    else
      objects_ += c;
  }
}

std::string RunPage::html() const {
  return filled(live_page(), R"(<script type="application/json" id="run">)",
                "[\n" + objects_ + "\n]");
}

std::string live_page() {
  return filled(filled(std::string(page_text), R"(<style id="viewer-style">)", viewer_style()),
                R"(<script id="viewer-script">)", viewer_script());
}

std::string_view viewer_script() {
  return viewer_script_text;
}

std::string_view viewer_style() {
  return viewer_style_text;
}

}  // namespace fencepost::page
