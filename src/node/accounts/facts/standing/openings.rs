//! An open chat has no external members, because they could read everything as guests. If one side of a network
//! partition opens the chat while the other admits an external member, the chat stays invite-only.

use chat_protocol::accounts::Access;
use chat_protocol::fact::Change;

use crate::accounts::facts::Accounts;
use crate::accounts::facts::decide::Decision;
use crate::accounts::facts::history::{History, Subject};
use crate::accounts::facts::room_access::external_members::end_date_in;

impl Accounts {
    /// Decides whether the newest opening counts. If not, the guests who were kept before it stay.
    pub(in crate::accounts::facts) fn judge_opening(&mut self, history: &History) {
        let Some(opening) = &self.opening else { return };
        let admits_meanwhile = |decision: &Decision| {
            decision.fact.is_concurrent_with(opening)
                && (end_date_in(decision.change()).is_some()
                    || matches!(decision.change(), Change::Removed { removed: false, .. }))
        };
        // Further external members may have joined since, so it does not matter which of them is left.
        let is_overruled = self.externals().any(|(uid, _)| !self.is_banned(uid))
            && self.externals().any(|(uid, _)| {
                history
                    .counted(&Subject::User(uid.clone()))
                    .iter()
                    .any(admits_meanwhile)
            });
        let kept =
            history
                .counted(&Subject::Access)
                .iter()
                .rev()
                .find_map(|decision| match decision.change() {
                    Change::Access {
                        access: Access::Closed,
                        kept,
                    } if is_overruled => Some(kept),
                    _ => None,
                });
        self.kept = kept.into_iter().flatten().cloned().collect();
        self.access = if is_overruled {
            Access::Closed
        } else {
            Access::Open
        };
    }
}
