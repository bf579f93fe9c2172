//! The handlers for files: attaching, uploading, forwarding, saving, showing and opening them. `runtime/files/` does their I/O.

pub(super) mod attaching;
pub(super) mod forwarding;
pub(super) mod opening;
pub(super) mod reading;
#[cfg(test)]
mod tests;
pub(super) mod uploading;
pub(super) mod viewed_message;
