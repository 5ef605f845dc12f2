// Writes through shoal's client link. Each write is a transaction with one unconditional put.

#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "actors/net/link/client_link.hpp"
#include "cluster-tests/bench/load.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::bench {
namespace {

constexpr Duration deadline = std::chrono::seconds(30);
constexpr Duration connect_timeout = std::chrono::seconds(10);

class ShoalTarget final : public Target {
 public:
  ShoalTarget(std::unique_ptr<link::ClientLink> link, const LoadOptions& load)
      : value_(Bytes::copy(value_of(load))), link_(std::move(link)) {}

  void write(int, uint64_t key, std::function<void(bool)> done) override {
    log::Write put;
    put.key = key_text(key);
    put.uid = put.key;
    put.body = value_;
    log::Transaction transaction;
    transaction.user = "bench";
    transaction.writes.push_back(std::move(put));
    replica::Propose request{std::move(transaction)};
    request.reply = Reply<store::Outcome>([done = std::move(done)](Result<store::Outcome> outcome) {
      done(outcome.ok() && outcome->committed());
    });
    cluster::send_request(*link_, std::move(request), deadline);
  }
  void run_for(Duration time) override { std::this_thread::sleep_for(time); }

 private:
  Bytes value_;
  std::unique_ptr<link::ClientLink> link_;
};

}  // namespace

Result<std::unique_ptr<Target>> connect_shoal(const LoadOptions& load) {
  SHOAL_ASSIGN(auto options, link::client_of(load.data_dir));
  auto colon = load.address.rfind(':');
  options.node = load.node;
  options.host = load.address.substr(0, colon);
  options.port = static_cast<uint16_t>(std::atoi(load.address.c_str() + colon + 1));
  SHOAL_ASSIGN(auto link, link::ClientLink::open(options, connect_timeout));
  return std::unique_ptr<Target>(std::make_unique<ShoalTarget>(std::move(link), load));
}

}  // namespace shoal::bench
