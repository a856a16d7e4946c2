#include "tools/torture/quota.h"

#include "client/routing/explained.h"
#include "protocol/messages/alter_client_quotas.h"

namespace fencepost::tools {

client::Task<void> set_quota(client::ClusterClient& cluster, std::string client_id,
                             std::optional<std::int64_t> bytes_per_second) {
  protocol::AlterClientQuotasRequest request;
  auto& entry = request.entries.emplace_back();
  entry.entity.push_back({"client-id", client_id, {}});
  for (const char* key : {"producer_byte_rate", "consumer_byte_rate"})
    entry.ops.push_back(
        {key, static_cast<double>(bytes_per_second.value_or(0)), !bytes_per_second, {}});
  const Result<protocol::AlterClientQuotasResponse> response =
      co_await cluster.call_any(std::move(request));
  if (!response) co_return response.error();
  for (const auto& it : response->entries)
    if (it.error_code != protocol::ErrorCode::none)
      co_return client::error_of("AlterClientQuotas of client " + client_id, it.error_code);
  co_return Result<void>();
}

}  // namespace fencepost::tools
