// The course's files, compiled into the program. site/embed_assets.py writes the definition.
#pragma once

#include <string_view>

namespace fencepost::course {

// Empty for an unknown name. A build without the JavaScript packages has only "exercises.json".
std::string_view asset(std::string_view name);

}  // namespace fencepost::course
