//! Tests a cluster of three real nodes under faults. Each node has its own network, disk and clock. While clients write
//! and read, this program kills and suspends nodes, cuts their network or power, fills their disks, changes their
//! clocks and replaces their data by old copies. In the end every node must hold each acknowledged event exactly once,
//! all nodes must show the events in the same order, and serve the uploaded files unchanged.
//!
//! With `--nats`, four nodes talk through three NATS servers, which get faults too.
//!
//! ```text
//! cargo test --test faults -- --duration 40 --seed 7
//! ```
//!
//! A plain `cargo test` leaves this program out, because the program needs root and the tools listed in
//! [`prerequisites`].

mod alarms;
mod cluster;
mod connection;
mod convergence;
mod disk;
#[path = "../nats/documented_config.rs"]
mod documented_config;
#[allow(dead_code)]
mod judge;
mod nats;
mod nemesis;
mod network;
mod node;
mod options;
mod prerequisites;
mod private_room;
mod process;
mod reader;
mod recorder;
mod report;
mod run;
mod sandbox;
mod shell;
mod stall_check;
mod store;
mod uploader;
mod writer;

use std::process::ExitCode;

use anyhow::Result;
use clap::Parser;
use tokio::signal::unix::{SignalKind, signal};

use options::Options;

fn main() -> ExitCode {
    // An invalid option ends the program here with exit code 2.
    let options = Options::parse();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build();
    let done = match runtime {
        Ok(runtime) => runtime.block_on(run_in_sandbox(&options)),
        Err(error) => Err(error.into()),
    };
    done.unwrap_or_else(|error| {
        println!("the run cannot go on: {error:#}");
        ExitCode::FAILURE
    })
}

async fn run_in_sandbox(options: &Options) -> Result<ExitCode> {
    let seed = options
        .seed
        .unwrap_or_else(|| recorder::now_us() as u64 % 1_000_000);
    if let Some(folder) = &options.inside {
        let mut interrupt = signal(SignalKind::interrupt())?;
        let mut terminate = signal(SignalKind::terminate())?;
        return tokio::select! {
            done = run::run(options, seed, folder) => exit_code(done?, seed, options),
            () = sandbox::parent_gone() => Ok(ExitCode::FAILURE),
            _ = interrupt.recv() => Ok(ExitCode::FAILURE),
            _ = terminate.recv() => Ok(ExitCode::FAILURE),
        };
    }
    let missing = prerequisites::missing(options);
    if !missing.is_empty() {
        let must = std::env::var("CI").is_ok_and(|ci| ci == "true");
        println!("faults: skipped, for want of {}", missing.join(", "));
        return Ok(ExitCode::from(u8::from(must)));
    }
    println!("seed {seed}");
    sandbox::enter(options, seed).await
}

fn exit_code(passed: bool, seed: u64, options: &Options) -> Result<ExitCode> {
    if passed {
        println!("\npassed, with seed {seed} and {} s", options.duration);
        return Ok(ExitCode::SUCCESS);
    }
    println!("\nFAILED, with seed {seed} and {} s", options.duration);
    Ok(ExitCode::FAILURE)
}
