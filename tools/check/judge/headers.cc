#include "tools/check/judge/headers.h"

#include <fnmatch.h>

#include <format>

#include "protocol/base/text.h"

namespace fencepost::check {

namespace {

// A name can be missing from a record, or occur several times.
using HeaderValues = std::vector<Nullable>;
using HeadersByPayload = std::map<Payload, std::set<HeaderValues>>;

HeaderValues header_values(const TopicRecord& record, const std::string& name) {
  HeaderValues values;
  for (const protocol::RecordHeader& it : record.headers)
    if (it.key == name) values.push_back(to_nullable(it.value));
  return values;
}

std::vector<const TopicRecord*> records_that_count(const RecordList& records,
                                                   Comparison comparison) {
  std::vector<const TopicRecord*> counted;
  for (const auto& [key, own] : group_by_key(records))
    counted.insert(counted.end(),
                   comparison == Comparison::last_value ? own.end() - 1 : own.begin(), own.end());
  return counted;
}

HeadersByPayload headers_by_payload(const RecordList& records, const std::string& name,
                                    Comparison comparison) {
  HeadersByPayload table;
  for (const TopicRecord* it : records_that_count(records, comparison))
    table[it->payload].insert(header_values(*it, name));
  return table;
}

std::string header_text(const HeaderValues& values) {
  std::vector<std::string> texts;
  for (const Nullable& it : values) texts.push_back(shortened(it));
  return texts.empty() ? "missing" : join(texts, " and ");
}

}  // namespace

HeaderNames learn_headers(const RecordList& first, const RecordList& second,
                          Comparison comparison) {
  std::set<std::string> all;
  for (const RecordList* records : {&first, &second})
    for (const TopicRecord& record : *records)
      for (const protocol::RecordHeader& it : record.headers) all.insert(it.key);
  HeaderNames names;
  for (const std::string& name : all)
    (headers_by_payload(first, name, comparison) == headers_by_payload(second, name, comparison)
         ? names.stable
         : names.varying)
        .insert(name);
  return names;
}

Findings compare_headers(const Expectation& expected, const Output& actual) {
  Findings findings;
  for (const auto& [topic, names] : expected.headers) {
    const Comparison comparison = expected.comparisons.at(topic);
    std::vector<const TopicRecord*> unblamed = records_that_count(actual.at(topic), comparison);
    for (const std::string& name : names) {
      const HeadersByPayload due = headers_by_payload(expected.output.at(topic), name, comparison);
      std::erase_if(unblamed, [&](const TopicRecord* it) {
        const auto found = due.find(it->payload);
        const HeaderValues values = header_values(*it, name);
        if (found == due.end() || found->second.contains(values)) return false;
        findings.push_back(
            {.harm = Harm::wrong_header,
             .record = *it,
             .detail = std::format("header {} is {}, expected {}", shortened(name),
                                   header_text(values), header_text(*found->second.begin())),
             .is_final = comparison != Comparison::last_value});
        return true;
      });
    }
  }
  return findings;
}

void remove_headers(TopicRecord& record, const std::vector<std::string>& patterns) {
  std::erase_if(record.headers, [&](const protocol::RecordHeader& header) {
    return header.key.starts_with("fencepost.") ||
           std::ranges::any_of(patterns, [&](const std::string& it) {
             return fnmatch(it.c_str(), header.key.c_str(), 0) == 0;
           });
  });
}

}  // namespace fencepost::check
