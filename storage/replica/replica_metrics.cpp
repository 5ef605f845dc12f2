#include "storage/replica/replica_metrics.hpp"

namespace shoal::replica {

RaftMetrics::RaftMetrics(metrics::Registry& r)
    : leader_changes(r.counter("etcd_server_leader_changes_seen_total",
                               "Leader changes that this node has seen")),
      committed(r.gauge("etcd_server_proposals_committed_total",
                        "Index of the newest log entry that this node knows to be committed")),
      reads_failed(r.counter("etcd_server_read_indexes_failed_total",
                             "Linearizable reads whose index could not be confirmed")),
      reads_waiting(r.gauge("shoal_raft_reads_waiting",
                            "Linearizable reads that wait for their index to be confirmed")),
      submits_waiting(r.gauge("shoal_raft_submits_waiting",
                              "Transactions that the leader holds for its next log entries")),
      submit_bytes_waiting(
          r.gauge("shoal_raft_submit_bytes_waiting",
                  "Size of the transactions that wait for the leader's next log entry")),
      submits_dropped(r.counter("shoal_raft_submits_dropped_total",
                                "Transactions dropped because this node lost the leadership; their "
                                "proposers resend them")),
      entry_transactions(r.histogram("shoal_raft_entry_transactions",
                                     "Transactions that the leader put into one log entry",
                                     metrics::batch_sizes)),
      saves_under_way(r.gauge("shoal_raft_saves_under_way",
                              "Writes given to the log's disk and not yet durable")),
      save_seconds(r.histogram("shoal_raft_save_duration_seconds",
                               "Time from submitting a write to the log until it is durable",
                               metrics::disk_seconds)),
      apply_seconds(r.histogram("shoal_raft_apply_duration_seconds",
                                "Time from submitting committed entries until they are applied",
                                metrics::disk_seconds)),
      slow_applies(r.counter("etcd_server_slow_apply_total",
                             "Batches of committed entries that took 100 ms or longer to apply")) {}

void RaftMetrics::applied(Duration took) {
  apply_seconds.observe(took);
  if (took >= slow_apply) slow_applies.add();
}

ProposerMetrics::ProposerMetrics(metrics::Registry& r)
    : pending(
          r.gauge("etcd_server_proposals_pending", "Writes of this node that have no outcome yet")),
      failed(r.counter("etcd_server_proposals_failed_total",
                       "Writes of this node that were rejected or timed out")),
      repeated(r.counter("shoal_proposals_repeated_total",
                         "Writes sent to the leader again because no outcome arrived")),
      seconds(r.histogram("shoal_proposal_duration_seconds",
                          "Time from the proposal of a write to its outcome on this node (sampled)",
                          metrics::disk_seconds)) {}

}  // namespace shoal::replica
