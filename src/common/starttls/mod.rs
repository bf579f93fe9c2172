//! TLS on the client port of the nodes. When a client connects, the node speaks first: it sends a `connect` frame in
//! plain text, which contains the fingerprint of its public key. A client that wants TLS answers with a TLS handshake,
//! and then gets the `connect` frame again inside TLS.
//!
//! All nodes of a cluster have the same key, derived from the cluster's secret, so a client that knows one node
//! recognises all of them. There are no certificates to issue or to renew: the certificate is only a container for the
//! key. The links between nodes check their key with the same code.
//!
//! The caller decides which key to trust.

pub mod address_proof;
mod client;
mod key;
mod verifier;

pub use client::{buffered, is_local, read_greeting, secure, secure_any};
pub use key::{CERTIFICATE_NAME, ClusterKey, KeyCreationError, cluster_fingerprint, key_pair};
pub use verifier::{KeyVerifier, public_key};
