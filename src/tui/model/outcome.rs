//! The result of a command or a key that can fail.

/// The error is a text that tells the user why the action failed.
pub type Outcome = Result<(), String>;
