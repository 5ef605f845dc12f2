#pragma once
// PullRecords decides which pods may use an image without asking its registry; see
// docs/internals/images.md. Pure.

#include <map>

#include "node/runtime/cri/messages/responses.hpp"
#include "schema/codec/oci/name.hpp"

namespace shoal::runtime::cri {

// Hashes that prove the right to an image: one for each login, and one for their namespace.
using Proofs = std::vector<std::string>;

// An anonymous login proves nothing. `namespace_uid` is empty if it is not known.
Proofs proofs_of(const RegistryLogin& login, const std::string& namespace_uid);

class PullRecords {
 public:
  // The pulls of any pod can fill these lists. That only causes further pulls and checks.
  static constexpr size_t proofs_of_image_max = 128, unfinished_max = 1024, registries_max = 1024;

  // Pulls that were in progress count as abandoned, and can deliver an image until `deadline`. If
  // the text is damaged, no image that is present by then counts as preloaded.
  static PullRecords parse(std::string_view text, MonoTime deadline);
  std::string print() const;

  bool is_public(const StoredImage& image) const;
  // Returns the proofs of the first login of the request that gives access to a private image.
  std::optional<Proofs> find_access(const StoredImage& image, const ImageRequest& request,
                                    const std::string& namespace_uid) const;

  bool allows(const StoredImage& image, const Proofs& proofs) const;
  bool has_owner(const std::string& id) const;  // whether any login gives access to the image

  // Whether containerd may have content that was downloaded with a login.
  bool has_used_logins() const { return labels_unreliable_ || !login_registries().empty(); }
  std::set<std::string> login_registries() const;  // includes those of running pulls
  // Whether containerd's labels name all private sources of the blobs that this pull has used.
  bool labels_are_reliable(const oci::Name& name, const Proofs& proofs) const;

  // Records the start of a pull. Call settle() first, so that the pull does not affect preloaded
  // images. An anonymous pull has no proofs. Any other pull needs the image's full name.
  uint64_t begin_pull(const std::string& name, const Proofs& proofs);
  // The pull can still deliver an image until `deadline`.
  void abandon_pull(uint64_t pull, MonoTime deadline);
  void end_pull(uint64_t pull);
  std::set<std::string> unfinished_names() const;  // of running and of abandoned pulls
  // Forgets the registry of a pull that has downloaded nothing. Call it before abandon_pull() or
  // end_pull().
  void forget_login(uint64_t pull);
  // Without proofs, the image becomes public. The proofs that were added first are dropped first.
  void grant(const std::string& id, const Proofs& proofs);

  // Gives each present image a record, and removes those of other images. Then forgets the pulls
  // whose deadline had passed when the list was requested.
  void settle(const std::vector<StoredImage>& present, MonoTime listed);

 private:
  struct Record {
    bool is_public = false;
    Proofs proofs = {};
  };
  struct Unfinished {
    std::string name;  // empty: it may deliver any image
    Proofs proofs;
    MonoTime deadline = MonoTime::max();
  };

  static std::string login_registry(const Unfinished& pull);  // empty if there is none

  std::map<std::string, Record> images_;  // by id
  std::map<uint64_t, Unfinished> unfinished_;
  uint64_t last_pull_ = 0;
  std::set<std::string> registries_;
  bool labels_unreliable_ = false;  // `registries_` may lack some
};

}  // namespace shoal::runtime::cri
