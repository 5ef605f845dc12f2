#pragma once
// Letter: a message in a mailbox, with metadata. Only typed references create letters and only
// Actor reads them, so the message always has the type that the mailbox was made for. A letter does
// not change after it was sent, except for `deaths`.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "schema/actor/timers.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"
#include "schema/codec/mail/described.hpp"

namespace shoal {

struct Letter {
  virtual ~Letter() = default;
  // The message as text, without its secrets (mail::render). A job has only its name.
  virtual std::string render() const { return std::string(name); }
  std::string_view name;  // the type of the message; static storage
  TraceId trace;
  uint64_t id = 0;      // counted per mailbox
  uint64_t cause = 0;   // the id of the message whose handler sent this one
  uint32_t deaths = 0;  // how many incarnations died while they handled it
  MonoTime posted{};
  // If this is not 0, the letter is dropped unless the incarnation has this generation.
  uint64_t generation = 0;
  std::optional<TimerId> deadline;  // for an answer: the timer that its receiver must cancel
};

namespace detail {
std::string render(const mail::Type& type, const void* message);
}

template <class Mail>
struct MailLetter final : Letter {
  explicit MailLetter(Mail m) : mail(std::move(m)) {}
  std::string render() const override { return detail::render(mail::Described<Mail>::type, &mail); }
  Mail mail;
};

// A function for one incarnation of an actor. If this incarnation has ended, the job is dropped,
// because it may refer to the actor's members.
struct JobLetter final : Letter {
  explicit JobLetter(std::function<void()> r) : run(std::move(r)) {}
  std::function<void()> run;
};

// The unqualified name of T: "Propose" for shoal::raft::Propose.
template <class T>
constexpr std::string_view type_name() {
  std::string_view text = __PRETTY_FUNCTION__;
  text.remove_prefix(text.find("T = ") + 4);
  text = text.substr(0, text.find_first_of(";]"));
  if (auto arguments = text.find('<'); arguments != text.npos) text = text.substr(0, arguments);
  if (auto scope = text.rfind("::"); scope != text.npos) text.remove_prefix(scope + 2);
  return text;
}

}  // namespace shoal
