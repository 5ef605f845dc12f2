#include "node/network/api_address/keeper.hpp"

#include <net/ethernet.h>
#include <sys/resource.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <list>

#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "node/network/api_address/rescue.hpp"
#include "node/network/api_address/rules/election.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::network {
namespace {

constexpr size_t packets_per_turn_max = 1000;
constexpr int keeper_nice_level = -10;  // a busy machine must not lose the address
constexpr uint64_t catch_up_every_ticks = 20, behind_after_ticks = 50;

class EthernetKeeper final : public AddressKeeper {
 public:
  EthernetKeeper(const ApiAddressSetup& setup, uint32_t address, const SharedEthernet& ethernet)
      : setup_(setup),
        address_(address),
        election_(address, ethernet.ip, ethernet.mac),
        arp_(ethernet.index, ETHERTYPE_ARP),
        rescue_({address, setup.api_port}, ethernet.index) {}
  ~EthernetKeeper() override {
    loop_.call([this] {
      ending_ = true;
      timer_.cancel();
      for (auto& each : watched_) each.release();
    });
    loop_.stop();
    setup_.shared->owns = setup_.shared->has_standby = false;
  }

  Status open() {
    SHOAL_TRY(arp_.open());
    SHOAL_TRY(rescue_.open());
    watch(arp_, [this](const Packets& packets) { receive_arp(packets); });
    watch(rescue_.segments(),
          [this](const Packets& packets) { rescue_.receive_segments(packets); });
    watch(rescue_.notices(), [this](const Packets& packets) { rescue_.receive_notices(packets); });
    loop_.post([this] {
      setpriority(PRIO_PROCESS, gettid(), keeper_nice_level);
      tick_regularly();
    });
    loop_.run_in_thread("api-address");
    return {};
  }

  void set_rank(size_t rank, bool alone) override {
    loop_.post([=, this] {
      candidate_.rank = rank;
      candidate_.alone = alone;
    });
  }

 private:
  using Packets = std::vector<PacketSocket::Received>;
  using Receiver = std::function<void(const Packets&)>;
  using Descriptor = boost::asio::posix::stream_descriptor;

  static Packets waiting_in(PacketSocket& socket) {
    Packets packets;
    while (packets.size() < packets_per_turn_max) {
      auto packet = socket.receive();
      if (!packet) break;
      packets.push_back(std::move(*packet));
    }
    return packets;
  }

  void watch(PacketSocket& socket, Receiver receiver) {
    auto& descriptor = watched_.emplace_back(loop_.context(), socket.descriptor());
    loop_.post([&, this, receiver] { read(socket, descriptor, receiver); });
  }

  void read(PacketSocket& socket, Descriptor& descriptor, const Receiver& receiver) {
    if (ending_) return;
    const Packets packets = waiting_in(socket);
    receiver(packets);
    const auto again = [&, this, receiver] { read(socket, descriptor, receiver); };
    if (packets.size() == packets_per_turn_max) return loop_.post(again);
    descriptor.async_wait(Descriptor::wait_read, [again](auto) { again(); });
  }

  void receive_arp(const Packets& packets) {
    std::vector<ArpPacket> parsed;
    for (const auto& packet : packets)
      if (const auto arp = parse_arp(packet.bytes); arp && !packet.for_other_machine)
        parsed.push_back(*arp);
    send(election_.receive(parsed));
  }

  // Packets come first: after a pause, one of them may say that another node has the address.
  void tick_regularly() {
    if (ending_) return;
    receive_arp(waiting_in(arp_));
    candidate_.serves = setup_.shared->serves;
    candidate_.fit = keeps_up() && candidate_.serves && setup_.leadership->leader();
    candidate_.leads = setup_.leadership->leader() == setup_.member;
    candidate_.partly_cut_off = setup_.shared->partly_cut_off();
    candidate_.ingress_fails = setup_.shared->ingress_fails;
    compare_with_others();
    const auto tick = election_.tick(candidate_);
    send(tick.send);
    if (tick.rescue) rescue_.rescue();
    rescue_.tick(election_.owner(), candidate_.serves);
    timer_.expires_after(address_tick);
    timer_.async_wait([this](auto) { tick_regularly(); });
  }

  void compare_with_others() {
    const cluster::PeerComparison& comparison = *setup_.shared->comparison;
    if (!comparison.check_clock().ok()) candidate_.fit = false;
    candidate_.slow_disk = comparison.much_faster_members().size() > 1;  // one may be a witness
    for (const cluster::PortTest& test : comparison.failing_ports()) {
      if (test.port == setup_.api_port)
        candidate_.fit = false;
      else
        candidate_.ingress_fails = true;
    }
  }

  // A node whose disk hangs has a leader, and cannot read in its own state that it is stalled.
  bool keeps_up() {
    if (caught_up_->exchange(false) || (!election_.owns() && unsure_ticks_ <= behind_after_ticks))
      unsure_ticks_ = 0;
    if (++unsure_ticks_ % catch_up_every_ticks == 0)
      setup_.catch_up(Reply<Done>([flag = caught_up_](const Result<Done>& result) {
        if (result.ok()) *flag = true;
      }));
    return unsure_ticks_ <= behind_after_ticks;
  }

  // Also publishes what the election has decided.
  void send(const std::vector<AddressElection::Frame>& frames) {
    for (const auto& frame : frames) arp_.send(frame.to, encode_arp(frame.packet));
    const auto standbys = election_.standbys();
    const bool owns = election_.owns();
    rescue_.set_role(owns, standbys);
    setup_.shared->has_standby = !standbys.empty();
    if (setup_.shared->owns.exchange(owns) != owns) {
      if (owns) log_info("api_address_taken", {{"address", print_ipv4(address_)}});
      if (!owns) log_info("api_address_yielded", {{"address", print_ipv4(address_)}});
    }
    if (election_.foreign_owner() && !foreign_owner_logged_) {
      foreign_owner_logged_ = true;
      log_error("api_address_in_use",
                {{"address", print_ipv4(address_)},
                 {"mac", print_mac(*election_.foreign_owner())},
                 {"remedy", "choose an unused address in the ConfigMap kube-system/shoal-api"}});
    }
    if (owns) foreign_owner_logged_ = false;
  }

  const ApiAddressSetup setup_;
  const uint32_t address_;
  const std::shared_ptr<std::atomic<bool>> caught_up_ = std::make_shared<std::atomic<bool>>(false);
  // The members below are used on the loop.
  AddressElection election_;
  CandidateState candidate_;
  uint64_t unsure_ticks_ = 0;  // since this node last knew that it had caught up
  bool foreign_owner_logged_ = false, ending_ = false;
  PacketSocket arp_;
  ClientRescue rescue_;
  IoLoop loop_;
  std::list<Descriptor> watched_;  // they do not own their sockets
  boost::asio::steady_timer timer_{loop_.context()};
};

}  // namespace

Result<std::unique_ptr<AddressKeeper>> AddressKeeper::start(const ApiAddressSetup& setup,
                                                            uint32_t address,
                                                            const SharedEthernet& ethernet) {
  auto keeper = std::make_unique<EthernetKeeper>(setup, address, ethernet);
  SHOAL_TRY(keeper->open());
  return std::unique_ptr<AddressKeeper>(std::move(keeper));
}

}  // namespace shoal::network
