#include "node/agent/pod/pod_certificates.hpp"

#include "actors/runtime/services/skewed_clock.hpp"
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

bool PodCertificates::renew(const core::Pod& pod, const objects::View& view) {
  using Step = PodCertificate::Step;
  const WallTime now = true_clock_of(pod_.context.clock()).wall();
  if (step_running_ || !pod_.setup().generating_keys) return false;
  bool write_files = false;
  for (const auto& [name, source] : certificate_sources(pod)) {
    PodCertificate& certificate = certificates_[name];
    const auto request = view.get<certificates::PodCertificateRequest>(pod_.name.namespace_, name);
    switch (certificate.advance(request.value.get(), now)) {
      case Step::generate_key:
        generate_key(name, source->keyType);
        return write_files;
      case Step::create_request:
        write_request(
            view, plan_certificate_request(view, pod, name, *source, certificate.pending_key()));
        return write_files;
      case Step::delete_request:
        write_request(view, deletion_of(*request));
        return write_files;
      case Step::write_files:
        write_files = true;
        [[fallthrough]];
      case Step::wait:
        pod_.requeue_in(certificate.delay(now));
    }
    if (!certificate.refusal().empty())
      pod_.events.record_problem("FailedCertificate", certificate.refusal());
  }
  return write_files;
}

Result<Credentials> PodCertificates::credentials(const core::Pod& pod,
                                                 const core::PodCertificateProjection& wanted) {
  for (const auto& [name, source] : certificate_sources(pod))
    if (source == &wanted) return certificates_[name].credentials();
  return Status(Code::invalid,
                "a pod can have at most " + std::to_string(pod_certificates_max) + " certificates");
}

void PodCertificates::generate_key(const std::string& name, const std::string& type) {
  step_running_ = true;
  auto generated = [this, name](const Result<PodKey>& key) {
    if (key.ok()) certificates_[name].set_key(*key);
    end_step(key.status());
  };
  pod_.setup().generating_keys->post(
      [type, done = pod_.in_actor<Result<PodKey>>(generated, "key")] {
        done(generate_pod_key(type));
      });
}

void PodCertificates::write_request(const objects::View& view,
                                    const Result<objects::Operation>& operation) {
  step_running_ = true;
  if (!operation.ok()) return end_step(operation.status());
  auto write =
      pod_.setup().writer.plan(pod_.setup().node, pod_.node.table->adopted().value_or(NodeEpoch{}),
                               view, *operation, pod_.context.wall(), pod_.context.random().seed());
  if (!write.ok() || !*write) return end_step(write.status());
  auto written = [this](const Result<store::Outcome>& outcome) {
    end_step(outcome.ok() && !outcome->committed() ? store::to_status(*outcome) : outcome.status());
  };
  pod_.setup().writer(std::move(**write),
                      reply_here<store::Outcome>(pod_.context, write_timeout, written));
}

void PodCertificates::end_step(const Status& status) {
  if (!status.ok()) pod_.events.record_problem("FailedCertificate", status.message());
  auto resume = [this] {
    step_running_ = false;
    pod_.reconcile();
  };
  (void)pod_.context.later(status.ok() ? Duration::zero() : certificate_step_retry, resume,
                           "certificate");
}

}  // namespace shoal::agent
