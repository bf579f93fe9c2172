//! Deliberate bugs that can be switched on in the in-memory engine, to prove that the engine tests detect them.

/// A rule for engines that the in-memory engine breaks on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Nodes do not fetch missed events from the others' stores.
    ForgetsCatchUp,
    /// The engine puts events into another log with new sequence numbers, instead of delivering them unchanged.
    Renumbers,
    /// A node passes on only the events that it created, not those that it received from other nodes.
    ForwardsOwnOnly,
    /// The engine reports that a node has stored an event as soon as the node has received the event.
    ConfirmsBeforeCommit,
    /// The engine never reports that another node has stored an event.
    NeverConfirms,
    /// A node that can reach no other node delays its acknowledgements until another node appears.
    WaitsForever,
    /// Nodes do not learn which users joined and left.
    ForgetsPresence,
    /// The engine reports lost nodes as reachable, so their users stay in the rooms.
    KeepsGoneNodes,
    /// When a node stops, the engine reports at once that its users have left, although they may move to another node.
    AnnouncesStops,
    ForgetsTyping,
    ForgetsSoftState,
    /// Unreachable nodes are reported as up.
    AllAreUp,
    /// Unreachable nodes cause no alarm.
    NoAlarms,
    ForgetsFigures,
    /// Events overtake older facts, although the facts should arrive first. Facts are decisions about people.
    DeliversFactsLast,
    /// A stopped node stays in the engine's list.
    NeverLeaves,
}

impl Fault {
    pub const ALL: [Fault; 16] = [
        Fault::ForgetsCatchUp,
        Fault::Renumbers,
        Fault::ForwardsOwnOnly,
        Fault::ConfirmsBeforeCommit,
        Fault::NeverConfirms,
        Fault::WaitsForever,
        Fault::ForgetsPresence,
        Fault::KeepsGoneNodes,
        Fault::AnnouncesStops,
        Fault::ForgetsTyping,
        Fault::ForgetsSoftState,
        Fault::AllAreUp,
        Fault::NoAlarms,
        Fault::ForgetsFigures,
        Fault::DeliversFactsLast,
        Fault::NeverLeaves,
    ];
}
