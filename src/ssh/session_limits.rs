//! Limits the number of child processes. Strangers get only a part of them, so that they cannot keep the members of
//! an invite-only chat out.

use std::net::IpAddr;

use chat_common::listen::{CountedConnection, Counts};
use tokio::sync::{Semaphore, SemaphorePermit};

/// Maximum number of sessions without a member's key that have not signed in.
const STRANGERS_MAX: usize = 50;

/// Maximum number of them from one address. Loopback has no such limit, as for connections.
const STRANGERS_PER_ADDRESS_MAX: usize = 8;

#[derive(Debug)]
pub(super) struct SessionLimits {
    sessions: Semaphore,
    strangers: Semaphore,
    strangers_by_address: Counts,
}

/// Counts a session among the strangers until it is dropped.
#[derive(Debug)]
pub(super) struct StrangerPermit<'a> {
    _of_all: SemaphorePermit<'a>,
    _of_address: CountedConnection,
}

impl SessionLimits {
    pub(super) fn new(sessions_max: usize) -> SessionLimits {
        SessionLimits {
            sessions: Semaphore::new(sessions_max),
            strangers: Semaphore::new(STRANGERS_MAX),
            strangers_by_address: Counts::default(),
        }
    }

    /// # Errors
    /// The error is the text for the visitor.
    pub(super) fn admit_session(&self) -> Result<SemaphorePermit<'_>, &'static str> {
        (self.sessions.try_acquire()).map_err(|_| "the server is full; try again later")
    }

    /// # Errors
    /// The error is the text for the visitor.
    pub(super) fn admit_stranger(
        &self,
        address: IpAddr,
    ) -> Result<StrangerPermit<'_>, &'static str> {
        let max = if address.is_loopback() {
            STRANGERS_MAX
        } else {
            STRANGERS_PER_ADDRESS_MAX
        };
        let too_many = "too many people are signing in; try again in two minutes";
        Ok(StrangerPermit {
            _of_all: self.strangers.try_acquire().map_err(|_| too_many)?,
            _of_address: self
                .strangers_by_address
                .enter(address, max)
                .ok_or(too_many)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_address_cannot_take_the_places_of_all_strangers() {
        let limits = SessionLimits::new(200);
        let admit = |host: usize| limits.admit_stranger([192, 0, 2, host as u8].into()).ok();
        let mut permits: Vec<_> = (0..STRANGERS_MAX).filter_map(|_| admit(0)).collect();
        assert_eq!(permits.len(), STRANGERS_PER_ADDRESS_MAX);
        permits.extend((1..=STRANGERS_MAX).filter_map(admit));
        assert_eq!(permits.len(), STRANGERS_MAX);
        assert!(limits.admit_session().is_ok());
        permits.pop();
        assert!(admit(200).is_some());
    }
}
