// The texts in these tests are what version 0.1.0 sends and expects.

#include "node/operations/backup/protocol/questions.hpp"

#include <gtest/gtest.h>

#include "node/operations/backup/protocol/backup_tasks.capnp.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::backup {
namespace {

const std::string released_ticket =
    R"("ticket":{"volume":"v","repository":"r","bucket":"b","restores":true,"request":"q",
       "attempt":1,"began":2,"images":["i"],"epoch":3})";
const std::string released_result =
    R"({"error":"e","folder_exists":true,"snapshots":[4],"bytes":5,"id":"ab","changed":false,
        "command_failed":true})";

template <class Message>
Result<std::string> reprint(const std::string& text) {
  SHOAL_ASSIGN(const Message message, node::parse_message<Message>(text));
  return node::print_message(message);
}

Result<std::string> reprint_question(const std::string& text) {
  SHOAL_ASSIGN(const Question question, parse_question(text));
  return print_question(question);
}

// The message must survive unchanged, and must be refused without any one of its fields.
void expect_exact(Result<std::string> (*reprint)(const std::string&), const std::string& text,
                  std::string_view optional_field = "") {
  const json::Value message = json::parse(text).value();
  EXPECT_TRUE(json::parse_or_null(reprint(text).value()) == message) << text;
  for (const json::Member& field : message.members()) {
    json::Value incomplete = message;
    incomplete.erase(field.key);
    EXPECT_EQ(reprint(json::print(incomplete)).ok(), field.key == optional_field) << field.key;
  }
}

TEST(BackupProtocol, has_the_questions_of_the_first_release) {
  const std::string bodies[] = {
      R"("ask":"order","busy":{"volumes":["v"],"pods":[],"namespaces":["n"]})",
      R"("ask":"activity","doing":"command")",
      R"("ask":"activity","doing":"waiting")",
      R"("ask":"activity","doing":"saving")",
      R"("ask":"url","method":"GET","path":"keys/","page":"")",
      R"("ask":"report","result":)" + released_result};
  for (const std::string& body : bodies)
    expect_exact(reprint_question, "{" + body + "," + released_ticket + "}", "ticket");
  EXPECT_FALSE(parse_question(R"({"ask":"activity","doing":"resting"})").ok());
}

TEST(BackupProtocol, has_the_requests_and_results_of_the_first_release) {
  expect_exact(reprint<Order>, "{" + released_ticket + R"(,"folder":"f","password":"p",
      "endpoint":"e","bucket":"b","prefix":"x/","ca":"c","keep":1,"keep_daily":2,"pod":"p",
      "pod_uid":"u","container":"c","restarts":3,"command":["dump"],"obstacle":"","read_part":4,
      "at":5,"files":[],"work":"w","free_min":6,"replicated":true,"monitors":["m"],
      "namespace":"n","recorded":[{"id":"ab","time":7,"changed":true}],"outdated":false})");
  expect_exact(reprint<OrderResult>, released_result);
  expect_exact(reprint<AnswerToJob>, R"({"text":""})", "text");
  expect_exact(reprint<AnswerToJob>, R"({"error":"e"})", "error");
  for (const std::string step : {"save", "upload"})
    expect_exact(reprint<Task>, R"({"step":")" + step + R"(","data_dir":"d","name":"n","bytes":1,
        "entries":{"public-key":"k"},"free_min":2,"trial_free_min":3,"public_key":""})");
  expect_exact(reprint<Outcome>, R"({"done":true,"error":""})");
}

TEST(BackupProtocol, bounds_a_reported_result) {
  const OrderResult forged{.error = "\x1b" + std::string(999, 'x'),
                           .snapshots = std::vector<int64_t>(5000, 1),
                           .bytes = -1,
                           .id = "../"};
  const Question question = parse_question(print_question({ResultReport{forged}})).value();
  const OrderResult& result = std::get<ResultReport>(question.body).result;
  EXPECT_EQ(result.error, " " + std::string(499, 'x'));
  EXPECT_EQ(result.snapshots.size(), snapshots_listed_max);
  EXPECT_EQ(result.bytes, 0);
  EXPECT_EQ(result.id, "");
}

}  // namespace
}  // namespace shoal::backup
