//! Collects the facts of a node that has found some of them damaged or missing on its disk. None takes effect before
//! all are here again: the damaged one may be a removal, or the end of a retention limit.

use std::collections::BTreeMap;
use std::sync::Arc;

use chat_protocol::fact::Fact;
use chat_protocol::fact::index::{is_short_form, named};
use chat_protocol::{Origin, Seq, VersionVector};

/// The message for the operator and for users while facts are damaged.
pub(crate) const DAMAGED_FACTS: &str = "a decision about people is damaged on this node's disk (an account change), so the node lets nobody in until another node has sent it again; if no other node has it, stop this one, move its data folder away, \
    and run `chat restore` with a backup";

/// Facts by origin and `seq`, in the long or the short form, that have no effect yet.
#[derive(Debug, Default)]
pub(super) struct FactPool(BTreeMap<(Origin, Seq), Arc<Fact>>);

#[derive(Debug)]
pub(super) struct FactRepair {
    pub(super) intact: FactPool,
    /// The facts that the disk had before the damage.
    pub(super) needed: VersionVector,
}

impl FactPool {
    /// Returns whether any of the facts was not here yet.
    pub(super) fn add(&mut self, facts: impl IntoIterator<Item = Arc<Fact>>) -> bool {
        let before = self.0.len();
        for fact in facts {
            let place = (fact.origin.clone(), fact.seq);
            self.0.entry(place).or_insert(fact);
        }
        self.0.len() > before
    }

    pub(super) fn remove(&mut self, facts: &[Arc<Fact>]) {
        for fact in facts {
            self.0.remove(&(fact.origin.clone(), fact.seq));
        }
    }

    pub(super) fn all(&self) -> Vec<Arc<Fact>> {
        self.0.values().cloned().collect()
    }

    /// Returns `held` with the facts of the pool that continue it without a gap.
    pub(super) fn continuing(&self, mut held: VersionVector) -> VersionVector {
        for (origin, seq) in self.0.keys() {
            if *seq == held.get(origin) + 1 {
                held.advance(origin, *seq);
            }
        }
        held
    }
}

impl FactRepair {
    /// `damaged` are the rows that cannot be read. Rows that are missing show in the intact facts that name them.
    pub(super) fn new(intact: Vec<Arc<Fact>>, damaged: Vec<(Origin, Seq)>) -> FactRepair {
        let mut needed: VersionVector = damaged.into_iter().collect();
        for fact in &intact {
            for (origin, seq) in named(&fact.knew).chain([(&fact.origin, fact.seq)]) {
                needed.advance(origin, seq);
            }
        }
        let mut pool = FactPool::default();
        pool.add(intact);
        FactRepair {
            intact: pool,
            needed,
        }
    }

    /// Returns the facts that need not be fetched.
    pub(super) fn at_hand(&self) -> VersionVector {
        self.intact.continuing(VersionVector::new())
    }

    /// Returns intact facts that a peer lacks, so that two nodes with different damage repair each other. They may be in the
    /// short form, so a peer that cannot read it gets none.
    pub(super) fn for_peer(&self, held: &VersionVector, limit: usize) -> Vec<Arc<Fact>> {
        let mut missing = self.intact.all();
        missing.retain(|fact| is_short_form(held) && !held.covers(&fact.origin, fact.seq));
        missing.sort_by(|one, other| one.position().cmp(&other.position()));
        missing.truncate(limit);
        missing
    }

    pub(super) fn is_complete(&self) -> bool {
        self.at_hand().includes(&self.needed)
    }
}
