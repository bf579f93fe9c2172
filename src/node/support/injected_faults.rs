//! Faults that the simulations of a cluster (`src/node/cluster/simulation/`) and of alerts
//! (`src/node/features/paging/alerts/simulation/`) inject on purpose, to check that they detect them. Only tests can
//! inject a fault. In all other builds, the compiler removes all code for these faults.

/// A fault that tests can inject. Each one breaks a rule of the store, of the replication between nodes, or of paging.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InjectedFault {
    /// Acknowledges a peer's events on arrival, before they are stored.
    AcksBeforeCommit,
    /// Counts an event as stored on a peer when it is sent, not when the peer has acknowledged it.
    CountsUnackedCopies,
    /// If a client has sent the same message to two nodes, keeps the later copy, not the earlier one.
    MergesByMaximum,
    /// Drops an edit or a deletion that arrives before the message that it changes.
    DropsEarlyUpdates,
    /// Of several edits of a message, applies the one that arrives last, not the one with the latest timestamp.
    LastArrivalWins,
    /// Lets a later edit override a deletion.
    DeletesAreNotFinal,
    /// Does not advance the clock when another node's event has a later timestamp.
    ClockIgnoresPeers,
    /// Ignores the field `after` of a client's request, which requires the new event to get a later timestamp than the
    /// given one.
    IgnoresAfter,
    /// Keeps the log's `origin` id after the log file was copied or restored from a backup, so that two different
    /// events can get the same origin and sequence number.
    KeepsItsOrigin,
    /// Stores an event although an earlier one of the same log is missing.
    StoresAcrossGaps,
    /// If a client has missed more events than fit into one response, wrongly tells the client that the first response
    /// contains all of them.
    SinceRunsAhead,
    /// Never pulls missing events from a peer; events arrive only by push.
    NeverPulls,
    /// After a restart, does not recognize the newest messages when they arrive again, and so stores them twice.
    ForgetsNewIdentities,
    /// Does not tell clients when a message moves in a room's history. A message moves when an earlier copy of it
    /// arrives from another node.
    HidesMoves,
    /// Of two conflicting decisions about a user that were made during a network partition, applies the later one, not
    /// the stricter one.
    LaterDecisionWins,
    /// Applies the decisions that a demoted administrator makes on a node that has not yet learned of the demotion.
    KeepsLostRanks,
    /// Forgets how somebody has come in, once their invitation turns out void.
    ForgetsVoidEntries,
    /// Lets the invitations that a closing has revoked work again when the chat is opened.
    RevivesInvitations,
    /// Applies another node's decisions about people without storing them on the disk.
    TakesUnstoredFacts,
    /// Deletes by age without the facts of a majority.
    DeletesAlone,
    /// Deletes by age while the time is in doubt.
    TrustsAnyTime,
    /// Goes on with its jobs after a pause of the process, as if it had missed nothing.
    OverlooksPauses,
    /// Counts as up to date with the events and facts alone.
    OverlooksSoftRows,
    /// Does not store a recovery, so it is lost at a node that lacks the trigger.
    ForgetsUnknownEnds,
    /// Lets a recovery end an alert that was reported after it.
    EndsLaterFirings,
    /// Ends only the listed alerts when nothing fires in their group.
    IgnoresGroupEnds,
    /// Drops the recoveries of an app that is over its rate limit.
    LimitsRecoveries,
    /// Takes the report at one URL for a repeat of that at another.
    IgnoresUrls,
    /// Takes an alert whose severity has risen or fallen for a repeat.
    IgnoresSeverities,
    /// Takes a trigger after an hour's pause for a repeat.
    IgnoresAlertPauses,
    /// Takes an alert with a later start for a repeat.
    IgnoresLaterStarts,
    /// Gives the copies of a report at different nodes different messages.
    CopiesPageAgain,
    /// Leaves a page open when its twin is acknowledged.
    TwinsStayOpen,
    /// Tries only once to page for an alert.
    ForgetsWaitingAlerts,
    /// Never resolves an acknowledged page.
    KeepsAcknowledgedPages,
    /// Pages again after a person has resolved a page, without a later report.
    RevivesResolvedPages,
    /// Stops ringing for an open page after its first hour.
    StopsAfterAnHour,
    /// Sends each new page to a phone at once.
    NeverCollectsPages,
    /// Counts the rounds from before a snooze for the time after it.
    SnoozeKeepsRounds,
    /// Lets an acknowledgement from before a snooze count after it.
    SnoozeKeepsAcknowledgement,
}

#[cfg(not(test))]
#[inline(always)]
pub const fn is_injected(_: InjectedFault) -> bool {
    false
}

#[cfg(test)]
thread_local! {
    static INJECTED: std::cell::Cell<Option<InjectedFault>> = const { std::cell::Cell::new(None) };
}

#[cfg(test)]
pub fn is_injected(rule: InjectedFault) -> bool {
    INJECTED.get() == Some(rule)
}

/// Injects a fault on this thread, or removes it with `None`.
#[cfg(test)]
pub fn inject_fault(rule: Option<InjectedFault>) {
    INJECTED.set(rule);
}
