//! Tests threads, pins and links to messages.

mod followed_threads;
mod threads_and_pins;
