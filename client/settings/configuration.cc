// Collects the settings. The files in settings/ interpret them.
#include "client/settings/configuration.h"

#include "client/settings/readers.h"

namespace fencepost::client {

namespace {

template <class T>
Result<T> read_for_command(const Settings& settings, T (*read)(SettingReader&)) {
  SettingReader reader(settings, ClientRole::command);
  T value = read(reader);
  if (reader.error()) return *reader.error();
  return value;
}

}  // namespace

Result<void> Configuration::set(std::string_view name, std::string_view value) {
  return settings_.set(name, value, ClientRole::command);
}

Result<void> Configuration::set(std::string_view assignment) {
  return settings_.set(assignment, ClientRole::command);
}

Result<void> Configuration::read_properties(std::string_view text) {
  return settings_.read_properties(text);
}

Result<void> Configuration::read_file(const std::string& path) {
  return settings_.read_file(path);
}

std::vector<Address> Configuration::bootstrap() const {
  SettingReader reader(settings_);
  return read_bootstrap(reader);
}

Result<std::vector<Address>> Configuration::bootstrap_servers() const {
  return read_for_command(settings_, read_bootstrap);
}

Result<ConnectionOptions> Configuration::connection() const {
  return read_for_command(settings_, read_connection);
}

Result<TransactionalProducerOptions> Configuration::producer() const {
  return read_for_command(settings_, read_producer);
}

Result<std::optional<TlsOptions>> Configuration::tls() const {
  return read_for_command(settings_, read_tls);
}

}  // namespace fencepost::client
