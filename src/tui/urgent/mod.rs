//! Urgent messages: making one's own message urgent, and being alerted by those of others.

pub(super) mod alerts;
pub(super) mod correcting;
pub(super) mod deferring;
pub(super) mod sending;
pub(super) mod unsent_acknowledgements;
