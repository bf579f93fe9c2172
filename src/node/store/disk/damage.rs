//! Remembers that the store has met damage in its log, and words the way out for the operator.

use std::sync::OnceLock;

use crate::store::error::StoreError;

/// Advice for an operator with a damaged log.
pub(crate) const WAY_OUT: &str = "to replace the database, stop the node and move its data folder away, then start it with --join or \
    --nats to fetch everything from another node; or run `chat restore --replace FILE` with a backup";

/// The first damage that a read or a write has met. Damage does not heal, so it stays until the node stops.
#[derive(Debug, Default)]
pub(crate) struct Damage(OnceLock<String>);

impl Damage {
    /// Remembers the error if it says that the log is damaged.
    pub(crate) fn note(&self, error: &StoreError) {
        if let StoreError::Damaged(what) = error
            && self.0.set(what.clone()).is_ok()
        {
            tracing::error!("{error}; {WAY_OUT}");
        }
    }

    pub(crate) fn alarm(&self) -> Option<String> {
        let what = self.0.get()?;
        Some(format!("the log is damaged ({what}): {WAY_OUT}"))
    }
}
