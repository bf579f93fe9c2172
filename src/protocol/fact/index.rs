//! The facts by origin and `seq`, and the short form in which nodes store and exchange them.
//!
//! [`Fact::knew`] names every log that has ever had a fact, and each boot of a machine begins a log. The short form
//! names only the latest fact that the author's node had, and the entries that this fact does not imply. The entry
//! `:earlier` marks it. A node sends it only to a peer whose request has the same entry.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock};

use super::Fact;
use crate::ids::{Origin, Seq, VersionVector};

/// No node's name contains a colon, so no log has this name.
static MARK: LazyLock<Origin> =
    LazyLock::new(|| Origin::parse(":earlier").expect("a valid origin"));

/// Adds to the vector of a request for facts that the sender reads the short form.
pub fn ask_for_short_form(mut held: VersionVector) -> VersionVector {
    held.advance(&MARK, 1);
    held
}

/// Returns whether this is a `knew` in the short form, or the vector of a request for that form.
pub fn is_short_form(vector: &VersionVector) -> bool {
    vector.covers(&MARK, 1)
}

/// Returns the facts that a `knew` in either form names.
pub fn named(knew: &VersionVector) -> impl Iterator<Item = (&Origin, Seq)> {
    knew.iter()
        .filter(|(origin, seq)| *seq > 0 && **origin != *MARK)
}

/// A fact in the long form, with what it takes to write the short one.
#[derive(Clone, Debug)]
pub struct IndexedFact {
    pub fact: Arc<Fact>,
    /// The number of facts that it knew.
    pub known: u64,
    /// The entries of the short form; `None` if that would not be shorter.
    short: Option<Box<[(Origin, Seq)]>>,
}

/// Facts without gaps: it has every fact that one of them knew.
#[derive(Clone, Debug, Default)]
pub struct FactIndex(HashMap<Origin, Vec<IndexedFact>>);

/// An index together with the facts that are about to be added to it.
struct Extended<'a> {
    index: &'a FactIndex,
    new: Vec<IndexedFact>,
    /// Where in `new` each log continues.
    places: HashMap<Origin, Vec<usize>>,
}

impl IndexedFact {
    pub fn short_form(&self) -> Arc<Fact> {
        let Some(short) = &self.short else {
            return Arc::clone(&self.fact);
        };
        Arc::new(Fact {
            knew: short.iter().cloned().chain([(MARK.clone(), 1)]).collect(),
            ..Fact::clone(&self.fact)
        })
    }

    /// Returns the short form of a `knew` that covers exactly this fact and all that it knew.
    pub fn as_knew(&self) -> VersionVector {
        let places = [(self.fact.origin.clone(), self.fact.seq), (MARK.clone(), 1)];
        places.into_iter().collect()
    }

    /// Returns a vector that covers this fact and all that it knew.
    fn inclusive(&self) -> VersionVector {
        let mut vector = self.fact.knew.clone();
        vector.advance(&self.fact.origin, self.fact.seq);
        vector
    }
}

impl FactIndex {
    pub fn get(&self, origin: &Origin, seq: Seq) -> Option<&IndexedFact> {
        self.log(origin).get(place(seq)?)
    }

    /// Adds a fact that [`FactIndex::select_new`] has returned, or replaces one.
    pub fn insert(&mut self, new: IndexedFact) {
        let log = self.0.entry(new.fact.origin.clone()).or_default();
        match place(new.fact.seq).and_then(|at| log.get_mut(at)) {
            Some(known) => *known = new,
            None => log.push(new),
        }
    }

    /// Takes facts in either form and any order, and returns those that continue the index, sorted by position. Leaves
    /// out facts that it has already, and facts that depend on a missing one.
    pub fn select_new(&self, facts: impl IntoIterator<Item = Arc<Fact>>) -> Vec<IndexedFact> {
        let mut facts: Vec<Arc<Fact>> = facts.into_iter().collect();
        facts.sort_by(|one, other| one.position().cmp(&other.position()));
        let mut extended = Extended {
            index: self,
            new: Vec::new(),
            places: HashMap::new(),
        };
        for fact in facts {
            if let Some(next) = extended.link(fact) {
                let places = extended.places.entry(next.fact.origin.clone());
                places.or_default().push(extended.new.len());
                extended.new.push(next);
            }
        }
        extended.new
    }

    fn log(&self, origin: &Origin) -> &[IndexedFact] {
        self.0.get(origin).map_or(&[], Vec::as_slice)
    }
}

impl Extended<'_> {
    /// Returns `None` unless the fact is the next of its log, and all facts that it names are here.
    fn link(&self, fact: Arc<Fact>) -> Option<IndexedFact> {
        let added = self.places.get(&fact.origin).map_or(0, Vec::len);
        if place(fact.seq)? != self.index.log(&fact.origin).len() + added {
            return None;
        }
        let mut latest: Option<&IndexedFact> = None;
        for (origin, seq) in named(&fact.knew) {
            let known = self.get(origin, seq)?;
            if latest.is_none_or(|latest| latest.fact.position() < known.fact.position()) {
                latest = Some(known);
            }
        }
        let implies = |latest: &&IndexedFact| {
            is_short_form(&fact.knew) || fact.knew.includes(&latest.fact.knew)
        };
        match latest.filter(implies) {
            Some(latest) => Some(build_on(latest, fact)),
            None if is_short_form(&fact.knew) => None,
            None => Some(IndexedFact {
                known: named(&fact.knew).map(|(_, seq)| seq).sum(),
                short: None,
                fact,
            }),
        }
    }

    fn get(&self, origin: &Origin, seq: Seq) -> Option<&IndexedFact> {
        let log = self.index.log(origin);
        let at = place(seq)?;
        log.get(at)
            .or_else(|| self.new.get(*self.places.get(origin)?.get(at - log.len())?))
    }
}

/// Gives the fact a `knew` that shares its entries with that of `latest`, the latest fact that it names.
fn build_on(latest: &IndexedFact, fact: Arc<Fact>) -> IndexedFact {
    let Fact { origin, seq, .. } = &*latest.fact;
    let mut short = vec![(origin.clone(), *seq)];
    let mut known = latest.known + seq - latest.fact.knew.get(origin);
    let mut knew = latest.inclusive();
    for (origin, seq) in named(&fact.knew) {
        let implied = knew.get(origin);
        if seq > implied {
            known += seq - implied;
            knew.advance(origin, seq);
            short.push((origin.clone(), seq));
        }
    }
    knew.share();
    IndexedFact {
        known,
        short: (short.len() + 1 < knew.len()).then(|| short.into()),
        fact: Arc::new(Fact {
            knew,
            ..Arc::unwrap_or_clone(fact)
        }),
    }
}

/// Returns the place of the fact with this `seq` in its log.
fn place(seq: Seq) -> Option<usize> {
    usize::try_from(seq.checked_sub(1)?).ok()
}
