#include "node/runtime/driver/driver.hpp"

#include "actors/runtime/services/service.hpp"

namespace shoal::runtime {
namespace {

// A service that supervises the driver's loop, with a mailbox.
class DriverActor final : public Actor<DriverActor, RuntimeMail> {
 public:
  DriverActor(Context& context, std::shared_ptr<Driver> driver, const ActorSpec& service)
      : Actor(context), driver_(std::move(driver)), service_(service.make(context)) {}
  Status start() override { return service_->start(); }
  void stopped() override { service_->stopped(); }
  void on(const RuntimeMail& mail) { driver_->serve(mail); }

 private:
  const std::shared_ptr<Driver> driver_;
  const std::unique_ptr<ActorBase> service_;
};

}  // namespace

Runtime runtime_of(std::shared_ptr<Driver> driver) {
  const RuntimeRef ref = make_ref<DriverActor>(runtime_mailbox_max);
  const ActorSpec service =
      loop_service("runtime", "DriverActor", driver->loop(), [driver] { driver->reset(); });
  return {ref, worker<DriverActor>("runtime", ref, driver, service), driver->capabilities()};
}

void answer_with(TaskGroup& calls, Task<Status> task, Reply<Done> reply) {
  calls.start(std::move(task), [reply](const Status& status) {
    reply.answer(status.ok() ? Result<Done>(Done{}) : status);
  });
}

}  // namespace shoal::runtime
