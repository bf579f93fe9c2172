//! Records the people and rooms of another chat, and lets the operator hand each person to their owner.
//!
//! An imported person has a user id, but nobody can sign in with it. The owner either chooses a password for this id, or
//! has an account already, which then becomes the imported person's successor. Either way, that user is the person's
//! *holder*; an unclaimed person is their own.
//!
//! - [`run`] and [`listings`] record what an export says, and [`split_channels`] unites a channel that is in two rooms.
//! - [`claims`] hands people over and takes them back, and [`overview`] lists them.
//! - [`access`] gives a holder the roles that follow, and [`landing`] the rooms in their list.
//! - `DecidedHere`, in the accounts, finds the decisions of people, which all these leave alone.
//!
//! Each run writes its own log, and records the export's members as facts. A claim moves no message, so undoing it
//! takes one fact: a holder sees the messages through `RoomView` and `stored_rooms`, and edits them in the imported
//! person's name. A group message stays in its own room, and is shown in the conversation of its people's holders. A
//! message of a split channel changes its room by an older copy. Roles get the reason `import`, by which a later run
//! tells them from people's decisions.

mod access;
pub(super) mod claims;
pub(super) mod landing;
pub(super) mod listings;
pub(super) mod overview;
pub(super) mod run;
pub(super) mod split_channels;
