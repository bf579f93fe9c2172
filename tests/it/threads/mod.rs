//! Tests the replies of threads, and following them.

mod followed_threads;
mod replies;
