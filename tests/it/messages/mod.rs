//! Tests how messages are stored, read again, expired and erased.

pub mod erasing;
mod offline_copy;
mod position;
mod resume;
mod retention;
mod sending;
mod smoke;
