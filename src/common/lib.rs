//! The helpers for the network and for files that nodes, bridges and clients share.

pub mod authorities;
pub mod backoff;
pub mod crashes;
pub mod debounce;
pub mod dial;
pub mod host;
pub mod json_text;
pub mod listen;
pub mod lock;
pub mod nearest_word;
pub mod outbound;
pub mod output;
pub mod packet_size;
pub mod pem;
pub mod private_file;
pub mod resolver;
pub mod rng;
pub mod socket_path;
pub mod spawn;
pub mod starttls;
pub mod text_file;
pub mod ticks;
pub mod timers;
pub mod tls_provider;
pub mod token_chat;
