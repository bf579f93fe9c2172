//! A store without its writer's thread: the owner runs each transaction. A node does not use it.
#![allow(deprecated)]

use std::path::Path;

use super::writer::Writer;
use crate::store::{Clock, Commits, Store, StoreError};

#[deprecated = "use `Store::open`"]
pub struct ByHand(Writer);

impl ByHand {
    /// # Errors
    /// As [`Store::open`].
    pub fn open(
        dir: &Path,
        marks: &Path,
        node: &str,
        clock: impl Clock,
    ) -> Result<(ByHand, Store, Commits), StoreError> {
        let (writer, store, commits) = Store::open_with_writer(dir, marks, node, clock)?;
        Ok((ByHand(writer), store, commits))
    }

    /// Commits the queued requests, and returns whether there were any. Blocks while too many transactions wait in the
    /// [`Commits`].
    pub fn transaction(&mut self) -> bool {
        let first = self.0.requests.try_recv();
        first.map(|first| self.0.run_transaction(first)).is_ok()
    }
}
