#include "tools/check/run/deployment.h"

#include "protocol/base/terminal_text.h"

namespace fencepost::check {

namespace {

// "${run}" is a variable of the user's shell, and stays.
void fill_in(std::string& text, const std::string& shared, const std::string& run) {
  for (std::size_t at = 0; (at = text.find('{', at)) != std::string::npos;) {
    const std::string_view rest = std::string_view(text).substr(at);
    const bool is_shared = rest.starts_with("{shared}");
    if ((!is_shared && !rest.starts_with("{run}")) || (at > 0 && text[at - 1] == '$')) {
      ++at;
      continue;
    }
    const std::string& value = is_shared ? shared : run;
    text.replace(at, rest.find('}') + 1, value);
    at += value.size();
  }
}

tools::Launch with_environment(tools::Launch launch, const Deployment& deployment) {
  launch.environment["FENCEPOST_SHARED"] = deployment.shared_folder();
  launch.environment["FENCEPOST_RUN"] = deployment.run_name();
  return launch;
}

}  // namespace

std::string Deployment::run_name() const {
  return "fencepost_" + std::to_string(instance_ids[0]);
}

tools::Launch Deployment::program_launch(tools::Launch launch) const {
  for (std::string& argument : launch.command) fill_in(argument, shared_folder(), run_name());
  return with_environment(std::move(launch), *this);
}

tools::Launch Deployment::shell_launch(const std::string& name, std::string command) const {
  fill_in(command, shell_quoted(shared_folder().string()), run_name());
  return with_environment({{"/bin/sh", "-c", std::move(command)}, {}, folder / (name + ".log")},
                          *this);
}

}  // namespace fencepost::check
