//! The rules for what people and scripts write: messages, commands, dates and links.

pub mod cutting;
pub mod dates;
mod fences;
pub mod invisible;
pub mod message_link;
pub mod outgoing_text;
pub mod plural;
pub mod printed;
pub mod text;
pub mod times;
pub mod typed_line;
pub mod zones;
