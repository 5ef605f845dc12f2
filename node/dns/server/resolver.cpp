#include "node/dns/server/resolver.hpp"

#include <sys/mman.h>
#include <unbound.h>
#include <unistd.h>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace shoal::dns {

struct Resolver::Lookup {
  Resolver& resolver;
  std::shared_ptr<void> slot;
  boost::asio::steady_timer deadline;
  std::string message;
};

Resolver::Resolver(boost::asio::io_context& io, const std::string& configuration)
    : context_(ub_ctx_create(), ub_ctx_delete), results_(io) {
  // Only a file can describe several forward zones.
  const int file = memfd_create("unbound.conf", MFD_CLOEXEC);
  const bool configured =
      context_ &&
      write(file, configuration.data(), configuration.size()) == ssize_t(configuration.size()) &&
      ub_ctx_config(context_.get(), ("/proc/self/fd/" + std::to_string(file)).c_str()) == 0 &&
      ub_ctx_async(context_.get(), 1) == 0;
  close(file);
  if (!configured) throw std::runtime_error("Unbound has refused its configuration");
  results_.assign(ub_fd(context_.get()));
}

Resolver::~Resolver() {
  results_.release();  // Unbound closes it
}

void Resolver::await_results() {
  awaits_results_ = true;
  results_.async_wait(results_.wait_read, [weak = weak_from_this()](boost::system::error_code) {
    const auto self = weak.lock();
    if (!self) return;
    if (const int error = ub_process(self->context_.get()))
      throw std::runtime_error(std::string("Unbound has failed: ") + ub_strerror(error));
    self->await_results();
  });
}

void Resolver::finish(void* opaque, int error, ub_result* result) {
  auto* lookup = static_cast<Lookup*>(opaque);
  if (error == 0 && result->answer_packet)
    lookup->message.assign(static_cast<const char*>(result->answer_packet), result->answer_len);
  ub_resolve_free(result);
  lookup->deadline.cancel();
  lookup->resolver.lookups_.erase(lookup);
}

boost::asio::awaitable<std::string> Resolver::look_up(std::string name, Type type,
                                                      std::shared_ptr<void> slot) {
  const auto self = shared_from_this();
  if (!awaits_results_) await_results();
  const auto lookup = std::make_shared<Lookup>(
      *this, std::move(slot), boost::asio::steady_timer(results_.get_executor(), lookup_timeout));
  constexpr int internet = 1;
  if (ub_resolve_async(context_.get(), name.c_str(), int(type), internet, lookup.get(), finish,
                       nullptr) != 0)
    co_return std::string();
  lookups_.emplace(lookup.get(), lookup);
  boost::system::error_code cancelled;
  co_await lookup->deadline.async_wait(
      boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
  co_return std::move(lookup->message);
}

}  // namespace shoal::dns
