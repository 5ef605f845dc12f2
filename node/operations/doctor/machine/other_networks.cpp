#include "node/operations/doctor/machine/examination.hpp"

#include <filesystem>
#include <sstream>

#include "node/network/kernel/machine.hpp"
#include "node/operations/doctor/rules/cni.hpp"
#include "schema/base/files.hpp"

namespace shoal::doctor {
namespace {

constexpr size_t cni_file_bytes_max = 1u << 20;

// containerd notices that a file is renamed, but not that one is created.
std::error_code set_cni_link(const std::filesystem::path& folder, bool wanted) {
  namespace fs = std::filesystem;
  const fs::path link = folder / cni_link_name, temporary = folder / ".shoal-link";
  std::error_code error, ignored;
  if (!wanted && fs::is_symlink(link, ignored)) fs::remove(link, error);
  // A plugin that chains itself into the first file may have replaced the link with a copy.
  if (!wanted || fs::exists(link, ignored) || !fs::exists(folder / cni_own_name, ignored))
    return error;
  fs::remove(temporary, ignored);
  fs::create_symlink(cni_own_name, temporary, error);
  if (!error) fs::rename(temporary, link, error);
  return error;
}

}  // namespace

Result<std::vector<UsedNetwork>> read_used_networks(std::span<const network::Card> cards,
                                                    const std::string& resolv_conf) {
  SHOAL_ASSIGN(const auto routes, network::list_foreign_routes());
  std::vector<uint32_t> name_servers;
  std::istringstream words(read_file(resolv_conf));
  for (std::string previous, word; words >> word; previous = word)
    if (const auto ip = parse_ipv4(word); ip && previous == "nameserver")
      name_servers.push_back(*ip);
  return used_networks(cards, routes, name_servers);
}

Findings check_cni(const std::string& folder, const std::string& pod_range, bool repair) {
  std::map<std::string, std::string> files;
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error))
    if (!at->is_directory(ignored))
      files[at->path().filename()] =
          at->is_regular_file(ignored) ? read_file(at->path(), cni_file_bytes_max) : "";
  const CniPlan plan = plan_cni(folder, files, pod_range);
  if (const auto failure = repair ? set_cni_link(folder, plan.link) : std::error_code())
    return {{"cni", Finding::Level::error,
             "shoald cannot change " + folder + "/" + cni_link_name + ": " + failure.message(),
             "make the folder writable"}};
  return plan.findings;
}

}  // namespace shoal::doctor
