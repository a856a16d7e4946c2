// Gets an OAUTHBEARER token from a command, such as a cloud provider's token signer.
#pragma once

#include <string>

#include "client/network/bearer_token.h"

namespace fencepost::client {

// Each fetch runs `command` with /bin/sh and parses its output with parse_token(). The command has
// no input and inherits standard error. At the timeout its process group is killed.
TokenFetch token_from_command(std::string command);

}  // namespace fencepost::client
