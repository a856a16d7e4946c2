#include "tools/check/judge/provenance.h"

#include <algorithm>

namespace fencepost::check {

namespace {

constexpr std::string_view token_letters =
    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_";
constexpr std::string_view token_digits = token_letters.substr(0, 10);
constexpr std::size_t firm_token_bytes = 5;

std::vector<std::string_view> runs_of(std::string_view letters, std::string_view text) {
  std::vector<std::string_view> runs;
  for (std::size_t at = 0; (at = text.find_first_of(letters, at)) != std::string_view::npos;
       at += runs.back().size())
    runs.push_back(text.substr(at, text.find_first_not_of(letters, at) - at));
  return runs;
}

}  // namespace

std::set<std::string_view> tokens_in(std::string_view text) {
  std::set<std::string_view> tokens;
  for (const std::string_view joined : runs_of(token_letters, text)) {
    tokens.insert(joined);
    for (const std::string_view it :
         runs_of(token_letters.substr(0, token_letters.size() - 2), joined))
      tokens.insert(it);
    for (const std::string_view it : runs_of(token_digits, joined))
      if (it.size() >= firm_token_bytes) tokens.insert(it);
  }
  return tokens;
}

Provenance::Provenance(const RecordList& input) : input_(input) {
  for (const TopicRecord& record : input) {
    const auto& [key, value] = record.payload;
    if (key)
      for (const std::string_view token : tokens_in(*key)) holders_[token].insert(&record);
    if (!value) continue;
    for (const std::string_view token : tokens_in(*value)) holders_[token].insert(&record);
    const auto [entry, is_new] = by_value_.emplace(*value, &record);
    if (!is_new) entry->second = nullptr;
  }
}

const TopicRecord* Provenance::original_of(const Payload& payload) const {
  if (!payload.value) return nullptr;
  if (by_value_.contains(*payload.value)) return by_value_.at(*payload.value);
  for (const std::string_view number : runs_of(token_digits, *payload.value))
    if (by_value_.contains(number)) return by_value_.at(number);
  return nullptr;
}

const TopicRecord* Provenance::owner_of(std::string_view token) const {
  const auto found = holders_.find(token);
  return token.size() >= firm_token_bytes && found != holders_.end() && found->second.size() == 1
             ? *found->second.begin()
             : nullptr;
}

bool Provenance::has_id(std::string_view text) const {
  for (const std::string_view token : tokens_in(text))
    if (owner_of(token) != nullptr) return true;
  return false;
}

Provenance::Source Provenance::source_of(const Payload& payload) const {
  if (const TopicRecord* it = original_of(payload); it != nullptr && it->payload == payload)
    return {it, true};
  return best_match(payload.key.value_or("") + ' ' + payload.value.value_or(""));
}

// A record scores the length of the tokens that it shares. Only rare tokens nominate records, which
// bounds the cost.
Provenance::Source Provenance::best_match(std::string_view text) const {
  constexpr std::size_t rare_holders_max = 32;
  std::set<std::string_view> tokens = tokens_in(text);
  std::erase_if(tokens, [this](std::string_view it) { return !has_token(it); });
  std::set<const TopicRecord*> nominees;
  for (const std::string_view token : tokens)
    if (const auto& holders = holders_.at(token); holders.size() <= rare_holders_max)
      nominees.insert(holders.begin(), holders.end());
  Source best;
  std::size_t best_score = 2;  // a small number alone is no evidence
  for (const TopicRecord* nominee : nominees) {
    std::size_t score = 0;
    bool is_firm = false;
    for (const std::string_view token : tokens) {
      if (holders_.at(token).contains(nominee)) score += token.size();
      is_firm |= owner_of(token) == nominee;
    }
    if (score >= best_score) best = score > best_score ? Source{nominee, is_firm} : Source();
    best_score = std::max(best_score, score);
  }
  return best;
}

std::set<const TopicRecord*> Provenance::sources_in(std::string_view data) const {
  std::set<const TopicRecord*> sources{nullptr};
  for (const std::string_view token : tokens_in(data)) sources.insert(owner_of(token));
  if (sources.size() == 1)
    for (std::size_t at = 0, end = 0; at < data.size(); at = end + 1) {
      end = std::min(data.find_first_of("\n})", at), data.size());
      sources.insert(best_match(data.substr(at, end - at)).record);
    }
  sources.erase(nullptr);
  return sources;
}

}  // namespace fencepost::check
