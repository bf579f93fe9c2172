//! The handlers for files: attaching, uploading, forwarding, saving and showing them. `runtime/files/` does their I/O.

pub(super) mod attaching;
pub(super) mod forwarding;
pub(super) mod reading;
#[cfg(test)]
mod tests;
pub(super) mod uploading;
