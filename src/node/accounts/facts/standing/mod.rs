//! A person's standing: whether their sessions may act, and the rules by which access widens only through a valid grant.

mod openings;
pub(super) mod sessions;
pub(super) mod stricter_outcomes;
pub(super) mod void_entries;
mod void_resets;
