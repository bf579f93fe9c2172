//! Tests a node's client port: frames, error codes, limits and TLS.

mod client_keys;
mod client_port_tls;
mod dead_connections;
mod error_codes;
mod frame_fields;
mod long_lists;
mod malformed_input;
mod rate_limits;
mod slow_readers;
mod transcripts;
