// Joins the head and the body of a question, and bounds the results that workers report.

#include "node/operations/backup/protocol/questions.hpp"

#include <algorithm>

#include "schema/base/json/writer.hpp"

namespace shoal::backup {
namespace {

constexpr size_t result_error_bytes_max = 500;
constexpr int64_t snapshot_time_max_s = int64_t{1} << 33;

OrderResult bounded(OrderResult result) {
  result.error = result.error.substr(0, result_error_bytes_max);
  std::ranges::replace_if(result.error, [](char c) { return c < ' ' || c > '~'; }, ' ');
  result.bytes = std::max<int64_t>(result.bytes, 0);

  result.id = result.id.substr(0, snapshot_id_digits);
  if (result.id.find_first_not_of("0123456789abcdef") != result.id.npos) result.id.clear();

  auto& times = result.snapshots;
  std::erase_if(times, [](int64_t time_s) { return time_s <= 0 || time_s >= snapshot_time_max_s; });
  if (times.size() > snapshots_listed_max)
    times.erase(times.begin(), times.end() - snapshots_listed_max);
  return result;
}

template <class Body>
Result<Question> question_with(const QuestionHead& head, const json::Value& object) {
  SHOAL_ASSIGN(Body body, node::message_from_json<Body>(object));
  if constexpr (std::is_same_v<Body, ResultReport>) body.result = bounded(body.result);
  return Question{std::move(body), head.ticket};
}

}  // namespace

std::string print_question(const Question& question) {
  const QuestionHead head{Topic(question.body.index()), question.ticket};
  const json::Value body =
      std::visit([](const auto& each) { return node::message_to_json(each); }, question.body);

  json::Value object = node::message_to_json(head);
  for (const json::Member& member : body.members()) object.set(member.key, member.value);
  return json::print(object);
}

Result<Question> parse_question(std::string_view text) {
  SHOAL_ASSIGN(const json::Value object, json::parse(text));
  SHOAL_ASSIGN(const auto head, node::message_from_json<QuestionHead>(object));

  if (head.ask == Topic::order) return question_with<OrderRequest>(head, object);
  if (head.ask == Topic::activity) return question_with<ActivityReport>(head, object);
  if (head.ask == Topic::url) return question_with<FileRequest>(head, object);
  return question_with<ResultReport>(head, object);
}

}  // namespace shoal::backup
