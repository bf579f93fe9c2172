//! Runs a web bridge, which serves the web app and connects browsers to the nodes. Begin with [`Bridge::start`].
//!
//! ```
//! use chat::web::{Bridge, Config};
//!
#![doc = include_str!("example_config.txt")]
//! let node = chat::node::Node::start(config).await?;
//! let bridge = Bridge::start(Config {
//!     listen: "127.0.0.1:0".parse()?,
//!     nodes: vec![node.listen.to_string()],
//!     secret,
//!     origins: Vec::new(),
//!     tls: None,
//! })
//! .await?;
//!
//! println!("open {}", bridge.url());
//! bridge.stop().await;
//! node.stop().await;
//! # Ok(())
//! # }
//! ```

pub use chat_web::{Bridge, Config, StartError, Tls};
