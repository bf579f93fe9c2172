//! The data that nodes exchange, and the secret and the versions that let them.

pub mod cluster_secret;
pub mod event;
pub mod peer;
pub mod presence;
pub mod retired;
pub mod soft;
pub mod version;
