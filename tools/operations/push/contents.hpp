#pragma once
// Finds the images in an archive of `docker save` or in an OCI layout, and checks all their
// digests. Pure. Errors are Code::invalid, and do not name the file.

#include <set>

#include "schema/codec/oci/name.hpp"
#include "tools/operations/push/archive_file.hpp"

namespace shoal::push {

struct Image {
  oci::Name name;  // with a tag
  oci::Blob root;  // the manifest or the index
  std::set<oci::Blob> blobs;
  std::set<std::string> architectures;
  std::set<int> tcp_ports;  // the ports that the image exposes

  // NAME:TAG@DIGEST, which refers to this version also after the tag has moved.
  std::string pinned_name() const { return name.text() + "@" + root.digest; }
};

struct Contents {
  std::vector<Image> images;  // at least one; one for each name
  // The source of each blob, by digest: its text, or else its position in the archive.
  std::map<std::string, std::string> texts;
  std::map<std::string, size_t> positions;
};

// An image without a name gets the repository `unnamed`.
Result<Contents> contents_of(const ArchiveMembers& members, const std::string& unnamed);

// Returns the repository that a file's name suggests: app for ./build/App.tar.gz. May be empty.
std::string repository_for_file(const std::string& path);

// Replaces all names of the archive's image with this one. Fails if the archive has several
// different images.
Status rename_image(Contents& contents, const oci::Name& name);

}  // namespace shoal::push
