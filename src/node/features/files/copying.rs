//! Copies files between nodes. The node that lacks a file asks for its parts, and checks size and hash at the end.

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, Weak};
use std::time::{Duration, Instant};

use bytes::Bytes;
use chat_common::lock::lock;
use chat_common::ticks;
use chat_protocol::files::FileKey;
use chat_protocol::files::peer::{FileFrame, PART_BYTES_MAX};
use chat_protocol::peer::Incarnation;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream};
use futures_util::{FutureExt, StreamExt};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::sleep;

use super::Files;
use super::incoming::IncomingFile;
use super::part_size::PartSize;
use super::peers::{PARTS_IN_FLIGHT, Received};
use super::reading::read_at;
use super::tidying::WithoutMessage;

/// A request to all peers ends after this much silence.
const SILENCE_MAX: Duration = Duration::from_secs(2);

/// How long a peer that has the file may take for a part.
const PART_WAIT_MAX: Duration = Duration::from_secs(10);

/// Maximum requests of each kind that a node serves at the same time.
const SERVED_MAX: usize = 32;

/// Maximum wanted files that a node fetches at the same time. Readers do not wait for them.
const FETCHES_MAX: usize = 4;

/// After this many wanted files, the node looks for newer ones.
const FETCH_BATCH: usize = 64;

/// Time between two looks for wanted files that are due, or at the size of the cache.
const IDLE_PAUSE: Duration = Duration::from_secs(1);

/// Pause after a cache could not shrink enough, because too few other nodes have its files.
const EVICTION_PAUSE: Duration = Duration::from_secs(30);

impl Files {
    /// Serves the peers, and fetches the wanted files or keeps the cache small. Never returns.
    pub(super) async fn exchange(self: &Arc<Self>) {
        let [asks, keeps] = self.peers.take_requests();
        let own = match self.settings().cache {
            Some(bytes) => self.limit_cache(bytes).boxed(),
            None => self.fetch_wanted().boxed(),
        };
        tokio::join!(
            self.for_each(asks, SERVED_MAX, Files::serve),
            self.for_each(keeps, SERVED_MAX, Files::serve),
            own
        );
    }

    /// Does `work` for each item, for up to `limit` at the same time.
    fn for_each<T: Send + 'static, F: Future<Output = ()> + Send + 'static>(
        self: &Arc<Self>,
        items: BoxStream<'static, T>,
        limit: usize,
        work: fn(Arc<Files>, T) -> F,
    ) -> BoxFuture<'static, ()> {
        let files = Arc::clone(self);
        Box::pin(items.for_each_concurrent(limit, move |item| work(Arc::clone(&files), item)))
    }

    /// Asks all peers to keep a file of this node. Returns how many nodes keep it, as soon as they are enough.
    pub(super) async fn spread(&self, key: &FileKey) -> u32 {
        let keep = |id, file| FileFrame::Keep { id, file };
        let mut request = self.peers.request(self.peers.linked(), key, keep);
        let mut copies = u32::from(self.settings().cache.is_none());
        while copies < self.copies_wanted
            && let Some((_, answer)) = request.next(SILENCE_MAX).await
        {
            copies += u32::from(matches!(answer, FileFrame::Kept { .. }));
        }
        copies
    }

    /// Fetches a file from `source` or any peer that has it. Returns whether this node has it afterwards.
    pub(super) async fn fetch(
        self: &Arc<Self>,
        key: &FileKey,
        source: Option<Incarnation>,
    ) -> bool {
        let _turn = self.turn_for(key).await;
        if matches!(self.open(key).await, Ok(Some(_))) {
            return true;
        }
        if let Some(peer) = source {
            return self.try_download(peer, key).await;
        }
        let peers = self.peers.linked();
        let mut request = self.peers.request(peers.clone(), key, ask(0, 0));
        // Over a slow link, a node that has the file may answer too late. So silence does not count as a no.
        let mut possible_holders = peers.len();
        while let Some((peer, answer)) = request.next(SILENCE_MAX).await {
            if !matches!(answer, FileFrame::Part { .. }) {
                possible_holders -= 1;
            } else if self.try_download(peer, key).await {
                return true;
            }
        }
        self.wanted.set_unavailable(key, possible_holders == 0);
        false
    }

    /// Waits until no other task fetches the file or makes its preview.
    pub(super) async fn turn_for(&self, key: &FileKey) -> Option<OwnedSemaphorePermit> {
        let turn = {
            let mut turns = lock(&self.fetching);
            turns.retain(|_, turn| turn.strong_count() > 0);
            let turn = turns.get(key).and_then(Weak::upgrade);
            let turn = turn.unwrap_or_else(|| Arc::new(Semaphore::new(1)));
            turns.insert(key.clone(), Arc::downgrade(&turn));
            turn
        };
        turn.acquire_owned().await.ok()
    }

    async fn try_download(self: &Arc<Self>, peer: Incarnation, key: &FileKey) -> bool {
        self.download(peer, key).await.unwrap_or_else(|error| {
            tracing::debug!(file = %key, %error, "a file was not copied");
            false
        })
    }

    async fn download(self: &Arc<Self>, peer: Incarnation, key: &FileKey) -> io::Result<bool> {
        let _space = self.reserve(key.file.size).map_err(io::Error::other)?;
        let mut file = IncomingFile::begin(self);
        let size = Mutex::new(PartSize::new());
        let mut end = 0u64;
        let ranges = std::iter::from_fn(|| {
            let start = end;
            end = key.file.size.min(start + lock(&size).bytes);
            (start < end).then_some(start..end)
        });
        let parts = stream::iter(ranges).map(|range| self.part(peer, key, range, &size));
        let mut parts = parts.buffered(PARTS_IN_FLIGHT).boxed();
        while let Some(part) = parts.next().await {
            let part = part.ok_or_else(|| io::Error::other("the other node sends no more"))?;
            file = file.append(&part).await?;
            self.wanted.count_step();
        }
        let draft = file.finish().await?;
        if !draft.is(&key.file) {
            return Err(io::Error::other("its hash is wrong"));
        }
        self.install(draft, key).await
    }

    /// Fetches a part, and sets the size of the next one.
    async fn part(
        &self,
        peer: Incarnation,
        key: &FileKey,
        range: Range<u64>,
        size: &Mutex<PartSize>,
    ) -> Option<Bytes> {
        let _permit = self.peers.window(peer)?.acquire_owned().await.ok()?;
        let to = BTreeSet::from([peer]);
        let length = range.end - range.start;
        let asked_at = Instant::now();
        let mut request = self.peers.request(to, key, ask(range.start, length));
        let (_, answer) = request.next(PART_WAIT_MAX).await?;
        lock(size).adjust(asked_at.elapsed());
        match answer {
            FileFrame::Part { bytes, .. } => Some(bytes),
            _ => None,
        }
    }

    async fn serve(self: Arc<Self>, (from, request): Received) {
        let answer = match request {
            FileFrame::Ask {
                id,
                file,
                offset,
                length,
            } => match self.read_part(file.clone(), offset, length).await {
                Ok(Some(bytes)) => FileFrame::Part { id, file, bytes },
                Ok(None) | Err(_) => FileFrame::Missing { id, file },
            },
            FileFrame::Keep { id, file } => {
                if self.settings().cache.is_none() && self.fetch(&file, Some(from)).await {
                    FileFrame::Kept { id, file }
                } else {
                    FileFrame::Missing { id, file }
                }
            }
            FileFrame::Part { .. } | FileFrame::Kept { .. } | FileFrame::Missing { .. } => return,
        };
        self.peers.send(from, &answer);
    }

    async fn read_part(
        self: &Arc<Self>,
        key: FileKey,
        offset: u64,
        length: u64,
    ) -> io::Result<Option<Bytes>> {
        let length = length.min(PART_BYTES_MAX);
        let buffer = vec![0; length.min(key.file.size.saturating_sub(offset)) as usize];
        self.blocking(move |files| {
            let file = files.open_checked(&key)?;
            file.map(|file| read_at(&file, offset, buffer)).transpose()
        })
        .await
    }

    async fn fetch_wanted(self: &Arc<Self>) {
        loop {
            if self.peers.take_new_link() {
                self.wanted.retry_all(Instant::now());
            }
            let due = self.wanted.take_due(FETCH_BATCH, Instant::now());
            if due.is_empty() {
                ticks::pause(IDLE_PAUSE).await;
            }
            let due = stream::iter(due).boxed();
            self.for_each(due, FETCHES_MAX, Files::try_fetch).await;
        }
    }

    async fn try_fetch(self: Arc<Self>, key: FileKey) {
        self.fetch(&key, None).await;
    }

    async fn limit_cache(self: &Arc<Self>, limit: u64) {
        loop {
            ticks::pause(IDLE_PAUSE).await;
            if self.stored_bytes.load(Relaxed) <= limit {
                continue;
            }
            // A tenth less, so that the next file does not make the node list all files again.
            if let Err(error) = self.evict_down_to(limit - limit / 10).await {
                tracing::warn!(%error, "cannot shrink the cache of files");
            }
            if self.stored_bytes.load(Relaxed) > limit {
                sleep(EVICTION_PAUSE).await;
            }
        }
    }

    /// Drops the files that were read longest ago, each only once enough other nodes keep it.
    async fn evict_down_to(self: &Arc<Self>, bytes: u64) -> io::Result<()> {
        let listed = self.blocking(|files| {
            let mut all = files.folder.list_all()?.0;
            let read_at = |key: &FileKey| std::fs::metadata(files.folder.path(key))?.accessed();
            all.sort_by_cached_key(|key| read_at(key).ok());
            Ok(all)
        });
        for key in listed.await? {
            if self.stored_bytes.load(Relaxed) <= bytes {
                break;
            }
            if self.spread(&key).await >= self.copies_wanted {
                self.blocking(move |files| {
                    let remove = || files.folder.remove(&key);
                    files.change(&key.message, WithoutMessage::Keep, remove)
                })
                .await?;
            }
        }
        Ok(())
    }
}

fn ask(offset: u64, length: u64) -> impl FnOnce(u64, FileKey) -> FileFrame {
    move |id, file| FileFrame::Ask {
        id,
        file,
        offset,
        length,
    }
}
