#pragma once
// Index finds the nodes of a CodeGeneratorRequest by id, together with their comments, packages and
// annotation names.

#include <capnp/schema.capnp.h>

#include <map>
#include <string>

#include "schema/compiler/annotations.hpp"
#include "schema/compiler/model.hpp"

namespace shoal::schema::compiler {

struct PackageModel {
  std::string namespace_, group, version, openapi;
};

struct Index {
  std::map<uint64_t, capnp::schema::Node::Reader> nodes;
  std::map<uint64_t, capnp::schema::Node::SourceInfo::Reader> sources;
  std::map<uint64_t, PackageModel> packages;  // by the id of the file
  AnnotationNames names;

  Annotations annotations(uint64_t node) const { return {nodes.at(node).getAnnotations(), names}; }
  // Return comments as one line; empty if there is none.
  std::string doc(uint64_t node) const;
  std::string member_doc(uint64_t node, uint32_t member) const;
  // Returns the path of the file that contains a node.
  std::string file_of(uint64_t node) const;
  // For example core::Container.
  std::string qualified(uint64_t node) const;
};

Index index_of(capnp::schema::CodeGeneratorRequest::Reader request);

// Returns a node's name without the name of its file.
std::string short_name(capnp::schema::Node::Reader node);

// Sorts structs so that each comes after those that it contains. A struct can contain itself only
// in a Boxed or a list.
std::vector<StructModel> in_dependency_order(std::vector<StructModel> declared);

}  // namespace shoal::schema::compiler
