#pragma once
// ImageListing reads the images of the runtime. CRI lists all of them in one message of limited
// size, and tenants choose their names and their users. Each call therefore also removes the images
// and names that make that message too large; see docs/internals/images.md. Its tasks run on the
// client's loop.

#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/messages/unused_images.hpp"

namespace shoal::runtime::cri {

class Images;

class ImageListing {
 public:
  ImageListing(Images& images, Client& client) : images_(images), client_(client) {}

  // Returns not_found if the runtime lacks the image, and invalid if the image is oversized.
  Task<Result<StoredImage>> one(std::string name);
  // The result may include images and names that this call has removed.
  Task<Result<std::vector<StoredImage>>> all();

 private:
  Task<Result<std::vector<StoredImage>>> without_oversized();
  Task<Result<std::vector<StoredImage>>> one_by_one();
  Task<> remove_names(std::vector<std::string> names);

  Images& images_;
  Client& client_;
  KeptNames kept_;  // of the images of the last list
};

}  // namespace shoal::runtime::cri
