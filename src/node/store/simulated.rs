//! The store without its thread, for simulations of a cluster. The simulation decides when a transaction is
//! committed. The store's disk outlives the simulated process, and can be restored to an earlier state.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use chat_protocol::fact::Fact;
use chat_protocol::{Event, Origin, Ts, VersionVector};
use tempfile::TempDir;

use super::disk::data_folder::LOG_FILE;
use super::disk::high_water_mark::HighWaterMark;
pub(crate) use super::disk::origin::chosen;
use super::error::StoreError;
use super::reading::reader::Reader;
use super::tables::schema;
use super::writing::clock::Clock;
use super::writing::commit::{Committed, Ingested, NewEvent, WriteReceipt};
use super::writing::log::Log;

/// The storage of a simulated machine. `dir` is its disk. `marks_dir` simulates the tmpfs folder that holds the
/// high-water marks and is cleared by a reboot. A high-water mark records a store's last event that peers may have
/// received.
pub(crate) struct SimulatedDisk {
    dir: TempDir,
    marks_dir: TempDir,
    /// The simulated inode of the log's file, which changes when a new file replaces the log. A store that starts with
    /// a different `inode` or `boot_id` assumes that the log may have lost events.
    inode: u32,
    boot_id: u32,
}

/// A copy of the event log's files on a simulated disk: the database and its write-ahead log.
#[derive(Default)]
pub(crate) struct DiskSnapshot {
    file: Vec<u8>,
    wal: Vec<u8>,
}

/// The store of a simulated process, from its start until it ends.
pub(crate) struct SimulatedStore {
    log: Log,
    reader: Reader,
}

impl SimulatedDisk {
    pub(crate) fn new() -> SimulatedDisk {
        SimulatedDisk {
            dir: memory_dir(),
            marks_dir: memory_dir(),
            inode: 1,
            boot_id: 1,
        }
    }

    fn file(&self) -> PathBuf {
        self.dir.path().join(LOG_FILE)
    }

    /// Opens the store on this disk, as a process does when it starts.
    pub(crate) fn start(&self, node: &str, clock: Arc<dyn Clock>) -> SimulatedStore {
        let path = self.file();
        if !path.exists() {
            std::fs::write(&path, "").unwrap();
        }
        let conn = schema::open_writer(&path).unwrap();
        // The simulation decides which writes survive, so syncing the real disk has no use.
        conn.pragma_update(None, "synchronous", "OFF").unwrap();
        let identity = format!("{}:{}", self.inode, self.boot_id);
        let mark = HighWaterMark::open(self.marks_dir.path(), &path);
        let mut log = Log::open(conn, node, &identity, mark, clock).unwrap();
        // The store caches the positions of new messages and flushes them to a table later. A low threshold makes
        // flushes frequent, so that the simulation also kills processes in the middle of one.
        log.message_positions.set_flush_at(6);
        log.flush_if_due();
        let reader = Reader::new(schema::open_reader(&path).unwrap());
        SimulatedStore { log, reader }
    }

    /// Opens another connection to the log, only for reading.
    pub(crate) fn reader(&self) -> Reader {
        Reader::new(schema::open_reader(&self.file()).unwrap())
    }

    /// Reboots the machine, which clears everything that was only in memory.
    pub(crate) fn reboot(&mut self) {
        self.boot_id += 1;
        for folder in std::fs::read_dir(self.marks_dir.path()).unwrap() {
            std::fs::remove_dir_all(folder.unwrap().path()).unwrap();
        }
    }

    fn sibling_file(&self, suffix: &str) -> PathBuf {
        self.dir.path().join(format!("{LOG_FILE}{suffix}"))
    }

    /// Returns a copy of the log. Only committed transactions are in it.
    pub(crate) fn snapshot(&self) -> DiskSnapshot {
        DiskSnapshot {
            file: std::fs::read(self.file()).unwrap(),
            wal: std::fs::read(self.sibling_file("-wal")).unwrap_or_default(),
        }
    }

    /// Restores the log from a copy, either into the same file or as a new file that replaces it. No store may be open
    /// on the disk.
    pub(crate) fn restore(&mut self, snapshot: &DiskSnapshot, in_place: bool) {
        let _ = std::fs::remove_file(self.sibling_file("-shm"));
        std::fs::write(self.sibling_file("-wal"), &snapshot.wal).unwrap();
        std::fs::write(self.file(), &snapshot.file).unwrap();
        if !in_place {
            self.inode += 1;
        }
    }
}

fn memory_dir() -> TempDir {
    let memory = Path::new("/dev/shm");
    match tempfile::tempdir_in(memory) {
        Ok(dir) => dir,
        Err(_) => tempfile::tempdir().unwrap(),
    }
}

impl SimulatedStore {
    pub(crate) fn origin(&self) -> Origin {
        self.log.origin().clone()
    }

    pub(crate) fn last_written(&self) -> Ts {
        self.log.last_written()
    }

    pub(crate) fn set_peer_lead(&self, lead_us: i64) {
        self.log.peer_lead_us.store(lead_us, Ordering::Relaxed);
    }

    pub(crate) fn held(&self) -> VersionVector {
        self.reader.held().unwrap()
    }

    pub(crate) fn begin(&mut self) {
        self.log.begin().unwrap();
    }

    pub(crate) fn begin_new_origin(&mut self) {
        self.log.begin_new_origin().unwrap();
    }

    pub(crate) fn submit(
        &mut self,
        event: NewEvent,
    ) -> Result<(WriteReceipt, Option<Committed>), StoreError> {
        let (placed, appended) = self.log.submit(event).unwrap()?;
        Ok((placed, appended.map(|event| committed(event, true))))
    }

    pub(crate) fn ingest(&mut self, events: Vec<Arc<Event>>) -> (Ingested, Vec<Committed>) {
        let mut appended = Vec::new();
        let report = self.log.ingest(events, &mut appended).unwrap();
        let stored = appended.into_iter().map(|event| committed(event, false));
        (report, stored.collect())
    }

    /// Stores facts. `is_own` is true for a fact that this node has made. Returns false if the store refuses such a
    /// fact, for example because its `seq` is already taken.
    pub(crate) fn store_facts(&mut self, facts: &[Arc<Fact>], is_own: bool) -> bool {
        self.log.store_facts(facts, is_own).unwrap()
    }

    pub(crate) fn reserve_positions(&mut self) {
        self.log.reserve_positions();
    }

    pub(crate) fn commit(&mut self) {
        self.log.flush_positions().unwrap();
        self.log.commit().unwrap();
    }

    pub(crate) fn roll_back(&mut self) {
        self.log.roll_back();
    }

    /// Simulates a full or broken disk: rolls the open transaction back instead of committing it.
    pub(crate) fn fail_commit(&mut self) {
        self.log
            .message_positions
            .flush_some(&self.log.conn)
            .unwrap();
        self.log.roll_back();
    }

    /// Returns the number of cached message positions that are not yet flushed to the database, and whether a flush is
    /// in progress.
    pub(crate) fn unflushed_positions(&self) -> (usize, bool) {
        self.log.message_positions.unflushed()
    }

    pub(crate) fn reader(&self) -> &Reader {
        &self.reader
    }
}

impl Drop for SimulatedStore {
    fn drop(&mut self) {
        // Like the end of a process, this discards what is not committed.
        self.log.roll_back();
    }
}

fn committed((event, outcome): super::writing::log::Appended, local: bool) -> Committed {
    Committed {
        event,
        outcome,
        local,
        received_at: std::time::Instant::now(),
    }
}
