// shoal-dns, the name server of a node. shoald starts it without privileges, passes it its sockets,
// and sends it the names of the cluster (docs/reference/dns.md).

#include <sys/resource.h>
#include <sys/stat.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <cstdio>

#include "node/network/dns/server/control_format.hpp"
#include "node/network/dns/server/server.hpp"

namespace shoal::dns {
namespace {

namespace asio = boost::asio;
using asio::awaitable;
using asio::use_awaitable;
using boost::system::error_code;
using Local = asio::local::stream_protocol;
using namespace std::chrono_literals;

// See node/network/child/child.hpp.
constexpr int control_fd = 3, datagram_fd = 4, stream_fd = 5;
constexpr size_t update_bytes_max = 256 << 20;

// Applies the updates of shoald to the server.
class Control {
 public:
  explicit Control(Server& server) : server_(server) {}

  void apply(control::Update::Reader update) {
    if (update.hasResolver()) {
      std::set<std::string> stub_domains;
      for (const auto domain : update.getResolver().getStubDomains())
        stub_domains.insert(domain.cStr());
      std::vector<std::string> configurations;
      for (const auto text : update.getResolver().getConfigurations())
        configurations.push_back(text.cStr());
      server_.set_resolver(configurations, std::move(stub_domains));
    }
    if (update.hasDomains()) {
      Domains domains;
      for (const auto domain : update.getDomains()) domains.push_back(domain.cStr());
      zone_ = std::make_shared<Zone>(server_.ip(), std::move(domains));
    }
    if (!zone_) return;
    for (const auto service : update.getServices()) {
      std::set<Record> records;
      for (const auto record : service.getRecords()) {
        const auto value = record.getValue().asChars();
        records.insert({record.getName(), Type{record.getType()}, {value.begin(), value.size()}});
      }
      zone_->replace(service.getId(), std::move(records));
    }
    if (update.getComplete()) server_.serve(zone_);
  }

  std::string take_report() {
    const Counts counts = server_.take_counts();
    capnp::MallocMessageBuilder message;
    auto report = message.initRoot<control::Report>();
    report.setRejected(counts.rejected);
    report.setForwardSeconds({counts.forward_seconds.data(), counts.forward_seconds.size()});
    auto all = report.initRequests(counts.requests.size());
    unsigned at = 0;
    for (const auto& [key, count] : counts.requests) {
      auto requests = all[at++];
      requests.setRoute(std::get<0>(key));
      requests.setOverTcp(std::get<1>(key));
      requests.setType(std::get<2>(key));
      requests.setCode(std::get<3>(key));
      requests.setCount(count);
    }
    return bytes_of(message);
  }

 private:
  Server& server_;
  std::shared_ptr<Zone> zone_;  // the newest one; the server gets it when it is complete
};

awaitable<void> answer_shoald(Local::socket socket, Control& control) {
  std::string bytes;
  error_code error;
  co_await asio::async_read(socket, asio::dynamic_buffer(bytes, update_bytes_max),
                            asio::redirect_error(use_awaitable, error));
  try {
    read_control_message<control::Update>(bytes, [&](auto update) { control.apply(update); });
  } catch (const kj::Exception&) {
    co_return;  // shoald has died while it wrote
  }
  bytes = control.take_report();
  co_await asio::async_write(socket, asio::buffer(bytes),
                             asio::redirect_error(use_awaitable, error));
}

void rethrow(const std::exception_ptr& error) {
  if (error) std::rethrow_exception(error);
}

awaitable<void> accept_shoald(asio::io_context& io, Control& control) {
  Local::acceptor acceptor(io, Local(), control_fd);
  for (;;) {
    Local::socket socket = co_await acceptor.async_accept(use_awaitable);
    asio::co_spawn(io, answer_shoald(std::move(socket), control), rethrow);
  }
}

// The process that replaces this one reads the same sockets.
awaitable<void> drain_when_asked(asio::io_context& io, Server& server) {
  asio::signal_set signals(io, SIGTERM);
  co_await signals.async_wait(use_awaitable);
  server.stop_accepting();
  asio::steady_timer timer(io);
  const auto deadline = std::chrono::steady_clock::now() + lookup_timeout + 1s;
  do {
    timer.expires_after(50ms);
    co_await timer.async_wait(use_awaitable);
  } while (!server.is_idle() && timer.expiry() < deadline);
  std::_Exit(0);
}

[[noreturn]] void serve() {
  if (rlimit files; getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
  }
  asio::io_context io(1);
  Server server(io, datagram_fd, stream_fd);
  Control control(server);
  asio::co_spawn(io, drain_when_asked(io, server), rethrow);
  asio::co_spawn(io, accept_shoald(io, control), rethrow);
  try {
    io.run();
  } catch (const std::exception& error) {
    std::fprintf(stderr, "shoal-dns: %s\n", error.what());
  }
  std::_Exit(1);  // the handlers in `io` must not outlive the server
}

}  // namespace
}  // namespace shoal::dns

int main() {
  if (struct stat control; fstat(shoal::dns::control_fd, &control) != 0) {
    std::fputs("shoal-dns is the name server of a node; shoald starts it\n", stderr);
    return 2;
  }
  shoal::dns::serve();
}
