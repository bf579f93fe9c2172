//! Tests the web bridge: HTTP, WebSockets, certificates, proxies, and its link to a node.

mod behind_proxy;
pub mod bridge_link;
mod failover;
mod http_conformance;
mod node_discovery;
mod other_names;
mod plain_http;
mod public_url;
mod real_proxies;
mod request_bodies;
mod status_codes;
mod terminals_through_bridge;
pub mod tls;
mod websocket;
mod websocket_frames;
