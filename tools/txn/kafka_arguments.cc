#include "tools/txn/kafka_arguments.h"

#include <algorithm>
#include <map>
#include <set>

namespace fencepost::tools::txn {

namespace {

using ArgumentNames = std::set<std::string>;

// Completes "name" or "name=value" if exactly one of `names` starts with the name.
void complete_name(std::string& argument, const ArgumentNames& names) {
  const std::string prefix = argument.substr(0, argument.find('='));
  const auto matches = [&prefix](const std::string& name) { return name.starts_with(prefix); };
  if (prefix.find_first_not_of('-') != std::string::npos &&
      std::ranges::count_if(names, matches) == 1)
    argument.replace(0, prefix.size(), *std::ranges::find_if(names, matches));
}

// How many arguments this one takes up: 2 for an option that is followed by its value.
std::size_t argument_width(const std::string& argument) {
  const ArgumentNames flags = {"--json", "--prometheus", "--yes", "--force",
                               "-h",     "--help",       "-v",    "--version"};
  const bool takes_value = argument.starts_with('-') && argument.find('=') == std::string::npos &&
                           !flags.contains(argument);
  return takes_value ? 2 : 1;
}

}  // namespace

std::vector<std::string> normalize_arguments(std::vector<std::string> arguments) {
  std::map<std::string, ArgumentNames> options = {
      {"list", {"--duration-filter", "--transactional-id-pattern"}},
      {"describe", {"--transactional-id"}},
      {"describe-producers", {"--broker-id", "--topic", "--partition"}},
      {"find-hanging", {"--broker-id", "--max-transaction-timeout", "--topic", "--partition"}},
      {"abort",
       {"--topic", "--partition", "--start-offset", "--producer-id", "--producer-epoch",
        "--coordinator-epoch"}},
      {"forceTerminateTransaction", {"--transactionalId"}},
  };
  std::size_t at = 0;
  for (; at < arguments.size() && arguments[at].starts_with('-');
       at += argument_width(arguments[at]))
    complete_name(arguments[at], {"--bootstrap-server", "--command-config", "--version", "--help"});
  if (at >= arguments.size()) return arguments;
  ArgumentNames commands;
  for (const auto& entry : options) commands.insert(entry.first);
  complete_name(arguments[at], commands);
  for (std::size_t i = at + 1; i < arguments.size(); i += argument_width(arguments[i]))
    complete_name(arguments[i], options[arguments[at]]);
  const auto command = arguments.begin() + static_cast<std::ptrdiff_t>(at);
  std::rotate(arguments.begin(), command, command + 1);
  return arguments;
}

}  // namespace fencepost::tools::txn
