#include "tools/machines/install/rules/machine_facts.hpp"

#include <algorithm>
#include <charconv>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/install/rules/settings.hpp"

namespace shoal::install {
namespace {

constexpr std::string_view script = R"sh(
set +e; exec 2>/dev/null
for lock in $locks; do [ ! -d $lock ] || flock -w 600 $lock true; done
setting() { sed -n "s/^ *$1 *= *\([^ #]*\).*/\1/p" /etc/shoal/shoald.conf | head -1; }
free_kib() {
  path=$1; until [ -e "$path" ]; do path=$(dirname "$path"); done
  df -Pk "$path" | { read -r _; read -r _ _ _ free _; echo "$free"; }
}
data=$(setting data-dir); data=${data:-/var/lib/shoal}
echo "host=$(uname -n)"
(. /etc/os-release; echo "pretty=$PRETTY_NAME")
echo "architecture=$(dpkg --print-architecture)"
getconf GNU_LIBC_VERSION | tr ' ' =
command -v apt-get >/dev/null && dpkg-query -W dpkg >/dev/null && echo apt=yes
[ -d /run/systemd/system ] && echo systemd=yes
for unit in k3s k3s-agent kubelet rke2-server rke2-agent k0scontroller k0sworker; do
  systemctl is-active -q $unit && echo other=$unit
done
echo "free-data=$(free_kib "$data")"
echo "free-program=$({ free_kib /usr; free_kib /var/cache/shoal; } | sort -n | head -1)"
dpkg-query -W -f '${db:Status-Status}=${Version}\n' shoal
ip -o -4 address show up scope global | grep -v ' shoal-' |
  sed -n 's/.* inet \([^ ]*\) .*/address=\1/p'
ip -4 route get 192.0.2.1 | sed -n 's/.* src \([^ ]*\).*/default=\1/p'
echo "name=$(setting name)"
echo "advertise=$(setting advertise)"
echo "nat=$(setting nat-address)"
[ -e "$data/encrypted" ] && echo encrypt=true || echo "encrypt=$(setting encrypt)"
[ -e "$data/identity/node.key" ] && echo key=yes
[ -e /var/lib/shoal-setup/resetting ] && echo resetting=yes
if [ -e "$data/VERSION" ]; then
  echo "cluster=$(cat "$data/identity/cluster" || echo unknown)"
  [ -e "$data/identity/data.key" ] || [ -n "$(setting witness)" ] || echo worker=yes
  timeout 10 shoal status -o json | grep -o '{"name":"[^"]*","api"' |
    cut -d '"' -f 4 | sed 's/^/member=/' | grep . || {
    tr , '\n' < "$data-cluster" | sed 's/^ *\([^ ]*\).*/member=\1/'
    echo "saved-members=$(base64 -w 0 "$data/identity/members")"
  }
  timeout 10 shoal kubeconfig --ttl 1m | sed -n 's|^ *server: https://\(.*\):.*|api=\1|p'
else
  for file in /var/lib/shoal-setup/member "${data%/}-cluster"; do
    [ -e "$file" ] && echo "trace=$file"
  done
fi
if [ -n "$probed" ]; then
  ip neighbour flush to "$probed"
  bash -c "echo > /dev/udp/$probed/9"; sleep 0.5
  ip neighbour show to "$probed" | grep -q lladdr && echo answers=yes
fi
true)sh";

uint64_t bytes_of_kib(const std::string& text) {
  uint64_t kib = 0;
  std::from_chars(text.data(), text.data() + text.size(), kib);
  return kib << 10;
}

void add_address(const std::string& text, MachineFacts& facts) {
  const auto ip = parse_ipv4(text.substr(0, text.find('/')));
  if (ip) facts.addresses.push_back({*ip, parse_ipv4_range(text).value_or(Ipv4Range{*ip, 32})});
}

void add_member(const std::string& name, MachineFacts& facts) {
  if (std::ranges::count(facts.members, name) == 0) facts.members.push_back(name);
}

// `text` is the file identity/members, which omits the workers.
void add_saved_members(const std::string& text, MachineFacts& facts) {
  const auto bytes = decode_base64(text);
  if (!bytes.ok() || bytes->empty()) return;
  if (const auto members = cluster::decode_members(Bytes::copy(*bytes)); members.ok())
    for (const auto& [name, member] : *members) add_member(name, facts);
}

}  // namespace

std::string MachineFacts::name() const {
  return node_name.empty() ? to_lower(host_name) : node_name;
}

std::string facts_script(std::optional<uint32_t> probed, bool waits) {
  return "probed=" + (probed ? print_ipv4(*probed) : "") +
         (waits ? " locks='/var/cache/shoal /etc/shoal'" : " locks=") + std::string(script);
}

MachineFacts parse_facts(std::string_view output) {
  const Settings lines = settings_in(output);
  const auto text = [&](std::string_view name) { return value_of(lines, name); };
  MachineFacts facts;
  facts.host_name = text("host");
  facts.pretty_name = text("pretty");
  facts.architecture = text("architecture");
  facts.glibc = text("glibc");
  facts.has_apt = !text("apt").empty();
  facts.has_systemd = !text("systemd").empty();
  facts.other_service = text("other");
  facts.free_data_bytes = bytes_of_kib(text("free-data"));
  facts.free_program_bytes = bytes_of_kib(text("free-program"));
  facts.version = text("installed");
  facts.default_address = parse_ipv4(text("default")).value_or(0);
  facts.probed_address_answers = !text("answers").empty();
  facts.cluster = text("cluster");
  facts.node_name = text("name");
  facts.advertise = text("advertise");
  facts.nat_address = parse_ipv4(text("nat")).value_or(0);
  facts.is_worker = !text("worker").empty();
  facts.encrypts = text("encrypt") == "true";
  facts.api_host = text("api");
  facts.has_node_key = !text("key").empty();
  facts.is_half_reset = !text("resetting").empty();
  facts.member_trace = text("trace");
  for (const auto& [name, value] : lines) {
    if (name == "address") add_address(value, facts);
    if (name == "member") add_member(value, facts);
    if (name == "saved-members") add_saved_members(value, facts);
  }
  return facts;
}

}  // namespace shoal::install
