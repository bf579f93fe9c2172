//! Tests apps: their accounts, bots, and incoming and outgoing webhooks.

pub mod alertmanager;
mod apps_of_people;
mod bots;
pub mod incoming_webhooks;
mod outgoing_webhooks;
