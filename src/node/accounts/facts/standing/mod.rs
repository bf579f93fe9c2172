//! A person's standing: whether their sessions may act, and the rules by which access widens only through a valid grant.
//!
//! The time is an input of the accounts, like the facts, so an end date needs no disk. Where a rule takes access away
//! although no fact says so, `stricter_outcomes` also stores that as ordinary changes, which makes it final.

mod openings;
pub(super) mod sessions;
pub(super) mod stricter_outcomes;
pub(super) mod void_entries;
mod void_resets;
