#include "actors/controllers/deployment/template_hash.hpp"

#include "actors/controllers/framework/name_hash.hpp"
#include "schema/codec/capnp/message.hpp"

namespace shoal::controllers {
namespace {

core::PodTemplateSpec unlabelled(const core::PodTemplateSpec& pods) {
  core::PodTemplateSpec copy = pods;
  copy.metadata.labels.erase(template_hash_label);
  return copy;
}

}  // namespace

std::string template_hash(const core::PodTemplateSpec& pods, int32_t collisions) {
  auto plain = unlabelled(pods);
  Bytes message = schema::encode_message(core::PodTemplateSpec::descriptor(), &plain);
  return name_hash(message.view(), collisions);
}

bool same_template(const core::PodTemplateSpec& a, const core::PodTemplateSpec& b) {
  if (!(a.spec == b.spec)) return false;
  return unlabelled(a) == unlabelled(b);
}

}  // namespace shoal::controllers
