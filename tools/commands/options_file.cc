#include "tools/commands/options_file.h"

#include <toml++/toml.h>

#include <format>

#include "client/text/text_file.h"
#include "protocol/base/nearest.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::tools {

namespace {

Result<CLI::Option*> option_named(CLI::App& command, std::string_view name) {
  std::vector<std::string_view> names;
  for (CLI::Option* it : command.get_options()) {
    if (!it->get_configurable()) continue;
    if (it->get_single_name() == name) return it;
    names.emplace_back(it->get_single_name());
  }
  return invalid_argument(client::quoted_value(name) + " is no option" + did_you_mean(name, names));
}

Result<std::vector<std::string>> values_for(const CLI::Option& option, const toml::node& node) {
  const std::string& name = option.get_single_name();
  if (option.get_expected_max() == 0) {
    if (!node.is_boolean()) return invalid_argument(name + " must be true or false");
    return std::vector<std::string>(node.value_or(false) ? 1 : 0, "true");
  }
  if (option.get_positional() && !node.is_array())
    return invalid_argument(name + R"( must be a list of words, as in ["python3", "app.py"])");
  std::vector<const toml::node*> items{&node};
  if (const toml::array* list = node.as_array()) {
    items.clear();
    for (const toml::node& it : *list) items.push_back(&it);
  }
  std::vector<std::string> values;
  for (const toml::node* it : items) {
    if (!it->is_string() && !it->is_integer())
      return invalid_argument(name + " must be text in quotes, or a whole number");
    values.push_back(it->is_string() ? it->value_or(std::string())
                                     : std::to_string(it->value_or(std::int64_t{0})));
  }
  return values;
}

}  // namespace

Result<std::set<const CLI::Option*>> read_options_file(CLI::App& command, const std::string& path) {
  const auto error_at = [&path](const toml::source_region& place, std::string_view text) {
    return invalid_argument(
        escape_controls(std::format("{}, line {}: {}", path, place.begin.line, text)));
  };
  const Result<std::string> bytes = client::read_setting_file(path, "--options");
  if (!bytes) return bytes.error();
  const std::string text = client::plain_lines(*bytes);
  if (const Result<void> valid = client::check_utf8(text); !valid)
    return invalid_argument(escape_controls(path) + ": " + valid.error().text);
  toml::table table;
  try {
    table = toml::parse(text);
  } catch (const toml::parse_error& error) {
    return error_at(error.source(),
                    std::format("this is not TOML, where text needs straight quotes and a "
                                "name comes once: {}",
                                error.description()));
  }
  std::set<const CLI::Option*> filled;
  for (const auto& [name, node] : table) {
    if (node.is_table())
      return error_at(name.source(),
                      "there are no sections or tables; write each value as on the command line");
    const Result<CLI::Option*> option = option_named(command, name.str());
    if (!option) return error_at(name.source(), option.error().text);
    const Result<std::vector<std::string>> values = values_for(**option, node);
    if (!values) return error_at(name.source(), values.error().text);
    if ((*option)->count() > 0) continue;
    (*option)->add_result(*values);
    filled.insert(*option);
  }
  return filled;
}

}  // namespace fencepost::tools
