// Tests the metrics of a node, and that the document lists all of them.

#include <gtest/gtest.h>

#include <iomanip>
#include <set>
#include <sstream>

#include "node/daemon/testing/one_node.hpp"
#include "schema/base/files.hpp"
#include "schema/base/golden/golden.hpp"

namespace shoal::daemon {
namespace {

struct MetricSample {
  std::string name;
  std::map<std::string, std::string> labels;
  double value = 0;
};
struct MetricFamily {
  std::string help, type;
  std::vector<MetricSample> samples;
};
using Page = std::map<std::string, MetricFamily>;

// Reads Prometheus' text format. The monitoring test also checks the page with promtool.
Page read_page(std::string_view text) {
  Page page;
  std::set<std::string> series;
  std::string family;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("# HELP ")) {
      family = line.substr(7, line.find(' ', 7) - 7);
      EXPECT_FALSE(page.contains(family)) << line;
      page[family].help = line.substr(8 + family.size());
    } else if (line.starts_with("# TYPE " + family + " ")) {
      page[family].type = line.substr(8 + family.size());
    } else {
      const size_t name_end = line.find_first_of("{ "), value_at = line.rfind(' ');
      MetricSample sample{line.substr(0, name_end), {}, std::stod(line.substr(value_at))};
      std::istringstream labels(line.substr(name_end + 1));
      std::string label, value;
      while (std::getline(labels, label, '=') >> std::quoted(value)) {
        EXPECT_TRUE(sample.labels.emplace(label, value).second) << line;
        labels.ignore();
      }
      EXPECT_TRUE(sample.name.starts_with(family) && !page[family].type.empty()) << line;
      EXPECT_TRUE(series.insert(line.substr(0, value_at)).second) << line;
      page[family].samples.push_back(sample);
    }
  }
  return page;
}

constexpr const char* document = "../../docs/reference/metrics.md";
constexpr std::string_view table_head = "| metric | type | labels | meaning |\n|---|---|---|---|\n";

// Returns the value of a series, or -1 if it does not exist.
double value_of(const Page& page, const std::string& name,
                const std::map<std::string, std::string>& labels = {}) {
  for (const auto& [family, content] : page) {
    if (!name.starts_with(family)) continue;
    for (const auto& sample : content.samples)
      if (sample.name == name && sample.labels == labels) return sample.value;
  }
  return -1;
}

// Returns the labels of the first series. Without any series, takes them from the old document.
std::string labels_of(const std::string& name, const MetricFamily& family,
                      const std::string& old_text) {
  std::string labels;
  if (family.samples.empty()) {
    auto at = old_text.find("| `" + name + "` |");
    if (at == std::string::npos) return "?";
    at = old_text.find("| ", old_text.find("| ", at + 2) + 2) + 2;
    return old_text.substr(at, old_text.find(" |", at) - at);
  }
  for (const auto& [label, value] : family.samples[0].labels)
    if (label != "le") labels += (labels.empty() ? "" : ", ") + label;
  return labels.empty() ? "-" : labels;
}

std::string table_of(const Page& page, const std::string& old_text) {
  std::string table(table_head);
  for (const auto& [name, family] : page)
    table += "| `" + name + "` | " + family.type + " | " + labels_of(name, family, old_text) +
             " | " + family.help + " |\n";
  return table;
}

TEST(NodeMetrics, are_well_formed_and_match_the_documentation) {
  OneNode node;
  ASSERT_TRUE(node.started().ok()) << node.started().message();
  // When this object exists, the controllers are running, and therefore also the log, the store and
  // the queues.
  ASSERT_TRUE(node.until("/api/v1/namespaces/default/configmaps/kube-root-ca.crt",
                         [](const auto& response) { return response.status == 200; }))
      << node.last();
  Page page;
  ASSERT_TRUE(node.until("/metrics", [&](const http::Response& response) {
    page = read_page(response.body.view());
    return page.contains("scheduler_pending_pods") && page.contains("workqueue_depth");
  }));
  EXPECT_EQ(value_of(page, "etcd_server_has_leader"), 1);
  EXPECT_EQ(value_of(page, "etcd_server_is_leader"), 1);
  EXPECT_EQ(value_of(page, "etcd_server_leader_changes_seen_total"), 1);
  EXPECT_GT(value_of(page, "etcd_server_proposals_committed_total"), 0);
  EXPECT_GT(value_of(page, "etcd_server_proposals_applied_total"), 0);
  EXPECT_GT(value_of(page, "etcd_disk_wal_fsync_duration_seconds_count"), 0);
  EXPECT_GT(value_of(page, "shoal_raft_apply_duration_seconds_count"), 0);
  EXPECT_GT(value_of(page, "shoal_proposal_duration_seconds_count"), 0);
  EXPECT_GT(value_of(page, "etcd_mvcc_put_total"), 10);
  EXPECT_GT(value_of(page, "etcd_mvcc_db_total_size_in_bytes"), 0);
  EXPECT_GT(value_of(page, "workqueue_adds_total", {{"name", "namespace"}}), 0);
  EXPECT_EQ(value_of(page, "scheduler_pending_pods", {{"queue", "active"}}), 0);
  EXPECT_GE(value_of(page, "shoal_actors", {{"branch", "controllers"}}), 10);

  const auto text = read_file(document);
  const auto table = table_of(page, text);
  const auto at = text.find(table_head);
  ASSERT_NE(at, std::string::npos) << document << " has no table";
  EXPECT_EQ(golden::check_text(document, text.substr(0, at) + table), "");
}

}  // namespace
}  // namespace shoal::daemon
