// Makes sense of a YAML, INI or shell file that was read as a property file, as far as it takes to
// notice a request for TLS or SASL.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/settings/properties.h"
#include "client/settings/settings.h"

namespace fencepost::client {

// Drops a word before an assignment, such as "export", which would otherwise be the key.
Property without_first_word(Property property);

// The settings that a line with an unknown key may stand for. The origin of each is the name that a
// message may show. `next` is the following line, or null, and `section` the last "[name]" before.
std::vector<Setting> readings_of(const Property& property, const Property* next,
                                 const std::string& section);

// "JSON", "XML" or "YAML" if these lines, at least one, are a file in that format of which nothing
// would apply; otherwise empty.
std::string_view foreign_format(const std::vector<Property>& properties);

// A second value of security.protocol in a YAML or INI file, where the last one need not be the one
// that is meant; null without one.
const Property* second_protocol(const std::vector<Property>& properties);

}  // namespace fencepost::client
