//! Logs a warning for the operator about each proxy that is missing from the list of trusted proxies, once for each
//! address.

use std::collections::HashSet;
use std::net::IpAddr;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use chat_common::listen::counted_address;
use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind};

/// Maximum number of addresses to warn of. Any client can look like a proxy, and could otherwise fill the log.
const ADDRESSES_MAX: usize = 16;

const REPORTED_FOR: Duration = Duration::from_secs(3_600);

/// The warnings that were already logged.
#[derive(Debug, Default)]
pub struct ProxyWarnings {
    full: WarnedAddresses,
    unnamed: WarnedAddresses,
    without_upgrade: AtomicBool,
    last_rejected: Mutex<Option<(IpAddr, Instant)>>,
}

#[derive(Debug, Default)]
struct WarnedAddresses(Mutex<HashSet<IpAddr>>);

impl ProxyWarnings {
    /// Warns that this address has reached its connection limit.
    pub fn connection_limit(&self, address: IpAddr, max: usize) {
        if self.full.insert(address) {
            tracing::warn!(
                "{address} has {max} connections open and gets no more; if that is your proxy, \
                 start the bridge with --trusted-proxy {address}"
            );
        }
    }

    /// Reports that requests from this address look like those of a proxy.
    pub fn untrusted_proxy(&self, address: IpAddr) {
        if self.unnamed.insert(address) {
            tracing::warn!(
                "requests from {address} seem to come through a proxy; if it is yours, \
                 start the bridge with --trusted-proxy {address}, or webhooks and tokens are rejected"
            );
        }
    }

    /// Only a private address is reported to the owners, because anybody on the internet could pose as a proxy.
    pub fn rejected_token(&self, proxy: IpAddr) {
        let is_private = match proxy {
            IpAddr::V4(address) => address.is_private(),
            IpAddr::V6(address) => address.is_unique_local(),
        };
        if is_private || proxy.is_loopback() {
            *lock(&self.last_rejected) = Some((proxy, Instant::now()));
        }
    }

    pub fn alarm(&self) -> Option<Alarm> {
        let (proxy, _) = lock(&self.last_rejected).filter(|(_, at)| at.elapsed() < REPORTED_FOR)?;
        let text = format!(
            "a webhook or an app was rejected, because it came through a proxy at {proxy} that is not trusted"
        );
        Some(
            Alarm::new(AlarmKind::UntrustedProxy, text).with_fix(format!(
                "if that proxy is yours, start the bridge with --trusted-proxy {proxy}"
            )),
        )
    }

    /// Warns that a proxy removed the `Upgrade` header from a WebSocket request.
    pub fn missing_upgrade(&self) {
        if !self.without_upgrade.swap(true, Ordering::Relaxed) {
            tracing::warn!(
                "a proxy does not forward the `Upgrade` header, so browsers cannot use WebSockets \
                 and fall back to slower polling; docs/HTTPS.md has its configuration"
            );
        }
    }
}

impl WarnedAddresses {
    fn insert(&self, address: IpAddr) -> bool {
        let mut told = lock(&self.0);
        told.len() < ADDRESSES_MAX && told.insert(counted_address(address))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_proxy_address_is_warned_about_once_up_to_a_limit() {
        let told = WarnedAddresses::default();
        assert!(told.insert([10, 0, 0, 1].into()));
        assert!(!told.insert([10, 0, 0, 1].into()));
        let news = (2..100).filter(|n| told.insert([10, 0, 0, *n].into()));
        assert_eq!(news.count(), ADDRESSES_MAX - 1);
    }
}
