// Keeps passwords and tokens out of reports, which end up in CI logs and bug trackers.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace fencepost::check {

// Replaces with *** the password of a URL, a bearer token, and the value of a setting, option,
// header or JSON member such as "password" or "token". A value that is a shell variable stays.
std::string without_secrets(std::string_view text);

// The words of a command as a report shows them.
std::vector<std::string> shown_command(std::vector<std::string> words);

}  // namespace fencepost::check
