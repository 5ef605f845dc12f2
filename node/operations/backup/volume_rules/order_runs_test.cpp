// The stories in testdata/ drive decide_orders(). Each block lists what the Sync observes, and its
// result is the plan. Requests are numbered with #.
//
//   sync restores                    this is the Sync of restores
//   after MILLISECONDS               the time advances
//   order REQUEST VOLUME [WORD ...]  the broker answers with an order. The words are `command`,
//                                    `obstacle`, `replicated`, or the name of a namespace.
//   answer REQUEST [TEXT]            any other successful answer
//   fail REQUEST CODE                unavailable, forbidden or internal
//   job VOLUME asks|succeeds|dies    an event of a job
//   lose VOLUME                      a replicated volume has moved
//   cleaned                          the staging folders are empty
//   no-volumes                       the node is a worker without volumes

#include "node/operations/backup/volume_rules/order_runs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

std::string text_of(const order_step::Ask& step) {
  const auto& [body, ticket] = step.question;
  std::string text;
  if (const auto* request = std::get_if<OrderRequest>(&body))
    text = fmt::format("for an order; busy volumes [{}], pods [{}], namespaces [{}]",
                       fmt::join(request->busy.volumes, " "), fmt::join(request->busy.pods, " "),
                       fmt::join(request->busy.namespaces, " "));
  else
    text = "about " + ticket->volume + ": ";
  if (const auto* activity = std::get_if<ActivityReport>(&body))
    text += node::print_message(activity->doing);
  if (const auto* file = std::get_if<FileRequest>(&body)) text += file->method + " " + file->path;
  if (const auto* report = std::get_if<ResultReport>(&body))
    text += fmt::format("report the error \"{}\"{}", report->result.error,
                        report->result.command_failed ? " of the command" : "");
  return fmt::format("#{} ask {}", step.request, text);
}
std::string text_of(const order_step::RunCommand& step) {
  return fmt::format("#{} run the command in {}", step.request, step.order.pod_uid);
}
std::string text_of(const order_step::KillCommand& step) {
  return "kill the command in " + step.order.pod_uid;
}
std::string text_of(const order_step::StartJob& step) {
  return "start the job of " + step.order.ticket.volume;
}
std::string text_of(const order_step::AnswerJob& step) {
  return "answer the job of " + step.volume + ": " + node::print_message(step.answer);
}
std::string text_of(const order_step::EndJob& step) {
  return "end any job of " + step.ticket.volume;
}
std::string text_of(const order_step::CleanStaging&) {
  return "clean the staging folders";
}
std::string text_of(const order_step::EnterPhase& step) {
  return fmt::format("{} enters the phase {}: {}", step.ticket.volume, name_of(step.phase),
                     step.reason);
}

class OrderStory {
 public:
  std::string run(const golden::Block& block) {
    OrderObservation observed;
    for (const std::string& line : block.lines) {
      const auto words = split_at(line, ' ');
      observe({words.begin(), words.end()}, observed);
    }
    observed.now = now_;

    const OrderPlan plan = decide_orders(memory_, observed);
    memory_ = plan.memory;
    std::string text;
    for (const OrderStep& step : plan.steps)
      text += std::visit([](const auto& each) { return text_of(each); }, step) + "\n";
    if (!plan.status.ok()) text += "error: " + plan.status.message() + "\n";
    if (plan.wake_at) text += fmt::format("wake in {} ms\n", (*plan.wake_at - now_) / 1ms);
    return text;
  }

 private:
  using Words = std::vector<std::string>;

  void observe(const Words& words, OrderObservation& observed) {
    const std::string& command = words.at(0);
    const auto answer = [&](Result<std::string> result) {
      observed.answers.emplace(std::stoi(words.at(1).substr(1)), std::move(result));
    };
    const std::map<std::string, Code> codes{{"unavailable", Code::unavailable},
                                            {"forbidden", Code::forbidden},
                                            {"internal", Code::internal}};
    if (command == "sync")
      memory_.restores = true;
    else if (command == "after")
      now_ += std::chrono::milliseconds(std::stol(words.at(1)));
    else if (command == "order")
      answer(node::print_message(order_in(words)));
    else if (command == "answer")
      answer(words.size() > 2 ? words[2] : std::string());
    else if (command == "fail")
      answer(Status(codes.at(words.at(2)), words.at(2)));
    else if (command == "job")
      observed.job_events.emplace(words.at(1), job_event(words.at(2)));
    else if (command == "lose")
      observed.lost_volumes.insert(words.at(1));
    else if (command == "cleaned")
      observed.staging_was_cleaned = true;
    else if (command == "no-volumes")
      observed.may_have_work = false;
    else
      ADD_FAILURE() << "unknown command: " << command;
  }

  Order order_in(const Words& words) const {
    Order order{.ticket = {.volume = words.at(2), .restores = memory_.restores}};
    for (const std::string& word : std::span(words).subspan(3)) {
      if (word == "command") {
        order.command = {"dump"};
        order.pod_uid = "pod-" + order.ticket.volume;
      } else if (word == "obstacle") {
        order.obstacle = "no container";
      } else if (word == "replicated") {
        order.is_replicated = true;
      } else {
        order.namespace_ = word;
      }
    }
    return order;
  }

  static Result<Question> job_event(const std::string& word) {
    if (word == "asks") return Question{FileRequest{"PUT", "config"}};
    if (word == "succeeds") return Question{ResultReport{}};
    return Status(Code::internal, "the job has died");
  }

  OrderMemory memory_;
  MonoTime now_{1h};
};

TEST(OrderRuns, match_the_stories) {
  EXPECT_EQ(golden::check_stories<OrderStory>("testdata"), "");
}

}  // namespace
}  // namespace shoal::backup
