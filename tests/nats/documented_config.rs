//! Makes the configuration of a NATS server from the one in `docs/SCALE.md`, so that the tests run what operators copy.
//! The tests of the programs and the fault tests share this file.

use std::net::SocketAddr;

const PAGE: &str = include_str!("../../docs/SCALE.md");

/// The addresses for routes on that page.
const DOCUMENTED_ROUTES: [&str; 3] = ["10.0.0.5:6222", "10.0.0.6:6222", "10.0.0.7:6222"];

/// The user and the password of the chat's account on that page.
pub const NATS_USER: &str = "chat";
pub const NATS_PASSWORD: &str = "CHAT-PASSWORD";

/// Where one server listens.
#[derive(Clone, Copy, Debug)]
pub struct ServerAddresses {
    pub clients: SocketAddr,
    pub routes: SocketAddr,
    pub monitoring: SocketAddr,
}

/// Returns the server's program: Debian's, or the one that `NATS_SERVER` names.
pub fn server_program() -> String {
    std::env::var("NATS_SERVER").unwrap_or_else(|_| "/usr/sbin/nats-server".to_owned())
}

/// Returns the name of the server with this index.
pub fn server_name(index: usize) -> String {
    format!("nats{}", index + 1)
}

/// Returns the value of `--nats` for a server.
pub fn server_url(clients: SocketAddr) -> String {
    format!("nats://{NATS_USER}:{NATS_PASSWORD}@{clients}")
}

/// Returns the configuration of the server with this index.
pub fn documented_config(index: usize, servers: &[ServerAddresses; 3]) -> String {
    let (_, rest) = PAGE
        .split_once("```nats\n")
        .expect("the page has a configuration");
    let (config, _) = rest.split_once("```").expect("the configuration ends");
    let own = servers[index];
    let mut changes = vec![
        (
            "server_name: nats1",
            format!("server_name: {}", server_name(index)),
        ),
        ("listen: 10.0.0.5:4222", format!("listen: {}", own.clients)),
        ("listen: 10.0.0.5:6222", format!("listen: {}", own.routes)),
        ("127.0.0.1:8222", own.monitoring.to_string()),
    ];
    changes.extend(
        DOCUMENTED_ROUTES
            .into_iter()
            .zip(servers.map(|server| server.routes.to_string())),
    );
    changes
        .into_iter()
        .fold(config.to_owned(), |config, (old, new)| {
            assert!(config.contains(old), "docs/SCALE.md no longer has {old}");
            config.replace(old, &new)
        })
}
