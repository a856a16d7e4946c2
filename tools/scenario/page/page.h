// The timeline page as one self-contained HTML document: page.html with its style and scripts,
// which the build puts in. It shows the run that is written into it; without one it follows the
// cluster whose control API serves it.
#pragma once

#include <string>
#include <string_view>

namespace fencepost::page {

// Collects what a Report records. The same run gives the same bytes.
class RunPage {
 public:
  // One JSON object, as valid UTF-8.
  void add(std::string_view object);
  std::string html() const;

 private:
  std::string objects_;
};

std::string live_page();

// The viewer alone, for other pages; README.md describes its interface.
std::string_view viewer_script();
std::string_view viewer_style();

}  // namespace fencepost::page
