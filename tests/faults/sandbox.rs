//! The sandbox of a fault test: namespaces for processes, mounts and networks, in which this program starts itself
//! again.
//!
//! When the run ends, even by a panic, Ctrl+C or a kill, the kernel ends all processes in the sandbox. It then removes
//! their mounts, loop devices and network interfaces. A run therefore leaves nothing behind, and two runs do not affect
//! each other.

use std::path::Path;
use std::process::{Child, Command, ExitCode, Stdio};
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::{Instant, timeout_at};

use crate::options::Options;

/// The time that a run may take beyond `--duration`, to create disks, start nodes and run the final checks. A run that
/// takes longer is killed.
const OVERHEAD: Duration = Duration::from_secs(120);
/// The extra time for a run with NATS, whose last fault may take over a minute.
const NATS_OVERHEAD: Duration = Duration::from_secs(180);
/// The extra time that a run may take for each power cut that `--power-cuts` requests.
const BLACKOUT_TIME: Duration = Duration::from_secs(15);
/// The pause between two checks whether a process has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The time in which the process inside the sandbox must end by itself after a request to stop.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(5);

/// Runs this program inside the sandbox and returns its exit code.
pub async fn enter(options: &Options, seed: u64) -> Result<ExitCode> {
    let folder = tempfile::Builder::new().prefix("chat-faults-").tempdir()?;
    let limit = Duration::from_secs(options.longest_s())
        + OVERHEAD
        + BLACKOUT_TIME * options.power_cuts
        + NATS_OVERHEAD * u32::from(options.nats);
    let mut child = start_inside(options, seed, folder.path())?;
    let status = wait(&mut child, Instant::now() + limit).await?;
    let passed = status == Some(0);
    if passed {
        folder.close()?;
    } else {
        let kept = folder.keep();
        println!(
            "logs and disks are kept in {}; the seed was {seed}",
            kept.display()
        );
    }
    Ok(ExitCode::from(status.map_or(1, |code| code.min(255) as u8)))
}

fn start_inside(options: &Options, seed: u64, folder: &Path) -> Result<Child> {
    let mut command = Command::new("unshare");
    command.args([
        "--net",
        "--mount",
        "--pid",
        "--fork",
        "--mount-proc",
        "--kill-child=KILL",
    ]);
    command.arg("--").arg(std::env::current_exe()?);
    command.arg("--inside").arg(folder);
    command.args(["--seed", &seed.to_string()]);
    command.args(["--duration", &options.duration.to_string()]);
    command.args(["--power-cuts", &options.power_cuts.to_string()]);
    command.args(["--rate", &options.rate.to_string()]);
    let names: Vec<String> = options.faults().iter().map(|fault| fault.name()).collect();
    command.args(["--only", &names.join(",")]);
    if options.nats {
        command.arg("--nats");
    }
    if options.alarms {
        command.arg("--alarms");
    }
    if options.self_test {
        command.arg("--self-test");
    }
    // The process inside the sandbox exits when its stdin closes. So this pipe ends it when the outer process ends.
    command.stdin(Stdio::piped());
    command.spawn().context("starting unshare")
}

/// Waits for the process inside the sandbox. Returns its exit code, or None if it had to be killed.
async fn wait(child: &mut Child, mut deadline: Instant) -> Result<Option<i32>> {
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut asked = false;
    loop {
        if let Some(status) = child.try_wait()? {
            return Ok(status.code());
        }
        let next = Instant::now() + POLL_INTERVAL;
        let stop = async {
            tokio::select! {
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
            }
        };
        if timeout_at(next, stop).await.is_ok() && !asked {
            println!("stopping");
            asked = true;
            deadline = deadline.min(Instant::now() + SHUTDOWN_GRACE);
            drop(child.stdin.take());
        }
        if Instant::now() >= deadline {
            println!("the run has not ended in time: it is killed");
            child.kill()?;
            child.wait()?;
            return Ok(None);
        }
    }
}

/// Waits, inside the sandbox, until the outer process has ended or wants the run to end.
pub async fn parent_gone() {
    let (gone, outside) = tokio::sync::oneshot::channel();
    // Uses a separate thread that is never joined, because the read may block for ever.
    std::thread::spawn(move || {
        let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
        let _ = gone.send(());
    });
    let _ = outside.await;
}
