//! For tests: counts the work on the databases of one folder. Unlike time, it is the same on a busy machine.
//! It counts the writer, and the reads of the test's own future, but not those of the node's tasks.

use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use rusqlite::Connection;

use super::Reader;

/// SQLite reports after this many steps of a statement.
const STEPS_PER_REPORT: u8 = 16;

static METERS: Mutex<Vec<(PathBuf, Arc<WorkMeter>)>> = Mutex::new(Vec::new());

thread_local! {
    static IS_MEASURED: Cell<bool> = Cell::new(std::thread::current().name() == Some("store-writer"));
}

#[derive(Default)]
pub(crate) struct WorkMeter {
    /// The steps of SQLite's virtual machine.
    pub steps: AtomicU64,
    /// The allocated bytes, which stand for the work outside of SQLite.
    pub allocated: AtomicU64,
}

impl WorkMeter {
    /// Call it before the store opens.
    pub(crate) fn install(folder: &Path) -> Arc<WorkMeter> {
        let meter = Arc::<WorkMeter>::default();
        lock(&METERS).push((folder.to_owned(), Arc::clone(&meter)));
        meter
    }

    /// Counts what `work` does on this thread.
    pub(crate) fn count<T>(&self, work: impl FnOnce() -> T) -> T {
        let mut result = None;
        IS_MEASURED.set(true);
        let counted = allocation_counter::measure(|| result = Some(work()));
        IS_MEASURED.set(false);
        self.allocated.fetch_add(counted.bytes_total, Relaxed);
        result.unwrap()
    }

    fn of(file: &Path) -> Option<Arc<WorkMeter>> {
        lock(&METERS)
            .iter()
            .find(|(folder, _)| file.starts_with(folder))
            .map(|(_, meter)| Arc::clone(meter))
    }
}

pub(super) fn count_steps(mut conn: Connection, file: &Path) -> Connection {
    if let Some(meter) = WorkMeter::of(file) {
        let report = move || {
            if IS_MEASURED.get() {
                meter.steps.fetch_add(STEPS_PER_REPORT.into(), Relaxed);
            }
            false
        };
        conn.progress_handler(STEPS_PER_REPORT.into(), Some(report))
            .unwrap();
    }
    conn
}

pub(super) fn measured<T, F: FnOnce(&Reader) -> T>(
    file: &Path,
    read: F,
) -> impl FnOnce(&Reader) -> T + use<T, F> {
    let meter = WorkMeter::of(file).filter(|_| tokio::task::try_id().is_none());
    move |reader| match meter {
        Some(meter) => meter.count(|| read(reader)),
        None => read(reader),
    }
}
