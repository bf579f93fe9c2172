//! Takes the facts of resolved urgent messages out of memory. Later facts count them and build on their `knew`, so each
//! leaves a stub without changes.

use std::sync::Arc;

use chat_protocol::fact::{ChangeList, Fact};
use chat_protocol::{MessageId, Ts};

use crate::accounts::facts::history::Subject;
use crate::accounts::facts::{Facts, place_of};

impl Facts {
    /// Unloads the messages whose facts are all older than `before`, and returns those facts.
    pub(in crate::accounts) fn unload_resolved(
        &mut self,
        before: Ts,
    ) -> Vec<(MessageId, Arc<Fact>)> {
        let state = &mut self.state;
        let mut unloaded = Vec::new();
        state.accounts.urgent.0.retain(|id, urgent| {
            let subject = Subject::Urgent(id.clone());
            let mut decisions = state.history.counted(&subject).iter();
            let is_over = urgent.is_resolved()
                && decisions
                    .all(|decision| decision.fact.ts < before && decision.fact.changes.len() == 1);
            if is_over {
                unloaded.extend(
                    state
                        .history
                        .remove(&subject)
                        .into_iter()
                        .map(|decision| (id.clone(), decision.fact)),
                );
            }
            !is_over
        });
        for (_, fact) in &unloaded {
            if let Some(mut stub) = self.index.get(&fact.origin, fact.seq).cloned() {
                Arc::make_mut(&mut stub.fact).changes = ChangeList::default();
                let at = place_of(&self.all, fact);
                self.all[at] = Arc::clone(&stub.fact);
                self.index.insert(stub);
            }
        }
        unloaded
    }
}
