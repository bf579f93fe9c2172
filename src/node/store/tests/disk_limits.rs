//! Tests of a full disk, and of a write-ahead log that must stay short.

use super::*;

impl TestStore {
    /// Lets the event log's file grow by at most this many pages, to simulate a full disk. `None` removes the limit.
    async fn limit_pages(&self, more: Option<i64>) -> Result<(), StoreError> {
        self.store
            .send_request(|reply| WriteRequest::LimitPages(more, reply))
            .await
    }
}

#[tokio::test]
async fn a_full_disk_refuses_writers_serves_readers_and_heals_with_the_next_write() {
    let mut node = TestStore::start("n1");
    node.send("before").await;
    node.limit_pages(Some(40)).await.unwrap();
    let long = "x".repeat(4_000);
    let mut stored = vec!["before".to_owned()];
    let mut refused = None;
    for n in 0..1_000 {
        let mut message = new_event(ALICE, &format!("n{n}"), message_body(&long));
        message.room = RoomKey::Room(RoomName::parse(&format!("room{n}")).unwrap());
        match node.submit(message).await {
            Ok(_) => stored.push(long.clone()),
            Err(error) => {
                refused = Some((n, error));
                break;
            }
        }
    }
    let (n, error) = refused.expect("the disk is full at last");
    assert!(matches!(error, StoreError::Unavailable(_)), "{error}");
    let held = node.store.held();
    assert_eq!(held.get(&node.store.origin()), stored.len() as u64);
    assert_eq!(
        node.committed().len(),
        stored.len(),
        "nothing is shown that is not stored"
    );
    assert_eq!(node.texts(), ["before"], "reading goes on");
    let all = node.store.read(|reader| reader.held()).await.unwrap();
    assert_eq!(all, held);

    node.limit_pages(None).await.unwrap();
    let mut again = new_event(ALICE, &format!("n{n}"), message_body("sent again"));
    again.room = lobby();
    let placed = node.submit(again).await.unwrap();
    assert!(!placed.repeated, "what was refused was not stored");
    assert_eq!(placed.place.seq, stored.len() as u64 + 1, "no gap");
    assert_eq!(node.texts(), ["before", "sent again"]);
    assert!(node.store.figures().failed_commits >= 1);
    let node = node.restart("n1").await;
    assert_eq!(node.texts(), ["before", "sent again"]);
}

/// A file system of a few MiB, so that a test can fill it quickly. It is unmounted at the end of the test.
struct SmallDisk(TempDir);

impl SmallDisk {
    /// Returns `None` if the test has to be skipped.
    fn mount(mebibytes: u32) -> Option<SmallDisk> {
        let dir = tempfile::tempdir().unwrap();
        let mut mount = std::process::Command::new("mount");
        mount
            .args(["-t", "tmpfs", "-o", &format!("size={mebibytes}m"), "tmpfs"])
            .arg(dir.path());
        if mount.output().is_ok_and(|output| output.status.success()) {
            return Some(SmallDisk(dir));
        }
        assert!(
            std::env::var_os("CI").is_none(),
            "mounting a tmpfs needs root"
        );
        eprintln!("skipped: mounting a tmpfs needs root");
        None
    }

    /// Takes all free space with a file of this name.
    fn fill(&self, name: &str) {
        let mut ballast = std::fs::File::create(self.0.path().join(name)).unwrap();
        std::io::copy(&mut std::io::repeat(1), &mut ballast).unwrap_err();
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let mut unmount = std::process::Command::new("umount");
        let _ = unmount.arg("--lazy").arg(self.0.path()).status();
    }
}

#[tokio::test]
async fn an_import_takes_small_steps_on_a_disk_with_little_space() {
    let Some(disk) = SmallDisk::mount(64) else {
        return;
    };
    let mut node = TestStore::at(tempfile::tempdir_in(disk.0.path()).unwrap(), "n1");
    node.store.ingest_in_steps(imported(2_500)).await.unwrap();
    let commits = std::iter::from_fn(|| node.commits.try_next());
    let sizes = Vec::from_iter(commits.map(|events| events.len()));
    assert_eq!(sizes, [1_024, 1_024, 452]);
}

#[tokio::test]
async fn a_step_that_does_not_fit_stores_nothing_and_can_be_repeated() {
    let mut node = TestStore::start("n1");
    node.limit_pages(Some(40)).await.unwrap();
    let refused = node.store.ingest_in_steps(imported(3_000)).await;
    assert!(matches!(refused, Err(StoreError::Unavailable(_))));
    assert_eq!(node.committed().len(), 0);
    node.limit_pages(None).await.unwrap();
    assert_eq!(node.store.ingest_in_steps(imported(3_000)).await, Ok(3_000));
}

#[tokio::test]
async fn the_store_recovers_from_a_full_file_system_without_a_restart() {
    let Some(disk) = SmallDisk::mount(4) else {
        return;
    };
    let dir = disk.0.path().join("n1");
    let marks = tempfile::tempdir().unwrap();
    let (store, mut commits) =
        Store::open(&dir, marks.path(), "n1", ManualClock::at(START)).unwrap();
    let drain = tokio::spawn(async move { while commits.next().await.is_some() {} });
    let ballast = disk.0.path().join("ballast");
    std::fs::write(&ballast, vec![1; 2 * 1024 * 1024]).unwrap();
    let long = "x".repeat(4_000);
    let mut stored = 0;
    let refused = loop {
        assert!(stored < 1_000, "the disk does not fill up");
        match store
            .submit(new_event(ALICE, &stored.to_string(), message_body(&long)))
            .await
        {
            Ok(placed) => stored = placed.place.seq,
            Err(error) => break error,
        }
    };
    assert!(matches!(refused, StoreError::Unavailable(_)), "{refused}");
    assert!(store.figures().failing);
    let held = store.read(|reader| reader.held()).await.unwrap();
    assert_eq!(held.get(&store.origin()), stored, "reading goes on");
    let again = store.submit(new_event(BOB, "b", message_body(&long))).await;
    assert!(again.is_err());
    std::fs::remove_file(&ballast).unwrap();
    let placed = store
        .submit(new_event(BOB, "b", message_body(&long)))
        .await
        .unwrap();
    assert_eq!((placed.place.seq, placed.repeated), (stored + 1, false));
    assert!(!store.figures().failing);
    store.close().await;
    drain.await.unwrap();
    let (store, _commits) = Store::open(&dir, marks.path(), "n1", ManualClock::at(START)).unwrap();
    assert_eq!(store.held().get(&store.origin()), stored + 1);
    store.close().await;
}

#[tokio::test]
async fn the_store_opens_again_after_writes_on_a_full_disk_have_filled_the_write_ahead_log() {
    let Some(disk) = SmallDisk::mount(32) else {
        return;
    };
    let dir = disk.0.path().join("n1");
    let marks = tempfile::tempdir().unwrap();
    let (store, mut commits) =
        Store::open(&dir, marks.path(), "n1", ManualClock::at(START)).unwrap();
    let drain = tokio::spawn(async move { while commits.next().await.is_some() {} });
    disk.fill("first");
    let long = "x".repeat(4_000);
    let mut stored: u64 = 0;
    while let Ok(receipt) = store
        .submit(new_event(ALICE, &stored.to_string(), message_body(&long)))
        .await
    {
        stored = receipt.place.seq;
    }
    let origin = store.origin();
    store.close().await;
    drain.await.unwrap();
    disk.fill("second");

    // A reboot loses the marks, so the store also has to write a new origin.
    let marks = tempfile::tempdir().unwrap();
    let (store, _commits) = Store::open(&dir, marks.path(), "n1", ManualClock::at(START)).unwrap();
    assert!(stored > 0 && store.held().get(&origin) >= stored);
    store.close().await;
}

#[tokio::test]
async fn the_write_ahead_log_stays_bounded_while_somebody_reads_all_the_time() {
    let node = TestStore::start("n1");
    let TestStore {
        store,
        mut commits,
        dir: _dir,
        ..
    } = node;
    let drain = tokio::spawn(async move { while commits.next().await.is_some() {} });
    let done = Arc::new(std::sync::atomic::AtomicBool::new(false));
    let reading = {
        let store = store.clone();
        let done = done.clone();
        tokio::task::spawn_blocking(move || {
            let mut reads = 0u32;
            while !done.load(std::sync::atomic::Ordering::Relaxed) {
                let held = store.held();
                let page = store.read_blocking(|reader| reader.newest(&lobby(), 50, &held));
                page.unwrap();
                reads += 1;
            }
            reads
        })
    };
    let long = "x".repeat(3_000);
    for round in 0..36 {
        let new_events =
            (0..1_000).map(|n| new_event(ALICE, &format!("{round}-{n}"), message_body(&long)));
        store.submit_all(new_events.collect()).await.unwrap();
    }
    done.store(true, std::sync::atomic::Ordering::Relaxed);
    assert!(reading.await.unwrap() > 0);
    let figures = store.figures();
    // The write-ahead log would be longer than the database if SQLite never restarted it from the beginning.
    assert!(figures.file_bytes > 100 * 1024 * 1024, "{figures:?}");
    assert!(
        figures.wal_bytes < figures.file_bytes / 4 * 3,
        "{figures:?}"
    );
    store.close().await;
    drain.await.unwrap();
}
