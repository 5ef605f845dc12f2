// The metrics of backups, and the request for the recovery key.

#include <cmath>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/cluster/backup/rules/report.hpp"
#include "node/operations/backup/backups.hpp"
#include "node/operations/backup/job/recovery_key.hpp"
#include "node/operations/backup/stored_objects.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"

namespace shoal::backup {
namespace {

class RecoveryKeyApi final : public api::Extensions {
 public:
  RecoveryKeyApi(std::shared_ptr<api::Extensions> others, const objects::LocalReplica& replica,
                 std::function<DataKeys()> data_keys)
      : others_(std::move(others)), replica_(replica), data_keys_(std::move(data_keys)) {}

  bool serve(const api::Call& call, const std::shared_ptr<http::Exchange>& exchange) override {
    if (call.target.path != recovery_key_path) return others_->serve(call, exchange);

    const auto key = key_for(call);
    api::Answer answer;
    if (key.ok()) {
      answer.content_type = "application/x-pem-file";
      answer.body = key->to_pem();
    } else {
      answer = api::status_answer(key.status(), {});
    }
    api::respond(*exchange, std::move(answer));
    return true;
  }

  void add_to_document(const api::Call& call, api::Answer& answer) const override {
    others_->add_to_document(call, answer);
  }

 private:
  Result<tls::PrivateKey> key_for(const api::Call& call) const {
    const objects::View view = replica_.view();
    SHOAL_TRY(api::check_administrator(view, call.caller));
    if (call.method != "POST") return api::method_not_allowed();

    const StoredObjects stored(view);
    if (!stored.key) return Status(Code::not_found, "the cluster has no recovery key yet");
    return private_half(stored.key->data, data_keys_());
  }

  const std::shared_ptr<api::Extensions> others_;
  const objects::LocalReplica& replica_;
  const std::function<DataKeys()> data_keys_;
};

// Returns seconds, or infinity without a backup.
double age_of(const std::optional<Backup>& backup, int64_t now_s) {
  return backup ? double(std::max<int64_t>(now_s - backup->taken_s, 0)) : INFINITY;
}

// Only for metrics. Nothing may be deleted by these defaults.
Settings settings_or_defaults(const StoredObjects& stored) {
  const auto settings = parse_settings(stored.settings_entries());
  return settings.ok() ? *settings : Settings();
}

}  // namespace

std::shared_ptr<api::Extensions> with_recovery_key(std::shared_ptr<api::Extensions> others,
                                                   const objects::LocalReplica& replica,
                                                   std::function<DataKeys()> data_keys) {
  return std::make_shared<RecoveryKeyApi>(std::move(others), replica, std::move(data_keys));
}

void measure_backups(metrics::Registry& metrics, const objects::LocalReplica& replica,
                     const Clock& clock) {
  const auto stored = [&replica] { return StoredObjects(replica.view()); };

  metrics.gauge_read("shoal_backup_age_seconds",
                     "Age of the newest backup that has passed a test restore; +Inf: none",
                     [=, &clock] {
                       const int64_t now_s = unix_seconds(clock.wall());
                       const Reports reports = parse_reports(stored().status_entries());
                       return age_of(newest_good(reports, now_s), now_s);
                     });

  metrics.gauge_read(
      "shoal_backup_s3_age_seconds",
      "Age of the newest good backup in the bucket; +Inf: none; NaN: no bucket is set",
      [=, &clock]() -> double {
        const StoredObjects objects = stored();
        const auto bucket = settings_or_defaults(objects).bucket;
        if (!bucket) return NAN;
        const int64_t now_s = unix_seconds(clock.wall());
        const Reports reports = parse_reports(objects.status_entries());
        return age_of(newest_upload(reports, *bucket, now_s), now_s);
      });

  metrics.gauge_read("shoal_backup_interval_seconds",
                     "Time between two backups of one node; 0: scheduled backups are off",
                     [=] { return double(settings_or_defaults(stored()).interval_s); });

  metrics.gauge_read("shoal_backup_key_unsaved",
                     "1 if no administrator has fetched the recovery key of the backups", [=] {
                       const auto key = stored().key;
                       return double(key && key_is_unsaved(key->data));
                     });
}

}  // namespace shoal::backup
