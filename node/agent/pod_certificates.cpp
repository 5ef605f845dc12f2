// The part of PodActor that requests certificates for the pod's volumes, one step at a time.

#include "node/agent/node_writes.hpp"
#include "node/agent/pod_actor.hpp"
#include "schema/kinds/certificates/certificates.hpp"

namespace shoal::agent {
namespace {

constexpr Duration certificate_step_retry = 5s;

objects::Operation deletion_of(const certificates::PodCertificateRequest& request) {
  objects::Operation remove;
  remove.verb = objects::Operation::Verb::remove;
  remove.kind = &objects::View::kind_of<certificates::PodCertificateRequest>();
  remove.namespace_ = request.metadata.namespace_;
  remove.name = request.metadata.name;
  remove.uid = request.metadata.uid;
  return remove;
}

}  // namespace

void PodActor::renew_certificates(const core::Pod& pod, const objects::View& view) {
  using Step = PodCertificate::Step;
  const WallTime now = context().wall();
  if (certificate_step_running_ || !setup().generating_keys) return;
  for (const auto& [name, source] : certificate_sources(pod)) {
    PodCertificate& certificate = certificates_[name];
    const auto request = view.get<certificates::PodCertificateRequest>(name_->namespace_, name);
    switch (certificate.advance(request.value.get(), now)) {
      case Step::generate_key:
        return generate_key(name, source->keyType);
      case Step::create_request:
        return write_request(
            view, plan_certificate_request(view, pod, name, *source, certificate.pending_key()));
      case Step::delete_request:
        return write_request(view, deletion_of(*request));
      case Step::write_files:
        volumes_stale_ = true;
        [[fallthrough]];
      case Step::wait:
        requeue_in(certificate.delay(now));
    }
    if (!certificate.refusal().empty()) record_problem("FailedCertificate", certificate.refusal());
  }
}

Result<Credentials> PodActor::credentials(const core::Pod& pod,
                                          const core::PodCertificateProjection& wanted) {
  for (const auto& [name, source] : certificate_sources(pod))
    if (source == &wanted) return certificates_[name].credentials();
  return Status(Code::invalid,
                "a pod can have at most " + std::to_string(pod_certificates_max) + " certificates");
}

void PodActor::generate_key(const std::string& name, const std::string& type) {
  certificate_step_running_ = true;
  auto generated = [this, name](const Result<PodKey>& key) {
    if (key.ok()) certificates_[name].set_key(*key);
    end_certificate_step(key.status());
  };
  setup().generating_keys->post(
      [type, done = here<Result<PodKey>>(generated, "key")] { done(generate_pod_key(type)); });
}

void PodActor::write_request(const objects::View& view,
                             const Result<objects::Operation>& operation) {
  certificate_step_running_ = true;
  if (!operation.ok()) return end_certificate_step(operation.status());
  auto transaction = plan_as_node(setup(), parts_->table->adopted().value_or(NodeEpoch{}), view,
                                  *operation, context().wall(), context().random().next());
  if (!transaction.ok() || !*transaction) return end_certificate_step(transaction.status());
  auto written = [this](const Result<store::Outcome>& outcome) {
    end_certificate_step(outcome.ok() && !outcome->committed() ? store::to_status(*outcome)
                                                               : outcome.status());
  };
  setup().propose(std::move(**transaction), reply_here<store::Outcome>(write_timeout, written));
}

void PodActor::end_certificate_step(const Status& status) {
  if (!status.ok()) record_problem("FailedCertificate", status.message());
  auto resume = [this] {
    certificate_step_running_ = false;
    reconcile();
  };
  (void)context().later(status.ok() ? Duration::zero() : certificate_step_retry, resume,
                        "certificate");
}

}  // namespace shoal::agent
