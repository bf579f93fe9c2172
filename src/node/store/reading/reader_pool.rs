//! A small pool of connections for reading. Reads never wait for writes.
//!
//! All reads wait for a connection in one queue, in which background reads have only a few places. So after a failover, a
//! sign-in never waits for thousands of them, and each of them still gets its turn.

use std::any::Any;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use tokio::sync::Semaphore;

use super::background::{ReadPlaces, is_in_background};
use super::reader::Reader;
use super::reader_threads::ReaderThreads;
use crate::store::disk::damage::Damage;
use crate::store::error::StoreError;
use crate::store::tables::schema;

/// Maximum number of concurrent reads. A higher limit would not help: reads are short, and all use the same disk.
const READERS_MAX: usize = 4;

type AnyValue = Box<dyn Any + Send>;
type AnyRead = Box<dyn FnOnce(&Reader) -> Result<AnyValue, StoreError> + Send>;

#[derive(Debug)]
pub(crate) struct ReaderPool {
    path: PathBuf,
    permits: Arc<Semaphore>,
    background_places: ReadPlaces,
    threads: ReaderThreads,
    idle: Mutex<Vec<Reader>>,
    damage: Arc<Damage>,
}

impl ReaderPool {
    pub(in crate::store) fn new(path: &Path, damage: Arc<Damage>) -> ReaderPool {
        ReaderPool {
            path: path.to_owned(),
            permits: Arc::new(Semaphore::new(READERS_MAX)),
            background_places: ReadPlaces::new(READERS_MAX),
            threads: ReaderThreads::default(),
            idle: Mutex::new(Vec::new()),
            damage,
        }
    }

    /// Runs `work` on a snapshot of the log, on a thread of the pool.
    pub(in crate::store) async fn read<T: Send + 'static>(
        self: &Arc<ReaderPool>,
        work: impl FnOnce(&Reader) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        // The node has about a hundred kinds of reads. With their types hidden, it has one copy of the code that runs them.
        let value = self.read_any(Box::new(|reader| Ok(Box::new(work(reader)?))));
        let value = value.await?.downcast();
        Ok(*value.expect("the value is that of `work`"))
    }

    async fn read_any(self: &Arc<ReaderPool>, work: AnyRead) -> Result<AnyValue, StoreError> {
        let mut place = None;
        if is_in_background() {
            place = Some(self.background_places.take().await);
        }
        let permit = self.permits.clone().acquire_owned().await;
        let permit = permit.map_err(|_| StoreError::Closed)?;
        #[cfg(test)]
        let work = crate::store::work_meter::measured(&self.path, work);
        let pool = self.clone();
        let read = self.threads.run((permit, place), move || pool.run(work));
        let read = read.map_err(|error| StoreError::Unavailable(format!("no thread: {error}")))?;
        let ended = |_| StoreError::Unavailable("a read ended without an answer".to_owned());
        read.await.map_err(ended)?
    }

    /// Runs `work` on a snapshot of the log, on the calling thread, and blocks this thread.
    pub(in crate::store) fn read_blocking<T>(
        &self,
        work: impl FnOnce(&Reader) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        if self.permits.is_closed() {
            return Err(StoreError::Closed);
        }
        self.run(work)
    }

    fn run<T>(&self, work: impl FnOnce(&Reader) -> Result<T, StoreError>) -> Result<T, StoreError> {
        let note = |error: &StoreError| self.damage.note(error);
        let idle = lock(&self.idle).pop();
        let reader = match idle {
            Some(reader) => reader,
            None => Reader::new(schema::open_reader(&self.path).inspect_err(note)?),
        };
        let done = reader.in_snapshot(work).inspect_err(note);
        reader.passed_damage.take().inspect(note);
        // A reader that failed may be in any state, so the next read opens a new one.
        if done.is_ok() && !self.permits.is_closed() {
            lock(&self.idle).push(reader);
        }
        done
    }

    /// Rejects further reads and closes idle connections.
    pub(in crate::store) fn close(&self) {
        self.permits.close();
        lock(&self.idle).clear();
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;
    use futures_util::future::join_all;

    use super::*;
    use crate::store::{Hurry, in_background};

    /// Returns the order in which reads run that wait for one connection. Urgent ones have the letter U, and background
    /// reads b, or h if they are hurried after all have begun to wait.
    async fn order_of(kinds: &str) -> String {
        let file = tempfile::NamedTempFile::new().unwrap();
        let pool = Arc::new(ReaderPool::new(file.path(), Arc::default()));
        pool.permits.forget_permits(READERS_MAX);
        let order = Arc::new(Mutex::new(String::new()));
        let hurry = Hurry::default();
        let read = |kind| {
            let pool = Arc::clone(&pool);
            let order = Arc::clone(&order);
            let note = move |_: &Reader| {
                lock(&order).push(kind);
                Ok(())
            };
            let read = async move { pool.read(note).await.unwrap() }.boxed();
            match kind {
                'U' => read,
                'h' => in_background(read, hurry.clone()),
                _ => in_background(read, Hurry::default()),
            }
        };
        let mut all = join_all(kinds.chars().map(read));
        assert!((&mut all).now_or_never().is_none());
        hurry.begin();
        assert!((&mut all).now_or_never().is_none());
        pool.permits.add_permits(1);
        all.await;
        lock(&order).clone()
    }

    #[tokio::test]
    async fn background_reads_neither_hold_up_others_nor_starve() {
        assert_eq!(order_of("bbbbbbbbbbUU").await, "bbbbUUbbbbbb");
    }

    #[tokio::test]
    async fn a_hurried_read_passes_the_queue_of_background_reads() {
        assert_eq!(order_of("bbbbbbbbbbh").await, "bbbbhbbbbbb");
    }
}
