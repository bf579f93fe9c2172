//! Every background job of the node says how up to date the node must be for it.

use std::collections::BTreeSet;

use super::{code_without_comments, is_in_part, repository_root, source_files};

const CAUGHT_UP: &str = "up_to_date(Need::CaughtUp)";

/// These three also pause while the time is in doubt, as the test in `needs.rs` shows.
const MAJORITY_FACTS: &str = "up_to_date(Need::MajorityFacts)";
const ALL_FACTS: &str = "up_to_date(Need::AllFacts)";
const TRUSTED_TIME: &str = ".expiry_time()";

/// The jobs that send or delete, each with a file in `src/node/` and the check in it.
#[rustfmt::skip]
const GATED: &[(&str, &str, &str)] = &[
    ("access", "features/team/access_job.rs", ALL_FACTS),
    ("account reminders", "features/status/jobs/reminders.rs", CAUGHT_UP),
    ("alarm messages", "features/status/jobs/owners.rs", CAUGHT_UP),
    ("alerts", "features/paging/alerts/job.rs", CAUGHT_UP),
    ("crash notice", "features/status/jobs/owners.rs", CAUGHT_UP),
    ("files", "features/files/job.rs", ALL_FACTS),
    ("heartbeats", "features/paging/heartbeats.rs", CAUGHT_UP),
    ("housekeeping", "jobs/housekeeping.rs", TRUSTED_TIME),
    ("moved shifts", "features/paging/on_call/jobs/moved_shifts.rs", CAUGHT_UP),
    ("notifications", "features/notifications/job/sending.rs", CAUGHT_UP),
    ("on call", "features/paging/on_call/jobs/mod.rs", CAUGHT_UP),
    ("outgoing webhooks", "features/apps/outgoing_webhooks/worker.rs", CAUGHT_UP),
    ("paging", "features/paging/ringing/mod.rs", CAUGHT_UP),
    ("reminders", "features/notifications/job/reminding.rs", CAUGHT_UP),
    ("restore record", "jobs/restore_record.rs", "up_to_date(Need::ReachableFacts)"),
    ("retention", "features/retention/expiry.rs", MAJORITY_FACTS),
    ("retention", "features/retention/limits.rs", TRUSTED_TIME),
    ("spent hashes", "shared/account_changes/stored_facts.rs", ALL_FACTS),
    ("standing", "features/people/standing.rs", CAUGHT_UP),
    ("standing", "features/people/stricter_outcomes.rs", TRUSTED_TIME),
    ("unused rooms", "features/rooms/unused_rooms.rs", CAUGHT_UP),
];

/// How many tasks `start.rs` spawns without a name. They serve sockets, publish, catch up, or start the jobs above.
const UNNAMED_TASKS: usize = 11;

/// These only watch, or update the connected clients. `erasing` carries out deletions that nobody can take back.
const UNGATED: &[&str] = &[
    "account alarms",
    "app rates",
    "disk probes",
    "disk usage",
    "erasing",
    "external members",
    "fitness",
    "health",
    "health of other nodes",
    "mail check",
    "quiet hours",
    "read markers",
    "room changes",
];

#[test]
fn every_job_that_sends_or_deletes_checks_that_the_node_is_up_to_date() {
    let mut started = BTreeSet::new();
    for file in source_files().iter().filter(|it| is_in_part(it, "node")) {
        let code = code_without_comments(file);
        if file.ends_with("supervision.rs") {
            continue;
        }
        for call in ["start_job(", "keep_running("]
            .iter()
            .flat_map(|it| code.split(it).skip(1))
        {
            let name = call.split(';').next().unwrap().split('"').nth(1);
            started.insert(name.expect("a job's name is a literal").to_owned());
        }
    }
    let listed = GATED.iter().map(|(job, ..)| job).chain(UNGATED);
    assert_eq!(
        started,
        listed.map(ToString::to_string).collect(),
        "list each job in this file"
    );
    for (job, file, check) in GATED {
        assert!(code_of(file).contains(check), "{job} lacks {check}");
    }
}

#[test]
fn no_job_starts_past_the_list() {
    let spawned = code_of("start.rs").matches("spawn_boxed(").count();
    assert_eq!(spawned, UNNAMED_TASKS, "start a job with `start_job`");
}

fn code_of(file: &str) -> String {
    code_without_comments(&repository_root().join("src/node").join(file))
}
