//! Tests the counts of unread messages, and mentions.

mod counts;
mod groups;
mod mentions;
mod model;
mod pages;
