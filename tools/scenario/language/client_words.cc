#include "tools/scenario/language/client_words.h"

#include <algorithm>
#include <array>

#include "protocol/base/text.h"
#include "tools/scenario/language/verbs.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

struct ClientCall {
  const char* names;   // as call_spelling() gives them
  const char* advice;  // @ stands for the actor and its dot
};

// The calls of the Java client, librdkafka, franz-go, Sarama and KafkaJS.
constexpr std::array client_calls{
    ClientCall{"inittransactions inittransaction init", "write @init_producer_id: my-id"},
    ClientCall{"begintransaction begintxn begin starttransaction transaction",
               "delete this step, because a transaction begins with its first produce"},
    ClientCall{"send sendmessage sendbatch producesync write publish",
               "write @produce: {to: TOPIC-0, key: k, value: v}"},
    ClientCall{"flush", "delete this step, because produce waits for its response"},
    ClientCall{"sendoffsetstotransaction sendoffsets",
               "write @txn_offset_commit: {group: g, offsets: {TOPIC-0: 1}}"},
    ClientCall{"committransaction committxn endtransaction", "write @end_txn: commit"},
    ClientCall{"commit",
               "write @end_txn: commit, or for a consumer @offset_commit: {group: g, offsets: "
               "{TOPIC-0: 1}}"},
    ClientCall{"aborttransaction aborttxn abort rollback", "write @end_txn: abort"},
    ClientCall{"commitsync commitasync commitoffsets commitoffset commitrecords",
               "write @offset_commit: {group: g, offsets: {TOPIC-0: 1}}"},
    ClientCall{"subscribe", "write @join: {group: g, topics: TOPIC}"},
    ClientCall{"unsubscribe leave close", "write @leave_group: {group: g}"},
    ClientCall{
        "poll pollfetches pollrecords receive assign seek",
        "write @read: TOPIC-0, or from a group's offset @consume: {from: TOPIC-0, group: g}"},
    ClientCall{"committed", "write @offset_fetch: {group: g, partitions: TOPIC-0}"},
    ClientCall{"endoffsets getwatermarkoffsets", "write @watermarks: TOPIC-0"},
    ClientCall{"sleep stall", "write clock.advance: 10s"},
};

// The same for end_txn, endTxn(), EndTxn and end-txn.
std::string call_spelling(std::string_view name) {
  std::string word = lower_case(name.substr(0, name.find('(')));
  std::erase_if(word, [](char it) { return it == '_' || it == '-'; });
  return word;
}

std::string call_advice(const std::string& word) {
  for (const VerbSpec& verb : actor_verbs())
    if (call_spelling(verb.name) == word) return "did you mean @" + std::string(verb.name);
  for (const ClientCall& call : client_calls)
    if (std::ranges::count(split_at(call.names, ' '), word) != 0) return call.advice;
  return "";
}

}  // namespace

std::optional<std::string> client_call_error(std::string_view step_key,
                                             std::string_view default_prefix) {
  const std::size_t dot = step_key.find('.');
  const bool has_actor = dot != std::string_view::npos;
  const std::string_view name = step_key.substr(has_actor ? dot + 1 : 0);
  if (find_world_verb(step_key) != nullptr || find_actor_verb(name) != nullptr) return std::nullopt;
  const std::string advice = call_advice(call_spelling(name));
  if (advice.empty()) return std::nullopt;
  return "no verb " + in_quotes(name) + "; " +
         fencepost::join(split_at(advice, '@'),
                         has_actor ? step_key.substr(0, dot + 1) : default_prefix);
}

}  // namespace fencepost::scenario
