//! Every background job of the node says how up to date the node must be for it.

use std::collections::BTreeSet;

use super::{code_without_comments, is_in_part, repository_root, source_files};

/// The jobs that send or delete, each with the file in `src/node/` that checks its `Need`.
#[rustfmt::skip]
const GATED: &[(&str, &str, &str)] = &[
    ("account reminders", "jobs/health/reminders.rs", "CaughtUp"),
    ("alarm messages", "jobs/health/owners.rs", "CaughtUp"),
    ("crash notice", "jobs/health/owners.rs", "CaughtUp"),
    ("files", "jobs/files.rs", "AllFacts"),
    ("notifications", "jobs/notifying/sending.rs", "CaughtUp"),
    ("outgoing webhooks", "jobs/forwarding/worker.rs", "CaughtUp"),
    ("paging", "jobs/notifying/paging/mod.rs", "CaughtUp"),
    ("reminders", "jobs/notifying/reminding.rs", "CaughtUp"),
    ("retention", "jobs/retention.rs", "MajorityFacts"),
    ("spent hashes", "shared/account_changes/stored_facts.rs", "AllFacts"),
    ("standing", "jobs/standing.rs", "CaughtUp"),
    ("unused rooms", "jobs/unused_rooms.rs", "CaughtUp"),
];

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
    "health of older nodes",
    "housekeeping",
    "mail check",
    "quiet hours",
    "room changes",
];

#[test]
fn every_job_that_sends_or_deletes_checks_that_the_node_is_up_to_date() {
    let mut started = BTreeSet::new();
    for file in source_files().iter().filter(|it| is_in_part(it, "node")) {
        let code = code_without_comments(file);
        for call in ["start_job(", "keep_running("]
            .iter()
            .flat_map(|it| code.split(it).skip(1))
        {
            let arguments = call.split(')').next().unwrap();
            started.extend(arguments.split('"').nth(1).map(str::to_owned));
        }
    }
    let listed = GATED.iter().map(|(job, ..)| job).chain(UNGATED);
    assert_eq!(
        started,
        listed.map(ToString::to_string).collect(),
        "list each job in this file"
    );
    for (job, file, need) in GATED {
        let code = code_without_comments(&repository_root().join("src/node").join(file));
        assert!(
            code.contains(&format!("up_to_date(Need::{need})")),
            "{job} does not check {need}"
        );
    }
}
