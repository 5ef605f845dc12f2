// The texts with which a report explains each mistake.

#include "tools/sdk/tester/finding.hpp"

#include <algorithm>

#include "schema/base/json/parse.hpp"
#include "schema/base/text.hpp"

namespace shoal::tester {
namespace {

// In the order of the enumeration.
constexpr MistakeText mistake_texts[] = {
    {"random-name", "a child has a random name",
     "The name comes from a random number, a clock, or a counter that is kept between calls.\n"
     "Derive it from the object's name, its spec, or the seed of the reconcile."},
    {"random-value", "the decision depends on chance or on the real clock",
     "Such a value changes with each reconcile, so the object never settles. Take the time from\n"
     "the context. Keys and passwords must stay truly random: put them into a Secret, and keep\n"
     "the stored value. Never derive them from the seed, which suits only public values."},
    {"state-between-calls", "the program keeps state between calls",
     "A global variable, a cache or a counter affects the decision. It is lost at a restart, "
     "and\n"
     "a standby does not have it. Keep such facts in the status, and read objects in each call."},
    {"never-settles", "the status or a child never settles",
     "A timestamp or a counter changes although nothing has happened. Write a time only when "
     "the\n"
     "fact that it describes changes, and do not count reconciles. Keep a random key that a\n"
     "Secret already has until it is due for rotation."},
    {"finalizer-not-removed", "a finalizer is never removed, so the deletion hangs",
     "When the object is terminating and the cleanup is done, the decision must stop asking for\n"
     "the finalizer. Do not wait for children: they are deleted only after their owner. If the\n"
     "object is protected on purpose, list it under `keeps` in the scenario."},
    {"finalizer-missing", "a finalizer is missing, so something is left behind",
     "The garbage collector deletes only objects that have an owner. For everything else, ask "
     "for\n"
     "the finalizer before the work begins, and keep it until the cleanup is confirmed. If an\n"
     "object should stay, list it under `keeps` in the scenario."},
    {"created-twice", "an actor creates something twice",
     "An actor can start again at any moment, and then remembers nothing. A call that has\n"
     "failed may have taken effect. Give the resource a name, a tag or an idempotency key\n"
     "that comes from the object's uid, and look for it before each attempt to create it."},
    {"outside-leak", "a resource of the outside system is left behind",
     "Keep the finalizer until the actor has reported the removal, and do not ignore errors.\n"
     "Find the resources by a name or a tag: an id may never have reached the status, and\n"
     "a name in the spec may have changed, unless it is marked with $Shoal.immutable. If a\n"
     "resource should stay, list it under `keeps` in the scenario."},
    {"removed-at-stop", "an actor removes a resource when it is stopped",
     "Actors also stop at each failover. Remove resources only when the config says so."},
    {"unhandled-input", "the controller fails on an object that the API accepts",
     "Handle the case, for example with a condition or with an error of your own. Or rule it\n"
     "out in the schema: make the field required, or give it a default or a minimum."},
    {"ignored-change", "a change of a living object is ignored, or leaves the old state behind",
     "The code only creates, or only adds. Compare what exists with the spec each time: update\n"
     "what differs, and remove what the spec no longer lists. Find old resources by a tag with\n"
     "the object's uid, or record them in the status; an actor forgets them at a restart.\n"
     "If the field must not change, mark it with $Shoal.immutable. If the old state should\n"
     "stay, list it under `keeps` in the scenario, or list the field under `ignore`."},
    {"failing-change", "the controller fails after a change that the API accepts",
     "Some fields of a child cannot change, such as a selector or the template of a Job. Keep\n"
     "values that change out of selectors. Let shoal replace the child (`replace` in Python,\n"
     "sdk::Replaces in C++), or give the new one another name. If the field of the spec must\n"
     "not change, mark it with $Shoal.immutable, or restrict it with $Shoal.rule."},
    {"invalid-name", "the controller fails on a name that the API accepts",
     "A name may have 253 characters and dots, and may begin with a digit. Label values and the\n"
     "names of Services, Jobs and containers may not. Derive them with shoal.child_name() in\n"
     "Python, or sdk::child_name() in C++. Or restrict the name, on the struct of the resource:\n"
     "$Shoal.rule(cel = \"self.metadata.name.matches('^[a-z][-a-z0-9]{0,39}$')\")"},
    {"interference", "two objects get in each other's way",
     "A name or a selector is the same for both. Derive it from the object's name, and outside\n"
     "of the cluster also from its namespace or uid. Do not cut long names off: child_name() of\n"
     "the SDK adds a hash. If there can be only one such object, add\n"
     "`skip: [side-by-side]` to the scenario."},
    {"missing-timer", "work becomes due, but no timer causes a reconcile",
     "The decision depends on the time, and nothing reconciles an object that does not change.\n"
     "Call requeue_after with the time that is left, in each reconcile."},
    {"predictable-secret", "a key or a password is predictable",
     "It comes from the seed, which anybody can compute from the object's uid. Use the system's\n"
     "random numbers (`secrets` in Python, getrandom), and keep the value that the Secret has."},
    {"lossy-conversion", "a conversion loses data",
     "Copy each field in both directions, also those of the status. Keep what the other version\n"
     "cannot express in an annotation. If the loss is intended, list the field under `ignore`."},
    {"failing-review", "a function for conversion, defaults or validation fails",
     "It must handle each object that the schema accepts. One stored object that cannot be\n"
     "converted makes all lists fail. --verbose shows the output of the program."},
    {"unmet-expectation", "an expectation of the scenario is not met",
     "Either the decision or the expectation is wrong. --verbose shows all that happens."},
    {"other-result", "the result depends on faults",
     "The decision relies on something that a fault can interrupt or repeat, such as two units "
     "of\n"
     "a plan, or a report of an actor. Decide from the current objects alone, and put writes "
     "that\n"
     "belong together into one unit. If the field may differ, list it under `ignore`.\n"
     "An actor must finish what an earlier instance has begun, and retry after an error."},
    {"failing-reconcile", "a reconcile keeps failing",
     "The program returns an error, or the API refuses what it writes. If the request is\n"
     "forbidden, declare the kind among the children, reads or writes of the controller."},
    {"crash", "the program has ended",
     "A program must answer each reconcile, if necessary with an error. --verbose shows its "
     "output."},
    {"hang", "the program does not answer",
     "A reconcile must not loop, sleep or wait for the network; such work belongs in a "
     "long-lived\n"
     "actor. An actor waits with timers. If the machine is only slow, raise --timeout."},
    {"nonsense", "the program's answer is not valid",
     "Each object needs an apiVersion, a kind and a name, and must be JSON. Only the SDK may "
     "write\n"
     "to the session."},
    {"bad-scenario", "the scenario cannot be run", "Correct the scenario."},
    {"nothing-compared", "the property `changes` could not compare the result of any update",
     "Let the scenario create an object that works and is not suspended, and report the same\n"
     "status after an update as after a creation. Otherwise, list `changes` under `skip`."},
    {"out-of-time", "the test ran out of time",
     "Raise --timeout, or shorten the scenario or its waits."},
};
static_assert(std::size(mistake_texts) == size_t(Mistake::out_of_time) + 1);

}  // namespace

MistakeText text_of(Mistake mistake) {
  return mistake_texts[size_t(mistake)];
}

std::string shortened(std::string_view text, size_t bytes_max) {
  std::string line = json::repair_utf8(text.substr(0, bytes_max));
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, ' ');
  return text.size() > bytes_max ? line + "..." : line;
}

void abbreviate_names(Finding& finding) {
  constexpr size_t kept = 4;  // characters at each end of the padding
  const auto abbreviate = [](std::string& text) {
    for (const char* padding : {"xxxxxxxxxxxx", "-x-x-x-x-x-x"})
      for (size_t at = text.find(padding); at != text.npos; at = text.find(padding, at)) {
        const size_t length = text.find_first_not_of(padding, at) - at;
        text.replace(at + kept, length - 2 * kept, "...");
      }
  };
  abbreviate(finding.problem);
  for (auto& line : finding.story) abbreviate(line.what);
}

std::string with_output(std::string message, std::string_view output) {
  if (trim(output).empty()) return message;
  message += ". Its last output:";
  for (const auto line : split_at(trim(output), '\n'))
    message += "\n| " + shortened(line, message_bytes_max);
  return message;
}

}  // namespace shoal::tester
