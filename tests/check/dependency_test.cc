// How `fencepost check` chooses faults for the exchanges with a dependency.
#include "protocol/base/text.h"
#include "tools/check/arguments.h"
#include "tools/check/judge/exchanges.h"
#include "tools/check/plan/plan.h"
#include "tools/check/program/deployment.h"
#include "tools/check/report/report.h"
#include "tools/check/secrets.h"
#include "tools/check/wire/exchange_names.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

Result<Options> sink_options(const std::vector<std::string>& dependencies,
                             const std::vector<std::string>& only = {}) {
  Arguments arguments;
  arguments.inputs = {"in"};
  arguments.options.observe_command = "true";
  arguments.options.only = only;
  arguments.dependencies = dependencies;
  return parse_options(arguments);
}

// Each wave has two records, and is followed by these exchanges with "db". A path is a POST.
Profile profile_after(const std::vector<std::string>& waves) {
  History history;
  for (const std::string& wave : waves) {
    history.emplace_back(std::make_shared<Entry>())->kind = EntryKind::input;
    for (const std::string& name : split_at(wave, ' ')) {
      Entry& entry = *history.emplace_back(std::make_shared<Entry>());
      entry.kind = EntryKind::exchange;
      entry.dependency = "db";
      entry.exchange = name;
      if (!name.starts_with('/')) continue;
      entry.exchange = http_name("POST", name);
      entry.call = {.protocol = Protocol::http, .route = http_route("POST", name), .data = name};
    }
  }
  Profile profile;
  learn_exchanges(history, Input(waves.size(), Wave{RecordList(2)}), profile);
  return profile;
}

std::string recurring_in(const std::string& wave) {
  std::vector<std::string> names;
  for (const RecurringExchange& it :
       profile_after({"session CREATE " + wave, wave, wave}).exchanges)
    names.push_back(it.name + "@" + std::to_string(it.occurrence));
  return join(names, " ");
}

TEST_CASE("faults aim at the exchanges that recur while records are processed", "[check]") {
  CHECK(recurring_in("BEGIN INSERT-a INSERT-a COMMIT") == "BEGIN@1 INSERT-a@1 COMMIT@1");
  CHECK(recurring_in("session POST-/a POST-/a POST-/a POST-/a") == "POST-/a@1 POST-/a@2");
  CHECK(recurring_in("9-bytes 40-bytes 41-bytes 10-bytes") == "@1 @2 @3 @4 10-bytes@1");
  const Profile only_at_start = profile_after({"CREATE", "PREPARE", "session"});
  CHECK(only_at_start.exchanges.empty());
  CHECK(only_at_start.reached_dependencies.contains("db"));
}

TEST_CASE("every distinct request of a cycle is a fault point", "[check]") {
  CHECK(recurring_in("/a/1/hold /a/2/hold /a/1/pay /a/2/pay /a") ==
        "POST-/a/hold@1 POST-/a/pay@1 POST-/a/@1");
  CHECK(recurring_in("/hooks/hunter /hooks/hunter") == "POST-/hooks@1");
  CHECK(recurring_in("/a?hold /a?hold /a?pay /a?pay").ends_with("POST-/a@3"));
  CHECK(recurring_in("/a /a /a /a /a /a /a /a /a /a").ends_with("POST-/a@5"));
}

TEST_CASE("what a source's pool sends only at its start is no fault point", "[check]") {
  History history{std::make_shared<Entry>(Entry{.kind = EntryKind::input})};
  for (const std::string& name : split_at("SET SET SELECT . DELETE SELECT . DELETE", ' ')) {
    Entry& entry = *history.emplace_back(std::make_shared<Entry>());
    entry.request.api_key = protocol::ApiKey::produce;
    if (name != ".") entry = {.kind = EntryKind::exchange, .dependency = "db", .exchange = name};
  }
  Profile profile;
  learn_exchanges(history, Input(1), profile);
  CHECK(profile.works_in_rounds);
  CHECK(profile.exchanges.at(0).name == "SELECT");
  CHECK(std::ranges::count(profile.exchanges, "SET", &RecurringExchange::name) == 0);
}

TEST_CASE("an exchange that takes a record only after a failure gets faults behind it", "[check]") {
  const Profile profile = profile_after({"INSERT-a", "INSERT-a", "INSERT-a"});
  History history;
  for (const std::string& name : split_at("INSERT-a ROLLBACK INSERT-failed INSERT-failed", ' ')) {
    Entry& entry = *history.emplace_back(std::make_shared<Entry>());
    entry = {.kind = EntryKind::exchange, .dependency = "db", .exchange = name};
    entry.call = {.protocol = Protocol::postgres, .data = name == "ROLLBACK" ? name : "100001"};
  }
  const std::vector<RecurringExchange> revealed =
      revealed_exchanges(history, {Wave{{{{"in", 0}, {"k", "100001"}}}}}, profile);
  REQUIRE(revealed.size() == 1);
  Options options = sink_options({"db=127.0.0.1:5432"}).value();
  options.is_quick = true;
  const auto sequels = [&](const char* first) {
    std::vector<std::string> names;
    for (const Faults& it :
         plan_sequels(options, profile, parse_faults(first).value(), revealed[0]))
      names.push_back(name_of(Faults{it.at(1)}));
    return join(names, " ");
  };
  // They are the faults that it would get on the main path, for one record and one instance, after
  // the warm-up.
  Profile usual;
  usual.exchanges = revealed;
  options.is_single_instance = true;
  std::vector<std::string> expected;
  for (const Faults& it : plan_trials(options, usual))
    if (name_of(it).ends_with("INSERT-failed") && !has_action(it, Action::cold))
      expected.push_back(name_of(it));
  REQUIRE(expected.size() > 5);
  CHECK(sequels("error=40P01:before:db/INSERT-a") == join(expected, " "));
  CHECK(sequels("disconnect:after:db/INSERT-a").empty());
}

TEST_CASE("a request without a fault is reported as not tried", "[check]") {
  CheckResult result;
  result.profile = profile_after({"/a /b", "/a /b /rare", "/a /b"});
  result.trials.push_back({.name = "",
                           .faults = {},
                           .status = Status::passed,
                           .injected = parse_faults("kill:after:db/POST-/a").value()});
  CHECK(join(untried_requests(result), " ") == "db/POST-/b db/POST-/rare");
}

TEST_CASE("a lookup gets faults at the first start and at a later one", "[check]") {
  const Profile profile = profile_after({"session CREATE /schemas /a", "/a", "/a"});
  CHECK(profile.lookups.size() == 1);
  std::vector<std::string> names;
  for (const Faults& it :
       plan_trials(sink_options({"db=h:1"}, {"outage*schemas", "kill+outage*"}).value(), profile)) {
    names.push_back(name_of(it));
    CHECK(strikes_at_lookup(it.back(), profile));
  }
  CHECK(join(names, " ") == "outage:before:db/POST-/schemas kill+outage:before:db/POST-/schemas");
}

TEST_CASE("a replay finds its request after a fix has renamed it", "[check]") {
  const auto replayed = [](const std::string& point, const std::string& wave) {
    const Options options = sink_options({"db=h:1"}, {"kill:after:" + point}).value();
    const std::vector<Faults> plan = plan_trials(options, profile_after({wave, wave, wave}));
    REQUIRE(plan.size() == 1);
    return name_of(plan.front().front().point.value_or(Point()));
  };
  CHECK(replayed("db/10-bytes", "9-bytes 40-bytes 12-bytes") == "db/12-bytes");
  CHECK(replayed("db/40-bytes", "9-bytes 40-bytes 12-bytes") == "db/40-bytes");
  CHECK(replayed("db/10-bytes", "GET SET") == "db/SET");
  CHECK(replayed("db/INCRBY", "GET MULTI,INCRBY,EXEC") == "db/MULTI,INCRBY,EXEC");
  CHECK(replayed("db/INCRBY", "EVALSHA") == "db/EVALSHA");
  CHECK(replayed("db/insert-a", "find-b update-a update-b") == "db/update-a");
  CHECK(replayed("db/INSERT-c", "INSERT-a COMMIT") == "db/INSERT-c");
  CHECK(replayed("db/MULTI,SADD,EXEC", "GET EVALSHA") == "db/EVALSHA");
  CHECK(replayed("db/INSERT-c", "CALL CALL CALL CALL") == "db/CALL");
}

TEST_CASE("a request that is named behind another fault stays as it is", "[check]") {
  const Profile profile = profile_after({"INSERT-a", "INSERT-a", "INSERT-a"});
  const auto moved = [&](const char* name) {
    return name_of(at_successors(parse_faults(name).value(), profile));
  };
  CHECK(moved("kill+outage:before:db/SELECT-a") == "kill+outage:before:db/SELECT-a");
  CHECK(moved("cold+outage:before:db/UPDATE-a") == "cold+outage:before:db/INSERT-a");
}

TEST_CASE("each instance gets its own port, unless a dependency has that name", "[check]") {
  const Deployment deployment{.folder = "/run", .ports = {7, 8}};
  CHECK(filled_in("{port}", deployment.placeholders({}, 1)) == "8");
  CHECK(deployment.shell_launch("setup", "post {port}").command.back() == "post 7");
  CHECK(filled_in("{port}", deployment.placeholders({{"port", {"h", 1}}}, 0)) == "h:1");
}

TEST_CASE("an exchange gets only the errors that it can have", "[check]") {
  Profile profile;
  profile.exchanges = {{"db", "GET-/a", 1, Protocol::http},
                       {"db", "BEGIN", 1, Protocol::postgres},
                       {"db", "COMMIT", 1, Protocol::postgres},
                       {"db", "9-bytes"}};
  std::set<std::string> names;
  for (const Faults& it : plan_trials(sink_options({"db=h:1"}, {"error*"}).value(), profile)) {
    names.insert(name_of(it));
    CHECK((parse_faults(name_of(it)).value() == it));
  }
  CHECK(join(names, " ") ==
        "error=40001:before:db/COMMIT error=401:before:db/GET-/a error=408:before:db/GET-/a "
        "error=429:before:db/GET-/a error=500:before:db/GET-/a error=503:before:db/GET-/a");
}

TEST_CASE("each exchange gets four faults on both sides, and a quick check the best", "[check]") {
  const std::string wave = "BEGIN POST-/v1/a COMMIT";
  const Profile profile = profile_after({wave, wave, wave});
  Options options = sink_options({"db=localhost:5432"}).value();
  options.only = {"*:db/*"};
  const std::vector<Faults> plan = plan_trials(options, profile);
  CHECK(plan.size() == 38);
  for (const Faults& it : plan) CHECK((parse_faults(name_of(it)).value() == it));
  options.is_quick = true;
  const std::vector<Faults> quick = plan_trials(options, profile);
  CHECK(quick.size() == 16);
  CHECK(name_of(quick.at(12)) == "outage:before:db/POST-/v1/a");
  CHECK(describe(quick.at(0)) ==
        "close the connection after db has handled COMMIT, so that the response is lost");
}

TEST_CASE("a quick check of a sink without a dependency kills it many times", "[check]") {
  Options options = sink_options({}).value();
  options.is_quick = true;
  CHECK(name_of(plan_trials(options, {}).at(0)) == "burst+kill-often");
}

TEST_CASE("the program gets the proxy's address, and a command the server's", "[check]") {
  const Deployment deployment{"/run", {2, 3}, {}, {{"my-db", {"db.test", 5432}}}};
  const Placeholders values = deployment.placeholders({{"my-db", {"127.0.0.1", 7}}}, 0);
  CHECK(filled_in("{{my-db}}/{run} {my-db.port} ${my-db} {other}", values) ==
        "{127.0.0.1:7}/fencepost_2 7 ${my-db} {other}");
  tools::Launch program;
  add_variables(program, values);
  CHECK(program.environment.at("FENCEPOST_MY_DB_HOST") == "127.0.0.1");
  const tools::Launch setup = deployment.shell_launch("setup", "psql -h {my-db.host}");
  CHECK(setup.command.back() == "psql -h db.test");
  CHECK(setup.environment.at("FENCEPOST_MY_DB") == "db.test:5432");
}

TEST_CASE("a wrong dependency is refused without repeating its password", "[check]") {
  for (const char* text : {"db", "=h:1", "DB=h:1", "db=h", "db=h:0", "db=h:1,g:2", "run=h:1",
                           "db=postgresql://alice:hunter@h:1/x", "postgresql://alice:hunter@h:1"}) {
    const std::string message = sink_options({text}).error().text;
    CHECK((message.starts_with("--dependency") && message.find("hunter") == std::string::npos));
  }
  CHECK_FALSE(sink_options({"db=h:1", "db_host=h:2"}).ok());
  CHECK(sink_options({"db=[::1]:1"}, {"lose_reply:db/COMMIT"}).ok());
  for (const char* name :
       {"kill:after:api/COMMIT", "stop-broker:after:db", "kill-often:after:db",
        "outage:before:Fetch", "error=504:before:db", "fail-leader:after:Produce"})
    CHECK_FALSE(sink_options({"db=h:1"}, {name}).ok());
}

TEST_CASE("passwords and tokens are hidden in commands and logs", "[check]") {
  CHECK(without_secrets("postgresql://alice:hun:t@r@{db}/x") == "postgresql://alice:***@{db}/x");
  CHECK(without_secrets("jdbc:postgresql://h:1/x?password=hunter&ssl=no") ==
        "jdbc:postgresql://h:1/x?password=***&ssl=no");
  CHECK(without_secrets("PGPASSWORD='a b' curl -H 'Auth: Bearer hunter'") ==
        "PGPASSWORD=*** curl -H 'Auth: Bearer ***'");
  CHECK(without_secrets("PGPASSWORD=$PASS token=") == "PGPASSWORD=$PASS token=");
  CHECK(join(shown_command({"sink", "--api-token", "hunter", "x", "--db-password=hunter"}), " ") ==
        "sink --api-token *** x --db-password=***");
}

TEST_CASE("a secret is hidden in a header, in JSON and in an option of a shell command",
          "[check]") {
  CHECK(without_secrets("curl -u bob:hunter -H 'X-Api-Key: hunter' http://h:1/") ==
        "curl -u bob:*** -H 'X-Api-Key: ***' http://h:1/");
  CHECK(without_secrets("'Authorization: Basic aHVudGVy'") == "'Authorization: Basic ***'");
  CHECK(without_secrets("redis-cli -a hunter get x | grep -a y") ==
        "redis-cli -a *** get x | grep -a y");
  CHECK(without_secrets("mysql -P3306 -phunter x") == "mysql -P3306 -p*** x");
  CHECK(without_secrets("dump --password hunter x") == "dump --password *** x");
  CHECK(without_secrets("AWS_SECRET_ACCESS_KEY=a password = b") ==
        "AWS_SECRET_ACCESS_KEY=*** password = ***");
  CHECK(without_secrets(R"({"token":"a", 'password': 'b', \"secret\": \"c\"})") ==
        R"({"token":***, 'password': ***, \"secret\": ***})");
  for (const std::string text : {"psql --no-password -p 5432 -a db", "unexpected token: <"})
    CHECK(without_secrets(text) == text);
}

}  // namespace
}  // namespace fencepost::check
