// The keys of a step that only pages use: `premise`, `harm` and `predict`.
#include <algorithm>

#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::scenario {

namespace {

VariantText parse_variant_text(const Node& node, const std::string& name, const Scenario& scenario,
                               Mistakes& mistakes) {
  VariantText texts;
  if (!node.is_map()) texts["otherwise"] = mistakes.text_of(node, name).value_or("");
  for (const Node::Entry& entry : node.entries) {
    if (entry.key != "otherwise") check_variant_name(entry.place, entry.key, scenario, mistakes);
    texts[entry.key] = mistakes.text_of(entry.value, name).value_or("");
  }
  return texts;
}

std::optional<Prediction> parse_prediction(const Node& node, const Scenario& scenario,
                                           const Step& step, Mistakes& mistakes) {
  mistakes.check_keys(node, {"question", "choices", "answer"}, "'predict'");
  const Node* question = node.find("question");
  const Node* choices = node.find("choices");
  const Node* answer = node.find("answer");
  if (question == nullptr || choices == nullptr || answer == nullptr) {
    mistakes.add(node.place, "'predict' needs 'question', 'choices' and 'answer'");
    return std::nullopt;
  }
  Prediction prediction{mistakes.text_of(*question, "question").value_or(""),
                        mistakes.texts_of(*choices, "choices"),
                        parse_variant_text(*answer, "answer", scenario, mistakes)};
  const std::set<std::string> distinct(prediction.choices.begin(), prediction.choices.end());
  if (distinct.size() < 2 || distinct.size() != prediction.choices.size())
    mistakes.add(choices->place, "'choices' has to be two or more different texts");
  for (const auto& [variant, text] : prediction.answer)
    if (!distinct.contains(text))
      mistakes.add(answer->place, in_quotes(text) + " is not among the choices" +
                                      suggestion(text, prediction.choices));
  if (prediction.answer.contains("otherwise")) return prediction;
  for (const Variant& variant : scenario.variants)
    if (step.runs_in(variant.name) && !prediction.answer.contains(variant.name))
      mistakes.add(answer->place, "there is no answer for variant " + in_quotes(variant.name));
  return prediction;
}

}  // namespace

void parse_teaching_keys(const Node& node, const Scenario& scenario, Step& step,
                         Mistakes& mistakes) {
  if (const Node* premise = node.find("premise"))
    step.premise = mistakes.text_of(*premise, "premise").value_or("");
  if (const Node* harm = node.find("harm"))
    step.harm = parse_variant_text(*harm, "harm", scenario, mistakes);
  if (const Node* predict = node.find("predict"))
    step.predict = parse_prediction(*predict, scenario, step, mistakes);
}

}  // namespace fencepost::scenario
