//! The words in which the terminal client and the scripts describe a server that is not fit.

use chat_protocol::health::{AlarmKind, Fitness};

/// Returns what users should know while their client stays with a server of this fitness: from the longest
/// wording to the shortest.
pub fn fitness_notice(fitness: Fitness) -> Option<[&'static str; 3]> {
    match fitness {
        Fitness::Fit => None,
        _ if fitness.stores() => Some([
            "This server is cut off from the others. Some people may not see new messages yet.",
            "Server cut off. Some people may not see new messages yet.",
            "Some may not see messages",
        ]),
        _ => Some([
            "This server cannot save messages right now. New messages wait until it can.",
            "Messages cannot be saved right now, and wait.",
            "Cannot save messages",
        ]),
    }
}

/// Returns the state to show in place of `up` for a running node with these alarms.
pub fn unfit_state(alarms: &[AlarmKind]) -> Option<&'static str> {
    let states = [
        (AlarmKind::CannotStore, "cannot store"),
        (AlarmKind::StoreStalled, "disk stalled"),
        (AlarmKind::Isolated, "cut off"),
    ];
    let worst = states.into_iter().find(|(kind, _)| alarms.contains(kind));
    worst.map(|(_, state)| state)
}
