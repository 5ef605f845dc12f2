#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "schema/base/golden/golden.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/install/rules/containerd_config.hpp"
#include "tools/machines/install/rules/machine_checks.hpp"
#include "tools/machines/install/rules/network_plan.hpp"
#include "tools/machines/install/rules/settings.hpp"

namespace shoal::install {
namespace {

constexpr std::string_view good_machine =
    "apt=yes\narchitecture=amd64\nsystemd=yes\nfree-data=9000000\n"
    "free-program=9000000\n";

// A line is the name of a machine, and the facts in which it differs from a good one.
std::vector<MachineFacts> machines_of(const golden::Block& block) {
  std::vector<MachineFacts> machines;
  for (size_t i = 1; i < block.lines.size(); ++i) {
    std::string facts = block.lines[i];
    const std::string name = facts.substr(0, facts.find(' '));
    std::ranges::replace(facts, ' ', '\n');
    machines.push_back(parse_facts(fmt::format("{}\n{}host={}\n", facts, good_machine, name)));
    machines.back().destination = "root@" + name;
    machines.back().ssh_address = parse_ipv4(value_of(settings_in(facts), "ssh")).value_or(0);
    machines.back().dialed_address = parse_ipv4(value_of(settings_in(facts), "dialed")).value_or(0);
  }
  return machines;
}

std::string text_of(const Status& status) {
  return (status.ok() ? "ok" : status.message()) + "\n";
}

std::string addresses_of(const golden::Block& block, const std::string& constraint) {
  const AddressConstraints constraints{
      constraint.find('/') == constraint.npos ? std::nullopt : parse_ipv4_range(constraint),
      parse_ipv4(constraint)};
  const auto chosen = choose_addresses(machines_of(block), constraints);
  if (!chosen.ok()) return text_of(chosen.status());
  std::string text;
  for (const uint32_t address : *chosen) text += print_ipv4(address) + "\n";
  return text;
}

// The machines with the name w are workers.
std::string plan_of(const golden::Block& block, bool apart) {
  auto machines = machines_of(block);
  for (auto& machine : machines) machine.is_worker = machine.host_name == "w";
  const auto plan = plan_network(machines, {.apart = apart});
  if (!plan.ok()) return text_of(plan.status());
  std::string text = plan->is_public ? "public\n" : "private\n";
  if (changes_nat_address(*plan, machines)) text += "a node gets another NAT address\n";
  for (size_t i = 0; i < plan->addresses.size(); ++i) {
    for (const Setting& setting : network_settings(*plan, i)) text += setting.to_string() + " ";
    text.back() = '\n';
  }
  return text;
}

struct Story {
  std::string run(const golden::Block& block) {
    const auto words = split_at(block.command(), ' ');
    const std::string argument(words.size() > 1 ? words[1] : "");
    if (words[0] == "check") return text_of(check_machines(machines_of(block), argument == "add"));
    if (words[0] == "package")
      return text_of(check_package_fits(machines_of(block).front(), 100 << 20));
    if (words[0] == "api")
      return text_of(check_api_address(machines_of(block), *parse_ipv4(argument)));
    if (words[0] == "addresses") return addresses_of(block, argument);
    if (words[0] == "plan") return plan_of(block, argument == "apart");
    const ContainerdNeeds needs{argument == "restricted", "/usr/lib/cni"};
    const std::string adapted = adapt_containerd_config(block.body(), needs);
    EXPECT_EQ(adapt_containerd_config(adapted, needs), adapted);
    return adapted == block.body() ? "unchanged\n" : adapted;
  }
};

TEST(InstallRules, Stories) {
  EXPECT_EQ(golden::check_stories<Story>("testdata"), "");
}

TEST(Settings, EditsKeepCommentsAndOtherLines) {
  const std::string file = "# init = true\ninit = true\n\nzone=a # west\ntls-san = x\ntls-san = y";
  EXPECT_EQ(without_bootstrap_settings(file),
            "# init = true\n\nzone=a # west\ntls-san = x\ntls-san = y\n");
  EXPECT_EQ(with_settings(file, {{"tls-san", "z"}, {"vxlan", "true"}, {"vxlan", "true"}}),
            "# init = true\ninit = true\n\nzone=a # west\ntls-san = z\nvxlan = true\n");
  EXPECT_EQ(shared_settings(settings_in(file)), (Settings{{"tls-san", "x"}, {"tls-san", "y"}}));
}

TEST(Settings, AFlagCannotAddOtherLines) {
  EXPECT_EQ(*parse_setting("node-labels=a=b"), (Setting{"node-labels", "a=b"}));
  for (const char* text : {"zone", "=a", "zone=a\ninit=true", "zone=a#b", "init=true", "--zone=a"})
    EXPECT_FALSE(parse_setting(text).ok()) << text;
}

TEST(Settings, ANewNodeAdoptsOnlySharedOnesThatItLacks) {
  const std::vector<std::string> told = {"vxlan=true", "tls-san=x", "tls-san=y",
                                         "enable-admission-plugins=A"};
  EXPECT_EQ(settings_to_adopt(told, {})->size(), 4u);
  EXPECT_EQ(*settings_to_adopt(told, {{"tls-san", "z"}, {"worker", "true"}}),
            (Settings{{"vxlan", "true"}}));
  EXPECT_EQ(*settings_to_adopt(told, {{"witness", "true"}}), Settings());
  for (const char* text : {"data-dir=/etc", "of-a-newer-version=true", "vxlan=true\ninit=true"})
    EXPECT_EQ(settings_to_adopt({text}, {}).status().code(), Code::conflict) << text;
}

TEST(Settings, ANodeRefusesOtherValues) {
  const Settings present = {{"zone", "a"}};
  EXPECT_TRUE(check_unchanged(present, present).ok());
  EXPECT_FALSE(check_unchanged(present, {{"zone", "b"}}).ok());
  EXPECT_FALSE(check_unchanged(present, {{"vxlan", "true"}}).ok());
}

TEST(Settings, AClusterRefusesOtherValues) {
  const auto accepts = [](const Settings& present, const Settings& wanted) {
    return check_config_map("shoal-api", present, wanted).ok();
  };
  const Settings present = {{"address", "10.0.0.1\n"}, {"names", "a.example, B.example"}};
  EXPECT_TRUE(accepts({}, present));
  EXPECT_TRUE(accepts(present, {{"address", "10.0.0.1"}}));
  EXPECT_TRUE(accepts(present, {{"names", "b.example"}}));
  EXPECT_FALSE(accepts(present, {{"address", "10.0.0.2"}}));
  EXPECT_FALSE(accepts(present, {{"names", "example"}}));
  EXPECT_FALSE(accepts({present[1]}, {present[0]}));
}

}  // namespace
}  // namespace shoal::install
