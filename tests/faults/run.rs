//! Runs a fault test inside the sandbox: nodes, writers, readers, faults and the final checks.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use chat_common::rng::Rng;
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::cluster::Cluster;
use crate::convergence::{self, Auditor};
use crate::judge::Violation;
use crate::judge::files::StoredFile;
use crate::judge::history::{NodeSnapshot, VersionVector};
use crate::judge::{erased_texts, final_state};
use crate::nemesis;
use crate::options::{Fault, Options};
use crate::prerequisites::preloads;
use crate::private_room;
use crate::reader::{READERS, Reader};
use crate::recorder::Recorder;
use crate::report::{self, Report};
use crate::stall_check;
use crate::uploader::{self, UPLOADERS, Uploader};
use crate::writer::{WRITERS, Writer};

/// How long the writers run before the self-test cuts the power, in milliseconds. The self-test disables the nodes'
/// fsync and expects lost messages. So this time must stay below 30 s, because after 30 s Linux flushes data to the
/// disk even without an fsync.
const SELF_TEST_WRITES_MS: u64 = 4_000;

/// Runs a complete test and returns whether all checks passed.
pub async fn run(options: &Options, seed: u64, folder: &Path) -> Result<bool> {
    let chance = Rng::new(seed);
    let record = Arc::new(Recorder::new());
    let preloads = preloads();
    let preload = if options.self_test {
        preloads.eatmydata
    } else if options.faults().iter().any(|fault| fault.changes_clock()) {
        preloads.faketime
    } else {
        // The library reads a file at each access to the clock, which makes the nodes much slower.
        PathBuf::new()
    };
    let nodes = options.nodes();
    let clock = Arc::clone(&record);
    let mut world = Cluster::start(folder, clock, chance.fork(1), &preload, options).await?;
    record.log(&format!(
        "{nodes} nodes serve; {} writes a second",
        options.rate
    ));
    let (mut writers, mut readers) = new_clients(nodes, &chance, &record);
    let mut auditor = Auditor::new(nodes);
    let members = writers.iter_mut().map(|writer| &mut writer.user);
    let inside = readers.iter_mut().filter(|reader| reader.is_member());
    let members = members.chain(inside.map(|reader| &mut reader.user));
    let data = world.nodes[0].disk.data();
    private_room::close(&data, members.chain(auditor.users_mut())).await?;
    if options.self_test {
        // A node refuses to start with an empty log, and the self-test has to see messages get lost.
        for node in &world.nodes {
            crate::shell::run_line(&format!("sync -f {}", node.disk.data().display()))?;
        }
    }
    let (writers, readers) = start_clients(options, writers, readers);
    let uploaders = start_uploaders(options, &chance, &record);
    let hurt = if options.self_test {
        world
            .wait_random(SELF_TEST_WRITES_MS, SELF_TEST_WRITES_MS)
            .await;
        nemesis::inject(&mut world, Fault::Blackout).await
    } else {
        nemesis::run(&mut world, options).await
    };
    if let Err(error) = &hurt
        && options.self_test
    {
        // Without fsync, a node may lose so much data that it cannot start again. The self-test expects such losses.
        return Ok(check_self_test(&record, &format!("{error:#}")));
    }
    hurt?;
    let passed = converge_and_check(
        &mut world,
        writers,
        uploaders,
        readers,
        &mut auditor,
        folder,
    )
    .await?;
    write_violations(&record, folder)?;
    if options.self_test {
        return Ok(check_self_test(&record, "nothing"));
    }
    Ok(passed)
}

/// Writes all violations to the file `violations.txt`, and prints how many there are of each kind.
fn write_violations(record: &Recorder, folder: &Path) -> Result<()> {
    let mut text = String::new();
    for (kind, violations) in record.violations_by_kind() {
        println!("{kind:<30} {} times", violations.len());
        for violation in violations {
            text += &format!("{kind}: {}\n", violation.description);
        }
    }
    Ok(std::fs::write(folder.join("violations.txt"), text)?)
}

fn new_clients(nodes: usize, chance: &Rng, record: &Arc<Recorder>) -> (Vec<Writer>, Vec<Reader>) {
    let writer = |index| {
        let chance = chance.fork(100 + index as u64);
        Writer::new(index, nodes, chance, Arc::clone(record))
    };
    let reader = |index| {
        let chance = chance.fork(200 + index as u64);
        Reader::new(index, nodes, chance, Arc::clone(record))
    };
    (
        (0..WRITERS).map(writer).collect(),
        (0..READERS).map(reader).collect(),
    )
}

fn start_clients(
    options: &Options,
    writers: Vec<Writer>,
    readers: Vec<Reader>,
) -> (JoinSet<()>, JoinSet<Reader>) {
    let pace = Duration::from_secs(1) * WRITERS as u32 / options.rate;
    let writers = writers.into_iter().map(|writer| writer.run(pace));
    (
        writers.collect(),
        readers.into_iter().map(Reader::run).collect(),
    )
}

fn start_uploaders(
    options: &Options,
    chance: &Rng,
    record: &Arc<Recorder>,
) -> JoinSet<Vec<StoredFile>> {
    let start = |index| {
        let chance = chance.fork(300 + index as u64);
        let uploader = Uploader::new(index, options.nodes(), chance, Arc::clone(record));
        uploader.run(Duration::from_secs(options.duration))
    };
    // The self-test loses every file, and the check would wait for each of them.
    let count = if options.self_test { 0 } else { UPLOADERS };
    (0..count).map(start).collect()
}

/// Stops the writers, waits until all nodes hold the same events, reads the nodes' contents and runs the final checks.
async fn converge_and_check(
    world: &mut Cluster,
    writers: JoinSet<()>,
    uploaders: JoinSet<Vec<StoredFile>>,
    readers: JoinSet<Reader>,
    auditor: &mut Auditor,
    folder: &Path,
) -> Result<bool> {
    let record = Arc::clone(&world.recorder);
    let quiet = Instant::now();
    record.stop_writers.send_replace(true);
    writers.join_all().await;
    let files = uploaders.join_all().await.concat();
    record.log("all faults are healed, and nobody writes any more");
    let (all, converged) = convergence::converge(world).await?;
    if converged.is_some() {
        record.log("the nodes hold the same");
    }
    record.stop_readers.send_replace(true);
    let mut readers = readers.join_all().await;
    let mut ends = convergence::read_nodes(auditor).await?;
    let mut report = Report {
        stalls: Vec::new(),
        converged,
        memory_kib: world
            .nodes
            .iter()
            .map(|node| node.process.memory_kib())
            .collect(),
        readers: crate::judge::room_view::Counters::default(),
        stale_reactions: 0,
        messages: convergence::messages_by_room(&ends)
            .values()
            .map(Vec::len)
            .sum(),
        moved_without_order: 0,
    };
    check_readers(world, &mut readers, &ends, &all, &mut report).await;
    for reader in &readers {
        let path = folder.join(format!("{}.txt", reader.user.name));
        std::fs::write(path, reader.trace.join("\n"))?;
    }
    uploader::check_files(&files, &readers[0].user, world.nodes.len(), &record).await;
    nemesis::wait_for_overwriting(world, &ends).await?;
    nemesis::check_erased(world).await?;
    for node in &mut world.nodes {
        node.process.stop().await?;
    }
    convergence::read_logs(world, &mut ends)?;
    let ops = record.ops();
    for end in &mut ends {
        record.add_violations(erased_texts::check_and_put_back(&ops, end));
    }
    record.add_violations(final_state::check(&ops, &ends));
    report.moved_without_order = ops
        .iter()
        .filter(|op| final_state::is_too_far_ahead(op))
        .count();
    let mut stuck = Vec::new();
    report.stalls = stall_check::check_stalls(&world.faults, &record, quiet, &mut stuck);
    record.add_violations(stuck);
    report.print(world, &ops, &files);
    Ok(record.violations_by_kind().is_empty())
}

/// Checks that no reader lacks an event that its version vector claims to cover. Then lets each reader load the
/// remaining events, and checks that the reader shows the same messages as the nodes.
async fn check_readers(
    world: &mut Cluster,
    readers: &mut [Reader],
    ends: &[NodeSnapshot],
    all: &VersionVector,
    report: &mut Report,
) {
    let standing = convergence::messages_by_room(ends);
    for reader in readers {
        let mut found = Vec::new();
        for view in &reader.views {
            view.check_nothing_skipped(&standing[&view.room], &mut found);
        }
        let node = world.random_node();
        if reader.catch_up(node, all).await.is_err() {
            let what = format!("on n{} it does not come to hold all", node + 1);
            found.push(Violation::new("skipped", what));
        } else {
            for view in &reader.views {
                report.stale_reactions += view.check_final_view(&standing[&view.room], &mut found);
                report::add_counters(&mut report.readers, &view.counters);
            }
        }
        for violation in &mut found {
            violation
                .description
                .insert_str(0, &format!("{}, ", reader.user.name));
        }
        world.recorder.add_violations(found);
    }
}

/// Checks that a power cut loses messages when fsync is disabled. If nothing were lost, the simulated power cuts could
/// not detect a missing fsync in the nodes.
fn check_self_test(record: &Recorder, failed: &str) -> bool {
    let found = record.violations_by_kind();
    let lost = found.get("lost").map_or(0, Vec::len);
    if lost == 0 {
        println!("\nno loss was found although no node waited for its disk ({failed} failed)");
        return false;
    }
    println!(
        "\nthe self test passed: without waiting for the disk, {lost} losses or more are found"
    );
    true
}
