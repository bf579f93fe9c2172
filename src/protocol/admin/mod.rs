//! Administration as data. The node sends tables, the forms that the user may fill in, and the question before a risky
//! change. The web app, the terminal client and the command line only show them, so all three have the same lists, rules
//! and words.

mod changes;
mod forms;
mod tables;
mod zone;

pub use self::changes::*;
pub use self::forms::*;
pub use self::tables::*;
pub use self::zone::ClientZone;
