// The JSON forms of what the engine returns.
#pragma once

#include "tools/course/grade/exercise.h"
#include "tools/course/grade/playthrough.h"
#include "tools/scenario/explore/explorer.h"

namespace fencepost::engine {

using grade::Json;

// {ok, errors}, which most responses begin with.
Json errors_json(const std::vector<scenario::Mistake>& mistakes);
Json search_json(const scenario::ExploreResult& result);
Json playthrough_json(grade::Playthrough& game);
Json exercise_json(const grade::Exercise& exercise, const grade::ExerciseFiles& files);

}  // namespace fencepost::engine
