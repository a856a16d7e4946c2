// The course's files, compiled into the program. site/embed_assets.py writes the definition.
#pragma once

#include <string_view>

namespace fencepost::course {

// Empty for an unknown name, and for every name if the build lacked the JavaScript packages.
std::string_view asset(std::string_view name);

}  // namespace fencepost::course
