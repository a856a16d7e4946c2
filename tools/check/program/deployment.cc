#include "tools/check/program/deployment.h"

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"

namespace fencepost::check {

std::string filled_in(std::string_view text, const Placeholders& values) {
  std::string filled;
  std::size_t copied = 0;
  for (std::size_t at = text.find('{'); at != std::string::npos; at = text.find('{', at + 1)) {
    const std::size_t end = text.find_first_of("{}", at + 1);
    if (end == std::string::npos) break;
    const auto found = values.find(std::string(text.substr(at + 1, end - at - 1)));
    if (found == values.end() || text[end] == '{' || (at > 0 && text[at - 1] == '$')) continue;
    filled.append(text.substr(copied, at - copied)).append(found->second);
    copied = end + 1;
  }
  return filled.append(text.substr(copied));
}

void add_variables(tools::Launch& launch, const Placeholders& values) {
  for (const auto& [name, value] : values) launch.environment[variable_for(name)] = value;
}

std::string variable_for(std::string_view placeholder) {
  std::string name = "FENCEPOST_" + upper_case(placeholder);
  std::ranges::replace(name, '.', '_');
  std::ranges::replace(name, '-', '_');
  return name;
}

std::string Deployment::run_name() const {
  return "fencepost_" + std::to_string(instance_ids[0]);
}

// A dependency may be named "port", and then takes that placeholder.
Placeholders Deployment::placeholders(const Addresses& addresses, std::size_t instance) const {
  Placeholders values{{"shared", shared_folder()},
                      {"run", run_name()},
                      {"port", std::to_string(ports.at(instance))}};
  for (const auto& [name, address] : addresses) {
    values[name] = to_string(address);
    values[name + ".host"] = address.host;
    values[name + ".port"] = std::to_string(address.port);
  }
  return values;
}

tools::Launch Deployment::shell_launch(const std::string& name, const std::string& command) const {
  tools::Launch launch{{}, {}, folder / (name + ".log")};
  Placeholders values = placeholders(dependencies, 0);
  add_variables(launch, values);
  values["shared"] = shell_quoted(values["shared"]);
  launch.command = {"/bin/sh", "-c", filled_in(command, values)};
  return launch;
}

}  // namespace fencepost::check
