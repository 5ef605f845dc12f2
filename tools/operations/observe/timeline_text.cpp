#include "tools/operations/observe/timeline_text.hpp"

#include <fmt/format.h>

#include <deque>
#include <map>

#include "schema/base/text.hpp"
#include "tools/operations/observe/cells.hpp"

namespace shoal::observe {
namespace {

using Step = live::TimelineStep;

// "n2/controllers/deployment/shard-0" becomes "deployment".
std::string writer_of(const Step& step) {
  std::string_view path = step.actor;
  if (path.starts_with(step.node + "/")) path.remove_prefix(step.node.size() + 1);
  if (step.trigger == "Request") return "api";
  if (path.starts_with("controllers/")) return printable(split_at(path, '/')[1]);
  return path.empty() ? "-" : printable(path);
}

std::string remarks_of(const Step& step) {
  std::vector<std::string> remarks;
  if (!step.user.empty()) remarks.push_back("user " + step.user);
  if (step.trigger == "Timer") remarks.push_back("after a timer");
  if (step.trigger == "Retry") remarks.push_back("retried");
  if (step.trigger == "Scan") remarks.push_back("found in a scan of all objects");
  if (step.lostCause)
    remarks.push_back(fmt::format("caused by revision {}, which has no record", step.lostCause));
  if (step.hiddenCauses) remarks.push_back(fmt::format("hidden causes: {}", step.hiddenCauses));
  return remarks.empty() ? "" : fmt::format(" ({})", fmt::join(remarks, "; "));
}

std::string sentence_of(const Step& step, std::string_view namespace_) {
  const auto& object = step.object;
  std::string text = to_lower(object.kind) + "/" + object.name;
  if (!object.namespace_.empty() && object.namespace_ != namespace_)
    text += " in " + object.namespace_;
  // Controllers word their reasons as plans, and some of them only name the write again.
  const bool repeats =
      (step.reason.starts_with("create ") || step.reason.starts_with("endpoints of ")) &&
      step.reason.ends_with(object.name);
  const std::string reason = repeats                              ? ""
                             : step.reason == "update the status" ? "status updated"
                                                                  : step.reason;
  if (step.verb != "Update" || reason.empty()) text += " " + to_lower(step.verb) + "d";
  if (!reason.empty()) text += ": " + reason;
  return printable(text + remarks_of(step));
}

class TreePrinter {
 public:
  TreePrinter(const std::vector<Step>& steps, std::string_view namespace_)
      : namespace_(namespace_) {
    for (const Step& step : steps) {
      const auto parent = effects_.find(step.parent);
      (parent == effects_.end() ? roots_ : parent->second).push_back(&step);
      effects_.try_emplace(step.revision);
    }
  }

  std::string print() && {
    for (const Step* root : roots_) {
      add_step(*root, "", "", 0);
      while (!deferred_.empty()) {
        const Step& step = *deferred_.front();
        deferred_.pop_front();
        rows_.push_back({"", "", "", "", fmt::format("[{}] continues:", ++continued_)});
        add_effects(step, "", 0);
      }
    }
    return format_table(rows_, "lr");
  }

 private:
  void add_step(const Step& step, const std::string& branch, const std::string& indent,
                size_t depth) {
    const bool defers = depth == timeline_depth_max && !effects_[step.revision].empty();
    const std::string delay =
        step.parent ? (step.delaySeconds < 0 ? "" : "+") + short_duration(step.delaySeconds) : "";
    std::string words = branch + sentence_of(step, namespace_);
    if (defers) {
      deferred_.push_back(&step);
      words += fmt::format(" -> [{}]", continued_ + deferred_.size());
    }
    rows_.push_back({time_of_day(step.time), delay, printable(step.node), writer_of(step), words});
    if (!defers) add_effects(step, indent, depth);
  }

  void add_effects(const Step& step, const std::string& indent, size_t depth) {
    const auto& effects = effects_[step.revision];
    for (const Step* effect : effects) {
      const bool last = effect == effects.back();
      add_step(*effect, indent + (last ? "└ " : "├ "), indent + (last ? "  " : "│ "), depth + 1);
    }
  }

  const std::string_view namespace_;
  std::vector<const Step*> roots_;
  std::map<int64_t, std::vector<const Step*>> effects_;
  std::deque<const Step*> deferred_;
  size_t continued_ = 0;
  std::vector<TableRow> rows_ = {{"TIME (UTC)", "DELAY", "NODE", "ACTOR", "WRITE"}};
};

}  // namespace

std::string timeline_text(const live::TimelineStatus& timeline, std::string_view namespace_) {
  std::string text = timeline.steps.empty() ? "The nodes remember no write of this object.\n"
                                            : TreePrinter(timeline.steps, namespace_).print();
  for (const auto& sentence : timeline.missing) text += "Missing: " + printable(sentence) + "\n";
  return text;
}

}  // namespace shoal::observe
