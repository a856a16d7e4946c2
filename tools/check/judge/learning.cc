#include "tools/check/judge/learning.h"

#include <fmt/format.h>

#include <set>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/check/judge/fields.h"
#include "tools/check/judge/headers.h"
#include "tools/check/judge/provenance.h"

namespace fencepost::check {

namespace {

// The share of the input that the records copy; 0 unless each copies a different input record.
double copied_share(const Provenance& provenance, const RecordList& records) {
  std::set<const TopicRecord*> sources{nullptr};
  for (const TopicRecord& record : records)
    if (!sources.insert(provenance.original_of(record.payload)).second) return 0;
  return static_cast<double>(records.size()) / static_cast<double>(provenance.input().size());
}

bool has_one_source_partition_per_key(const Provenance& provenance, const RecordList& records) {
  std::map<Nullable, TopicPartition> sources;
  return std::ranges::all_of(records, [&](const TopicRecord& record) {
    const TopicRecord* source = provenance.original_of(record.payload);
    return source != nullptr &&
           sources.emplace(record.payload.key, source->partition).first->second ==
               source->partition;
  });
}

RecordList distinct_records(const RecordList& first, const RecordList& second) {
  std::set<Payload> seen;
  RecordList records;
  for (const RecordList* list : {&first, &second})
    for (const TopicRecord& record : *list)
      if (seen.insert(record.payload).second) records.push_back(record);
  return records;
}

// An option is suggested only if something would be left to compare.
std::string advice_on_unstable_values(const RecordList& first, const RecordList& second) {
  constexpr std::size_t named_fields_max = 8;
  const FieldDifferences found = differing_fields(first, second);
  const std::size_t count = found.paths.size() + found.word_numbers.size();
  const bool is_telling = found.has_stable_field && count > 0 && count <= named_fields_max;
  if (first.size() == second.size() && count == 0)
    return "the values are the same, but not their keys or their order; if the keys are random "
           "ids, add --ignore-key " +
           first.front().partition.topic + ", and otherwise judge the output with --verify";
  if (first.size() != second.size())
    return "the runs got the same records in different batches; if the output may depend on that, "
           "judge it with --verify";
  if (!is_telling)
    return "if values have times or random ids, remove those with --ignore-field PATH or "
           "--normalize COMMAND, or judge the output with --verify";
  if (!found.word_numbers.empty())
    return "the values differ in word " + join(found.word_numbers, " and ") +
           "; if that is a time or a random id, remove it with --normalize COMMAND, or judge the "
           "output with --verify";
  std::string options;
  for (const std::string& path : found.paths) options += " --ignore-field " + shell_quoted(path);
  return "the values differ in field " + join(found.paths, " and ") +
         "; if that is a time or a random id, add" + options;
}

struct TopicLesson {
  Comparison comparison;
  RecordList expected;
  std::string difference = {};
};

Result<TopicLesson> learn_topic(const RecordList& input, const RecordList& first,
                                const RecordList& second, Comparison requested) {
  using enum Comparison;
  const auto agree = [&](Comparison it) {
    return compare_topic(first, second, it).empty() && compare_topic(second, first, it).empty();
  };
  if (requested == copy) return TopicLesson{copy, first};
  const Comparison strictest = requested == automatic ? exact : requested;
  if (agree(strictest)) return TopicLesson{strictest, first};

  const Provenance provenance(input);
  const RecordList distinct = distinct_records(first, second);
  const double copied = copied_share(provenance, distinct);
  if (strictest == exact && agree(any_order)) {
    if (copied > 0 && has_one_source_partition_per_key(provenance, first))
      return TopicLesson{exact, first, "in order per key; --compare any-order accepts that"};
    if (requested == automatic)
      return TopicLesson{any_order, first, "in order per key, so order is not checked"};
  }
  const bool has_keys = std::ranges::all_of(
      distinct, [](const TopicRecord& it) { return it.payload.key.has_value(); });
  const bool is_table = has_keys && agree(last_value) && copied < 1;
  if (is_table && requested == automatic)
    return TopicLesson{last_value, first,
                       "in intermediate values, so only last values are checked"};
  // A join may depend on which topic is read first, so this holds for a single input only.
  const bool has_one_topic = std::ranges::all_of(
      input, [&](const TopicRecord& it) { return it.partition.topic == input[0].partition.topic; });
  if (!is_table && has_one_topic && copied > 0.5 && !agree(any_order) && requested != last_value)
    return TopicLesson{allows_repeats(requested) ? requested : any_order, distinct,
                       "in which input records they copied, or how often"};

  const Finding example =
      compare_topic(first, second, strictest == last_value ? last_value : exact).front();
  return invalid_argument(fmt::format("({} and {} records; one difference is {}); {}", first.size(),
                                      second.size(), record_text(example.record),
                                      is_table ? "try --compare last-value"
                                      : agree(any_order)
                                          ? "try --compare any-order"
                                          : advice_on_unstable_values(first, second)));
}

}  // namespace

Result<Lesson> learn(const RecordList& input, const Output& first, const Output& second,
                     const Comparisons& requested) {
  Lesson lesson;
  for (const auto& [topic, records] : first) {
    const bool is_observed = topic == observed_topic;
    // Lines have no keys, and so neither an order nor last values.
    const Comparison wanted = is_observed && !allows_repeats(requested.of(topic))
                                  ? Comparison::any_order
                                  : requested.of(topic);
    Result<TopicLesson> learned = learn_topic(input, records, second.at(topic), wanted);
    const std::string opening =
        "two fault-free runs differ " +
        (is_observed ? "in what --observe prints " : "on topic " + topic + " ");
    if (!learned) return invalid_argument(opening + learned.error().text);
    if (!learned->difference.empty()) lesson.notes.push_back(opening + learned->difference);
    const HeaderNames headers = learn_headers(records, second.at(topic), learned->comparison);
    if (!headers.varying.empty())
      lesson.notes.push_back(opening + "in these headers, which are not compared: " +
                             shortened(join(headers.varying, ", ")));
    if (!headers.stable.empty()) lesson.expectation.headers[topic] = headers.stable;
    lesson.expectation.comparisons[topic] = learned->comparison;
    lesson.expectation.output[topic] = std::move(learned->expected);
  }
  return lesson;
}

void expect_copies(const RecordList& input, const std::string& topic, Expectation& expectation) {
  std::map<TopicPartition, RecordList> partitions;
  for (const TopicRecord& record : input) partitions[record.partition].push_back(record);
  std::multimap<Payload, std::vector<protocol::RecordHeader>> headers;
  for (TopicRecord& it : std::exchange(expectation.output[topic], {}))
    headers.emplace(it.payload, std::move(it.headers));
  expectation.comparisons[topic] = Comparison::copy;
  // Input partitions stay apart, because a key has no order across them.
  std::int32_t index = 0;
  for (const auto& [source, records] : partitions) {
    for (const TopicRecord& record : records) {
      TopicRecord& copy = expectation.output[topic].emplace_back(record);
      copy.partition = {topic, index};
      if (auto seen = headers.extract(record.payload)) copy.headers = std::move(seen.mapped());
    }
    ++index;
  }
}

Findings skipped_input(const RecordList& first_wave, const Profile& profile) {
  Findings findings;
  std::map<TopicPartition, std::int64_t> offsets;
  for (TopicRecord record : first_wave) {
    record.offset = offsets[record.partition]++;
    const auto first = profile.first_fetched_offsets.find(record.partition);
    if (first != profile.first_fetched_offsets.end() && record.offset < first->second)
      findings.push_back({Harm::lost, std::move(record), "never fetched"});
  }
  return findings;
}

}  // namespace fencepost::check
