#include "client/admin/group_blockers.h"

namespace fencepost::client {

bool is_hanging(const HangingTransaction& transaction) {
  return transaction.is_certain && !transaction.reason.empty();
}

}  // namespace fencepost::client
