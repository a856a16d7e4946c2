// Tables as people and scripts get them.
#include "tools/cli/table.h"

#include "tests/catch.h"
#include "tools/txn/tables.h"

using namespace fencepost::tools;

TEST_CASE("Columns are aligned, without blanks at the end of a line", "[tools][table]") {
  const std::vector<std::vector<std::string>> rows = {{"a", "long", "c"}, {"wide", "b", ""}};
  CHECK(aligned(rows) == "a     long  c\nwide  b\n");
  CHECK(aligned(rows, 2) == "  a     long  c\n  wide  b\n");
}

TEST_CASE("Scripts get numbers, lists, truth and null as JSON has them", "[tools][table]") {
  Table table{{"Offset", "Partitions", "IsCertain", "Id"}, {}};
  std::vector<Cell>& row = table.rows.emplace_back();
  row.push_back(std::int64_t{7});
  row.push_back(std::vector<std::string>{"a-0", "b-1"});
  row.push_back(true);
  row.push_back(Cell());
  CHECK(to_json_lines(table) ==
        R"({"offset":7,"partitions":["a-0","b-1"],"isCertain":true,"id":null})"
        "\n");
  CHECK(to_text(table) ==
        "Offset  Partitions  IsCertain  Id\n"
        "7       a-0,b-1     yes        None\n");
}

TEST_CASE("A hanging transaction whose id nobody knows has none in JSON", "[tools][txn]") {
  const std::vector<fencepost::client::HangingTransaction> transactions(1);
  const std::string line = to_json_lines(hanging_table(transactions, 120'000));
  CHECK(line.find(R"("transactionalId":null)") != std::string::npos);
  CHECK(line.find(R"("durationMinutes":2)") != std::string::npos);
}

TEST_CASE("A transaction that waits for its markers is not denied", "[tools][txn]") {
  fencepost::client::DescribedTransaction transaction;
  transaction.coordinator_id = 3;
  transaction.state.transactional_id = "x";
  transaction.state.transaction_state = "CompleteCommit";
  CHECK(why_not_open(transaction) == "x is CompleteCommit: it has no open transaction");

  transaction.state.transaction_state = "PrepareCommit";
  auto& topic = transaction.state.topics.emplace_back();
  topic.topic = "a";
  topic.partitions = {0, 4};
  CHECK(why_not_open(transaction) ==
        "x is PrepareCommit: already decided; its coordinator 3 still has to write markers to a-0, "
        "a-4; check their leaders");
}
