//! The entries of a version vector. Vectors that differ in few entries can share the others: every fact has a vector
//! that names all earlier logs, and a copy for each fact would take most of a node's memory.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Origin, Seq};

/// [`Entries::share`] leaves this many entries unshared.
const OWN_MAX: usize = 10;

#[derive(Clone, Default)]
pub(super) struct Entries {
    /// Sorted by origin. An entry here replaces the shared one of the same origin.
    own: Vec<(Origin, Seq)>,
    shared: Option<Arc<BTreeMap<Origin, Seq>>>,
}

impl Entries {
    pub(super) fn get(&self, origin: &Origin) -> Seq {
        let shared = || self.shared.as_ref()?.get(origin);
        let own = self.place_of(origin).ok().map(|at| &self.own[at].1);
        own.or_else(shared).copied().unwrap_or(0)
    }

    pub(super) fn advance(&mut self, origin: &Origin, seq: Seq) {
        let shared = || self.shared.as_ref()?.get(origin).copied();
        match self.place_of(origin) {
            Ok(at) => self.own[at].1 = self.own[at].1.max(seq),
            Err(at) if seq > shared().unwrap_or(0) => self.own.insert(at, (origin.clone(), seq)),
            Err(_) => {}
        }
    }

    fn place_of(&self, origin: &Origin) -> Result<usize, usize> {
        // Most vectors are built in order.
        match self.own.last() {
            Some((last, _)) if last < origin => Err(self.own.len()),
            _ => self.own.binary_search_by(|(other, _)| other.cmp(origin)),
        }
    }

    /// Returns the entries in the order of their origins.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&Origin, Seq)> {
        let mut own = self
            .own
            .iter()
            .map(|(origin, seq)| (origin, seq))
            .peekable();
        let mut shared = self.shared.as_deref().into_iter().flatten().peekable();
        let entries = std::iter::from_fn(move || {
            let (Some(mine), Some(common)) = (own.peek(), shared.peek()) else {
                return own.next().or_else(|| shared.next());
            };
            match mine.0.cmp(common.0) {
                Ordering::Less => own.next(),
                Ordering::Greater => shared.next(),
                Ordering::Equal => shared.next().and(own.next()),
            }
        });
        entries.map(|(origin, seq)| (origin, *seq))
    }

    /// Returns the entries that `other` does not cover. One pass through both lists compares fewer names than a search
    /// for each.
    pub(super) fn beyond<'a>(
        &'a self,
        other: &'a Entries,
    ) -> impl Iterator<Item = (&'a Origin, Seq)> {
        let mut theirs = (self.len() > OWN_MAX).then(|| other.iter().peekable());
        self.iter().filter(move |(origin, seq)| {
            let Some(theirs) = &mut theirs else {
                return *seq > other.get(origin);
            };
            while theirs.next_if(|(their, _)| their < origin).is_some() {}
            *seq > theirs
                .next_if(|(their, _)| their == origin)
                .map_or(0, |(_, held)| held)
        })
    }

    pub(super) fn includes(&self, other: &Entries) -> bool {
        other.beyond(self).next().is_none()
    }

    pub(super) fn len(&self) -> usize {
        let Some(shared) = &self.shared else {
            return self.own.len();
        };
        let added = self.own.iter().filter(|(key, _)| !shared.contains_key(key));
        shared.len() + added.count()
    }

    pub(super) fn share(&mut self) {
        if self.own.len() > OWN_MAX {
            let all = self.iter().map(|(origin, seq)| (origin.clone(), seq));
            self.shared = Some(Arc::new(all.collect()));
            self.own = Vec::new();
        }
    }
}

impl PartialEq for Entries {
    fn eq(&self, other: &Entries) -> bool {
        self.iter().eq(other.iter())
    }
}

impl Eq for Entries {}

impl Serialize for Entries {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.iter())
    }
}

impl<'de> Deserialize<'de> for Entries {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Entries, D::Error> {
        BTreeMap::deserialize(deserializer).map(|own| Entries {
            own: Vec::from_iter(own),
            shared: None,
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn sharing_changes_no_entry(steps in proptest::collection::vec((0..30u8, 0..9u64), 0..90)) {
            let mut plain = Entries::default();
            let mut shared = Entries::default();
            for (origin, seq) in steps {
                let origin = Origin::parse(&format!("n-{origin}")).unwrap();
                let before = shared.clone();
                plain.advance(&origin, seq);
                shared.advance(&origin, seq);
                shared.share();
                prop_assert!(shared.includes(&before));
                prop_assert!(shared.beyond(&before).eq(plain.iter().filter(|(of, seq)| *seq > before.get(of))));
                prop_assert_eq!(before.includes(&plain), before == plain);
                prop_assert!(plain == shared && shared.own.len() <= OWN_MAX);
                prop_assert_eq!((plain.len(), plain.get(&origin)), (shared.len(), shared.get(&origin)));
            }
        }
    }
}
