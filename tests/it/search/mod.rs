//! Tests the two requests that search messages.

mod find_request;
mod search_request;
