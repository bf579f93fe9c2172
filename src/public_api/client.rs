//! The connection to a node, for the terminal client and the scripts.

pub use chat_client::{
    Busy, Client, ClientEvent, Command, Found, Handle, Held, KnownKeys, Options, ResumePoint, Seek,
    bridge_stream, connection, event, held, known_keys, machine, query, resume_point,
};
