//! Looks host names up, and remembers the addresses that have worked, for the time when DNS fails or hangs.
//!
//! An answer from DNS always decides which addresses a name has. The memory only orders them: the address that worked
//! last comes first, and the one that failed last comes last. A remembered address may belong to somebody else by now,
//! so callers check the server's certificate or key against the name, as they do for any address.

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use crate::dial::interleave_families;
use crate::lock::lock;
use crate::private_file::{self, OnDisk};

/// How long DNS may take before remembered addresses are used.
const PATIENCE: Duration = Duration::from_secs(1);

/// How long DNS may take otherwise. The C library gives a dead name server five seconds before it asks the next one.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(12);

/// Addresses expire this many days after DNS has last confirmed them, because the name may be gone on purpose.
const AGE_DAYS_MAX: u64 = 30;

/// Maximum number of remembered names, and of addresses for each. The name that was used longest ago is dropped.
const NAMES_MAX: usize = 256;
const ADDRESSES_MAX: usize = 32;

static SYSTEM: Resolver = Resolver::new(|host, port| Ok((host, port).to_socket_addrs()?.collect()));

/// The addresses of a host, in the order in which to try them.
#[derive(Clone)]
pub struct Resolved {
    pub addresses: Vec<SocketAddr>,
    name: Name,
    /// The lookup that has failed or is overdue, if the addresses are remembered ones.
    missed: Option<Lookup>,
    resolver: &'static Resolver,
}

/// A host and a port.
type Name = (String, u16);

struct Resolver {
    ask_dns: fn(&str, u16) -> io::Result<Vec<SocketAddr>>,
    /// The name that was used last is at the end.
    remembered: Mutex<Vec<Entry>>,
    /// Callers share the lookup of a name, so that a hanging name server costs one thread for each name.
    running: Mutex<BTreeMap<Name, Lookup>>,
    file: OnceLock<PathBuf>,
}

#[derive(Clone, PartialEq)]
struct Entry {
    name: Name,
    /// When DNS last confirmed the addresses, in days since 1970.
    day: u64,
    addresses: Vec<SocketAddr>,
}

#[derive(Clone)]
struct Lookup {
    began: Instant,
    answer: watch::Receiver<Option<Result<Vec<SocketAddr>, String>>>,
}

/// Makes this process share its remembered addresses with later ones, in this file.
pub fn keep_in(file: PathBuf) {
    SYSTEM.keep_in(file);
}

/// Returns the addresses of a host, which may be an IP address without brackets.
///
/// # Errors
/// If DNS gives no address in time, and none is remembered.
pub async fn resolve(host: &str, port: u16) -> io::Result<Resolved> {
    SYSTEM.resolve(host, port).await
}

/// Like [`resolve`], for `HOST:PORT`.
pub async fn resolve_address(address: &str) -> io::Result<Resolved> {
    let invalid = || io::Error::new(io::ErrorKind::InvalidInput, "invalid socket address");
    let (host, port) = address.rsplit_once(':').ok_or_else(invalid)?;
    resolve(
        host.trim_matches(['[', ']']),
        port.parse().map_err(|_| invalid())?,
    )
    .await
}

impl Resolved {
    pub fn is_remembered(&self) -> bool {
        self.missed.is_some()
    }

    /// Replaces remembered addresses by the answer of DNS, which may only have been slow.
    pub async fn wait_for_dns(mut self) -> io::Result<Resolved> {
        if let Some(lookup) = self.missed.take() {
            self.addresses = lookup.answer_within(LOOKUP_TIMEOUT).await?;
        }
        Ok(self)
    }

    /// Remembers all addresses, with `address` first. Those that were tried before it go last.
    pub fn worked(&self, address: SocketAddr) {
        let mut addresses = self.addresses.clone();
        let at = addresses.iter().position(|known| *known == address);
        addresses.rotate_left(at.unwrap_or(0));
        let entry = match self.resolver.recall(&self.name) {
            Some(mut entry) if self.is_remembered() => {
                order_like(&mut entry.addresses, &addresses);
                entry
            }
            None if self.is_remembered() => return,
            _ => Entry::confirmed(self.name.clone(), addresses),
        };
        self.resolver.remember(entry);
    }

    /// Makes `address` the last one to try.
    pub fn failed(&self, address: SocketAddr) {
        if let Some(mut entry) = self.resolver.recall(&self.name) {
            entry.addresses.sort_by_key(|known| *known == address);
            self.resolver.remember(entry);
        }
    }
}

impl Resolver {
    const fn new(ask_dns: fn(&str, u16) -> io::Result<Vec<SocketAddr>>) -> Resolver {
        Resolver {
            ask_dns,
            remembered: Mutex::new(Vec::new()),
            running: Mutex::new(BTreeMap::new()),
            file: OnceLock::new(),
        }
    }

    fn keep_in(&self, file: PathBuf) {
        let saved = read_entries(&file);
        if self.file.set(file).is_ok() {
            *lock(&self.remembered) = saved;
        }
    }

    async fn resolve(&'static self, host: &str, port: u16) -> io::Result<Resolved> {
        let name = (host.to_ascii_lowercase(), port);
        let (addresses, missed) = match (host.parse::<IpAddr>(), self.recall(&name)) {
            (Ok(ip), _) => (vec![SocketAddr::new(ip, port)], None),
            (Err(_), None) => (
                self.look_up(&name)?.answer_within(LOOKUP_TIMEOUT).await?,
                None,
            ),
            (Err(_), Some(known)) => {
                let lookup = self.look_up(&name)?;
                match lookup.answer_within(PATIENCE).await {
                    Ok(mut found) => {
                        order_like(&mut found, &known.addresses);
                        (found, None)
                    }
                    Err(error) => {
                        tracing::info!(host, %error, "using the addresses that last worked");
                        (known.addresses, Some(lookup))
                    }
                }
            }
        };
        Ok(Resolved {
            addresses,
            name,
            missed,
            resolver: self,
        })
    }

    /// Starts a lookup unless one is running. It gets a thread outside the runtime, because nothing can cancel it.
    fn look_up(&'static self, name: &Name) -> io::Result<Lookup> {
        let mut running = lock(&self.running);
        if let Some(lookup) = running.get(name) {
            return Ok(lookup.clone());
        }
        let (sender, answer) = watch::channel(None);
        let began = Instant::now();
        let asked = name.clone();
        std::thread::Builder::new()
            .name("dns".to_owned())
            .spawn(move || {
                let found = (self.ask_dns)(&asked.0, asked.1).map(interleave_families);
                if let Ok(found) = &found
                    && began.elapsed() >= PATIENCE
                {
                    self.take_late_answer(&asked, found.clone());
                }
                lock(&self.running).remove(&asked);
                sender.send_replace(Some(found.map_err(|error| error.to_string())));
            })?;
        let lookup = Lookup { began, answer };
        running.insert(name.clone(), lookup.clone());
        Ok(lookup)
    }

    /// Without this, a name server that is always slow could never change a remembered name.
    fn take_late_answer(&self, name: &Name, mut found: Vec<SocketAddr>) {
        if let Some(known) = self.recall(name) {
            order_like(&mut found, &known.addresses);
            self.remember(Entry::confirmed(known.name, found));
        }
    }

    fn recall(&self, name: &Name) -> Option<Entry> {
        let remembered = lock(&self.remembered);
        let entry = remembered.iter().find(|entry| entry.name == *name)?;
        (today().saturating_sub(entry.day) <= AGE_DAYS_MAX).then(|| entry.clone())
    }

    fn remember(&self, entry: Entry) {
        let host = &entry.name.0;
        if host == "localhost" || host.parse::<IpAddr>().is_ok() {
            return;
        }
        let is_news = put(&mut lock(&self.remembered), entry.clone());
        if let Some(file) = self.file.get().filter(|_| is_news) {
            // Other programs may have added names since this one has read the file.
            let mut saved = read_entries(file);
            put(&mut saved, entry);
            let text: String = saved.iter().map(Entry::line).collect();
            if let Err(error) = private_file::replace_with_sync(file, &text, OnDisk::Later) {
                tracing::debug!(%error, "the servers' addresses cannot be saved");
            }
        }
    }
}

impl Lookup {
    async fn answer_within(&self, limit: Duration) -> io::Result<Vec<SocketAddr>> {
        let mut answer = self.answer.clone();
        let answer = timeout_at(self.began + limit, answer.wait_for(Option::is_some)).await;
        let answer = answer.ok().and_then(|answer| answer.ok()?.clone());
        let answer =
            answer.unwrap_or_else(|| Err("the name server (DNS) does not answer".to_owned()));
        answer.map_err(io::Error::other)
    }
}

impl Entry {
    fn confirmed(name: Name, mut addresses: Vec<SocketAddr>) -> Entry {
        addresses.truncate(ADDRESSES_MAX);
        Entry {
            name,
            day: today(),
            addresses,
        }
    }

    /// Returns `HOST DAY ADDRESS:PORT…`.
    fn line(&self) -> String {
        let addresses = Vec::from_iter(self.addresses.iter().map(ToString::to_string));
        format!("{} {} {}\n", self.name.0, self.day, addresses.join(" "))
    }

    fn parse(line: &str) -> Option<Entry> {
        let mut words = line.split_whitespace();
        let host = words.next()?.to_owned();
        let day = words.next()?.parse().ok()?;
        let addresses = words.take(ADDRESSES_MAX).map(|word| word.parse().ok());
        let addresses: Vec<SocketAddr> = addresses.collect::<Option<_>>()?;
        Some(Entry {
            name: (host, addresses.first()?.port()),
            day,
            addresses,
        })
    }
}

fn read_entries(file: &Path) -> Vec<Entry> {
    let text = std::fs::read_to_string(file).unwrap_or_default();
    text.lines()
        .filter_map(Entry::parse)
        .take(NAMES_MAX)
        .collect()
}

/// Makes the entry the newest, and returns whether it differs from the former one of its name.
fn put(entries: &mut Vec<Entry>, entry: Entry) -> bool {
    let is_news = !entries.contains(&entry);
    entries.retain(|other| other.name != entry.name);
    entries.drain(..entries.len().saturating_sub(NAMES_MAX - 1));
    entries.push(entry);
    is_news
}

/// Sorts addresses as in `order`. New ones follow its first.
fn order_like(addresses: &mut [SocketAddr], order: &[SocketAddr]) {
    addresses.sort_by_key(|address| {
        let at = order.iter().position(|known| known == address);
        (at.unwrap_or(0), at.is_none())
    });
}

fn today() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    since.unwrap_or_default().as_secs() / (24 * 60 * 60)
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;

    use super::*;

    fn at(last: u8) -> SocketAddr {
        SocketAddr::from(([127, 0, 0, last], 443))
    }

    fn entry(host: &str, last: u8) -> Entry {
        Entry::confirmed((host.to_owned(), 443), vec![at(last)])
    }

    #[tokio::test]
    async fn a_later_process_without_dns_gets_all_addresses_with_the_failed_one_last() {
        static UP: Resolver = Resolver::new(|_, _| Ok(vec![at(1), at(2), at(3)]));
        static DOWN: Resolver = Resolver::new(|_, _| Err(io::Error::other("down")));
        let folder = tempfile::tempdir().unwrap();
        UP.keep_in(folder.path().join("addresses"));
        UP.resolve("unused.test", 443).await.unwrap();
        UP.resolve("chat.test", 443).await.unwrap().worked(at(2));
        let found = UP.resolve("chat.test", 443).await.unwrap();
        assert_eq!(found.addresses, [at(2), at(3), at(1)]);
        found.failed(at(2));

        DOWN.keep_in(folder.path().join("addresses"));
        let found = DOWN.resolve("chat.test", 443).await.unwrap();
        assert_eq!(found.addresses, [at(3), at(1), at(2)]);
        assert!(DOWN.resolve("chat.test", 80).await.is_err());
        assert!(DOWN.resolve("unused.test", 443).await.is_err());
    }

    #[tokio::test]
    async fn an_address_that_dns_no_longer_names_is_not_used() {
        static MOVED: Resolver = Resolver::new(|_, _| Ok(vec![at(2)]));
        MOVED.remember(entry("chat.test", 1));
        let found = MOVED.resolve("chat.test", 443).await.unwrap();
        assert_eq!(found.wait_for_dns().await.unwrap().addresses, [at(2)]);
    }

    #[tokio::test]
    async fn hanging_dns_is_asked_once_and_its_late_answer_counts() {
        static ANSWER: Barrier = Barrier::new(2);
        static SLOW: Resolver = Resolver::new(|_, _| {
            ANSWER.wait();
            Ok(vec![at(2)])
        });
        SLOW.remember(entry("chat.test", 1));
        let first = SLOW.resolve("chat.test", 443).await.unwrap();
        let second = SLOW.resolve("chat.test", 443).await.unwrap();
        assert_eq!(second.addresses, [at(1)]);
        ANSWER.wait();
        assert_eq!(second.wait_for_dns().await.unwrap().addresses, [at(2)]);
        first.worked(at(1));
        assert_eq!(SLOW.recall(&first.name).unwrap().addresses, [at(2)]);
    }

    #[test]
    fn the_memory_is_bounded_in_age_and_size() {
        let resolver = Resolver::new(|_, _| Ok(Vec::new()));
        let mut old = entry("old.test", 1);
        old.day -= AGE_DAYS_MAX + 1;
        resolver.remember(old.clone());
        assert!(resolver.recall(&old.name).is_none());
        (0..NAMES_MAX).for_each(|number| resolver.remember(entry(&format!("h{number}"), 1)));
        assert!(!lock(&resolver.remembered).contains(&old));
    }
}
