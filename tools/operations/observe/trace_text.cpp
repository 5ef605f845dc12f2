#include "tools/operations/observe/trace_text.hpp"

#include <fmt/format.h>

#include <utility>

#include "schema/model/walk/json_encode.hpp"
#include "tools/operations/observe/cells.hpp"

namespace shoal::observe {
namespace {

constexpr size_t known_actors_max = 100'000;

// The content of a message is "(type = FIELDS)", and the type is printed anyway.
std::string_view fields_of(std::string_view content) {
  const size_t equals = content.find(" = ");
  if (!content.starts_with('(') || equals == content.npos) return content;
  content.remove_prefix(equals + 3);
  if (content.ends_with(')')) content.remove_suffix(1);
  return content == "void" || content == "()" ? "" : content;
}

}  // namespace

std::string TracePrinter::message_line(const live::TracedMessage& message) const {
  if (json_) {
    json::Writer out;
    schema::encode_json(live::TracedMessage::descriptor(), &message, out);
    return out.take() + "\n";
  }
  std::string line = time_of_day(message.time) + " ";
  if (several_actors_) line += message.actor + " ";
  line += message.type;
  if (!message.sender.empty() && message.sender != message.actor) line += " from " + message.sender;
  line += ", waited " + short_duration(message.waitedSeconds);
  if (!message.request.empty()) line += ", request " + message.request;
  if (const auto fields = fields_of(message.content); !fields.empty())
    line.append(": ").append(fields);
  return printable(line) + "\n";
}

std::string TracePrinter::lines(const live::ActorTraceStatus& answer) {
  std::string text;
  if (answer.began && begun_) {
    text += json_
                ? "{\"interrupted\":true}\n"
                : "-- the trace had ended on the node and has begun again; messages are missing\n";
    left_out_before_ += std::exchange(left_out_, 0);
    after_ = 0;
  }
  begun_ = true;
  if (generations_.size() > known_actors_max) generations_.clear();
  for (const auto& message : answer.messages) {
    const int64_t before = std::exchange(generations_[message.actor], message.generation);
    if (!json_ && before != 0 && before != message.generation)
      text += fmt::format("-- {} has restarted; this is generation {}\n", printable(message.actor),
                          message.generation);
    text += message_line(message);
    after_ = message.sequence;
    ++printed_;
  }
  // While messages are being left out, their number is reported only with the next printed one.
  const int64_t added = answer.leftOut - std::exchange(left_out_, answer.leftOut);
  unreported_ += added;
  if (added > 0 && answer.messages.empty()) return text;
  const int64_t more = std::exchange(unreported_, 0);
  if (more > 0)
    text +=
        json_ ? fmt::format("{{\"leftOut\":{}}}\n", more)
              : fmt::format("-- {} left out; raise --rate, or choose messages with --type\n", more);
  return text;
}

}  // namespace shoal::observe
