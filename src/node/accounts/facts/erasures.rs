//! The people whose messages, reactions and devices are erased.

use std::collections::BTreeMap;
use std::sync::Arc;

use chat_protocol::Uid;
use chat_protocol::fact::{Change, Fact};

use super::decide::Decisions;

/// For each erased user, the first fact that has decided it.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Erasures(BTreeMap<Uid, Arc<Fact>>);

impl Erasures {
    pub(super) fn new(decisions: &Decisions) -> Erasures {
        let mut erased = BTreeMap::new();
        for decision in &decisions.additions {
            if let Change::Erased { uid } = decision.change() {
                erased
                    .entry(uid.clone())
                    .or_insert_with(|| Arc::clone(&decision.fact));
            }
        }
        Erasures(erased)
    }

    pub(crate) fn contains(&self, uid: &Uid) -> bool {
        self.0.contains_key(uid)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Uid, &Arc<Fact>)> {
        self.0.iter()
    }
}
