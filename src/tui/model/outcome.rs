//! The result of a command or a key that can fail.

use super::event::Effect;

/// The effects of an action, or a text that tells the user why the action failed.
pub type Outcome = Result<Vec<Effect>, String>;
