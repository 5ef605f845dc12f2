#include "tools/sdk/tester/finding.hpp"

#include <algorithm>

#include "schema/base/json/parse.hpp"

namespace shoal::tester {

MistakeText text_of(Mistake mistake) {
  // In the order of the enumeration.
  static constexpr MistakeText texts[] = {
      {"random-name", "a child has a random name",
       "The name comes from a random number, a clock, or a counter that is kept between calls.\n"
       "Derive it from the object's name, its spec, or the seed of the reconcile."},
      {"random-value", "the decision depends on chance or on the real clock",
       "Such a value changes with each reconcile, so the object never settles. Use only the time\n"
       "and the seed of the reconcile, and keep a value that is already stored."},
      {"state-between-calls", "the program keeps state between calls",
       "A global variable, a cache or a counter affects the decision. It is lost at a restart, "
       "and\n"
       "a standby does not have it. Keep such facts in the status, and read objects in each call."},
      {"never-settles", "the status or a child never settles",
       "A timestamp or a counter changes although nothing has happened. Write a time only when "
       "the\n"
       "fact that it describes changes, and do not count reconciles."},
      {"finalizer-not-removed", "a finalizer is never removed, so the deletion hangs",
       "When the object is terminating and the cleanup is done, the decision must stop asking for\n"
       "the finalizer. Do not wait for children: they are deleted only after their owner. If the\n"
       "object is protected on purpose, list it under `keeps` in the scenario."},
      {"finalizer-missing", "a finalizer is missing, so something is left behind",
       "The garbage collector deletes only objects that have an owner. For everything else, ask "
       "for\n"
       "the finalizer before the work begins, and keep it until the cleanup is confirmed. If an\n"
       "object should stay, list it under `keeps` in the scenario."},
      {"unmet-expectation", "an expectation of the scenario is not met",
       "Either the decision or the expectation is wrong. --verbose shows all that happens."},
      {"other-result", "the result depends on faults",
       "The decision relies on something that a fault can interrupt or repeat, such as two units "
       "of\n"
       "a plan, or a report of an actor. Decide from the current objects alone, and put writes "
       "that\n"
       "belong together into one unit. If the field may differ, list it under `ignore`."},
      {"failing-reconcile", "a reconcile keeps failing",
       "The program returns an error, or the API refuses what it writes. If the request is\n"
       "forbidden, declare the kind among the children, reads or writes of the controller."},
      {"crash", "the program has ended",
       "A program must answer each reconcile, if necessary with an error. --verbose shows its "
       "output."},
      {"hang", "the program does not answer",
       "A reconcile must not loop, sleep or wait for the network; such work belongs in a "
       "long-lived\n"
       "actor. If the machine is only slow, raise --timeout."},
      {"nonsense", "the program's answer is not valid",
       "Each object needs an apiVersion, a kind and a name, and must be JSON. Only the SDK may "
       "write\n"
       "to the session."},
      {"bad-scenario", "the scenario cannot be run", "Correct the scenario."},
      {"out-of-time", "the scenario takes too long",
       "Shorten the scenario or its waits, or raise --timeout."},
  };
  static_assert(std::size(texts) == size_t(Mistake::out_of_time) + 1);
  return texts[size_t(mistake)];
}

std::string shortened(std::string_view text, size_t bytes_max) {
  std::string line = json::repair_utf8(text.substr(0, bytes_max));
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, ' ');
  return text.size() > bytes_max ? line + "..." : line;
}

}  // namespace shoal::tester
