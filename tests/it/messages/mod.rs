//! Tests how messages are stored, read again, pinned, expired and erased.

pub mod erasing;
mod offline_copy;
mod pins_and_links;
mod position;
mod resume;
mod retention;
mod sending;
mod smoke;
