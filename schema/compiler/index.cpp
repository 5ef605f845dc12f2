#include "schema/compiler/index.hpp"

#include <set>

#include "schema/api.capnp.h"

namespace shoal::schema::compiler {
namespace {

std::string one_line(std::string_view comment) {
  std::string out;
  for (char c : comment) out += c == '\n' ? ' ' : c;
  while (!out.empty() && out.back() == ' ') out.pop_back();
  return out;
}

class DependencySorter {
 public:
  explicit DependencySorter(std::vector<StructModel> declared) : declared_(std::move(declared)) {
    for (size_t i = 0; i < declared_.size(); ++i) place_[declared_[i].id] = i;
  }
  std::vector<StructModel> run() {
    for (size_t i = 0; i < declared_.size(); ++i) visit(i);
    std::vector<StructModel> out;
    for (size_t i : order_) out.push_back(std::move(declared_[i]));
    return out;
  }

 private:
  void visit(size_t i) {
    if (!seen_.insert(i).second) return;
    for (const FieldModel& field : declared_[i].fields) {
      const auto at = field.type == Type::structure ? place_.find(field.structure) : place_.end();
      if (at != place_.end()) visit(at->second);
    }
    order_.push_back(i);
  }
  std::vector<StructModel> declared_;
  std::map<uint64_t, size_t> place_;
  std::set<size_t> seen_;
  std::vector<size_t> order_;
};

}  // namespace

std::string Index::doc(uint64_t node) const {
  auto at = sources.find(node);
  return at == sources.end() ? "" : one_line(at->second.getDocComment().cStr());
}

std::string Index::member_doc(uint64_t node, uint32_t member) const {
  auto at = sources.find(node);
  if (at == sources.end() || member >= at->second.getMembers().size()) return "";
  return one_line(at->second.getMembers()[member].getDocComment().cStr());
}

std::string Index::file_of(uint64_t node) const {
  uint64_t id = node;
  while (!nodes.at(id).isFile()) id = nodes.at(id).getScopeId();
  return nodes.at(id).getDisplayName().cStr();
}

std::string Index::qualified(uint64_t node) const {
  auto package = packages.find(nodes.at(node).getScopeId());
  std::string namespace_ = package == packages.end() ? "" : package->second.namespace_ + "::";
  return namespace_ + short_name(nodes.at(node));
}

Index index_of(capnp::schema::CodeGeneratorRequest::Reader request) {
  Index index;
  for (auto node : request.getNodes()) {
    index.nodes[node.getId()] = node;
    if (node.isAnnotation()) index.names[node.getId()] = short_name(node);
  }
  for (auto info : request.getSourceInfo()) index.sources[info.getId()] = info;
  // This needs a second pass, because packages are found by the names of annotations.
  for (auto node : request.getNodes()) {
    const Annotations annotations = index.annotations(node.getId());
    if (!node.isFile() || !annotations.has("package")) continue;
    auto package = annotations.structure<annotation::Package>("package");
    index.packages[node.getId()] = {package.getNamespace().cStr(), package.getGroup().cStr(),
                                    package.getVersion().cStr(), package.getOpenapi().cStr()};
  }
  return index;
}

std::string short_name(capnp::schema::Node::Reader node) {
  return std::string(node.getDisplayName().cStr()).substr(node.getDisplayNamePrefixLength());
}

std::vector<StructModel> in_dependency_order(std::vector<StructModel> declared) {
  return DependencySorter(std::move(declared)).run();
}

}  // namespace shoal::schema::compiler
