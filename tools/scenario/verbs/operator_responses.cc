#include "tools/scenario/verbs/operator_responses.h"

#include "tools/scenario/report/shown_apis.h"

namespace fencepost::scenario {

ShownAnswer shown_operator_answer(protocol::ApiKey key, int version, const SharedBytes& body) {
  using namespace protocol;  // the messages
  ShownAnswer shown;
  const auto show = [&]<class Request>(std::type_identity<Request>) {
    const auto response = Codec<typename Request::Response>::decode(body, version);
    OperatorError error;
    if (response) error.find_in(*response);
    shown.error = error.code;
    shown.text = response ? to_string(error.code) : "(malformed)";
  };
  with_message_of<AlterPartitionReassignmentsRequest, CreatePartitionsRequest, DeleteGroupsRequest,
                  DeleteTopicsRequest, DescribeConfigsRequest, ElectLeadersRequest,
                  IncrementalAlterConfigsRequest, ListPartitionReassignmentsRequest,
                  ListTransactionsRequest, UpdateFeaturesRequest>(key, show);
  return shown;
}

}  // namespace fencepost::scenario
