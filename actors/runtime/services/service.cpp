#include "actors/runtime/services/service.hpp"

#include "actors/runtime/services/io_loop.hpp"

namespace shoal {
namespace {

// Stalls are counted in checks and not in seconds, so that a pause of the machine is no stall.
constexpr int stalled_checks_max = 6;
constexpr Duration check_every = loop_stall_max / stalled_checks_max;

// It has no messages: threads reach it through its Reentry.
class ServiceActor final : public ActorBase {
 public:
  ServiceActor(Context& context, OpenService open) : context_(context), open_(std::move(open)) {}
  Status start() override {
    SHOAL_ASSIGN(service_, open_(context_));
    check_loops();
    return {};
  }
  void receive(const Letter&) override {}
  void stopped() override { service_->drain(); }

 private:
  void check_loops();

  Context& context_;
  const OpenService open_;
  std::unique_ptr<Service> service_;
  const std::shared_ptr<std::atomic<size_t>> unanswered_ = std::make_shared<std::atomic<size_t>>(0);
  int stalled_checks_ = 0;
};

void ServiceActor::check_loops() {
  const auto loops = service_->loops();
  if (loops.empty()) return;
  stalled_checks_ = *unanswered_ > 0 ? stalled_checks_ + 1 : 0;
  if (stalled_checks_ >= stalled_checks_max) context_.die("an I/O loop has stalled");
  if (stalled_checks_ == 0) {
    *unanswered_ = loops.size();
    for (const auto& loop : loops) loop->post([unanswered = unanswered_] { --*unanswered; });
  }
  context_.later(check_every, [this] { check_loops(); }, "check_loops");
}

class LoopService final : public Service {
 public:
  LoopService(std::shared_ptr<IoLoop> loop, std::function<void()> reset)
      : loop_(std::move(loop)), reset_(std::move(reset)) {}
  ~LoopService() override {
    if (!shut_down_) loop_->call(reset_);
  }
  void drain() override { shut_down_ = true; }  // the loop's owner closes it
  std::vector<std::shared_ptr<IoLoop>> loops() const override { return {loop_}; }

 private:
  const std::shared_ptr<IoLoop> loop_;
  const std::function<void()> reset_;
  bool shut_down_ = false;
};

}  // namespace

ActorSpec service(std::string id, std::string_view kind, OpenService open) {
  ActorSpec spec;
  spec.rules.id = std::move(id);
  spec.kind = kind;
  spec.mailbox = std::make_shared<Mailbox>();
  spec.make = [open = std::move(open)](Context& context) -> std::unique_ptr<ActorBase> {
    return std::make_unique<ServiceActor>(context, open);
  };
  return spec;
}

ActorSpec loop_service(std::string id, std::string_view kind, std::shared_ptr<IoLoop> loop,
                       std::function<void()> reset) {
  return service(std::move(id), kind, [loop, reset](Context&) -> Result<std::unique_ptr<Service>> {
    loop->adopt();
    return std::unique_ptr<Service>(std::make_unique<LoopService>(loop, reset));
  });
}

}  // namespace shoal
