#pragma once
// Turns the answers of a trace into lines. Pure.

#include <map>

#include "schema/kinds/live_inspection.hpp"

namespace shoal::observe {

class TracePrinter {
 public:
  // Lines of text name the receiver only with `several_actors`. JSON has one object in each line.
  TracePrinter(bool several_actors, bool json) : several_actors_(several_actors), json_(json) {}

  // Returns the lines for an answer. Besides messages, they report messages that were left out,
  // restarts of an actor, and a trace that has begun again.
  std::string lines(const live::ActorTraceStatus& answer);

  int64_t after() const { return after_; }  // the parameter for the next request
  int64_t printed() const { return printed_; }
  int64_t left_out() const { return left_out_before_ + left_out_; }

 private:
  std::string message_line(const live::TracedMessage& message) const;

  const bool several_actors_, json_;
  bool begun_ = false;
  int64_t after_ = 0, printed_ = 0;
  int64_t left_out_ = 0, left_out_before_ = 0;  // since the last beginning, and before it
  int64_t unreported_ = 0;
  std::map<std::string, int64_t> generations_;
};

}  // namespace shoal::observe
