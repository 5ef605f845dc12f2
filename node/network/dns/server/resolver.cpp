#include "node/network/dns/server/resolver.hpp"

#include <sys/mman.h>
#include <unbound.h>
#include <unistd.h>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <map>

#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"

namespace shoal::dns {

struct Resolver::Lookup {
  std::string name;
  Type type;
  std::shared_ptr<void> slot;
  boost::asio::steady_timer timer;  // is cancelled when the lookup is done
  size_t unanswered = 0;            // instances
  std::string message;

  bool is_done() const { return !message.empty() || unanswered == 0; }
};

class Resolver::Unbound : public std::enable_shared_from_this<Unbound> {
 public:
  Unbound(boost::asio::io_context& io, const std::string& configuration)
      : context_(ub_ctx_create(), ub_ctx_delete), results_(io) {
    // Only a file can describe several forward zones.
    const Fd file(memfd_create("unbound.conf", MFD_CLOEXEC));
    const std::string path = descriptor_path(file.get());
    const bool configured = context_ && write_all(file.get(), configuration) &&
                            ub_ctx_config(context_.get(), path.c_str()) == 0 &&
                            ub_ctx_async(context_.get(), 1) == 0;
    if (!configured) throw std::runtime_error("Unbound has refused its configuration");
    // Unbound 1.13 would refuse a file with this option. It always asks a server five times.
    (void)ub_ctx_set_option(context_.get(), "outbound-msg-retry:", "2");
    results_.assign(ub_fd(context_.get()));
  }
  ~Unbound() { results_.release(); }  // the library closes it

  void ask(const std::shared_ptr<Lookup>& lookup) {
    constexpr int internet = 1;
    const auto question = std::make_shared<Question>(*this, lookup);
    if (ub_resolve_async(context_.get(), lookup->name.c_str(), int(lookup->type), internet,
                         question.get(), finish, nullptr) != 0)
      return;
    questions_.emplace(question.get(), question);
    ++lookup->unanswered;
  }

  void await_results() {
    results_.async_wait(results_.wait_read, [weak = weak_from_this()](boost::system::error_code) {
      const auto self = weak.lock();
      if (!self) return;
      if (const int error = ub_process(self->context_.get()))
        throw std::runtime_error(std::string("Unbound has failed: ") + ub_strerror(error));
      self->await_results();
    });
  }

 private:
  using Question = std::pair<Unbound&, std::shared_ptr<Lookup>>;

  static void finish(void* opaque, int error, ub_result* result) {
    auto* question = static_cast<Question*>(opaque);
    Lookup& lookup = *question->second;
    if (error == 0 && result->answer_packet && Rcode(result->rcode) != Rcode::server_failure)
      lookup.message.assign(static_cast<const char*>(result->answer_packet), result->answer_len);
    ub_resolve_free(result);
    --lookup.unanswered;
    if (lookup.is_done()) lookup.timer.cancel();
    question->first.questions_.erase(question);
  }

  std::map<Question*, std::shared_ptr<Question>> questions_;
  std::unique_ptr<ub_ctx, void (*)(ub_ctx*)> context_;
  boost::asio::posix::stream_descriptor results_;
};

Resolver::Resolver(boost::asio::io_context& io, std::vector<std::string> configurations)
    : io_(io), configurations_(std::move(configurations)), instances_(configurations_.size()) {}

void Resolver::ask(size_t instance, const std::shared_ptr<Lookup>& lookup) {
  auto& unbound = instances_.at(instance);
  if (!unbound) {
    unbound = std::make_shared<Unbound>(io_, configurations_[instance]);
    unbound->await_results();
  }
  unbound->ask(lookup);
}

boost::asio::awaitable<std::string> Resolver::look_up(std::string name, Type type,
                                                      std::shared_ptr<void> slot) {
  const auto self = shared_from_this();
  const auto lookup = std::make_shared<Lookup>(std::move(name), type, std::move(slot),
                                               boost::asio::steady_timer(io_, ask_all_after));
  boost::system::error_code cancelled;
  auto token = boost::asio::redirect_error(boost::asio::use_awaitable, cancelled);
  ask(0, lookup);
  co_await lookup->timer.async_wait(token);
  if (lookup->is_done()) co_return lookup->message;
  for (size_t instance = 1; instance < instances_.size(); ++instance) ask(instance, lookup);
  lookup->timer.expires_after(lookup_timeout - ask_all_after);
  co_await lookup->timer.async_wait(token);
  co_return lookup->message;
}

}  // namespace shoal::dns
